import { expect, it } from 'vitest';
import { refreshWaitsFor } from '../src/backup/refresh-waits.js';

const said = (required: boolean, current: boolean, epoch = 3) => ({ epoch, backup: { required, current } });
type Said = Parameters<typeof refreshWaitsFor>[1][number]['status'];

it.each<[string, NonNullable<Said>, Said, string | undefined]>([
  ['nobody has set backups up', said(false, false), said(false, false), undefined],
  ['none are set up, and the other one does not answer', said(false, false), undefined, undefined],
  ['none are set up, and the other one has no key', said(false, false), { epoch: 3 }, undefined],
  ['all have one', said(true, true), said(false, true), undefined],
  ['this one has none', said(true, false), said(true, true), 'a;'],
  ['only the other one requires them', said(false, false), said(true, true), 'a;'],
  ['the other one has none, and requires none', said(true, true), said(false, false), 'b;'],
  ['the answer is of the epoch before', said(true, true), said(true, true, 2), 'b;'],
  ['the other one does not answer', said(true, true), undefined, 'b (it does not answer)'],
  ['the other one has no key', said(true, true), { epoch: 3 }, 'b;'],
])('whether a refresh waits for backups if %s', (_, own, other, whom) => {
  const reason = refreshWaitsFor({ ...own, cosigner: 'a', peers: [{ name: 'b' }] }, [{ name: 'b', status: other }]);
  expect(reason).toEqual(whom && expect.stringContaining(`a backup of epoch 3 on ${whom}`));
});

it('a refresh judges each member by its own answer', () => {
  const own = { ...said(true, true), cosigner: 'a', peers: [{ name: 'b' }, { name: 'c' }] };
  expect(refreshWaitsFor(own, [{ name: 'c', status: said(true, true) }])).toContain('on b (it does not answer);');
});
