// Which changes of the members a plan approves.

import { expect, it } from 'vitest';
import { isWantedChange } from '../../src/cluster-file/plan/members.js';
import type { Change } from '../../src/cluster-file/plan/types.js';
import { EMPTY, EPOCH, entryOf, kinds, planned, refusal, STOPPED, status, WANTED } from './planned.js';

const cosigners = WANTED.cosigners.with(2, { ...entryOf('delta'), replaces: 'gamma' });
const DELTA = { name: 'delta', identifier: 4, address: entryOf('delta').address };
const members = EPOCH.members.with(2, DELTA);
const WITHDRAWN = { changes: { change: { id: 'wanted', change: '', isWithdrawn: true }, proposals: [] } };

/** The planner reads no other field. */
function change(more: object = {}, id = 'wanted'): Change {
  return {
    id,
    change: { cluster: 'lab', from: new Uint8Array(), epoch: 2, threshold: 2, members, ...more },
  } as unknown as Change;
}

it.each<[string, object]>([
  ['another cluster', { cluster: 'other' }],
  ['another epoch', { from: Uint8Array.of(1) }],
  ['another threshold', { threshold: 3 }],
  ['a further member', { members: [...members, { ...DELTA, name: 'stranger', identifier: 5 }] }],
  ['another address of the newcomer', { members: members.with(2, { ...DELTA, address: 'stranger.example:1' }) }],
  ["a leaver's share for the newcomer", { members: members.with(2, { ...DELTA, identifier: 3 }) }],
  ['a stayer that is renewed', { members: members.with(1, { ...DELTA, name: 'beta', identifier: 5 }) }],
])('a proposal with %s is not the wanted change', (_what, more) => {
  const difference = { from: EPOCH, add: ['delta'], renew: [], remove: ['gamma'] };
  const verdicts = [change(), change(more)].map((each) => isWantedChange({ ...WANTED, cosigners }, difference, each));
  expect(verdicts).toEqual([true, false]);
});

it('a change that a machine has is approved only if the file asks for it', () => {
  const other = change({ threshold: 3 }, 'other');
  const delta = (admitted: Change) => ({ epoch: undefined, keys: [], admitted });
  expect(kinds(planned({ delta: delta(change()) }, { cosigners }))).toEqual(['approve', 'approve']);
  expect(refusal(planned({ delta: delta(change()), beta: { underWay: other } }, { cosigners }))).toContain(
    'has approved another change',
  );
  expect(refusal(planned({ delta: delta(other) }, { cosigners }))).toContain('empty its home');
  for (const beta of [STOPPED, { underWay: other }])
    expect(refusal(planned({ delta: delta(other), beta }, { cosigners }))).toContain('Keep it');
});

it('a proposal admits an empty machine only once', () => {
  const { steps } = planned({ alpha: { proposals: [change()] }, delta: EMPTY }, { cosigners });
  expect(steps.find(({ kind }) => kind === 'admit')).toMatchObject({ change: { known: undefined } });
});

it.each([{}, { kubectl: { namespace: 'signer' } }])('an empty member with %j is renewed only by its name', (way) => {
  const beta = { ...EMPTY, entry: { ...entryOf('beta'), ...way } };
  const peers = (name: string) => status(name, { peers: [] });
  const machines = { alpha: peers('alpha'), beta, gamma: peers('gamma') };
  expect(planned(machines).later).toContainEqual(expect.stringContaining('add --renew=beta'));
  expect(kinds(planned(machines))).not.toContain('admit');
  expect(kinds(planned(machines, {}, [], ['beta']))).toContain('admit');
});

it('--renew starts no old home, and can be repeated', () => {
  expect(refusal(planned({ beta: STOPPED }, {}, [], ['beta']))).toContain('The home of beta is not empty');
  expect(refusal(planned({}, {}, [], ['btea']))).toContain('the file has no btea');
  expect(planned({}, {}, [], ['beta']).refusals).toEqual([]);
});

it('a plan that misses the CA asks for it', () => {
  const { refusals } = planned({ delta: EMPTY }, { cosigners, caKey: undefined });
  expect(refusals.join()).toContain("Bring the cluster's CA back");
});

it('an old file brings back no member, home or threshold', () => {
  expect(refusal(planned({ alpha: { formerMembers: ['delta'] }, delta: EMPTY }, { cosigners }))).toContain(
    'former member',
  );
  const renewed = { ...EPOCH, number: 2, name: 'ab', members: members.with(2, { ...DELTA, name: 'gamma' }) };
  expect(refusal(planned({ alpha: { epoch: renewed } }))).toContain('replaced since');
  expect(refusal(planned({ alpha: { epoch: { ...EPOCH, threshold: 3 } } }, {}, ['alpha']))).toContain('is lower');
});

it('no threshold is raised until every machine is needed', () => {
  expect(refusal(planned({}, { threshold: 3 }))).toContain('one machine that fails');
});

it('nothing restarts during a change of epoch', () => {
  const { steps } = planned({ alpha: { needs: 'restart' }, beta: { underWay: change({ scheduled: true }) } });
  expect(steps[0]).toMatchObject({ kind: 'restart', waitsFor: 'the change of epoch to end' });
});

it('only a change that needs a lost machine is withdrawn from, and it is not used again', () => {
  const beta = { underWay: change() };
  expect(kinds(planned({ beta, delta: EMPTY }, { cosigners }))).toEqual(['backup-key', 'withdraw']);
  expect(planned({ beta })).toMatchObject({
    steps: [],
    later: expect.arrayContaining([expect.stringContaining('withdraw')]),
  });
  const zeta = { name: 'zeta', identifier: 5, address: entryOf('zeta').address };
  const admitted = change({ threshold: 3, members: [...members, zeta] });
  const machines = { delta: { epoch: undefined, keys: [], admitted }, zeta: EMPTY };
  const file = { threshold: 3, cosigners: [...cosigners, entryOf('zeta')] };
  expect(kinds(planned(machines, file))).toContain('admit');
  expect(refusal(planned({ ...machines, beta: WITHDRAWN }, file))).toContain('is for another change');
});

it('a refresh from which an operator has withdrawn is not approved again', () => {
  const alpha = { underWay: change({ members: EPOCH.members }) };
  expect(kinds(planned({ alpha }))).toEqual(['approve', 'approve']);
  expect(kinds(planned({ alpha, beta: WITHDRAWN }))).toEqual([]);
});

it('a change that lacks a newer key is not approved', () => {
  const delta = { epoch: undefined, keys: [], admitted: change({ chains: [{ chainId: 'main-1' }] }) };
  const alpha = { loaded: { config: '', keyIds: ['main-1', 'side-1'] } };
  expect(refusal(planned({ alpha, delta }, { cosigners }))).toContain('is for another change');
});

it('a cluster begins again only if it has never met, and every key is in its file', () => {
  const fresh = { awaitsAll: true, held: ['main-1'], ...status('alpha', { peers: [] }) };
  const advice = (beta: object, file = {}, only: string[] = []) =>
    planned({ alpha: fresh, beta: { ...fresh, ...beta }, delta: EMPTY }, { cosigners, ...file }, only).later.join();
  expect(advice({})).toContain('begin again');
  const others = [
    advice({ awaitsAll: false }),
    advice({ held: [] }),
    advice({}, { addresses: new Map() }),
    advice({}, {}, ['alpha']),
  ];
  for (const text of others) expect(text).toContain('keep every home');
});

it('a stopped home of an older epoch is named as such', () => {
  const stopped = { ...STOPPED, entry: { ...entryOf('alpha'), home: '/home/alpha' } };
  const newer = { epoch: { ...EPOCH, number: 6 } };
  expect(planned({ alpha: stopped, beta: newer, gamma: newer }).later.join()).toContain('epoch 1, and not 6');
  expect(planned({ alpha: stopped }).later).toContain('alpha does not run. Start it yourself');
});
