// The results of rows, as lines for a terminal and as a Markdown table.

import { exempt, fail, pass, skip } from '../../support/suite.mjs';

const VERDICTS = {
  passed: pass,
  failed: fail,
  exempt,
  skipped: (what) => skip(what, 'the control has missed too many blocks'),
};

function cellsOf({
  victims = [],
  looks = [],
  blocks = [],
  cost = undefined,
  doubled = undefined,
  missedByStrike = undefined,
  meanBlockMs = undefined,
}) {
  const leaders = looks.filter(({ leader }) => leader !== undefined);
  const changes = leaders.slice(1).filter(({ leader }, at) => leader !== leaders[at].leader).length;
  // Terms also show the elections between two looks.
  const terms = leaders.at(-1)?.term - leaders[0]?.term;
  const ofControl = blocks.filter(({ hasControlMissed }) => hasControlMissed);
  const common = {
    'votes for nil': blocks.filter(({ isNil }) => isNil).length,
    "control's misses (ours too)": `${ofControl.length} (${ofControl.filter(({ isSigned }) => !isSigned).length})`,
    'evidence of double signs': doubled?.length ?? '–',
  };
  if (missedByStrike !== undefined)
    return {
      strikes: missedByStrike.length,
      blocks: `${blocks.length} of ${meanBlockMs} ms`,
      missed: missedByStrike.reduce((sum, missed) => sum + missed),
      'for each strike': `${Math.min(...missedByStrike)} to ${Math.max(...missedByStrike)}`,
      ...common,
    };
  return {
    victim: victims.join(', ') || '–',
    blocks: cost?.blocks ?? blocks.length,
    'missed at onset / after / on healing':
      cost === undefined ? '–' : [cost.atOnset, cost.later, cost.onHealing].map(({ length }) => length).join(' / '),
    'changes of leader': terms > changes ? `${changes}, in ${terms} terms` : changes,
    'status named': [...new Set(looks.flatMap(({ sick }) => sick))].join(', ') || 'nothing',
    ...common,
  };
}

function markOf({ isSigned, isNil, hasControlMissed }) {
  if (hasControlMissed) return isSigned ? 'c' : 'b';
  if (isNil) return 'n';
  return isSigned ? '.' : 'X';
}

export const count = ({ name, verdict }) => VERDICTS[verdict](name);

export function linesOf(result) {
  const { verdict, blocks = [], doubled = [], problem, logs } = result;
  return [
    Object.entries(cellsOf(result))
      .map((cell) => cell.join(' '))
      .join('; '),
    blocks.length > 0 && `from height ${blocks[0].height}: ${blocks.map(markOf).join('')}`,
    ...doubled,
    problem,
    verdict === 'failed' && result.wasBusy && 'this machine was overloaded: run the row again alone',
    logs && `logs: ${logs}`,
  ]
    .filter(Boolean)
    .join('\n')
    .replace(/^/gm, '    ');
}

export function tableOf(results) {
  const columns = Object.keys(cellsOf(results.find(({ missedByStrike }) => missedByStrike) ?? {}));
  const head = ['row', 'result', ...columns];
  const body = results.map((result) => [
    `\`${result.name}\``,
    [result.verdict, result.problem?.replace(/[|\n]/g, ' ')].filter(Boolean).join(': '),
    ...columns.map((column) => cellsOf(result)[column] ?? '–'),
  ]);
  return [head, head.map(() => '---'), ...body].map((cells) => `| ${cells.join(' | ')} |\n`).join('');
}

const GOALS = { passed: 'met', failed: '**missed**', exempt: 'none', skipped: '**skipped**' };

/** For the manual. A row that broke off has seen only some blocks, so it gets no figure. */
export function reportCells({ verdict, problem = undefined, blocks = [], doubled = [], missedByStrike = undefined }) {
  if (problem !== undefined) return ['–', '–', '–', '–', '**broke off**'];
  const missed = blocks.filter(({ isSigned }) => !isSigned).length;
  return [
    missedByStrike === undefined ? `${missed}` : `${missed} in ${missedByStrike.length} events`,
    `${blocks.filter(({ isNil }) => isNil).length}`,
    `${blocks.filter(({ hasControlMissed }) => hasControlMissed).length}`,
    `${doubled.length}`,
    GOALS[verdict],
  ];
}
