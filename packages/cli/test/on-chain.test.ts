/** What a chain watch shows reaches the operator: in the status, on the page and in metrics. */

import { reportedSchema } from '@quorumsign/daemon';
import { type ChainJson, createMetrics, viewCluster } from '@quorumsign/daemon/status';
import { ManualChainWatch } from '@quorumsign/testkit/manual-watch';
import { describe, expect, it } from 'vitest';
import { judged } from '../../../test/support/judged-status.mjs';
import { BlockTally } from '../../daemon/src/health/block-tally.js';
import { renderStatusPage } from '../../daemon/src/status/status-page.js';
import { PLAIN, RPC, STANDBY, statusOf, UNSIGNED, watching } from '../../daemon/test/watched-chain.js';
import { CHAIN } from '../../daemon/test/watched-cluster.js';
import { clusterText } from '../src/commands/status-text.js';

const SECOND_SIGNER = { cause: 'second-signer', text: 'stop it, then run quorumsign resume one' } as const;

/** What alpha shows. The status of the others comes the way that it does between processes. */
function shown(own: ChainJson, beta = own, gamma = beta) {
  const others = Object.entries({ beta, gamma }).map(([name, chain]) => ({
    name,
    status: reportedSchema.parse(JSON.parse(JSON.stringify(statusOf(name, chain)))),
  }));
  const status = judged(statusOf('alpha', own), { others });
  const view = viewCluster(status, others);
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
    expect(view.headline.isFine).toBe(true);
  });

  it.each([
    ['smmm', "signs, with 3 of 3 cosigners, but the last 3 blocks of one lack the validator's vote"],
    ['m'.repeat(250), "the last 250 blocks of one lack the validator's vote"],
    ['sso', 'the validator is not in the active set of one'],
  ])('reach the first line when they are bad: %#', (letters, words) => {
    const { headline } = shown(watching(letters).chain()).view;
    expect(headline).toMatchObject({ isFine: false, words });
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

  it('are nowhere without rpc, but for the line that says so', () => {
    const { text, page } = shown(PLAIN);
    const line = /^ {2}blocks {2}NOT WATCHED.*$|<li><b>blocks<\/b><span class="note">NOT WATCHED[^<]*|<style>[^<]*/gm;
    expect((text + page).replace(line, '')).not.toMatch(/blocks|RPC|strip/);
    expect(new BlockTally(new ManualChainWatch()).onChain(CHAIN)).toBeUndefined();
  });

  it('of before the start count as misses in a row, but not in the counter', async () => {
    const status = statusOf('alpha', watching('SNMMm').chain({ pause: STANDBY }));
    const text = await createMetrics({ processMetrics: false }).render(status);
    const lines = text.replace(/chain="one",validator="\w+",?/g, '').split('\n');
    expect(lines.filter((line) => /^quorumsign_(blocks|in_active|rpc|paused)/.test(line))).toEqual([
      'quorumsign_paused{cause="second-signer"} 0',
      'quorumsign_paused{cause="standby"} 1',
      'quorumsign_paused{cause="operator"} 0',
      'quorumsign_paused{cause="recovery"} 0',
      'quorumsign_paused{cause="wrong-key"} 0',
      'quorumsign_blocks_total{verdict="signed"} 0',
      'quorumsign_blocks_total{verdict="nil"} 0',
      'quorumsign_blocks_total{verdict="missed"} 1',
      'quorumsign_blocks_total{verdict="outside"} 0',
      'quorumsign_blocks_missed_in_a_row{} 3',
      'quorumsign_in_active_set{} 1',
      `quorumsign_rpc_live{endpoint="${RPC}"} 1`,
      `quorumsign_rpc_height{endpoint="${RPC}"} 106`,
    ]);
  });
});

describe('an endpoint', () => {
  const endpointWarnings = ([chain = PLAIN]: ChainJson[]) => statusOf('alpha', chain).warnings;

  it('that fails is one warning, and its problem stays text', () => {
    const { watch, chain } = watching('sss');
    watch.showEndpoint(CHAIN, { name: 'https://bad', state: 'failing', problem: `<img>\u001b[2J${'x'.repeat(9999)}` });
    const { view, text, page } = shown(chain());
    expect(view.headline.words).toMatch(/but one: RPC endpoint https:\/\/bad fails: <img>/);
    expect([view.warnings, view.judged?.further]).toEqual([[], []]);
    expect(text).not.toContain('\u001b');
    expect(text.length).toBeLessThan(1500);
    expect(page).not.toContain('<img>');
  });

  it('that is stale is a warning only if the chain goes on', () => {
    const { watch, chain } = watching('sss');
    watch.showEndpoint(CHAIN, { name: RPC, state: 'stale' });
    expect(endpointWarnings([chain()])).toEqual([]);
    expect(endpointWarnings([chain({ height: '120' })])).toHaveLength(1);
    watch.showEndpoint(CHAIN, { name: 'https://other', state: 'live', height: 120n });
    expect(endpointWarnings([chain()])).toMatchObject([{ text: expect.stringContaining(`${RPC} shows no new block`) }]);
  });

  it('with an absurd height does not make a cosigner look absent', () => {
    const { watch, chain } = watching('s');
    watch.showEndpoint(CHAIN, { name: RPC, height: 10n ** 30n });
    expect(shown(PLAIN, chain()).view.headline.words).toBe('signs, with 3 of 3 cosigners');
  });
});

describe('a pause', () => {
  it('for a second signer is the first line, also if only another cosigner has it', () => {
    const { text, page } = shown(PLAIN, { ...PLAIN, pause: SECOND_SIGNER }, PLAIN);
    expect(text).toMatch(
      /^Cluster my-validator {2}PAUSED for one on beta: a second signer has its key\n {2}Next: Find the other signer and stop it for good, then run quorumsign resume one /,
    );
    expect(page).toMatch(/<\/h1><p id="headline" class="bad">PAUSED for one/);
  });

  const standing = { pause: STANDBY, ...UNSIGNED, nodes: [{ address: 'tcp://node:1', connected: false }] };

  it('for a standby is no failure, and shows the votes of the old signer', () => {
    const { view, text, page } = shown(watching('sss').chain(standing));
    expect(view.headline).toMatchObject({ isFine: true, words: 'stands by for one, with 3 of 3 cosigners' });
    expect(text).toContain("the old signer's votes are in the blocks, last at height 103");
    expect(page).not.toContain('class="bad');
  });

  it('for a standby is a failure once the old signer has stopped', () => {
    const { view, text } = shown(watching('smmm').chain(standing));
    expect(view.headline.isFine).toBe(false);
    expect(text).toContain("the old signer's last vote is at height 101");
  });

  it('for a standby names the cosigners that missed the resume', () => {
    expect(shown({ ...PLAIN, ...standing }, PLAIN).text).toContain('standby  only on alpha');
  });
});
