import { parseSignBytes } from '@quorumsign/sign-state';
import { describe, expect, it } from 'vitest';
import { Frame } from '../../src/gen/cosigner/cosigner.js';
import { NO_RECORD, storedRecord } from '../../src/signing/storage/chain-record.js';
import { CHAIN, START_MS } from '../epochs/epoch-cluster.js';
import { all, at, FOUR, signing, standingBy, THREE } from './operated-cluster.js';

describe('pause', () => {
  it('holds all cosigners over a restart, and names the highest mark of any', () => {
    const cluster = signing();
    cluster.kill('c');
    cluster.own('a', 7n);
    cluster.start('c');
    cluster.run(500);
    expect(cluster.pause('c')).toMatchObject({ kind: 'done', mark: { height: 7n }, missing: [] });
    cluster.restart();
    expect(cluster.holds()).toEqual(all('operator'));
    expect(cluster.vote('a', 8n)).toBe('denied');
  });

  it('does not succeed before t members have it on disk', () => {
    const cluster = signing();
    cluster.kill('c');
    cluster.stalled.add('b');
    expect(cluster.pause('a')).toMatchObject({ code: 'UNCONFIRMED' });
  });

  it('does not blame the other members if a second command takes its place', () => {
    const cluster = signing();
    const first = cluster.begin('a', { kind: 'pause', chainId: CHAIN });
    expect(cluster.pause('a')).toMatchObject({ kind: 'done', missing: [] });
    expect(first()).toMatchObject({ code: 'UNCONFIRMED' });
    expect(JSON.stringify(first())).toMatch(/a later command .* Start no other signer/);
  });

  it('is not undone by a member that knows only the resume before it', () => {
    const cluster = standingBy();
    cluster.release('c', 10n);
    cluster.kill('c');
    expect(cluster.pause('a')).toMatchObject({ kind: 'done', missing: ['c'] });
    cluster.kill('a');
    cluster.start('c');
    cluster.run(2000);
    expect(cluster.holds()).toEqual(all('operator', 2));
  });

  it('with a safety margin does not count the holds that a waiting resume names', () => {
    const cluster = signing(FOUR, 3);
    for (const name of ['a', 'b']) cluster.pause(name);
    for (const name of ['a', 'b']) cluster.order(name, { kind: 'survey', chainId: CHAIN });
    expect(cluster.pause('c')).toMatchObject({ code: 'UNCONFIRMED' });
    for (const name of ['d', 'a', 'a']) expect(cluster.pause(name)).toMatchObject({ kind: 'done', missing: [] });
  });

  it('on one cosigner of four is ended by a resume there, and then on another', () => {
    const cluster = signing(FOUR, 3);
    cluster.pause('a');
    for (const name of ['a', 'b']) cluster.release(name, 9n);
    expect(cluster.states()).toEqual(all('9', 4));
  });

  it('that one cosigner of four dates ahead is named by no resume elsewhere, and is ended there', () => {
    const cluster = signing(FOUR, 3);
    const number = START_MS + 3_600_000;
    cluster.kill('d');
    cluster.member('d').disk.push(storedRecord(CHAIN, { ...NO_RECORD, entry: 'listed', hold: 'operator', number }));
    cluster.start('d');
    cluster.run(1000);
    expect(cluster.order('a', { kind: 'survey', chainId: CHAIN })).toMatchObject({ kind: 'done', hold: 0 });
    expect(cluster.release('d', undefined).kind).toBe('done');
    expect(cluster.holds()).toEqual(all('-', 4));
  });

  it('and resume take the word of two cosigners of four', () => {
    const cluster = signing(FOUR, 3);
    expect(cluster.pause('a')).toMatchObject({ code: 'UNCONFIRMED' });
    expect(cluster.holds()).toEqual(['operator', ...all('-')]);
    expect(cluster.pause('b')).toMatchObject({ kind: 'done', missing: [] });
    expect(cluster.release('c', 9n)).toMatchObject({ code: 'UNCONFIRMED' });
    expect(cluster.holds()).toEqual(all('operator', 4));
    expect(cluster.release('d', 9n)).toMatchObject({ kind: 'done' });
    expect(cluster.states()).toEqual(all('9', 4));
  });
});

describe('resume', () => {
  it('changes nothing without t members, also when they come back', () => {
    const cluster = standingBy();
    for (const name of ['b', 'c']) cluster.kill(name);
    expect(cluster.release('a', 10n)).toMatchObject({ code: 'NO_QUORUM', text: expect.stringContaining('b and c') });
    for (const name of ['b', 'c']) cluster.start(name);
    cluster.run(2000);
    expect(cluster.holds()).toEqual(all('standby'));
  });

  it('expires if its offer reaches a peer too late', () => {
    const cluster = standingBy();
    let offer: Uint8Array | undefined;
    cluster.overhear = (frame) => {
      if (!Frame.decode(frame).pauses?.notes[0]?.isOffer) return;
      offer = frame;
      cluster.mute.add('a');
    };
    expect(cluster.release('a', 10n)).toMatchObject({ code: 'UNCONFIRMED' });
    cluster.deliver('a', 'b', offer ?? expect.fail());
    cluster.mute.clear();
    cluster.run(2000);
    expect(cluster.holds()).toEqual(all('standby'));
  });

  it('ends only the hold that it names', () => {
    const cluster = standingBy();
    expect(cluster.order('a', { kind: 'survey', chainId: CHAIN })).toMatchObject({ hold: 1, wasHeld: true });
    cluster.pause('b');
    expect(cluster.release('a', 10n, { hold: 1 })).toMatchObject({ code: 'HELD_AGAIN' });
  });

  it('takes a higher floor when it is given again, and no lower one', () => {
    const cluster = standingBy();
    cluster.release('a', 10n);
    cluster.kill('c');
    expect(cluster.release('b', 12n)).toMatchObject({ wasHeld: false, mark: { height: 12n }, missing: ['c'] });
    expect(cluster.release('a', 11n)).toMatchObject({ mark: { height: 12n }, warnings: ['FLOOR_STAYS'] });
    cluster.start('c');
    cluster.run(500);
    expect(cluster.states()).toEqual(all('12'));
  });

  it('refuses the state of the first move for the second one', () => {
    const cluster = standingBy();
    cluster.release('a', 10n);
    cluster.own('a', 11n);
    cluster.pause('a');
    expect(cluster.release('a', 10n)).toMatchObject({ code: 'SIGNED_ABOVE' });
  });

  it('is refuted by a signature, also when a lagging node has answered since', () => {
    const cluster = standingBy();
    cluster.witness(50n);
    cluster.show(cluster.secondSignersVote(50n, -5000));
    cluster.witness(30n);
    expect(cluster.release('a', 45n)).toMatchObject({ code: 'SIGNED_ABOVE' });
  });

  it('is not followed beside a signature that no member accounts for', () => {
    const cluster = standingBy();
    cluster.kill('c');
    cluster.release('a', 10n);
    for (const name of ['a', 'b']) cluster.kill(name);
    cluster.start('c');
    cluster.show(cluster.secondSignersVote(15n));
    cluster.start('a');
    cluster.run(2000);
    expect(cluster.holds()).toEqual(['-', 'standby']);
  });

  it('forbids the message of a mark, if the other signer has signed another one there', () => {
    const cluster = signing();
    cluster.kill('c');
    cluster.lead('a');
    cluster.stalled.add('b');
    const [ours, theirs] = [cluster.precommit(2n), parseSignBytes(cluster.precommit(2n, 0, 2))];
    cluster.answer('a', ours);
    cluster.stalled.clear();
    cluster.restart();
    cluster.pause('a');
    cluster.release('a', undefined, { claim: { floor: { ...at(2n), round: 0, signBytes: theirs } } });
    expect(cluster.holds()).toEqual(all('-', 2));
    expect(cluster.answer('a', ours).kind).toBe('denied');
  });
});

describe('a mistyped floor', () => {
  it('is corrected everywhere, also on a member that is away', () => {
    const cluster = standingBy();
    cluster.release('a', 1000n);
    cluster.kill('c');
    expect(cluster.release('a', 100n, { replaces: 1000n })).toMatchObject({ mark: { height: 100n } });
    cluster.start('c');
    cluster.run(500);
    expect(cluster.states()).toEqual(all('100'));
    cluster.own('c', 101n);
    expect(cluster.release('a', 100n, { replaces: 1000n })).toMatchObject({ mark: { height: 101n } });
    cluster.restart();
    expect(cluster.vote('b', 101n)).toBe('denied');
    cluster.own('b', 102n);
  });

  it('is not corrected below a vote, and does not come back with the file', () => {
    const cluster = signing();
    cluster.own('a', 5n);
    cluster.list(THREE, { floor: 900n });
    cluster.restart();
    expect(cluster.release('a', 4n, { replaces: 900n })).toMatchObject({ code: 'SIGNED_ABOVE' });
    cluster.release('a', 9n, { replaces: 900n });
    cluster.list(THREE, { floor: 900n });
    expect(cluster.states()).toEqual(all('9'));
  });

  it('is not reported as corrected if one member has it for a vote', () => {
    const cluster = standingBy();
    cluster.list(['a'], { floor: 900n });
    cluster.input('b', (core) => core.remember(at(900n)));
    expect(cluster.release('a', 9n, { replaces: 900n })).toMatchObject({ code: 'NOT_CORRECTABLE' });
  });

  it('is corrected although another member has a different one', () => {
    const cluster = standingBy();
    cluster.list(['a'], { floor: 900n });
    cluster.list(['b'], { floor: 910n });
    cluster.witness(92n);
    for (const replaces of [900n, 910n]) cluster.release('c', 92n, { replaces });
    expect(cluster.states()).toEqual(all('92'));
  });

  it('is corrected for a leader to which the others have reported it', () => {
    const cluster = standingBy();
    cluster.release('a', 900n);
    cluster.restart();
    cluster.release('a', 90n, { replaces: 900n });
    cluster.run(300);
    cluster.own('a', 91n);
  });

  it('gives way to the floor that it has covered', () => {
    const cluster = standingBy();
    for (const height of [70n, 700n]) cluster.release('a', height);
    cluster.restart();
    expect(cluster.release('b', 62n, { replaces: 700n }).warnings).toContain('FLOOR_STAYS');
    expect(cluster.states()).toEqual(all('70'));
    expect(cluster.vote('a', 66n)).toBe('denied');
  });

  it.each([[[900n, 700n]], [[700n, 900n]]])('and a second one are corrected in the order %s', (order) => {
    const cluster = standingBy();
    for (const height of [700n, 900n]) cluster.release('a', height);
    for (const replaces of order) cluster.release('b', 70n, { replaces });
    expect(cluster.states()).toEqual(all('70'));
  });

  it.each([
    ['a resume after a pause', (cluster) => [cluster.pause('a'), cluster.release('a', 200n)]],
    ['a second resume', (cluster) => cluster.release('a', 200n)],
    ['the files', (cluster) => cluster.list(THREE, { floor: 200n })],
  ])('gives way to a lower floor that came later, by %s', (_title, give) => {
    const cluster = standingBy();
    cluster.release('a', 900n);
    give(cluster);
    cluster.kill('a');
    cluster.release('b', 90n, { replaces: 900n });
    expect(cluster.states()).toEqual(all('200', 2));
  });

  it('that has replaced itself survives the next correction', () => {
    const cluster = standingBy();
    cluster.release('a', 500n);
    cluster.release('a', 500n, { replaces: 500n });
    cluster.release('a', 900n);
    cluster.release('a', 20n, { replaces: 900n });
    expect(cluster.states()).toEqual(all('500'));
  });

  it('is corrected by the others beside a member that signs with a number far ahead', () => {
    const cluster = signing(FOUR, 3);
    cluster.kill('d');
    const ahead = { ...NO_RECORD, entry: 'listed', number: START_MS + 3_600_000 } as const;
    cluster.member('d').disk.push(storedRecord(CHAIN, ahead));
    cluster.start('d');
    cluster.run(1000);
    for (const name of ['d', 'a']) cluster.release(name, 900n);
    expect(cluster.states()).toEqual(all('900', 4));
    const kinds = ['a', 'b'].map((name) => cluster.release(name, 90n, { replaces: 900n }));
    expect(kinds).toMatchObject([{ code: 'UNCONFIRMED' }, { kind: 'done', missing: ['d'] }]);
    expect(cluster.states()).toEqual([...all('90'), '900']);
  });

  it('can be corrected twice over with a safety margin', () => {
    const cluster = signing(FOUR, 3);
    for (const name of ['a', 'b']) cluster.release(name, 900n);
    const kinds = ['a', 'b', 'a', 'b'].map((name) => cluster.release(name, 90n, { replaces: 900n }).kind);
    expect(kinds).toEqual(['refused', 'done', 'refused', 'done']);
  });

  it.each(THREE)('in the file of %s does not spread by a refresh', (name) => {
    const cluster = signing();
    cluster.list([name], { floor: 900n });
    cluster.authorise(cluster.change(THREE, 2, THREE), THREE);
    cluster.run(2000);
    expect(cluster.states()).toEqual(THREE.map((each) => (each === name ? '900' : '1')));
  });

  it('does not come back with a member that has missed two corrections', () => {
    const cluster = standingBy();
    cluster.release('a', 700n);
    cluster.kill('c');
    cluster.release('a', 70n, { replaces: 700n });
    cluster.release('a', 900n);
    cluster.release('a', 90n, { replaces: 900n });
    cluster.start('c');
    cluster.run(2000);
    expect(cluster.states()).toEqual(all('90'));
  });

  it('in the file of one recovered member is no vote for the others', () => {
    const cluster = signing();
    for (const name of THREE) cluster.kill(name);
    cluster.recover('a', 10n, []);
    cluster.list(['a'], { floor: 900n });
    for (const name of ['b', 'c']) cluster.recover(name, 10n, []);
    cluster.run(1000);
    expect(cluster.states()).toEqual(['900', '10', '10']);
  });
});
