/** Formats the view of the cluster as text, with colours on a terminal. */

import { shellWord } from '@quorumsign/base';
import {
  type ChainRow,
  type ChainTable,
  type ClusterView,
  causeWords,
  type FindingGroup,
  type Line,
  notesByHeading,
  tabulate,
} from '@quorumsign/daemon/status';
import { formatHrs } from '@quorumsign/sign-state';
import { alignedLines } from '../answer.js';
import { withoutControls } from '../context.js';

const GREEN = '\u001b[32m';
const RED = '\u001b[31m';
const PLAIN = '\u001b[0m';
/** With its name, the strip fits a terminal of 80 columns. */
const STRIP_BLOCKS = 60;
const SIGNS = { signed: '.', nil: 'n', missed: 'X', outside: '-', unknown: '?' } as const;

type Chain = ClusterView['chains'][number];
/** Makes one safe line of a text, in the colour of a state. */
type Paint = (text: string, state: Line) => string;

export function clusterText(view: ClusterView, hasColours: boolean): string {
  const { headline, cosigners, chains, signedNote, backupAdvice } = view;
  const width = Math.max(...cosigners.map(({ name }) => name.length));
  // Text from a peer must not control the terminal. So remove control characters first, and then
  // add the colours.
  const paint: Paint = (text, { isFine, isNeutral }) =>
    hasColours && isNeutral !== true ? `${isFine ? GREEN : RED}${oneLine(text)}${PLAIN}` : oneLine(text);
  const table = tabulate(view);
  const { warnings } = table ?? view;
  const { worst, further = [] } = view.judged ?? {};
  // One chain is shown in full, with the text of its silence or its pause.
  const steps = ({ code, detail, next }: FindingGroup, indent: string): string[] => [
    ...(detail === undefined || (table === undefined && ['no-votes', 'second-signer'].includes(code))
      ? []
      : [oneLine(`${indent}${detail}`)]),
    oneLine(`${indent}Next: ${next} [${code}]`),
  ];
  const also = further.flatMap((each) => [
    paint(`  ${causeWords(each)}`, { ...headline, isFine: false, isNeutral: each.severity !== 'critical' }),
    ...steps(each, '    '),
  ]);
  return [
    paint(`Cluster ${headline.name}  ${headline.words}`, headline),
    ...(worst === undefined ? [] : steps(worst, '  ')),
    '',
    ...cosigners.map((each) => indented(each, paint, width)),
    ...(signedNote === undefined ? [] : ['', oneLine(signedNote)]),
    ...(table === undefined ? chains.flatMap((chain) => chainLines(chain, paint)) : tableLines(table, paint)),
    ...(also.length === 0 ? [] : ['', 'Also:', ...also]),
    ...(warnings.length === 0 ? [] : ['', 'Warnings:', ...warnings.map((each) => indented(each, paint))]),
    ...(backupAdvice === undefined ? [] : ['', oneLine(backupAdvice)]),
  ].join('\n');
}

function indented(line: Line, paint: Paint, width = 0): string {
  return paint(`  ${line.name.padEnd(width)}  ${line.words}`, line);
}

function chainLines(chain: Chain, paint: Paint): string[] {
  const { chainId, address, keyWords, signed, blocks, pause, rotation, silence, badEntry, nodes, endpoints } = chain;
  return [
    '',
    oneLine(`${chainId}  ${signed === undefined ? 'nothing signed yet' : formatHrs(signed)}  ${address ?? keyWords}`),
    ...stripLines(chain),
    ...[blocks, explainHint(chain), chain.facts, pause, rotation, silence, badEntry, nodes, endpoints]
      .flatMap((each) => each ?? [])
      .map((each) => indented(each, paint)),
  ];
}

function tableLines({ rows, notes }: ChainTable, paint: Paint): string[] {
  const hasBlocks = rows.some(({ strip }) => strip.length > 0);
  const titles = ['CHAIN', 'STATE', 'LAST SIGNED', 'NODES', hasBlocks ? 'LAST BLOCKS' : ''];
  const cellsOf = ({ chainId, state, signed, nodes, strip }: ChainRow) => [
    chainId,
    state.words,
    signed,
    nodes,
    signsOf(strip),
  ];
  const [titleLine = '', ...rowLines] = alignedLines([titles, ...rows.map(cellsOf)]);
  return [
    '',
    titleLine,
    ...rows.map(({ state }, at) => paint(rowLines[at] ?? '', state)),
    ...notesByHeading(notes).flatMap(([heading, lines]) => [
      '',
      oneLine(heading),
      ...lines.map((note) => paint(`  ${note.words}`, note)),
    ]),
    '',
    ...rows
      .flatMap((row) => explainHint(row) ?? [])
      .slice(0, 1)
      .map(({ words }) => oneLine(`Why a block was missed: ${words}`)),
    `One chain in full: quorumsign status --chain ${shellWord(oneLine(rows[0]?.chainId ?? ''))}`,
  ];
}

/** Names the first height of the last run of misses, where the cause shows. */
function explainHint({ chainId, strip = [] }: Pick<Chain, 'chainId' | 'strip'>): Line | undefined {
  const first = strip.findLast(({ inclusion }, at) => inclusion === 'missed' && strip[at - 1]?.inclusion !== 'missed');
  return (
    first && {
      name: 'why missed',
      isFine: true,
      isNeutral: true,
      words: `quorumsign explain ${first.height} --chain ${shellWord(chainId)}`,
    }
  );
}

function stripLines({ strip = [] }: Chain): string[] {
  return strip.length === 0 ? [] : [`  ${signsOf(strip.slice(-STRIP_BLOCKS))} ${strip.at(-1)?.height}`];
}

function signsOf(strip: ChainRow['strip']): string {
  return strip.map(({ inclusion }) => SIGNS[inclusion ?? 'unknown']).join('');
}

function oneLine(text: string): string {
  return withoutControls(text).replace(/[\n\t]/g, ' ');
}
