/** One run that changes machines. It has the lease of each, so that no second run works beside it. */

import { hostname } from 'node:os';
import { errnoOf, refused } from '@quorumsign/base';
import { LEASE_MS } from '@quorumsign/daemon/apply';
import { onCallOnly } from '../../channel/on-call.js';
import type { ClusterContext } from '../context.js';
import { type LocalReads, withLocalFiles } from '../file/load.js';
import { serviceOf, type Wanted } from '../file/schema.js';
import { Host } from '../machines/host.js';
import { hostsOf, LATE, observe } from '../observe.js';
import { Keyring } from '../offline/keyring.js';
import type { Observed, Seen } from '../plan/types.js';

export class Session {
  readonly context: ClusterContext;
  readonly hosts: readonly Host[];
  /** The computer, the process and a random part. */
  readonly run: string;
  wanted: Wanted;
  keyring: Keyring;
  reads: LocalReads = { offline: false, backups: false };
  observed: Observed = { seen: [], away: [], unreadable: [] };
  /** The last look lost a machine. That may have taken until a timeout, and the other answers are as old. */
  mayBeStale = false;
  /** Each look checks the machines too. With a TPM, that takes a moment. */
  readsFitness = false;
  /** The command needs no more than a key of `onCall` may do. */
  isForOnCall = false;
  /** As in `LookOptions`. */
  patienceMs: number | undefined;
  /** What each home had before this run wrote its settings. A stopped cosigner cannot say what it ran with. */
  readonly replacedSettings = new Map<string, Seen['settings']>();
  readonly #locked = new Set<string>();

  constructor(
    context: ClusterContext,
    wanted: Wanted,
    only: readonly string[] | undefined,
    relays?: readonly string[],
  ) {
    this.context = context;
    this.wanted = wanted;
    this.keyring = new Keyring(context);
    this.hosts = hostsOf(context, wanted, only, relays);
    this.run = `${computer()}.${process.pid}.${Buffer.from(context.randomBytes(6)).toString('hex')}`;
  }

  host(name: string): Host {
    const host = this.hosts.find((each) => each.name === name);
    if (host === undefined) throw new Error(`expected a machine for ${name}`);
    return host;
  }

  /** The machine of a relay or an old signer. A firewall may count logins, so a cosigner there shares its own. */
  hostAt({ name, ssh, sudo }: Pick<Host['entry'], 'name' | 'ssh' | 'sudo'>): Host {
    const login = { name, ssh, sudo, address: '' };
    const shared = this.hosts.find(({ entry }) => entry.ssh === ssh && entry.sudo === sudo);
    return shared ?? new Host(login, this.context.connect(login, this.wanted));
  }

  seen(name: string): Seen | undefined {
    return this.observed.seen.find((each) => each.name === name);
  }

  /** A machine that was away is not asked again, because each try may take until a timeout. */
  async look(): Promise<void> {
    const { away } = this.observed;
    const hosts = this.hosts.filter(({ name }) => away.every((each) => each.name !== name));
    this.wanted = await withLocalFiles(this.wanted, this.reads);
    this.observed = await observe(hosts, this.wanted, this);
    this.mayBeStale = this.observed.away.length > 0;
    this.observed.away.push(...away);
    if (!this.isForOnCall && this.observed.seen.some(({ isOnCall }) => isOnCall)) throw onCallOnly();
  }

  /** The next look asks the machines again that were only late. */
  forgetLate(): void {
    this.observed = { ...this.observed, away: this.observed.away.filter(({ reason }) => reason !== LATE) };
  }

  /**
   * Takes the missing leases, in the order of the names, so that one of two runs gets them all.
   *
   * @returns whether it took any. Then the last observation may be out of date
   * @throws Problem `REFUSED`, `machine`
   */
  async lock(): Promise<boolean> {
    const open = this.observed.seen.filter((each) => canChange(each) && each.lease?.run !== this.run);
    for (const { name, lease } of open.toSorted((a, b) => (a.name < b.name ? -1 : 1))) {
      if (this.#locked.has(name)) throw refused(`Another run has taken over ${name}. Wait until it has ended`);
      if (lease !== undefined && lease.idleMs < LEASE_MS && !hasEnded(lease.run))
        throw refused(
          `Another run (${lease.run}) is changing ${name}. If it was killed, run this on the same computer, or in ${Math.ceil((LEASE_MS - lease.idleMs) / 60_000)} minutes`,
        );
      this.#locked.add(name);
      await this.host(name).change({ do: 'lock', run: this.run, replaces: lease?.run });
    }
    return open.length > 0;
  }

  /** A lease that cannot be given back ends with this process. */
  async unlock(): Promise<void> {
    await Promise.allSettled([...this.#locked].map((name) => this.host(name).change({ do: 'unlock', run: this.run })));
    this.#locked.clear();
  }
}

/** Only the operator makes a home at an entry's own path. Until then, there may be no directory for a lease. */
function canChange({ isRead, entry, config, hasStore, hasShares }: Seen): boolean {
  return isRead && (serviceOf(entry) !== 'operator' || config !== undefined || hasStore || hasShares);
}

function computer(): string {
  return hostname().replace(/\W/g, '_').slice(0, 64) || 'unknown';
}

function hasEnded(run: string): boolean {
  const [where, pid] = run.split('.');
  if (where !== computer()) return false;
  try {
    // Signal 0 is not sent. It only asks whether the process exists.
    process.kill(Number(pid), 0);
    return false;
  } catch (error) {
    return errnoOf(error) === 'ESRCH';
  }
}
