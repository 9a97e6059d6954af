/**
 * The page at `/` says in one sentence what is wrong, and what to do next. Other critical findings
 * and the chains follow, and all else opens on demand.
 *
 * It is one document that needs nothing
 * from elsewhere. Its script fetches it anew every two seconds, and puts the new content in place.
 */

import { createHash } from 'node:crypto';
import { type ChainRow, type ChainTable, notesByHeading, tableOf, viewChain } from './chain-table.js';
import { type Answered, type ChainView, type ClusterView, viewCluster } from './cluster-view.js';
import { causeWords, type FindingGroup } from './findings.js';
import type { Inclusion, StripBlock } from './on-chain.js';
import { FLOOR_ROUND, type StatusJson } from './status-schema.js';
import { ageInWords, type Line } from './words.js';

const STYLE = `
:root{color-scheme:light dark;--ok:light-dark(#0a6b2d,#5fd38a);--bad:light-dark(#b00020,#ff7a85);--warn:light-dark(#8a5300,#f0b955);--note:light-dark(#0b57a4,#8ab8ff);--soft:light-dark(#666,#aaa);--line:light-dark(#ddd,#3a3a3a)}
body{font:16px/1.5 system-ui,sans-serif;margin:1.5rem auto;max-width:56rem;padding:0 1rem;color:light-dark(#1a1a1a,#e8e8e8);background:light-dark(#fff,#161616)}
h1{font-size:1rem;margin:0;color:var(--soft)}h2{font-size:1.1rem;margin:1.8rem 0 .3rem}p{margin:.3rem 0}p,h1,h2,summary{overflow-wrap:anywhere}
ul{list-style:none;margin:0;padding:0}li{display:flex;flex-wrap:wrap;gap:0 1rem;border-bottom:1px solid var(--line);padding:.3rem 0}
li b{min-width:9rem}li span{flex:1 1 16rem}b,span,code{overflow-wrap:anywhere}.ok{color:var(--ok)}.bad{color:var(--bad)}.soft{color:var(--soft);font-size:.9rem}
svg{width:100%;height:6rem;display:block}rect{fill:var(--ok)}rect.slow{fill:var(--bad)}
.note{color:var(--note)}.warn{color:var(--warn)}#headline{font-size:1.3rem;line-height:1.3;font-weight:600;border-left:5px solid;padding:.3rem .8rem;margin:.6rem 0}
details{border-bottom:1px solid var(--line)}details[open]{padding-bottom:.8rem}summary{cursor:pointer;padding:.6rem 0}details h2{margin-top:.3rem}li:last-child{border:0}li p{flex:1 1 100%;margin:0}th .soft{font-weight:400;unicode-bidi:isolate}
.strip{display:grid;grid-template-columns:repeat(50,1fr);gap:2px;margin:.5rem 0 .2rem}@media(max-width:44rem){.strip{grid-template-columns:repeat(20,1fr)}}
i{font:700 .8rem/1.2rem system-ui,sans-serif;height:1.2rem;text-align:center;border:1px dashed var(--soft);border-radius:2px;color:var(--soft)}
i.signed{border:1px solid var(--ok);color:var(--ok);background:light-dark(#dff3e5,#16301f)}i.nil{border:1px solid;color:var(--note)}
i.missed{border:1px solid var(--bad);background:var(--bad);color:light-dark(#fff,#161616)}.key i{display:inline-block;width:1rem}.key span{white-space:nowrap;margin-right:.8rem}
table{border-collapse:collapse;width:100%;font-variant-numeric:tabular-nums}th,td{text-align:left;padding:.3rem .8rem .3rem 0;border-bottom:1px solid var(--line)}
tbody th{overflow-wrap:anywhere}td{white-space:nowrap}td.bad,td.warn{font-weight:600}a{color:inherit}td .strip{grid-template-columns:repeat(20,.75rem);gap:1px;margin:0}
@media(max-width:48rem){tr{display:flex;flex-wrap:wrap;border-bottom:1px solid var(--line);padding:.3rem 0}th,td{border:0;padding:0 .8rem 0 0}td:empty,thead{display:none}tbody th{flex:1 1 55%}td:nth-child(4)::after{content:" nodes"}}`;

const SCRIPT = `
setInterval(async () => {
  const main = document.querySelector('main');
  try {
    const page = await (await fetch(location.href, { signal: AbortSignal.timeout(1900) })).text();
    const next = new DOMParser().parseFromString(page, 'text/html');
    for (const each of main.querySelectorAll('details')) next.getElementById(each.id)?.toggleAttribute('open', each.open);
    const focused = document.activeElement?.closest('details')?.id;
    main.replaceWith(next.querySelector('main'));
    document.getElementById(focused)?.querySelector('summary').focus({ preventScroll: true });
    document.title = next.title;
  } catch {
    const headline = document.getElementById('headline');
    headline.textContent = 'This cosigner does not answer. What follows is its last status';
    headline.className = 'bad';
  }
}, 2000);`;

/** Browsers run the script only with this in `script-src`. */
export const SCRIPT_HASH = `'sha256-${createHash('sha256').update(SCRIPT).digest('base64')}'`;

/** A vote that takes longer may come too late. */
const SLOW_MS = 1000;
const PLOT_HEIGHT = 100;
const BAR_WIDTH = 10;
/** Each inclusion has a sign of its own, so the strip needs no colour. */
const CELLS: Readonly<Record<Inclusion | 'unknown', { readonly sign: string; readonly words: string }>> = {
  signed: { sign: '·', words: 'signed' },
  nil: { sign: 'n', words: 'nil' },
  missed: { sign: '×', words: 'missed' },
  outside: { sign: '–', words: 'outside the set' },
  unknown: { sign: '?', words: 'not known' },
};

/**
 * Renders the page. Every value is escaped.
 *
 * @param chainId - shows only this chain, in full
 */
export function renderStatusPage(status: StatusJson, others: readonly Answered[], chainId?: string): string {
  const whole = viewCluster(status, others);
  const one = chainId === undefined ? undefined : viewChain(whole, chainId);
  const view = one ?? whole;
  const table = tableOf(view);
  const { headline } = view;
  const worst = view.judged.worst;
  const present = view.cosigners.filter(({ isFine }) => isFine).length;
  const isPaused = whole.chains.some(({ held }) => held === 'paused');
  return [
    '<!doctype html><html lang="en"><head><meta charset="utf-8"><meta name="viewport" content="width=device-width,initial-scale=1">',
    `<title>${isPaused ? 'PAUSED: ' : ''}${escapeHtml(headline.name)}</title><style>${STYLE}</style></head><body><main>`,
    `<h1>Cluster ${escapeHtml(headline.name)}</h1><p id="headline" class="${worst?.severity === 'warning' ? 'warn' : classOf(headline)}">${escapeHtml(headline.words)}</p>`,
    worst === undefined ? '' : `<p id="next"><b>Next:</b> ${escapeHtml(worst.next)}</p>`,
    ...view.judged.further
      .filter(({ severity }) => severity === 'critical')
      .map((each) => `<p class="bad"><b>Also:</b> ${escapeHtml(causeWords(each))}</p>`),
    chainId !== undefined && one === undefined
      ? `<p class="bad">There is no chain ${escapeHtml(chainId)} here</p>`
      : '',
    tableSection(table, view),
    one === undefined ? '' : '<p><a href="?">All chains</a></p>',
    '<h2>Details</h2>',
    findingDetails(view, table),
    view.chains.length === 1
      ? details('chain', 'The chain in full', view.chains.map(chainSection).join(''), one !== undefined)
      : details('notes', 'Notes on the chains', noteList(table)),
    details(
      'cosigners',
      `Cosigners: ${present} of ${view.cosigners.length} are ready`,
      list(view.cosigners) + soft(view.signedNote),
    ),
    details('signatures', 'Last signatures', plot(view)),
    details('leaders', 'Leaders', leaders(view)),
    `<p class="soft">As ${escapeHtml(status.cosigner)} sees it, version ${escapeHtml(status.version)}, threshold ${status.threshold} of ${status.peers.length + 1}, safety margin ${status.safetyMargin}, epoch ${status.epoch}. <a href="/status">JSON</a>, <a href="/metrics">metrics</a></p>`,
    `</main><script>${SCRIPT}</script></body></html>\n`,
  ].join('\n');
}

/** Nothing if there is no content. */
function section(title: string, content: string): string {
  return content === '' ? '' : `<h2>${title}</h2>${content}`;
}

/** Nothing if there is no content. The script keeps it open by its id. */
function details(id: string, title: string, content: string, isOpen = false): string {
  return content === ''
    ? ''
    : `<details id="${id}"${isOpen ? ' open' : ''}><summary>${title}</summary>${content}</details>`;
}

function soft(text: string | undefined): string {
  return text === undefined ? '' : `<p class="soft">${escapeHtml(text)}</p>`;
}

function findingDetails({ judged }: ClusterView, { warnings }: ChainTable): string {
  const groups = [judged.worst ?? [], judged.further].flat();
  const item = (each: FindingGroup): string =>
    `<li><p><b>${escapeHtml(causeWords(each))}</b> <code class="soft">${escapeHtml(each.code)}</code></p>${soft(each.detail)}<p>Next: ${escapeHtml(each.next)}</p></li>`;
  const items = groups.length === 0 ? '' : `<ul>${groups.map(item).join('')}</ul>`;
  return details('findings', `Findings: ${groups.length + warnings.length}`, items + list(warnings));
}

function list(lines: readonly Line[]): string {
  if (lines.length === 0) return '';
  const items = lines.map((line) => {
    const { name, words } = line;
    return `<li><b>${escapeHtml(name)}</b><span class="${classOf(line)}">${escapeHtml(words)}</span></li>`;
  });
  return `<ul>${items.join('')}</ul>`;
}

function tableSection({ rows }: ChainTable, { chains, judged }: ClusterView): string {
  const byId = new Map(chains.map((chain) => [chain.chainId, chain]));
  const critical = new Set(
    judged.findings
      .filter(({ severity, hiddenBy }) => severity === 'critical' && !hiddenBy)
      .map(({ chainId }) => chainId),
  );
  const isMild = ({ chainId, state }: ChainRow): boolean =>
    !state.isFine && !critical.has(chainId) && !critical.has(undefined);
  const hasBlocks = rows.some((each) => each.strip.length > 0);
  const titles = ['chain', 'state', 'last signed', 'nodes', ...(hasBlocks ? ['last blocks'] : [])];
  const head = titles.map((title) => `<th scope="col">${title}</th>`).join('');
  const body = rows.map((each) => row(each, { hasBlocks, isMild: isMild(each) }, byId.get(each.chainId))).join('');
  return section(
    rows.length === 1 ? '1 chain' : `${rows.length} chains`,
    `<table><thead><tr>${head}</tr></thead><tbody>${body}</tbody></table>${hasBlocks ? stripKey() : ''}`,
  );
}

function noteList({ notes }: ChainTable): string {
  const noted = notesByHeading(notes).map(([heading, lines]) => {
    const spans = lines.map((line) => `<br><span class="${classOf(line)}">${escapeHtml(line.words)}</span>`);
    return `<p><b>${escapeHtml(heading)}</b>${spans.join('')}</p>`;
  });
  return noted.join('');
}

function row(
  { chainId, state, signed, nodes, strip: blocks }: ChainRow,
  { hasBlocks, isMild }: { hasBlocks: boolean; isMild: boolean },
  { moniker, untilJailMs }: Partial<ChainView> = {},
): string {
  // Unlike `encodeURIComponent`, this takes any text.
  const link = `<a href="?${new URLSearchParams({ chain: chainId })}">${escapeHtml(chainId)}</a>`;
  const named = moniker === undefined ? '' : ` <span class="soft">${escapeHtml(moniker)}</span>`;
  const jail = untilJailMs === undefined ? '' : `<br><span class="bad">jail in ${ageInWords(untilJailMs)}</span>`;
  const missed = blocks.filter(({ inclusion }) => inclusion === 'missed').length;
  const last = blocks.length === 0 ? '' : cells(blocks, `${missed} of the last ${blocks.length} blocks missed`);
  return `<tr><th scope="row">${link}${named}</th><td class="${isMild ? 'warn' : classOf(state)}">${escapeHtml(state.words)}${jail}</td><td>${escapeHtml(signed)}</td><td>${nodes}</td>${hasBlocks ? `<td>${last}</td>` : ''}</tr>`;
}

function chainSection({ chainId, address, keyWords, rotation, signed, nodes, silence, ...shown }: ChainView): string {
  const last =
    signed === undefined
      ? 'nothing signed yet'
      : signed.round === FLOOR_ROUND
        ? `signs only above height ${signed.height}`
        : `signed up to height ${signed.height}, round ${signed.round}, ${signed.step}`;
  const key = address === null ? escapeHtml(keyWords) : `validator <code>${escapeHtml(address)}</code>`;
  return section(
    escapeHtml(chainId),
    `<p>${escapeHtml(last)} · ${key}</p>${strip(shown)}${list([shown.blocks ?? [], shown.facts ?? [], shown.pause ?? [], rotation ?? [], silence ?? [], shown.badEntry ?? [], nodes, shown.endpoints ?? []].flat())}`,
  );
}

/** A cell for each block. A screen reader gets the line below it, which names the same heights. */
function strip({ strip: blocks = [] }: Pick<ChainView, 'strip'>): string {
  if (blocks.length === 0) return '';
  return cells(blocks, `the last ${blocks.length} blocks, oldest first. The next line has them in words`) + stripKey();
}

function cells(blocks: readonly StripBlock[], label: string): string {
  const cell = ({ height, inclusion }: StripBlock): string => {
    const { sign, words } = CELLS[inclusion ?? 'unknown'];
    return `<i class="${inclusion ?? 'unknown'}" title="${height}: ${words}">${sign}</i>`;
  };
  return `<div class="strip" role="img" aria-label="${label}">${blocks.map(cell).join('')}</div>`;
}

function stripKey(): string {
  const key = Object.entries(CELLS).map(
    ([name, { sign, words }]) => `<span><i class="${name}">${sign}</i> ${words}</span>`,
  );
  return `<p class="soft key" aria-hidden="true">${key.join(' ')}</p>`;
}

/** A bar for each signature, as high as its latency. */
function plot({ signatures }: ClusterView): string {
  if (signatures.length === 0) return '';
  const highest = Math.max(...signatures.map(({ ms }) => ms), 1);
  const bars = signatures.map(({ chainId, height, step, ms }, at) => {
    const size = Math.max(1, (ms / highest) * PLOT_HEIGHT);
    const title = escapeHtml(`${chainId} ${height} ${step}: ${ms} ms`);
    const place = `x="${at * BAR_WIDTH}" y="${(PLOT_HEIGHT - size).toFixed(1)}" width="${BAR_WIDTH - 2}" height="${size.toFixed(1)}"`;
    return `<rect ${ms > SLOW_MS ? 'class="slow" ' : ''}${place}><title>${title}</title></rect>`;
  });
  const box = `0 0 ${Math.max(signatures.length, 30) * BAR_WIDTH} ${PLOT_HEIGHT}`;
  const { at = '' } = signatures.at(-1) ?? {};
  return `<svg viewBox="${box}" preserveAspectRatio="none" role="img" aria-label="latency of the last signatures">${bars.join('')}</svg><p class="soft">The slowest took ${Math.round(highest)} ms. The last was at ${escapeHtml(at.slice(11, 19))} UTC</p>`;
}

function leaders({ leaders: seen }: ClusterView): string {
  return list(
    [...seen].reverse().map(({ at, leader }) => ({
      name: at.slice(0, 19).replace('T', ' '),
      isFine: leader !== '',
      words: leader === '' ? 'nobody led' : `${leader} became the leader`,
    })),
  );
}

function classOf({ isFine, isNeutral }: Line): string {
  if (isNeutral === true) return 'note';
  return isFine ? 'ok' : 'bad';
}

function escapeHtml(text: string): string {
  return text.replace(/[&<>"']/g, (character) => `&#${character.charCodeAt(0)};`);
}
