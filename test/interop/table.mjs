// The table of all rows.

const COLUMNS = ['version', 'transport', 'heights', 'missed', 'evidence', 'longest gap', 'kill gap', 'time', 'verdict'];

export function table(results) {
  const lines = [COLUMNS, ...results.map(cells)];
  const widths = COLUMNS.map((_, at) => Math.max(...lines.map((line) => line[at].length)));
  const text = lines.map((line) =>
    line
      .map((cell, at) => cell.padEnd(widths[at]))
      .join('  ')
      .trimEnd(),
  );
  return text.join('\n');
}

function cells({ row, outcome, seconds, verdict }) {
  const { heights, missed, evidence, longestGapMs, killGapMs } = outcome ?? {};
  const shown = (value, unit = '') => (value === undefined ? '-' : `${value}${unit}`);
  const what = row.name.slice(row.version.length + 1);
  return [
    row.version,
    what.startsWith(row.transport) ? what : row.transport,
    shown(heights),
    shown(missed),
    shown(evidence),
    shown(longestGapMs, ' ms'),
    shown(killGapMs, ' ms'),
    `${seconds} s`,
    verdict,
  ];
}
