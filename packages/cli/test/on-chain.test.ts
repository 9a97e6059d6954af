/** What a chain watch shows reaches the operator: in the status, on the page, in metrics and in a silence. */

import { type Inclusion, ManualChainWatch } from '@quorumsign/chain-watch';
import { type ConsoleChain, type ConsoleStatus, createMetrics, renderStatus, viewCluster } from '@quorumsign/console';
import { describe, expect, it } from 'vitest';
import { renderStatusPage } from '../../console/src/status-page.js';
import { PUBLIC_KEY, sampleStatus } from '../../console/test/sample-status.js';
import { BlockTally } from '../../daemon/src/chain/block-tally.js';
import { endpointWarnings } from '../../daemon/src/chain/endpoint-warnings.js';
import { reportedSchema } from '../../daemon/src/cluster/reported.js';
import { clusterText } from '../src/commands/cluster-text.js';
import { CHAIN, NAMES, WatchedCluster } from './watched-cluster.js';

const RPC = 'http://rpc:26657';
const VERDICTS: Record<string, Inclusion> = { s: 'signed', n: 'nil', m: 'missed', o: 'outside' };
const SECOND_SIGNER = { cause: 'second-signer', text: 'stop it, then run quorumsign resume one' } as const;
const STANDBY = { cause: 'standby', text: 'the cluster stands by' } as const;
const PLAIN: ConsoleChain = {
  chainId: CHAIN,
  publicKey: PUBLIC_KEY,
  mark: { height: 100n, round: 0, step: 'precommit' },
  nonces: 9,
  nodes: [{ address: 'tcp://node:1', connected: true }],
};

/** Blocks from height 101 on. A capital letter is an old block, and a space a height without a verdict. */
function watching(letters: string) {
  const watch: ManualChainWatch = new ManualChainWatch({ block: (...event) => tally.block(...event) });
  const tally = new BlockTally(watch);
  watch.showEndpoint(CHAIN, { name: RPC, state: 'live', height: BigInt(101 + letters.length) });
  for (const [at, letter] of [...letters].entries()) {
    const inclusion = VERDICTS[letter.toLowerCase()];
    if (inclusion !== undefined) watch.showBlock(CHAIN, BigInt(101 + at), inclusion, letter !== letter.toLowerCase());
  }
  const chain = (more: Partial<ConsoleChain> = {}): ConsoleChain => ({ ...PLAIN, ...tally.addTo([PLAIN])[0], ...more });
  return { watch, chain };
}

function statusOf(cosigner: string, chain: ConsoleChain): ConsoleStatus {
  const peers = NAMES.filter((name) => name !== cosigner).map((name) => ({ name, connected: true, rttMs: 1 }));
  return sampleStatus({ cosigner, peers, chains: [chain], warnings: endpointWarnings([chain]) });
}

/** What alpha shows. The status of the others comes the way that it does between processes. */
function shown(own: ConsoleChain, beta = own, gamma = beta) {
  const others = Object.entries({ beta, gamma }).map(([name, chain]) => ({
    name,
    status: reportedSchema.parse(JSON.parse(JSON.stringify(renderStatus(statusOf(name, chain))))),
  }));
  const status = statusOf('alpha', own);
  const view = viewCluster(renderStatus(status), others);
  return { view, text: clusterText(view, false), page: renderStatusPage(status, others) };
}

describe('recent blocks', () => {
  it('are a strip, and the same in words', () => {
    const { text, page, view } = shown(watching('osmm nsms').chain());
    const words =
      'heights 101 to 109: 3 signed, 1 nil (106), 3 missed (103 to 104, 108), 1 outside the set (101), 1 not known (105). In the active set';
    expect(text).toContain(`\n  -.XX?n.X. 109\n  blocks  ${words}\n`);
    expect(text).toContain(`${RPC}  RPC endpoint is live, at height 110`);
    expect(page).toContain(words);
    expect(page).toContain('<i class="missed" title="108: missed">×</i>');
    expect(view.verdict.isFine).toBe(true);
  });

  it.each([
    ['smmm', "the last 3 blocks of one lack the validator's vote"],
    ['m'.repeat(250), "the last 250 blocks of one lack the validator's vote"],
    ['sso', 'the validator is not in the active set of one'],
  ])('reach the first line when they are bad: %#', (letters, words) => {
    const { verdict } = shown(watching(letters).chain()).view;
    expect(verdict).toMatchObject({ isFine: false, words: `signs, with 3 of 3 cosigners, but ${words}` });
  });

  it('come with the command that explains the last misses', () => {
    expect(shown(watching('smsmms').chain()).text).toContain('why missed  quorumsign explain 104 --chain one\n');
    expect(shown(watching('sns').chain()).text).not.toContain('explain');
  });

  it('take few bytes, however far apart their heights are', () => {
    const { watch, chain } = watching('sm'.repeat(200));
    expect(JSON.stringify(chain().onChain).length).toBeLessThan(300);
    watch.showBlock(CHAIN, 2n ** 62n, 'signed');
    expect(chain().onChain).toMatchObject({ blocks: 's', height: String(2n ** 62n) });
  });

  it('come from another cosigner only if this one sees none', () => {
    const [good, bad] = [watching('sss').chain(), watching('mmm').chain()];
    expect(shown(PLAIN, good).text).toContain('3 signed. In the active set. As beta sees it');
    expect(shown(bad, good).text).toContain('3 missed');
  });

  it('are nowhere without rpc', () => {
    const { text, page } = shown(PLAIN);
    expect(text + page.replace(/<style>.*<\/style>/s, '')).not.toMatch(/blocks|RPC|strip/);
    expect(new BlockTally(new ManualChainWatch()).addTo([PLAIN])).toStrictEqual([PLAIN]);
  });

  it('of before the start count as misses in a row, but not in the counter', async () => {
    const status = statusOf('alpha', watching('SNMMm').chain({ pause: STANDBY }));
    const text = await createMetrics({ processMetrics: false }).render(status);
    const lines = text.replace(/chain="one",validator="\w+",?/g, '').split('\n');
    expect(lines.filter((line) => /^quorumsign_(blocks|in_active|rpc|paused)/.test(line))).toEqual([
      'quorumsign_blocks_total{verdict="signed"} 0',
      'quorumsign_blocks_total{verdict="nil"} 0',
      'quorumsign_blocks_total{verdict="missed"} 1',
      'quorumsign_blocks_total{verdict="outside"} 0',
      'quorumsign_blocks_missed_in_a_row{} 3',
      'quorumsign_in_active_set{} 1',
      `quorumsign_rpc_live{endpoint="${RPC}"} 1`,
      `quorumsign_rpc_height{endpoint="${RPC}"} 106`,
      'quorumsign_paused{cause="second-signer"} 0',
      'quorumsign_paused{cause="standby"} 1',
      'quorumsign_paused{cause="operator"} 0',
      'quorumsign_paused{cause="recovery"} 0',
      'quorumsign_paused{cause="wrong-key"} 0',
    ]);
  });
});

describe('an endpoint', () => {
  it('that fails is one warning, and its problem stays text', () => {
    const { watch, chain } = watching('sss');
    watch.showEndpoint(CHAIN, { name: 'https://bad', state: 'failing', problem: `<img>\u001b[2J${'x'.repeat(9999)}` });
    const { view, text, page } = shown(chain());
    expect(view.warnings).toMatchObject([
      { name: 'alpha, beta, gamma', words: expect.stringMatching(/^one: RPC endpoint https:\/\/bad fails: <img>/) },
    ]);
    expect(text).not.toContain('\u001b');
    expect(text.length).toBeLessThan(1500);
    expect(page).not.toContain('<img>');
  });

  it('that is stale is a warning only if the chain goes on', () => {
    const { watch, chain } = watching('sss');
    watch.showEndpoint(CHAIN, { name: RPC, state: 'stale' });
    expect(endpointWarnings([chain()])).toEqual([]);
    expect(endpointWarnings([chain({ mark: { height: 120n, round: 0, step: 'prevote' } })])).toHaveLength(1);
    watch.showEndpoint(CHAIN, { name: 'https://other', state: 'live', height: 120n });
    expect(endpointWarnings([chain()])).toMatchObject([{ text: expect.stringContaining(`${RPC} shows no new block`) }]);
  });

  it('with an absurd height does not make a cosigner look absent', () => {
    const { watch, chain } = watching('s');
    watch.showEndpoint(CHAIN, { name: RPC, height: 10n ** 30n });
    expect(shown(PLAIN, chain()).view.verdict.words).toBe('signs, with 3 of 3 cosigners');
  });
});

describe('a pause', () => {
  it('for a second signer is the first line, also if only another cosigner has it', () => {
    const { text, page } = shown(PLAIN, { ...PLAIN, pause: SECOND_SIGNER }, PLAIN);
    expect(text).toMatch(
      /^Cluster my-validator {2}PAUSED for one: beta says: stop it, then run quorumsign resume one\n/,
    );
    expect(page).toMatch(/<\/h1><p class="bad alarm">PAUSED for one/);
  });

  const standing = { pause: STANDBY, mark: undefined, nodes: [{ address: 'tcp://node:1', connected: false }] };

  it('for a standby is no failure, and shows the votes of the old signer', () => {
    const { view, text, page } = shown(watching('sss').chain(standing));
    expect(view.verdict).toMatchObject({ isFine: true, words: 'stands by for one, with 3 of 3 cosigners' });
    expect(text).toContain("the old signer's votes are in the blocks, last at height 103");
    expect(page).not.toContain('class="bad');
  });

  it('for a standby is a failure once the old signer has stopped', () => {
    const { view, text } = shown(watching('smmm').chain(standing));
    expect(view.verdict.isFine).toBe(false);
    expect(text).toContain("the old signer's last vote is at height 101");
  });

  it('for a standby names the cosigners that missed the resume', () => {
    expect(shown({ ...PLAIN, ...standing }, PLAIN).text).toContain('standby  only on alpha');
  });
});

describe('a silence', () => {
  it.each([
    { letters: 's'.repeat(40), state: 'live', words: /The chain is at height 141, .* its nodes ask for no votes/ },
    { letters: 'o'.repeat(40), state: 'live', words: /is not in the active set at height 140/ },
    { letters: 's'.repeat(11), state: 'stale', words: /No RPC endpoint has a block above height 112/ },
    { letters: 's', state: 'stale', words: /See whether it is stuck/ },
    { letters: 'o', state: 'failing', words: /See whether it is stuck/ },
  ] as const)('is explained by an endpoint, and never hidden: %#', async ({ letters, state, words }) => {
    const cluster = new WatchedCluster();
    await cluster.pass(12, () => cluster.vote());
    const { watch, chain } = watching(letters);
    watch.showEndpoint(CHAIN, { name: RPC, state });
    const { onChain } = chain();
    if (onChain !== undefined) cluster.onChain.set('beta', onChain);
    await cluster.pass(36);
    for (const name of NAMES)
      expect(cluster.status(name).chains[0]?.silence).toMatchObject({
        cause: 'not-asked',
        text: expect.stringMatching(words),
      });
  });

  function votedFor() {
    const { watch, chain } = watching('sssmm');
    watch.showEndpoint(CHAIN, { name: RPC, state: 'live' });
    return chain().onChain ?? expect.fail('no view');
  }

  it('is not raised by a standby, nor by its refusals after the resume', async () => {
    const cluster = new WatchedCluster();
    for (const name of NAMES) cluster.onChain.set(name, votedFor());
    for (const name of NAMES) cluster.pauses.set(name, STANDBY);
    await cluster.pass(60, () => cluster.refuse(++cluster.height));
    cluster.pauses.clear();
    await cluster.pass(6);
    expect([...cluster.alarms]).toEqual([]);
    await cluster.pass(36, () => cluster.refuse(++cluster.height));
    expect([...cluster.alarms]).toEqual(['refused']);
  });

  it('is not hidden by a standby while nobody is seen to vote, as with emptied stores', async () => {
    const cluster = new WatchedCluster();
    for (const name of NAMES) cluster.pauses.set(name, STANDBY);
    await cluster.pass(36, () => cluster.refuse(++cluster.height));
    expect([...cluster.alarms]).toEqual(['refused']);
  });

  it('is not hidden by another cosigner that claims a standby', async () => {
    const cluster = new WatchedCluster();
    cluster.pauses.set('beta', STANDBY);
    cluster.onChain.set('beta', votedFor());
    await cluster.pass(36, () => cluster.refuse(++cluster.height));
    expect(cluster.causes()).toEqual(['refused', undefined, 'refused']);
  });
});
