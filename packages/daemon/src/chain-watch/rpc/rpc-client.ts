/**
 * JSON-RPC 2.0 over HTTP to one endpoint. Each call has one deadline from the dial to the last byte,
 * and a limit on its size. No redirect is followed, so the secrets go nowhere else.
 */

import { type ClientRequest, type IncomingHttpHeaders, request } from 'node:http';
import { errnoOf, isProblem, type Problem } from '@quorumsign/base';
import type { DialDeps } from '@quorumsign/net/dial';
import type { Endpoint } from '@quorumsign/net/http';
import type { RpcParams } from '../chain-watch.js';
import { rpcFailed } from '../trouble.js';
import { DialAgent } from './dial-agent.js';
import { assertStatus, resultOf, tooLarge, unpacked } from './response.js';

export const CALL_MS_MAX = 5000;
/** A commit takes about 300 bytes for each validator. */
export const BODY_BYTES_MAX = 2 * 1024 * 1024;

export interface RpcClient {
  /** @returns the result, which is not null. @throws Problem `RPC_FAILED` */
  call(method: string, params: RpcParams, bytesMax?: number): Promise<unknown>;
  close(): void;
}

interface Response {
  readonly status: number;
  readonly headers: IncomingHttpHeaders;
  readonly body: Buffer;
}

export class HttpRpcClient implements RpcClient {
  readonly #agent: DialAgent;
  readonly #headers: Readonly<Record<string, string>>;
  readonly #deps: DialDeps;
  readonly #calls = new Set<(error: Problem) => void>();
  #isClosed = false;

  constructor(endpoint: Endpoint, deps: DialDeps) {
    this.#agent = new DialAgent(endpoint, deps);
    this.#headers = { ...this.#agent.headers, 'accept-encoding': 'gzip', 'content-type': 'application/json' };
    this.#deps = deps;
  }

  async call(method: string, params: RpcParams, bytesMax: number = BODY_BYTES_MAX): Promise<unknown> {
    if (this.#isClosed) throw closed();
    try {
      const { status, headers, body } = await this.#post(
        JSON.stringify({ jsonrpc: '2.0', id: 1, method, params }),
        bytesMax,
      );
      return resultOf(method, status, unpacked(body, headers, bytesMax));
    } catch (error) {
      this.#agent.avoidLastAddress();
      throw error;
    }
  }

  close(): void {
    this.#isClosed = true;
    for (const fail of this.#calls) fail(closed());
    this.#agent.destroy();
  }

  #post(body: string, bytesMax: number): Promise<Response> {
    return new Promise((resolve, reject) => {
      let sent: ClientRequest | undefined;
      const end = (): boolean => {
        cancel();
        return this.#calls.delete(fail);
      };
      const fail = (error: unknown): void => {
        if (!end()) return;
        sent?.destroy();
        reject(translate(error));
      };
      const cancel = this.#deps.clock.setTimer(CALL_MS_MAX, () => fail(this.#late()));
      const send = (mayRepeat: boolean): void => {
        const own = request({ agent: this.#agent, method: 'POST', path: this.#agent.path, headers: this.#headers });
        sent = own;
        own.on('error', (error: NodeJS.ErrnoException) => {
          // The server may close an idle connection just as it is used again.
          const wasIdle = own.reusedSocket && (error.code === 'ECONNRESET' || error.code === 'EPIPE');
          if (mayRepeat && wasIdle && this.#calls.has(fail)) send(false);
          else fail(error);
        });
        own.on('response', (response) => {
          const { statusCode: status = 0, headers } = response;
          const chunks: Buffer[] = [];
          let bytes = 0;
          response.on('error', fail);
          try {
            assertStatus(status, headers, this.#headers.authorization);
          } catch (error) {
            return fail(error);
          }
          response.on('data', (chunk: Buffer) => {
            bytes += chunk.length;
            if (bytes > bytesMax) fail(tooLarge(bytesMax));
            else chunks.push(chunk);
          });
          response.on('end', () => end() && resolve({ status, headers, body: Buffer.concat(chunks) }));
        });
        own.end(body);
      };
      this.#calls.add(fail);
      try {
        send(true);
      } catch (error) {
        fail(error);
      }
    });
  }

  #late(): Problem {
    const dns = this.#deps.addressBook.troubleOf(this.#agent.host);
    return rpcFailed('slow', `it does not answer within ${CALL_MS_MAX / 1000} s${dns ? `: ${dns}` : ''}`);
  }
}

function closed(): Problem {
  return rpcFailed('down', 'it was taken out of the configuration');
}

/** Only the code of an error is shown. Its message may quote the other side. */
function translate(error: unknown): Problem {
  if (isProblem(error, 'RPC_FAILED')) return error;
  const code = errnoOf(error) ?? 'no code';
  if (/CERT|SIGNATURE|ISSUER|INVALID_CA|INVALID_PURPOSE/.test(code))
    return rpcFailed('tls', `its TLS certificate is not accepted (${code}). For a private CA, set caFile`);
  if (/SSL|TLS|EPROTO/.test(code))
    return rpcFailed('tls', `the TLS handshake fails (${code}). Check whether the URL needs http://`);
  if (/^HPE_/.test(code)) return rpcFailed('no-json', `it does not speak HTTP (${code}). Check the port`);
  return rpcFailed('down', `the connection to it broke (${code})`);
}
