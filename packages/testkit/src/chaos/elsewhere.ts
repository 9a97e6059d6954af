/**
 * A cluster that runs somewhere else. It is known by the HTTP addresses of its cosigners (`http` in
 * quorumsign.yaml). What happens to it are commands of the operator.
 */

import { setTimeout as sleep } from 'node:timers/promises';
import { z } from 'zod';
import type { Target } from './engine.js';
import { runShell } from './run-shell.js';

const REQUEST_MS_MAX = 2000;
const LOOK_MS = 250;

const statusSchema = z.object({
  cosigner: z.string(),
  ready: z.boolean(),
  role: z.string(),
  term: z.coerce.number(),
  threshold: z.number(),
  peers: z.array(z.object({ name: z.string(), connected: z.boolean() })),
  chains: z.array(z.object({ address: z.string(), nodes: z.array(z.object({ connected: z.boolean() })).default([]) })),
  sick: z.array(z.object({ name: z.string() })).default([]),
});
type Status = z.infer<typeof statusSchema>;

export interface ElsewhereOptions {
  /** By name: `http://host:port` */
  readonly cosigners: ReadonlyMap<string, string>;
  /** Shell commands, with `{name}` for the cosigner and `{fault}` for the fault. */
  readonly strike: string;
  readonly heal: string | undefined;
  /** Longest time for a command, and until all cosigners take part again, ms. */
  readonly waitMsMax: number;
  /** Gets a line for each strike and each healing. */
  tell(line: string): void;
}

export class Elsewhere implements Target {
  readonly names: readonly string[];
  threshold = 0;
  /** Strikes after which a cosigner was away or sick, or there was an election. */
  noticed = 0;
  /** Who was struck since the cluster was last whole. */
  struck: readonly string[] = [];
  readonly #options: ElsewhereOptions;
  #term = 0;
  /** The term before the last strike, until that strike is noticed. */
  #struckInTerm: number | undefined;
  /** By cosigner: its fault. */
  readonly #unhealed = new Map<string, string>();
  #validator = '';
  /** The roles when the cluster was last whole. */
  #roles: { readonly leader: string; readonly serving: readonly string[] } = { leader: '', serving: [] };
  #commands: Promise<unknown> = Promise.resolve();
  #isClosed = false;

  constructor(options: ElsewhereOptions) {
    this.#options = options;
    this.names = [...options.cosigners.keys()];
  }

  /**
   * @param validator - its address, hexadecimal
   * @throws Error unless the addresses are those of all its cosigners, and all take part
   */
  async check(validator: string): Promise<void> {
    this.#validator = validator.toUpperCase();
    const { statuses, problem } = await this.#look();
    if (problem !== undefined) throw new Error(`expected a whole cluster, but ${problem}`);
    for (const [name, { cosigner, peers, chains }] of statuses) {
      if (cosigner !== name)
        throw new Error(`--cosigner: expected ${name} at ${this.#options.cosigners.get(name)}, found ${cosigner}`);
      const missing = peers.find((peer) => !statuses.has(peer.name));
      if (missing !== undefined) throw new Error(`--cosigner: expected one for ${missing.name} too, found none`);
      const addresses = chains.map(({ address }) => address.toUpperCase());
      if (!addresses.includes(this.#validator))
        throw new Error(`--validator: expected ${addresses.join(' or ')}, for which ${name} signs, found ${validator}`);
    }
  }

  /** The engine asks right before a strike. So this also waits for a cluster that can bear one. */
  async leader(): Promise<string> {
    const { waitMsMax } = this.#options;
    const endMs = performance.now() + waitMsMax;
    for (;;) {
      const { statuses, problem } = await this.#look();
      const leader = this.names.find((name) => statuses.get(name)?.role === 'leader');
      if (problem === undefined && leader !== undefined) {
        this.#roles = { leader, serving: this.names.filter((name) => serves(statuses.get(name), this.#validator)) };
        return leader;
      }
      if (performance.now() > endMs)
        throw new Error(`expected a whole cluster within ${waitMsMax / 1000} s, but ${problem ?? 'nobody leads'}`);
      await sleep(LOOK_MS);
    }
  }

  serving(): Promise<readonly string[]> {
    return Promise.resolve(this.#roles.serving);
  }

  async untilWhole(): Promise<void> {
    await this.leader();
    this.struck = [];
  }

  async strike(fault: string, names: readonly string[]): Promise<void> {
    if (this.#isClosed) return;
    this.#struckInTerm = this.#term;
    this.struck = [...this.struck, ...names];
    this.#options.tell(`striking ${names.join(', ')}`);
    const { leader, serving } = this.#roles;
    for (const name of names) {
      this.#options.tell(
        `${name} ${name === leader ? 'leads' : 'follows'}, and serves ${serving.includes(name) ? 'a' : 'no'} node`,
      );
      this.#unhealed.set(name, fault);
    }
    await this.#runAll(names, (name) => this.#runShell(this.#options.strike, name));
  }

  async heal(): Promise<void> {
    // A cosigner that hangs must not put its own healing off. A slow answer alone shows no strike.
    await Promise.race([this.#look(), sleep(LOOK_MS)]);
    if (!this.#isClosed) await this.#healAll();
  }

  /** Strikes no more, and undoes a strike that was not undone yet. @throws Error if that fails */
  async close(): Promise<void> {
    this.#isClosed = true;
    await this.#commands;
    await this.#healAll();
  }

  #healAll(): Promise<void> {
    const { heal } = this.#options;
    if (heal === undefined) return Promise.resolve();
    return this.#runAll([...this.#unhealed.keys()], async (name) => {
      await this.#runShell(heal, name);
      this.#unhealed.delete(name);
      this.#options.tell(`healed ${name}`);
    });
  }

  /** Lets all end, even if one fails. */
  async #runAll(names: readonly string[], run: (name: string) => Promise<void>): Promise<void> {
    const commands = names.map(run);
    this.#commands = Promise.allSettled(commands);
    await this.#commands;
    await Promise.all(commands);
  }

  #runShell(command: string, name: string): Promise<void> {
    const line = command.replaceAll('{name}', name).replaceAll('{fault}', this.#unhealed.get(name) ?? '');
    return runShell(line, this.#options.waitMsMax);
  }

  /** @returns the statuses of those that answer, and why the cluster is not whole */
  async #look(): Promise<{ statuses: Map<string, Status>; problem: string | undefined }> {
    const statuses = new Map<string, Status>();
    const problems = await Promise.all(
      [...this.#options.cosigners].map(async ([name, url]) => {
        const status = await statusAt(url);
        if (status === undefined)
          return `${name} gives no status at ${url}: it is down, or this is not its http.listen`;
        statuses.set(name, status);
        this.threshold = status.threshold;
        this.#term = Math.max(this.#term, status.term);
        const away = status.peers.find(({ connected }) => !connected);
        if (away !== undefined) return `${name} does not reach ${away.name}`;
        return status.ready ? undefined : `${name} is not ready`;
      }),
    );
    const problem = problems.find((each) => each !== undefined);
    const isSick = [...statuses.values()].some(({ sick }) => sick.some(({ name }) => this.struck.includes(name)));
    if (this.#struckInTerm !== undefined && (problem !== undefined || isSick || this.#term > this.#struckInTerm)) {
      this.#struckInTerm = undefined;
      this.noticed++;
    }
    return { statuses, problem };
  }
}

function serves(status: Status | undefined, validator: string): boolean {
  const chains = status?.chains.filter(({ address }) => address.toUpperCase() === validator) ?? [];
  return chains.some(({ nodes }) => nodes.some(({ connected }) => connected));
}

async function statusAt(url: string): Promise<Status | undefined> {
  try {
    const answer = await fetch(`${url.replace(/\/+$/, '')}/status`, { signal: AbortSignal.timeout(REQUEST_MS_MAX) });
    return statusSchema.safeParse(JSON.parse(await answer.text())).data;
  } catch {
    return undefined; // It is down, or not reachable from here.
  }
}
