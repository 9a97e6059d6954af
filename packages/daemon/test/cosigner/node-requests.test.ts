import { setImmediate as turn } from 'node:timers/promises';
import { parseSignBytes } from '@quorumsign/sign-state';
import { pino } from 'pino';
import { describe, expect, it } from 'vitest';
import type { EpochedCore } from '../../../core/src/epochs/epoched-core.js';
import type { Outcome } from '../../../core/src/signing/types.js';
import { CHAIN, voteOf } from '../../../core/test/epochs/epoch-cluster.js';
import { NodeRequests } from '../../src/cosigner/node-requests.js';

const DENIED: Outcome = { kind: 'denied', message: 'no' };
const request = { chainId: CHAIN, signBytes: voteOf(1n, 1), extensionSignBytes: undefined };

function withCore(sign: (answer: (outcome: Outcome) => void) => void) {
  const withdrawn: number[] = [];
  const observed: string[] = [];
  const lines: string[] = [];
  const signed: Uint8Array[] = [];
  const core = {
    sign: (_bytes: Uint8Array, _extension: undefined, answer: (outcome: Outcome) => void) => {
      sign(answer);
      return 7;
    },
    withdraw: (id: number) => withdrawn.push(id),
  } as unknown as EpochedCore;
  const requests = new NodeRequests({
    logger: pino({}, { write: (line) => void lines.push(line) }),
    observer: {
      signed: ({ signBytes }) => {
        observed.push('signed');
        signed.push(signBytes);
      },
      denied: () => observed.push('denied'),
      failed: () => observed.push('failed'),
      abandoned: () => observed.push('abandoned'),
    } as unknown as ConstructorParameters<typeof NodeRequests>[0]['observer'],
    input: (run) => run(core),
    publicKey: () => undefined,
  });
  return { requests, withdrawn, observed, lines, signed };
}

describe('a request of a node', () => {
  it('is answered even if the core answers before it returns an id', async () => {
    const { requests, withdrawn, observed } = withCore((answer) => answer(DENIED));
    const node = new AbortController();
    expect(await requests.backendOf(CHAIN, 'node').sign(request, node.signal)).toEqual(DENIED);
    await turn();
    expect(observed).toEqual(['denied']);
    node.abort();
    expect([requests.size, withdrawn]).toEqual([0, []]);
  });

  it('is recorded with the bytes that its signature covers, which may have the time of another node', async () => {
    const timestamp = { seconds: 1234n, nanos: 56 };
    const { requests, signed } = withCore((answer) =>
      answer({ kind: 'signed', signature: new Uint8Array(64), timestamp }),
    );
    await requests.backendOf(CHAIN, 'node').sign(request, new AbortController().signal);
    await turn();
    expect(parseSignBytes(signed[0])).toEqual({ ...parseSignBytes(request.signBytes), timestamp, bytes: signed[0] });
  });

  it('is denied each time it is repeated, with only one line in the log', async () => {
    const { requests, observed, lines } = withCore((answer) => answer(DENIED));
    for (let left = 300; left > 0; left--)
      await requests.backendOf(CHAIN, 'node').sign(request, new AbortController().signal);
    await turn();
    expect([observed.length, lines.length]).toEqual([300, 1]);
  });

  it('is answered once, when the answer comes later', async () => {
    let answer: (outcome: Outcome) => void = () => {};
    const { requests, withdrawn, observed } = withCore((take) => {
      answer = take;
    });
    const node = new AbortController();
    const asked = requests.backendOf(CHAIN, 'node').sign(request, node.signal);
    expect(requests.size).toBe(1);
    answer(DENIED);
    answer({ kind: 'gave-up', reason: 'a second' });
    node.abort();
    expect(await asked).toEqual(DENIED);
    await turn();
    expect([requests.size, withdrawn, observed]).toEqual([0, [], ['denied']]);
  });

  it('is withdrawn from the core when the node has gone, and a later answer is ignored', async () => {
    let answer: (outcome: Outcome) => void = () => {};
    const { requests, withdrawn, observed } = withCore((take) => {
      answer = take;
    });
    const node = new AbortController();
    void requests.backendOf(CHAIN, 'node').sign(request, node.signal);
    node.abort();
    answer(DENIED);
    await turn();
    expect([requests.size, withdrawn, observed]).toEqual([0, [7], ['abandoned']]);
  });

  it('is given up at once when this cosigner stops, or when the node has gone already', async () => {
    const { requests } = withCore(() => {
      throw new Error('asked of the core');
    });
    const gaveUp = { kind: 'gave-up', reason: 'stopping' };
    expect(await requests.backendOf(CHAIN, 'node').sign(request, AbortSignal.abort())).toEqual(gaveUp);
    requests.refuseNew();
    expect(await requests.backendOf(CHAIN, 'node').sign(request, new AbortController().signal)).toEqual(gaveUp);
  });
});
