/** The files of other signers beside a lab. Root's scripts that read them are the real ones. */

import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { dealKey } from '@quorumsign/home';
import { perform } from '../../src/channel/perform.js';
import { type Outcome, runHere } from '../../src/cluster-file/machines/run-here.js';
import { withoutGreeting } from '../../src/cluster-file/machines/shell.js';
import type { Answer } from '../../src/cluster-file/operations/request.js';
import { runOperation } from '../../src/cluster-file/operations/run.js';
import { rowOf } from '../../src/command-table/table.js';
import { operationOf } from '../../src/commands/with-file/operation.js';
import { testContext } from '../context.js';
import { horcrux } from '../horcrux-homes.js';
import { type Call, Lab } from './lab.js';

/** By cosigner: the number of its shard, which is not its place in the file. */
export const SHARDS = { alpha: 2, beta: 3, gamma: 1 };

/** `lab.between` sees these scripts too, but for the look, which changes nothing. */
export async function labWithScripts(): Promise<Lab> {
  const lab = await Lab.create();
  let given = lab.between;
  const between: Lab['between'] = (call, pass) => {
    const script = () => runHere(call.argv, { timeoutMs: 60_000 });
    if (call.what === 'horcrux-look') return script();
    if (call.what !== 'horcrux-part') return given(call, call.what === 'old-states' ? script : pass);
    return given({ ...call, what: call.stdin.includes('"pack"') ? 'pack' : 'points' }, () => part(lab, call));
  };
  const set = (own: Lab['between']): void => {
    given = own;
  };
  return Object.defineProperty(lab, 'between', { get: () => between, set });
}

/** The request that the script pipes into the program goes to the home in this process. */
async function part(lab: Lab, { argv, stdin, machine }: Call): Promise<Outcome> {
  const piped = await runHere([...argv.slice(0, 6), 'cat'], { stdin, timeoutMs: 60_000 });
  const request = { part: JSON.parse(withoutGreeting(piped.stdout)) };
  const { code, result, refusal } = await perform(request, () => {}, lab.cluster.home(machine), testContext(undefined));
  return { code, stdout: JSON.stringify(result) ?? '', stderr: refusal?.message ?? '' };
}

export function horcruxFile(lab: Lab, name: string, ...path: string[]): string {
  return join(lab.cluster.folder, `${name}'s $(horcrux)`, ...path);
}

/** Gives each cosigner a Horcrux with the real shards of `test-1`, and lists that chain. */
export function addHorcrux(lab: Lab): void {
  for (const entry of lab.file.cosigners) {
    entry.horcrux = horcruxFile(lab, entry.name);
    mkdirSync(join(entry.horcrux, 'state'), { recursive: true });
    writeFileSync(join(entry.horcrux, 'config.yaml'), horcrux['config.yaml']);
    writeFileSync(join(entry.horcrux, 'test-1_shard.json'), JSON.stringify(horcrux.shards[SHARDS[entry.name]]));
  }
  lab.file.chains.push({ chainId: 'test-1', rpc: 'none' });
}

/** Splits a key, or a new one, into the homes of these cosigners. */
export async function addShards(lab: Lab, chainId: string, { keyFile, names = Object.keys(SHARDS) } = {}) {
  const dealt = await dealKey(testContext(undefined), { keyFile, threshold: 2, identifiers: [1, 2, 3], epoch: 1 });
  const pubKey = Buffer.concat([Buffer.from('0a20', 'hex'), dealt.group.groupKey]).toString('base64');
  const secrets = dealt.shares.map((share) => Buffer.from(share.exportBytes()).toString('base64'));
  for (const name of names) {
    const shard = { pubKey, privateShard: secrets[SHARDS[name] - 1], id: SHARDS[name] };
    writeFileSync(horcruxFile(lab, name, `${chainId}_shard.json`), JSON.stringify(shard, undefined, 2));
  }
  return { address: dealt.address, secrets };
}

/** As `lab.forward`, with the values of the row's fields. */
export async function give(lab: Lab, command: string, given: object): Promise<Answer[]> {
  const answers: Answer[] = [];
  await runOperation(lab.context, {
    ...(await operationOf(rowOf({ do: command }), given)),
    file: lab.save(),
    only: [],
    output: 'json',
    approve: (_cluster, risk) => lab.approve(risk),
    show: (all) => answers.push(...all),
  });
  return answers;
}

/** By chain: why alpha holds it, or `signs`. */
export async function holdsOf(lab: Lab): Promise<Record<string, string>> {
  const { chains } = JSON.parse(await lab.cluster.must('alpha', 'status', '-o', 'json'));
  return Object.fromEntries(chains.map(({ chainId, pause }) => [chainId, pause?.cause ?? 'signs']));
}
