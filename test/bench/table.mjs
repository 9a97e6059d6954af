// The figures of a benchmark as a table in Markdown, which can be read in a terminal too.

/** @param {string[][]} all the head, then the rows */
export function markdown(all) {
  const widths = all[0].map((_, at) => Math.max(2, ...all.map((row) => row[at]?.length ?? 0)));
  const line = (row) =>
    `| ${row.map((cell, at) => (at === 0 ? cell.padEnd(widths[at]) : cell.padStart(widths[at]))).join(' | ')} |`;
  const rule = `| ${widths.map((width, at) => (at === 0 ? '-'.repeat(width) : `${'-'.repeat(width - 1)}:`)).join(' | ')} |`;
  return [line(all[0]), rule, ...all.slice(1).map(line)].join('\n');
}
