/** Asks every machine what it has. Only the planner judges the answers. */

import { X509Certificate } from 'node:crypto';
import { setMaxListeners } from 'node:events';
import { messageOf, Problem, refused } from '@quorumsign/base';
import { type HomeReport, reportSchema } from '@quorumsign/daemon/apply';
import { configSchema, decodeChange, parseChangeFile, parseWritten } from '@quorumsign/home';
import { onCallOnly } from '../channel/on-call.js';
import type { ClusterContext } from './context.js';
import { isOlder, OLDEST_RELEASE, passphraseCommandFor, releaseOf, serviceOf, type Wanted } from './file/schema.js';
import { failureOf } from './machines/failure.js';
import { Host } from './machines/host.js';
import { probeSchema } from './machines/probe.js';
import type { Observed, Seen } from './plan/types.js';

/** What the programs before release 0.4.0 answer to `cluster serve`. */
const NO_CHANNEL = "unknown command 'serve'";
const TOO_OLD = `Its release is older than ${OLDEST_RELEASE}. Upgrade it to ${OLDEST_RELEASE} first, with the command of that release, which can also pause it. See docs/cluster-file.md#upgrades`;

const NOTHING: HomeReport = {
  hasStore: false,
  hasShares: false,
  isEncrypted: true,
  formerMembers: [],
  keys: [],
  held: [],
};

/**
 * @param only - no other machine is ever contacted
 * @param relays - further names that `only` may have
 * @throws Problem `REFUSED` for an unknown name
 */
export function hostsOf(
  context: ClusterContext,
  wanted: Wanted,
  only: readonly string[] = [],
  relays: readonly string[] = [],
): Host[] {
  const names = wanted.cosigners.map(({ name }) => name);
  const unknown = only.find((name) => !names.includes(name) && !relays.includes(name));
  if (wanted.relays?.some(({ name }) => name === unknown))
    throw refused(`--only: ${unknown} is a relay, and this command needs cosigners`);
  if (unknown !== undefined) throw refused(`--only: the file has no ${unknown}. Its cosigners are ${names.join(', ')}`);
  return wanted.cosigners
    .filter(({ name }) => only.length === 0 || only.includes(name))
    .map((entry) => new Host(entry, context.connect(entry, wanted), context.act));
}

export const LATE = 'it is slow or down, and this command does not need it';

/** Stopped homes can be paused too. But they may be out of date, so a slow machine gets more time to say so. */
const UNREADY_PATIENCE_MS = 10_000;

export interface LookOptions {
  /** Its leases are renewed. */
  readonly run: string;
  readonly readsFitness: boolean;
  /** When t ready cosigners have answered, the rest get only so much longer. Undefined: until their timeout. */
  readonly patienceMs: number | undefined;
}

export async function observe(hosts: readonly Host[], wanted: Wanted, options: LookOptions): Promise<Observed> {
  const observed: Observed = { seen: [], away: [], unreadable: [] };
  const late = new AbortController();
  setMaxListeners(hosts.length, late.signal);
  const timers: NodeJS.Timeout[] = [];
  let [ready, homes] = [0, 0];
  const answers = await Promise.allSettled(
    hosts.map(async (host) => {
      const seen = await look(host, wanted, options, late.signal).catch((error: unknown) => {
        throw late.signal.aborted ? new Problem('MACHINE_AWAY', LATE, { place: host.name }) : error;
      });
      if (seen.status?.ready) ready++;
      if (seen.epoch !== undefined) homes++;
      const { threshold } = seen.epoch ?? wanted;
      if (options.patienceMs !== undefined && Math.max(ready, homes) >= threshold)
        timers.push(setTimeout(() => late.abort(), ready >= threshold ? options.patienceMs : UNREADY_PATIENCE_MS));
      return seen;
    }),
  );
  for (const timer of timers) clearTimeout(timer);
  for (const [at, answer] of answers.entries()) {
    const name = hosts[at]?.name ?? '';
    if (answer.status === 'fulfilled') {
      observed.seen.push(answer.value);
      continue;
    }
    const { isAway, reason } = failureOf(answer.reason);
    (isAway ? observed.away : observed.unreadable).push({ name, reason });
  }
  return observed;
}

async function look(
  host: Host,
  wanted: Wanted,
  { run, readsFitness }: LookOptions,
  signal: AbortSignal,
): Promise<Seen> {
  const { name, entry } = host;
  const ask = async (): Promise<Seen> => decode(host, await readReport(host, run, signal));
  if (serviceOf(entry) !== 'systemd') return await ask();
  const release = releaseOf(wanted, entry);
  const checks = readsFitness ? ['fitness', passphraseCommandFor(wanted, entry)?.[0] ?? ''] : [];
  const probed = await host.script('probe', [release?.name ?? 'quorumsign', ...checks], { signal }).catch(ifOnCall);
  if (probed === undefined) return await ask();
  const probe = host.parse(probeSchema, probed);
  // An old file may name release 0.3.0. Its program may still be unpacked there, and would be refused.
  if (release !== undefined && probe.has.release && !isOlder(release.version, probe.linked))
    host.program = `/opt/${release.name}/bin/quorumsign`;
  const canReport = probe.has.user && (probe.has.release || probe.has.program);
  return canReport ? { ...(await ask()), probe } : { ...NOTHING, name, entry, probe, isRead: false, proposals: [] };
}

/** Such a key runs no script. Its one program reports by itself. */
function ifOnCall(error: unknown): undefined {
  if (!messageOf(error).includes(onCallOnly().text)) throw error;
}

/**
 * Every command begins with this, so only here a machine is refused for its release. It then counts as
 * unreadable: `cluster apply` takes no step, and `pause` goes on with the other machines.
 *
 * @param run - its lease is renewed
 * @throws Problem `machine`
 */
export async function readReport(host: Host, run?: string, signal?: AbortSignal): Promise<HomeReport> {
  const tooOld = new Problem('MACHINE_FAILED', TOO_OLD, { place: host.name });
  const report = await host.part(reportSchema, { do: 'report', run }, signal).catch((error: unknown) => {
    throw messageOf(error).includes(NO_CHANNEL) ? tooOld : error;
  });
  // The program that answers may be newer than the cosigner that runs.
  if (isOlder(report.status?.version ?? '', OLDEST_RELEASE)) throw tooOld;
  return report;
}

/** A cosigner runs on beside a typo in its file, and an operator must still be able to pause it. */
function readSettings(config: string): Pick<Seen, 'settings' | 'settingsProblem'> {
  try {
    return { settings: parseWritten(configSchema, config, 'quorumsign.yaml') };
  } catch (error) {
    return { settingsProblem: failureOf(error).reason };
  }
}

function decode({ name, entry }: Host, report: HomeReport): Seen {
  const { config, certificate, ca, admission, changes, loaded } = report;
  const expiryOf = (pem: string): number => Date.parse(new X509Certificate(pem).validTo);
  const decoded = ({ id, change }: { id: string; change: string }) => ({ id, change: decodeChange(change) });
  const written = config === undefined ? {} : readSettings(config);
  return {
    ...report,
    name,
    entry,
    isRead: true,
    ...written,
    running: loaded && (loaded.config === config ? written : readSettings(loaded.config)).settings,
    expiry: certificate && ca ? { ownMs: expiryOf(certificate), caMs: expiryOf(ca) } : undefined,
    admitted: admission === undefined ? undefined : parseChangeFile(admission, 'admission.json'),
    underWay: changes?.change && !changes.change.isWithdrawn ? decoded(changes.change) : undefined,
    proposals: (changes?.proposals ?? []).filter(({ id }) => id !== changes?.change?.id).map(decoded),
  };
}
