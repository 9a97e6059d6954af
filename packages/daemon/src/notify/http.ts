/**
 * One HTTP request, with one deadline from the dial to the last byte. Names go to the address book,
 * and never to the thread pool that syncs the store. No redirect is followed.
 */

import { type IncomingHttpHeaders, request } from 'node:http';
import { errnoOf, isProblem } from '@quorumsign/base';
import type { DialDeps } from '@quorumsign/net/dial';
import { DialAgent } from '../chain-watch/rpc/dial-agent.js';
import type { Call } from './formats.js';

export const CALL_MS_MAX = 10_000;
/** The bodies that are of use are short. */
const BODY_LENGTH_MAX = 16_384;

export type Answer =
  | { readonly status: number; readonly headers: IncomingHttpHeaders; readonly body: string }
  /** It has no secret of the URL. `wasSent`: the whole request has left, so it may have arrived. */
  | { readonly failure: string; readonly wasSent?: boolean };

/** Never rejects. */
export type Http = (call: Call, proxy: string | undefined, signal: AbortSignal) => Promise<Answer>;

export function createHttp(deps: DialDeps): Http {
  return async (call, proxy, signal) => {
    const agent = new DialAgent({ url: call.url, proxy, caPem: undefined, headers: {} }, deps);
    let [cancelTimer, stop] = [(): void => {}, (): void => {}];
    try {
      return await new Promise<Answer>((resolve, reject) => {
        const late = { failure: `it does not answer within ${CALL_MS_MAX / 1000} s`, wasSent: false };
        cancelTimer = deps.clock.setTimer(CALL_MS_MAX, () => resolve(late));
        stop = () => resolve({ failure: 'the cosigner stops, or its setting has changed' });
        if (signal.aborted) return stop();
        signal.addEventListener('abort', stop);
        exchange(agent, call, () => {
          late.wasSent = true;
        }).then(resolve, reject);
      });
    } catch (error) {
      if (isProblem(error, 'RPC_FAILED')) return { failure: error.text };
      // Its message may quote the URL or the other side.
      return { failure: `the connection fails (${errnoOf(error) ?? 'no code'})` };
    } finally {
      cancelTimer();
      signal.removeEventListener('abort', stop);
      agent.destroy();
    }
  };
}

function exchange(agent: DialAgent, call: Call, onSent: () => void): Promise<Answer> {
  const headers = { ...agent.headers, ...(call.body && { 'content-type': 'application/json' }) };
  return new Promise((resolve, reject) => {
    const sent = request({ agent, path: agent.path, headers, method: call.body ? 'POST' : 'GET' }, (response) => {
      let body = '';
      const done = (): void => resolve({ status: response.statusCode ?? 0, headers: response.headers, body });
      response.setEncoding('utf8').on('error', done).on('end', done);
      response.on('data', (chunk: string) => {
        body += chunk;
        if (body.length > BODY_LENGTH_MAX) done();
      });
    });
    sent
      .on('error', reject)
      .on('finish', onSent)
      .end(call.body && JSON.stringify(call.body));
  });
}
