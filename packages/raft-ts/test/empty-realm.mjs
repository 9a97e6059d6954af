/**
 * Loads the built package into a JavaScript realm and uses it there. The global object of this
 * realm has only the names of the language itself, so less than any browser or runtime. Run it with
 * `node --experimental-vm-modules`, as `purity.test.ts` does.
 */
import { readFileSync } from 'node:fs';
import { createContext, SourceTextModule } from 'node:vm';

const DIST = new URL('../dist/', import.meta.url);

const context = createContext({}, { codeGeneration: { strings: false, wasm: false } });
const modules = new Map();

function load(url) {
  const known = modules.get(url.href);
  if (known !== undefined) return known;
  const module = new SourceTextModule(readFileSync(url, 'utf8'), { context, identifier: url.href });
  modules.set(url.href, module);
  return module;
}

const main = new SourceTextModule(
  `
  import { createRaft } from './index.js';
  const raft = createRaft(
    { name: 'a', members: ['a'], electionTicks: 3, heartbeatTicks: 1, random: () => 0 },
    { hardState: { term: 0n, vote: undefined, commit: 0n }, entries: [], snapshot: undefined },
  );
  let committed = 0;
  const work = () => {
    for (let turn = 0; turn < 100 && raft.hasReady(); turn += 1) {
      const ready = raft.ready();
      committed += ready.committed.length;
      if (ready.mustPersist) raft.persisted(ready.ticket);
    }
  };
  for (let tick = 0; tick < 3; tick += 1) raft.tick();
  work();
  raft.propose(Uint8Array.of(1, 2, 3));
  work();
  export const result = 'committed ' + committed + ' in term ' + raft.term;
  `,
  { context, identifier: new URL('main.js', DIST).href },
);

await main.link((specifier, from) => load(new URL(specifier, from.identifier)));
await main.evaluate();
const { result } = /** @type {{ result?: string }} */ (main.namespace);
process.stdout.write(`${result}\n`);
