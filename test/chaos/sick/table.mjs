// The results of rows, as lines for a terminal and as a Markdown table.

const WORDS = { passed: 'ok', failed: 'FAILED', skipped: '!! SKIPPED', exempt: 'exempt' };

function cellsOf({ victims = [], looks = [], blocks = [], cost = undefined, doubled = undefined }) {
  const leaders = looks.filter(({ leader }) => leader !== undefined);
  const changes = leaders.slice(1).filter(({ leader }, at) => leader !== leaders[at].leader).length;
  // Terms also show the elections between two looks.
  const terms = leaders.at(-1)?.term - leaders[0]?.term;
  const ofControl = blocks.filter(({ hasControlMissed }) => hasControlMissed);
  return {
    victim: victims.join(', ') || '–',
    blocks: cost?.blocks ?? blocks.length,
    'missed at onset / after / on healing':
      cost === undefined ? '–' : [cost.atOnset, cost.later, cost.onHealing].map(({ length }) => length).join(' / '),
    'votes for nil': blocks.filter(({ isNil }) => isNil).length,
    "control's misses (ours too)": `${ofControl.length} (${ofControl.filter(({ isSigned }) => !isSigned).length})`,
    'changes of leader': terms > changes ? `${changes}, in ${terms} terms` : changes,
    'status named': [...new Set(looks.flatMap(({ sick }) => sick))].join(', ') || 'nothing',
    'evidence of double signs': doubled?.length ?? '–',
  };
}

function markOf({ isSigned, isNil, hasControlMissed }) {
  if (hasControlMissed) return isSigned ? 'c' : 'b';
  if (isNil) return 'n';
  return isSigned ? '.' : 'X';
}

export function linesOf(result) {
  const { name, verdict, seconds, blocks = [], doubled = [], problem, logs } = result;
  return [
    `${WORDS[verdict]} ${name}, ${seconds} s${verdict === 'skipped' ? ': the control has missed too many blocks' : ''}`,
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
    .join('\n    ');
}

export function tableOf(results) {
  const head = ['row', 'result', ...Object.keys(cellsOf({}))];
  const body = results.map((result) => [
    `\`${result.name}\``,
    [result.verdict, result.problem?.replace(/[|\n]/g, ' ')].filter(Boolean).join(': '),
    ...Object.values(cellsOf(result)),
  ]);
  return [head, head.map(() => '---'), ...body].map((cells) => `| ${cells.join(' | ')} |\n`).join('');
}

export function totalsOf(results) {
  const count = (wanted) => results.filter(({ verdict }) => verdict === wanted).length;
  return `${count('skipped')} skipped, ${count('exempt')} exempt\n${count('passed')} passed, ${count('failed')} failed`;
}
