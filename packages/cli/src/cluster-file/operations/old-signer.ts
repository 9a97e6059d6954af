/**
 * Reads the state of a chain's old signer from its machines, at the moment of `resume`.
 *
 * A floor that is too low can double sign. So a state counts only if the signer was seen to have stopped, and if
 * it is the last one who has signed. Otherwise `resume` goes on as without a state: it waits for quiet blocks.
 */

import { Problem } from '@quorumsign/base';
import type { ReportedStatus } from '@quorumsign/daemon/apply';
import { horcruxHomeOf, stateFilesOf } from '@quorumsign/home/horcrux';
import { z } from 'zod';
import { parseJson } from '../../channel/messages.js';
import { PLAIN_HOLDS } from '../../many-chains.js';
import { packedText } from '../apply/horcrux.js';
import type { Session } from '../apply/session.js';
import type { Wanted } from '../file/schema.js';
import { failureOf } from '../machines/failure.js';
import type { Host } from '../machines/host.js';

/** A signer writes its state at every vote, and few chains have slower blocks than this. */
const QUIET_SECONDS = 10;
/** Another signer, or a cluster that has lost its disks, may have signed since. */
const FRESH_SECONDS = 3600;
/** The validator misses blocks meanwhile. */
const READ_MS_MAX = 15_000;

const readSchema = z.object({
  life: z.enum(['ended', 'runs', 'unknown']),
  config: packedText,
  /** `seconds` is the age of each. */
  files: z.array(z.object({ seconds: z.int(), text: packedText }).nullable()),
});
const positionSchema = z.object({
  height: z.string().regex(/^[1-9]\d{0,18}$/),
  round: z.coerce.number(),
  step: z.int(),
});

type Chain = Wanted['chains'][number];
type Read = z.output<typeof readSchema>;
type State = NonNullable<Read['files'][number]> & z.output<typeof positionSchema> & { readonly machine: string };
type Found = { readonly runs: string } | { readonly lacks: string } | { state: State; unchecked?: string[] };

/** @returns the text of the state, if one counts. @throws Problem `REFUSED` while the old signer runs */
type OldState = (chainId: string, say: (text: string) => void) => Promise<string | undefined>;

/** Begins to read, with one command on each machine. */
export function readOldStates(session: Session, chainIds: readonly string[]): OldState {
  const { chains, cosigners } = session.wanted;
  const views = session.observed.seen.flatMap(({ status }) => status?.chains ?? []);
  const held = chains.filter(
    ({ chainId, oldSigner }) =>
      chainIds.includes(chainId) &&
      views.some((each) => each.chainId === chainId && each.pause) &&
      (oldSigner !== undefined || cosigners.some(({ horcrux }) => horcrux)),
  );
  const readings = new Map<string, Promise<Found | undefined>>();
  for (const group of Map.groupBy(held, ({ oldSigner }) => `${oldSigner?.ssh} ${oldSigner?.sudo}`).values()) {
    const reading = readGroup(session, group);
    const foundAt = (at: number) =>
      reading.then((all) => all[at]).catch((error) => ({ lacks: failureOf(error).reason }));
    for (const [at, { chainId }] of group.entries()) readings.set(chainId, foundAt(at));
  }
  return async (chainId, say) => {
    const found = await readings.get(chainId);
    if (found === undefined) return undefined;
    if ('runs' in found)
      throw new Problem('REFUSED', `STILL_RUNS: ${found.runs}. Nothing was changed`, { reason: 'STILL_RUNS' });
    const own = views.filter((each) => each.chainId === chainId);
    const lacks = 'lacks' in found ? found.lacks : whyOutdated(found.state, own);
    if (lacks !== undefined || !('state' in found)) return void say(`No state of the old signer is used: ${lacks}`);
    const { state, unchecked = [] } = found;
    say(`The old signer on ${state.machine} has stopped at height ${state.height}`);
    for (const name of unchecked) say(`!! Horcrux on ${name} was not seen to have stopped. Disable it there too`);
    return state.text;
  };
}

function whyOutdated({ height, seconds }: State, views: ReportedStatus['chains']): string | undefined {
  if (views.some((each) => BigInt(each.height ?? 0) >= BigInt(height))) return 'it has nothing above the cluster';
  if (seconds > FRESH_SECONDS) return 'it was last written more than an hour ago';
  if (views.some(({ resetNumber }) => resetNumber)) return 'it may be from before the reset of the chain';
  const cause = views.find(({ pause }) => pause && !PLAIN_HOLDS.includes(pause.cause))?.pause?.cause;
  return cause && `with this hold (${cause}), it may not be the last signer`;
}

/** @returns one for each chain. All have the same machines */
async function readGroup(session: Session, chains: readonly Chain[]): Promise<Found[]> {
  const { ssh, sudo } = chains[0]?.oldSigner ?? {};
  if (ssh === undefined) return await readHorcrux(session, chains);
  const host = session.hostAt({ name: ssh, ssh, sudo });
  const paths = chains.map(({ oldSigner }) => oldSigner?.state ?? '');
  const first = await read(host, '', paths);
  // No process tells whether a node or a tmkms still has the key. But a file that changes does.
  const waitSeconds = QUIET_SECONDS - Math.max(0, Math.min(...first.files.map((each) => each?.seconds ?? Infinity)));
  if (waitSeconds > 0) await session.context.sleep(waitSeconds * 1000);
  const { files } = waitSeconds > 0 ? await read(host, '', paths) : first;
  return paths.map((path, at) => {
    if (files[at]?.text !== first.files[at]?.text)
      return { runs: `the old signer on ${ssh} has just written ${path}. Stop it for good, and run this again` };
    const state = stateOf(ssh, files[at]);
    const problem = files[at] ? 'has no height above 0, or has a private key' : 'is missing';
    return state ? { state } : { lacks: `${path} on ${ssh} ${problem}` };
  });
}

/**
 * Each signature of Horcrux has the shares of t machines, and each of them records its share. So n − t + 1 machines
 * that have shut down cleanly know of every signature, and the others cannot make one more.
 */
async function readHorcrux({ hosts, observed, wanted }: Session, chains: readonly Chain[]): Promise<Found[]> {
  const asked = hosts.flatMap((host) => {
    const { name, horcrux: folder } = host.entry;
    if (folder === undefined || observed.away.some((each) => each.name === name)) return [];
    const paths = chains.flatMap(({ chainId }) => stateFilesOf(folder, chainId));
    return read(host, folder, paths).then((each) => ({ ...each, name, needed: neededOf(folder, each.config) }));
  });
  const machines = (await Promise.allSettled(asked)).flatMap((each) => ('value' in each ? each.value : []));
  const needed = Math.max(1, ...machines.map((each) => each.needed ?? 0));
  const ended = machines.filter((each) => each.life === 'ended' && each.needed !== undefined);
  const unchecked = wanted.cosigners.flatMap(({ name, horcrux }) =>
    horcrux && ended.every((each) => each.name !== name) ? name : [],
  );
  return chains.map(({ chainId }, at) => {
    const [share, whole] = [2 * at, 2 * at + 1];
    const running = machines.filter(({ life, files }) => life === 'runs' && (files[share] ?? files[whole]));
    const runs = `Horcrux runs on ${running.map(({ name }) => name).join(', ')}. Stop it on every machine, and run this again. If it has no shard of ${chainId} any more, delete that chain's files in its state/`;
    if (running.length > 0) return { runs };
    const knowing = ended.filter(({ name, files }) => stateOf(name, files[share])).length;
    // Of two equal states, the one with the whole signature comes first, because the cluster can check it.
    const [state] = [
      ...machines.flatMap(({ name, files }) => stateOf(name, files[whole]) ?? []),
      ...machines.flatMap(({ name, files }) => withoutSignature(stateOf(name, files[share])) ?? []),
    ].sort((a, b) => Number(BigInt(b.height) - BigInt(a.height)) || b.round - a.round || b.step - a.step);
    if (state === undefined) return { lacks: 'no machine shows a state of Horcrux' };
    const lacks = `Horcrux has shut down cleanly and left its state on ${knowing} of the machines, and ${needed} are needed`;
    return knowing < needed ? { lacks } : { state, unchecked };
  });
}

function neededOf(folder: string, config: string): number | undefined {
  try {
    const { cosigners, threshold } = horcruxHomeOf(folder, config);
    return cosigners - threshold + 1;
  } catch {
    // Such a machine does not count as stopped, but it can still show that Horcrux runs.
    return undefined;
  }
}

async function read(host: Host, horcrux: string, paths: readonly string[]): Promise<Read> {
  return host.parse(readSchema, await host.script('old-states', [horcrux, ...paths], { timeoutMs: READ_MS_MAX }));
}

function stateOf(machine: string, file: Read['files'][number] | undefined): State | undefined {
  const position = parseJson(positionSchema, file?.text ?? '');
  return file && position ? { ...file, ...position, machine } : undefined;
}

/** A share's signature is not the validator's, and would be refused as that of another key. */
function withoutSignature(state: State | undefined): State | undefined {
  if (state === undefined) return undefined;
  const { height, round, step } = state;
  return { ...state, text: JSON.stringify({ height, round, step, nonce_public: null }) };
}
