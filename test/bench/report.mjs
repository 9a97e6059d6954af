// Writes the benchmark's rows into the manual's report.

import { writeFigures } from '../report/page.mjs';
import { provenance } from '../support/provenance.mjs';
import { markdown } from './table.mjs';

/** A cosigner should have twice what it uses: for a refresh, and for the work of a member that fails. */
const RESERVE = 2;
/** A command that opens a passphrase: the program, and 256 MiB for scrypt. */
const COMMAND_MIB = 360;

/** @param {import('./rows/cells.mjs').Row[]} rows */
export function writeReport(rows, isQuick) {
  const ownTables = ['sizing', 'counts', 'relay', 'starts'];
  const { sizing, counts, relay, starts, timed } = Object.groupBy(rows, ({ measurement }) =>
    ownTables.includes(measurement) ? measurement : 'timed',
  );
  const hasPeer = ({ bare, oneKey, horcrux }) => (bare ?? oneKey ?? horcrux) !== undefined;
  const table = (heads, some) =>
    markdown([
      ['', ...heads],
      ...some.map(({ what, ours, bare = '', oneKey = '', horcrux = '' }) =>
        [what, ours, bare, oneKey, horcrux].slice(0, heads.length + 1),
      ),
    ]);
  const alone = timed.filter((row) => !hasPeer(row));
  writeFigures({
    sizing: markdown([
      ['chains', 'block, s', 'CPUs used', 'MiB used', 'missed votes', 'give it'],
      ...sizing.map(({ size }) => sizeCells(size)),
    ]),
    signers: table(['Quorumsign', 'bare', 'one key', 'Horcrux'], timed.filter(hasPeer)),
    // The manual is of today's product, so it leaves the older release's figures out.
    starts: table(
      ['Quorumsign'],
      starts.map((row) => row.alone ?? row),
    ),
    overload: table(['Quorumsign'], alone),
    relay: table(['Quorumsign'], relay),
    work: table(['Quorumsign', 'bare'], counts),
    speed: `Measured ${isQuick ? '**with `--quick`** ' : ''}at ${provenance()}.`,
  });
}

function sizeCells({ chains, block, cpus, mib, missed }) {
  const give = `${RESERVE * cpus <= 1 ? '1 CPU' : '2 CPUs'}, ${256 * Math.ceil(Math.max(RESERVE * mib, mib + COMMAND_MIB) / 256)} MiB`;
  return [`${chains}`, `${block}`, cpus.toFixed(2), mib.toFixed(0), `${missed}`, give];
}
