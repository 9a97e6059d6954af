/** The table of checks says one true thing, and `status` and the page begin with it. */

import { CHECKS } from '@quorumsign/daemon';
import { type ChainJson, createMetrics, type StatusJson, viewChain, viewCluster } from '@quorumsign/daemon/status';
import { describe, expect, it } from 'vitest';
import { clusterText } from '../../packages/cli/src/commands/status-text.js';
import { HALT_MS_MAX, ONE_ENDPOINT_MS_MAX } from '../../packages/daemon/src/checks/running/halts.js';
import { renderStatusPage } from '../../packages/daemon/src/status/status-page.js';
import { PLAIN, STANDBY, statusOf, UNSIGNED, watching } from '../../packages/daemon/test/watched-chain.js';
import { fleetStatus } from '../support/fleet-status.mjs';
import { ACTIVE, agreeing, createJudge, judged } from '../support/judged-status.mjs';

const withChains = (...chains: ChainJson[]): StatusJson => ({ ...statusOf('alpha', PLAIN), chains });
const silent = (cause: string) => ({
  silence: { chainId: 'one', cause, sinceMs: 0, text: 'See whether it is jailed' },
});
const NODE_DOWN = { ...silent('no-node'), nodes: [{ address: 'tcp://node:1', connected: false }] };
const MISSING = watching('smmmmmm').chain();
const ALONE = { ready: false, peers: ['beta', 'gamma'].map((name) => ({ name, connected: false, rttMs: null })) };
const codesOf = ({ findings = [] }: StatusJson) => findings.flatMap(({ code, hiddenBy }) => (hiddenBy ? [] : code));

function shown(given: StatusJson, more: Parameters<typeof judged>[1] = {}) {
  const status = judged(given, more);
  const { others = agreeing(status) } = more;
  const view = viewCluster(status, others);
  const [text, page] = [clusterText(view, false), renderStatusPage(status, others)];
  return { status, view, text, page, headline: view.headline.words, codes: codesOf(status) };
}

function refusedAt(height: number): Partial<ChainJson> {
  const asked = { height: String(height), round: 0, step: 'prevote' };
  const unsigned = { firstAgeMs: 0, lastAgeMs: 0, nodes: [], outcome: 'refused' as const, reason: 'no', asked };
  return { ...silent('refused'), progress: { quietMs: 0, signed: null, gapMs: null, unsigned } };
}

describe('hiding', () => {
  it('a cause hides its consequences, only on its own chain', () => {
    const { findings = [] } = judged(withChains({ ...MISSING, ...NODE_DOWN }, { ...MISSING, chainId: 'two' }));
    expect(findings.map(({ chainId, code, hiddenBy }) => [chainId, code, hiddenBy])).toEqual([
      ['one', 'no-votes', undefined],
      ['one', 'no-node', 'no-votes'],
      ['one', 'missing-blocks', 'no-votes'],
      ['two', 'missing-blocks', undefined],
    ]);
  });

  it('a check hides only rows below it', () => {
    for (const [at, { code, hides = [] }] of CHECKS.entries())
      expect(
        CHECKS.slice(at + 1).map((each) => each.code),
        code,
      ).toEqual(expect.arrayContaining([...hides]));
  });

  it('an election hides no lost votes, and an outage does', () => {
    const status = { ...withChains({ ...PLAIN, ...silent('no-quorum') }), ...ALONE };
    expect(codesOf(createJudge()(status))).toEqual(['cannot-sign', 'no-votes']);
    expect(codesOf(judged(status))).toEqual(['cannot-sign']);
  });

  it('a cosigner that reaches no other doubts itself before it sends the operator to them', () => {
    const [{ next }] = judged({ ...withChains(PLAIN), ...ALONE }).findings;
    expect(next).toMatch(/^First see the status on another cosigner, in case only \w+ is cut off\. Start /);
  });

  it('a pause that only another cosigner claims hides nothing', () => {
    const others = agreeing(withChains({ ...PLAIN, pause: { cause: 'second-signer', text: '' } }));
    expect(shown(withChains({ ...PLAIN, ...silent('refused') }), { others }).codes).toContain('no-votes');
  });
});

describe('the miss rate', () => {
  const gap = 'm'.repeat(11);

  it.each(['standby', 'operator'] as const)(
    'blocks missed during a move or a pause do not count towards the miss rate: %s',
    (cause) => {
      for (const atResume of ['s', 'sssmm', `sss${gap}`]) {
        const judge = createJudge();
        const codes = (letters: string, more = {}) => codesOf(judge(withChains(watching(letters).chain(more))));
        expect(codes(atResume, { pause: { cause, text: '' } })).not.toContain('miss-rate');
        expect(codes(`sss${gap}s`)).toEqual([]);
        expect(codes(`sss${gap}s${'ms'.repeat(10)}`)).toEqual(['miss-rate']);
      }
    },
  );

  it('the misses before a start count, unless another cosigner knows their outage', () => {
    const codes = (letters: string, outageHeight?: string) =>
      shown(withChains(watching(letters).chain()), {
        others: agreeing(withChains(watching(letters).chain({ outageHeight }))),
      }).codes;
    expect(codes(`S${gap.toUpperCase()}s`)).toEqual(['miss-rate']);
    expect(codes(`S${gap.toUpperCase()}s`, '112')).toEqual([]);
    expect(codes(`S${'s'.repeat(9)}${gap}s`, '999'), 'beside a liar').toEqual(['miss-rate']);
  });

  it.each([
    [60, ['miss-rate']],
    [75, []],
  ])('an outage that was shown for %i s leaves %j', (seconds, left) => {
    const judge = createJudge();
    for (const nowMs of [0, 1000 * seconds]) judge(withChains(watching(`s${gap}`).chain(NODE_DOWN)), { nowMs });
    expect(codesOf(judge(withChains(watching(`s${gap}s`).chain()), { nowMs: 90_000 }))).toEqual(left);
  });
});

describe('a cluster without a spare', () => {
  const without = (...away: string[]) => ({
    ...withChains(PLAIN),
    peers: ['beta', 'gamma'].map((name) => ({ name, connected: !away.includes(name), rttMs: 1 })),
  });
  const foundAfter = (minutes: number, status: StatusJson, others = agreeing(status)) => {
    const judge = createJudge();
    for (let second = 0; second < 60 * minutes; second += 30) judge(status, { others, nowMs: 1000 * second });
    return judge(status, { others, nowMs: 60_000 * minutes }).findings.filter(({ code }) => code === 'no-spare');
  };

  it('wakes someone after 15 minutes', () => {
    expect(foundAfter(14, without('gamma'))).toEqual([]);
    expect(foundAfter(15, without('gamma'))).toMatchObject([
      { severity: 'critical', cause: expect.stringContaining('without gamma') },
    ]);
  });

  it('counts no member that stays connected and gives no shares, but one that is only far', () => {
    const beside = (cause: string) => ({
      ...without(),
      sick: [{ name: 'gamma', cause, delayMs: 900, lasting: true, needed: false }],
    });
    expect(['silent', 'link'].map((cause) => foundAfter(15, beside(cause)).length)).toEqual([1, 0]);
  });

  it('keeps its time through a short return, a lost quorum and a restart', () => {
    const judge = createJudge();
    const stateAt = (second: number) =>
      ({ 300: without(), 600: { ...without(), ...ALONE } })[second] ?? without('gamma');
    for (let second = 0; second < 900; second += 10) judge(stateAt(second), { nowMs: 1000 * second });
    expect(codesOf(judge(without('gamma'), { nowMs: 900_000 }))).toContain('no-spare');
    expect(foundAfter(0, without('gamma'), agreeing({ ...without('gamma'), noSpareMs: 900_000 }))).toHaveLength(1);
  });

  it('is none whose members are all there, or enough of them, or one that only this cosigner lacks', () => {
    expect(foundAfter(60, { ...without(), threshold: 3 })).toEqual([]);
    expect(foundAfter(60, { ...without('gamma'), threshold: 1 })).toEqual([]);
    expect(foundAfter(60, without('gamma'), agreeing(without()))).toEqual([]);
  });
});

describe('advice', () => {
  it('a paused chain for which nobody votes may have left, so its node is named beside resume', () => {
    const paused = { ...PLAIN, ...silent('refused'), pause: { cause: 'operator', text: '' } };
    expect(shown(withChains(paused)).text).toMatch(/priv_validator_laddr.*quorumsign resume/s);
  });

  it('a node that leaves its relay unanswered may hang', () => {
    const nodes = [{ address: 'tcp://relay:1', connected: false, standby: true, relay: 'other-signer' }];
    expect(shown(withChains({ ...PLAIN, nodes })).text).toContain('it hangs, or uses another signer');
  });
});

describe('a sick member', () => {
  const sick = (name: string, lasting = true) => [{ name, cause: 'disk', delayMs: 700, lasting, needed: false }];

  it('one alert names the machine and the cause, also while no chain is asked', async () => {
    const others = agreeing(withChains(PLAIN));
    const here = shown({ ...withChains(PLAIN), ready: false, sick: sick('alpha') }, { others });
    expect(here.codes).toEqual(['cosigner-sick']);
    expect(here.headline).toContain('alpha is sick: a write to its disk takes 700 ms');
    expect(await createMetrics({ processMetrics: false }).render(here.status)).toContain(
      'quorumsign_sick{member="alpha",cause="disk"} 1',
    );
    const unready = others.map((each) => ({ ...each, status: { ...each.status, ready: each.name !== 'beta' } }));
    expect(shown({ ...withChains(PLAIN), sick: sick('beta') }, { others: unready }).codes).toEqual(['cosigner-sick']);
  });

  it('a follower that the leader has found mute is named on every cosigner, once', () => {
    const mute = [{ name: 'gamma', cause: 'mute', delayMs: 24_000, lasting: true, needed: false }];
    const others = agreeing(withChains(PLAIN)).map((each) => ({ ...each, status: { ...each.status, sick: mute } }));
    const { codes, headline } = shown(withChains(PLAIN), { others });
    expect(codes).toEqual(['cosigner-sick']);
    expect(headline).toContain('gamma is sick: it has answered no request for a share for 24 s');
  });

  it('a busy moment gives no warning', () => {
    expect(shown({ ...withChains(PLAIN), sick: sick('beta', false) }).codes).toEqual([]);
  });

  it('nobody misses a node that a cosigner behind a broken link may serve', () => {
    const peers = (gamma: boolean) => [
      { name: 'beta', connected: true },
      { name: 'gamma', connected: gamma },
    ];
    const own = { ...withChains({ ...PLAIN, nodes: NODE_DOWN.nodes }), peers: peers(false) };
    const beta = (gamma: boolean) => [{ name: 'beta', status: { ...own, peers: peers(gamma) } }];
    expect(shown(own, { others: beta(false) }).codes).toContain('no-node');
    expect(shown(own, { others: beta(true) }).codes).not.toContain('no-node');
  });
});

describe('a floor of one member above the votes', () => {
  const voting = { ...PLAIN, height: '70' };
  const floored = { ...PLAIN, height: '5000', round: 2 ** 31 - 1 };
  const others = agreeing(withChains(voting));

  it('raises an alert on that member and on the others, with the remedy', async () => {
    const there = shown(withChains(floored), { others });
    expect(there.headline).toContain('alpha does not sign one: its floor is 5000');
    expect(there.text).toContain('quorumsign resume one --floor HEIGHT --replaces 5000');
    expect(await createMetrics({ processMetrics: false }).render(there.status)).toContain(
      'quorumsign_warnings{kind="floor"} 1',
    );
    const here = shown(withChains(voting), { others: others.with(0, agreeing(there.status)[0]) });
    expect(here.headline).toContain('beta does not sign one');
    expect(here.text.match(/does not sign/g)).toHaveLength(1);
  });

  it('is still named when the votes have stopped', () => {
    const stopped = silent('no-quorum');
    const others = agreeing(withChains({ ...voting, ...stopped }));
    expect(shown(withChains({ ...floored, ...stopped }), { others }).text).toContain('--replaces 5000');
  });

  it('is no finding while a floor spreads, in a pause, or beside votes of another reset number', () => {
    expect(codesOf(createJudge()(withChains(floored), { others }))).toEqual([]);
    for (const more of [{ resetNumber: 1 }, { pause: { cause: 'operator', text: '' } }]) {
      const { codes } = shown(withChains(floored), { others: agreeing(withChains({ ...voting, ...more })) });
      expect(codes).not.toContain('lone-floor');
    }
  });
});

describe('a halt', () => {
  function halted({ needsUs = false as boolean | null, height = '100', names = ['a', 'b'] } = {}): ChainJson {
    const endpoints = names.map((name) => ({ name, state: 'stale', height }));
    const onChain = MISSING.onChain && { ...MISSING.onChain, endpoints, halt: { height, needsUs } };
    return { ...PLAIN, ...silent('not-asked'), onChain };
  }
  const upgradeAt = (height: string) => ({
    ...PLAIN,
    ...NODE_DOWN,
    validator: { ...ACTIVE, height: '90', upgrade: { name: 'v2', height } },
  });

  it('pages sooner in an upgrade if the only endpoint may be our node', () => {
    const chain = withChains({ ...upgradeAt('100'), onChain: halted({ names: ['a'] }).onChain });
    expect(shown(chain, { nowMs: ONE_ENDPOINT_MS_MAX - 1 }).codes).toEqual(['upgrade-halt']);
    expect(shown(chain, { nowMs: ONE_ENDPOINT_MS_MAX }).codes[0]).toBe('no-votes');
  });

  it('pages nobody for an hour', () => {
    const witnessed = { ...upgradeAt('100'), onChain: halted().onChain };
    for (const [chain, code] of [
      [halted(), 'chain-halted'],
      [witnessed, 'upgrade-halt'],
      [{ ...witnessed, ...refusedAt(100) }, 'upgrade-halt'],
    ] as const) {
      expect(shown(withChains(chain), { nowMs: HALT_MS_MAX - 1 }).codes).toEqual([code]);
      expect(shown(withChains(chain), { nowMs: HALT_MS_MAX }).codes[0]).toBe('no-votes');
    }
  });

  it.each(
    Object.entries({
      'the chain needs us': halted({ needsUs: true }),
      'our power is not known': halted({ needsUs: null }),
      'the only endpoint may be our node': halted({ names: ['a'] }),
      'the endpoints are below our votes': halted({ height: '90' }),
      'we stopped before it': halted({ height: '110' }),
      'our node is down': { ...halted(), ...NODE_DOWN },
      'the upgrade is later': upgradeAt('102'),
      'the upgrade is over': upgradeAt('98'),
      'we refuse the first vote after the upgrade': { ...upgradeAt('100'), ...refusedAt(101) },
    }),
  )('a halt that may be ours still pages: %s', (_name, chain) => {
    expect(shown(withChains(chain)).codes[0]).toBe('no-votes');
  });

  it('names the upgrade when the chain goes on without us', () => {
    const judge = createJudge();
    judge(withChains(upgradeAt('100')));
    const onChain = MISSING.onChain && {
      ...MISSING.onChain,
      height: '109',
      endpoints: [{ name: 'a', state: 'live', height: '110' }],
    };
    const first = (untilJailMs: number) => {
      const validator = { ...ACTIVE, height: '110', slashing: { window: 1000, missed: 9, left: 491, untilJailMs } };
      return judge(withChains({ ...PLAIN, ...NODE_DOWN, onChain, validator })).findings?.[0];
    };
    const cause = expect.stringContaining('without us after the upgrade "v2"');
    expect(first(3_000_000)).toMatchObject({ code: 'no-votes', cause });
    expect(first(500_000)).toMatchObject({ code: 'near-jail', cause, reason: 'upgrade' });
  });

  it('is not expected of an upgrade that was cancelled', () => {
    const judge = createJudge();
    judge(withChains(upgradeAt('100')));
    expect(codesOf(judge(withChains({ ...upgradeAt('100'), validator: { ...ACTIVE, height: '95' } })))).toEqual([
      'no-votes',
    ]);
  });
});

describe('status', () => {
  it('a jailed validator is told so, and from when unjailing works', () => {
    const validator = { ...ACTIVE, state: 'jailed', jailedUntil: '2030-01-01T12:00:00Z' };
    const chain = watching('mmoo').chain({ ...silent('not-asked'), validator });
    const { headline, text, page, codes } = shown(withChains(chain));
    expect([headline, codes]).toEqual(['JAILED on one: unjailing works from 2030-01-01 12:00:00 UTC', ['jailed']]);
    expect(text + page).not.toContain('whether it is jailed');
    expect(shown(withChains({ ...chain, ...NODE_DOWN }), { nowMs: Date.parse('2031') }).headline).toBe(
      'JAILED on one: unjailing works now, but no node is connected',
    );
  });

  it.each([
    ['no node is connected', NODE_DOWN, {}],
    ['signing is paused', { pause: STANDBY }, {}],
    ['too few cosigners sign', {}, ALONE],
    ['the cause is not known', {}, {}],
  ])('near jail names its cause: %s', (words, chain, cluster) => {
    const validator = { ...ACTIVE, slashing: { window: 1000, missed: 300, left: 200, untilJailMs: 1_200_000 } };
    const { text } = shown({ ...withChains({ ...MISSING, ...chain, validator }), ...cluster });
    expect(text).toContain(`NEAR JAIL on one, in as little as 20 min: ${words}`);
    expect(text).toContain('300 missed in the window of 1000 blocks, and 200 more are allowed');
  });

  it('a silence is near jail from its first miss on, so that it does not page twice', () => {
    const progress = { quietMs: 0, signed: null, gapMs: 6000, unsigned: null };
    const codes = (left: number) => {
      const validator = { ...ACTIVE, slashing: { window: 2 * left, missed: 0, left, untilJailMs: null } };
      return shown(withChains(watching('sssm').chain({ ...NODE_DOWN, progress, validator }))).codes;
    };
    expect([codes(50), codes(5000)]).toEqual([['near-jail'], ['no-votes']]);
  });

  it.each([
    ['inactive', 'warning'],
    ['unknown', 'critical'],
  ])('a validator without a seat does not blame its node: %s', (state, severity) => {
    const { view } = shown(
      withChains(watching('ssoo').chain({ ...silent('not-asked'), validator: { ...ACTIVE, state } })),
    );
    expect(view.judged?.worst).toMatchObject({
      severity,
      cause: expect.stringContaining('active set'),
      next: expect.not.stringContaining('node'),
    });
  });

  it('status --chain headlines that chain', () => {
    const { view, headline, text } = shown(fleetStatus(60, { isBadDay: true }));
    expect(headline).toMatch(/^NO VOTES for chain-8: no node is connected\. Likewise chain-9, .* and 46 more$/);
    expect(text.match(/No new signature/g)).toHaveLength(1);
    expect(viewChain(view, 'chain-9')?.headline.words).toBe('NO VOTES for chain-9: no node is connected');
    expect(viewChain(view, 'chain-0')?.headline).toMatchObject({ isFine: true, words: 'signs, with 3 of 3 cosigners' });
  });

  it('says which node is missing before there is a silence', () => {
    expect(shown(withChains({ ...PLAIN, nodes: NODE_DOWN.nodes })).text).toMatch(
      /^.*NO VOTES.*\n {2}tcp:\/\/node:1: NOT SERVED\n {2}Next: Start/,
    );
  });

  it("does not take one member's standby for the cluster's", () => {
    const chain = { ...PLAIN, ...UNSIGNED };
    const { text } = shown(withChains({ ...chain, pause: STANDBY }), { others: agreeing(withChains(chain)) });
    expect(text).toContain('signs, with 3 of 3 cosigners, but one stands by only on alpha');
    expect(text).not.toContain(STANDBY.text);
  });

  it('tells a floor far ahead from a chain that was rolled back', () => {
    const floor = { height: '9000', round: 2 ** 31 - 1 };
    expect(shown(withChains({ ...PLAIN, ...refusedAt(90), ...floor })).text).toContain(
      'resume one --floor HEIGHT --replaces 9000',
    );
    expect(shown(withChains({ ...PLAIN, ...refusedAt(90) })).text).toMatch(
      /at height 90, and the cluster has signed up to 100\n.*rolled back/,
    );
    expect(shown(withChains({ ...MISSING, ...refusedAt(90) })).text).not.toContain('rolled back');
  });

  it('does not call a removed entry bad', () => {
    const { text } = shown(withChains(PLAIN), { others: agreeing(withChains(PLAIN, { ...PLAIN, chainId: 'two' })) });
    expect(text).toMatch(/alpha has no entry for two.*\ntwo +NO ENTRY/s);
    expect(text).not.toMatch(/bad entry/i);
  });

  it('shows the reset number, and a difference once', () => {
    expect(shown(withChains({ ...PLAIN, resetNumber: 2 })).text).toContain('reset number  2');
    const inside = { chains: [{ chainId: 'one', resetProblem: 'beta missed a reset' }] };
    expect(shown(withChains(PLAIN), { inside }).text.match(/missed a reset/g)).toHaveLength(1);
  });
});

describe('the page', () => {
  it('the page has one sentence, the next step, the chains, and details on demand', () => {
    const { page } = shown({ ...fleetStatus(60, { isBadDay: true }), ...ALONE });
    expect(page).toMatch(
      /<\/h1><p id="headline" class="bad">CANNOT SIGN: [^.<]+<\/p>\s*<p id="next">.*<\/p>\s*<h2>60 chains<\/h2><table>/,
    );
    expect(page).toContain('AWAY');
    expect(page.replace(/<details id="\w+">.*?<\/details>/gs, '')).not.toMatch(/AWAY|NO VOTES/);
  });

  it('the page never folds away a near jail', () => {
    const chains = [500_000, 41_000].map((untilJailMs, at) => ({
      ...MISSING,
      chainId: `c${at}`,
      validator: { ...ACTIVE, slashing: { window: 100, missed: 40, left: 10, untilJailMs } },
    }));
    for (const cluster of [{}, ALONE]) {
      const open = shown({ ...withChains(...chains), ...cluster }).page.replace(/<details.*?<\/details>/gs, '');
      expect(open).toMatch(/NEAR JAIL on c0.*>c1<.*jail in 41 s/s);
    }
  });

  it('it names recover when too few stores are left', () => {
    const refused = ALONE.peers.map((peer) => ({ ...peer, connected: true, fenced: true }));
    for (const peers of [ALONE.peers, refused])
      expect(shown({ ...withChains(PLAIN), ...ALONE, peers }).page).toMatch(/id="next".*quorumsign recover/);
    expect(shown(withChains({ ...PLAIN, ...NODE_DOWN })).page).not.toContain('recover');
  });

  it('a moniker stays text, in the page and the terminal', () => {
    const moniker = '<img src=x>\u001b[2J\u009b\u202e\nCluster';
    const validator = { ...ACTIVE, moniker, valcons: moniker, upgrade: { name: moniker, height: '100' } };
    const { text, page } = shown(withChains({ ...PLAIN, ...NODE_DOWN, validator }));
    expect(page).toContain('&#60;img src=x&#62;');
    expect(page).not.toContain('<img');
    expect(text).toContain('validator  "<img src=x>');
    expect(text).not.toMatch(/[^\P{C}\n]|\nCluster/u);
  });
});

it('the status says that a chain is not watched, and raises no alarm', () => {
  const blind = withChains(PLAIN);
  const { text, page, codes } = shown(blind, { others: agreeing(blind) });
  for (const each of [text, page]) expect(each).toContain('NOT WATCHED: no cosigner that answers has an RPC endpoint');
  expect(page).toMatch(/<td class="note">not watched<\/td>/);
  expect(codes).toEqual([]);
  const seeing = withChains(watching('sss').chain());
  const byOthers = shown(blind, { others: agreeing(seeing) });
  expect(byOthers.text + byOthers.page).not.toMatch(/not watched/i);
  const fleet = fleetStatus(2);
  const chains = fleet.chains.map((chain, at) => (at === 0 ? chain : { ...chain, onChain: undefined }));
  const table = clusterText(viewCluster({ ...fleet, chains }, []), false);
  expect(table.match(/^\S+(?= +not watched)/gm)).toEqual(['chain-1']);
});

describe('a relay', () => {
  const address = `tcp://${'a'.repeat(40)}@node:1`;
  const saying = (relay: string, ...more: ChainJson['nodes']) =>
    withChains({
      ...PLAIN,
      nodes: [{ address, relay, connected: relay === 'asked', standby: relay === 'spare' }, ...more],
    });
  const sentry = { address: 'tcp://sentry:1', connected: true };

  it('is shown with the cosigner that it asks', () => {
    const { text, page, codes } = shown(saying('asked'), { others: agreeing(saying('spare')) });
    for (const each of [text, page]) expect(each).toContain('served by alpha through a relay (standby: beta, gamma)');
    expect(codes).toEqual([]);
  });

  it('that is away is told from a node that is away', () => {
    expect(shown(saying('away', sentry)).codes).toEqual(['relay-away']);
    expect(shown(saying('node-away', sentry)).codes).toEqual(['node-away']);
    expect(shown(saying('away')).text).toContain('Start the relay');
    expect(shown(saying('node-away')).text).toContain('Start the node');
    expect(shown(saying('node-away')).text).toContain('its relay runs, but cannot reach the node');
  });

  it('that is away is named, in the one finding that shows', () => {
    const later = withChains({ ...PLAIN, ...saying('away').chains[0], ...silent('no-node') });
    const headline = `NO VOTES for one: the relay ${address} is away`;
    expect(shown(saying('away'))).toMatchObject({ headline, codes: ['relay-away'] });
    expect(shown(later)).toMatchObject({ headline, codes: ['no-votes'] });
    expect(shown(saying('away', { ...sentry, connected: false })).codes).toEqual(['no-node', 'relay-away']);
  });

  it('that one cosigner does not reach is a warning', () => {
    const { codes, headline } = shown(saying('away'), { others: agreeing(saying('spare')) });
    expect([codes, headline]).toEqual([['relay-away'], expect.stringContaining('has no connection with alpha')]);
  });
});
