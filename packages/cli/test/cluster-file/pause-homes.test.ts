// Which homes count as paused while too few cosigners run.

import { encodeMarkRecord, floorMark } from '@quorumsign/sign-state';
import { expect, it } from 'vitest';
import { countPaused } from '../../src/cluster-file/operations/pause-homes.js';
import type { Answer } from '../../src/cluster-file/operations/request.js';
import type { Seen } from '../../src/cluster-file/plan/types.js';
import { EPOCH, machine, STOPPED, status } from './planned.js';

function said(name: string, height: bigint, epoch = 1): Answer {
  const mark = Buffer.from(encodeMarkRecord(floorMark(height, 'main-1', 1))).toString('base64');
  return {
    name,
    code: 1,
    refusal: { code: 'UNCONFIRMED', message: '' },
    text: '',
    result: { stopped: true, epoch, mark },
  };
}

function count(beta: Partial<Seen>, answer: Partial<Answer>, gamma: Partial<Seen> = {}): Answer['paused'] {
  const seen = Object.entries({ alpha: {}, beta, gamma }).map(([name, more]) => ({
    ...machine(name),
    ...STOPPED,
    ...more,
  }));
  return countPaused('main-1', seen, [said('alpha', 7n), { ...said('beta', 9n), ...answer }]).paused;
}

const chain = { chainId: 'main-1', address: null, height: '8', round: 1, step: 'proposal' } as const;
const running = { ...status('beta', { chains: [{ ...chain, pause: { cause: 'operator' } }] }), held: ['main-1'] };

it('the highest mark counts, of a stopped or a running cosigner', () => {
  expect(count({}, {})).toMatchObject({ mark: { height: 9n }, missing: ['gamma'] });
  expect(count({}, said('beta', 5n))?.mark?.height).toBe(7n);
  expect(count(running, { result: undefined })?.mark).toMatchObject({ height: 8n, round: 1, step: 'proposal' });
});

it.each<[string, Partial<Seen>, Partial<Answer>, Partial<Seen>]>([
  ['refuses', running, { result: undefined, refusal: { code: 'NOT_SERVED', message: 'UNCONFIRMED' } }, {}],
  ['garbles its answer', {}, { result: undefined, text: '{' }, {}],
  ['has paused another epoch', {}, said('beta', 9n, 2), {}],
  ['has another reset number', { resets: [{ chainId: 'main-1', resetNumber: 1 }] }, {}, {}],
  ['has not written the hold', { ...running, held: [] }, { result: undefined }, {}],
  ['signs again', { ...running, ...status('beta', { chains: [chain] }) }, { result: undefined }, {}],
  ['is in a later epoch', {}, {}, { epoch: { ...EPOCH, number: 2, name: 'ab' } }],
])('two homes are not enough if a machine %s', (_what, beta, answer, gamma) => {
  expect(() => count(beta, answer, gamma)).toThrow('do not start another signer');
});
