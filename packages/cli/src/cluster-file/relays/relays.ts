/**
 * The relays' machines during one `plan` or `apply`. They get the release and relay.yaml, and nothing else.
 * A machine that fails is left alone for the rest of the run, so that it keeps no cosigner from its steps.
 */

import { messageOf } from '@quorumsign/base';
import { APPLY_HEAD } from '@quorumsign/daemon/apply';
import { type RelayConfig, relayConfigSchema } from '@quorumsign/relay/config';
import { parse, stringify } from 'yaml';
import { z } from 'zod';
import { readArchive, UPLOAD_MS_MAX } from '../apply/perform.js';
import type { Session } from '../apply/session.js';
import { releaseOf } from '../file/schema.js';
import { failureOf } from '../machines/failure.js';
import type { Host } from '../machines/host.js';
import type { RunOptions } from '../machines/machine.js';
import { probeSchema } from '../machines/probe.js';
import { inShell } from '../machines/shell.js';
import type { RelayStep } from '../plan/types.js';
import { portsOf } from './plan/entry.js';
import type { ObservedRelays, SeenRelay } from './plan/types.js';
import type { WrittenRelay } from './schema.js';
import { RELAY_SCRIPTS } from './scripts.js';

const id = z.string().regex(/^[0-9a-f]{40}$/);
const release = z.string().regex(/^[\w.-]{0,100}$/);
const base64 = z.string().max(512 * 1024);
const answerSchema = z.object({
  id: id.or(z.literal('')),
  running: release,
  linked: release,
  ports: z.array(z.int()).max(1000),
  stale: z.boolean(),
  config: base64,
  loaded: base64,
});

interface RelayMachine {
  readonly entry: WrittenRelay;
  readonly host: Host;
  /** The texts of the steps that it has taken. */
  readonly taken: Set<string>;
  seen?: SeenRelay<WrittenRelay> | undefined;
  failure?: ObservedRelays['failed'][number];
}

export class Relays {
  readonly #session: Session;
  readonly #machines: readonly RelayMachine[];
  /** Undefined: that home could not say. */
  readonly #cosignerIds = new Map<string, string | undefined>();

  constructor(session: Session, only: readonly string[] = []) {
    this.#session = session;
    this.#machines = (session.wanted.relays ?? [])
      .filter(({ name }) => only.length === 0 || only.includes(name))
      .map((entry) => ({ entry, host: session.hostAt(entry), taken: new Set() }));
  }

  get observed(): ObservedRelays<WrittenRelay> {
    return {
      seen: this.#machines.flatMap(({ seen }) => seen ?? []),
      failed: this.#machines.flatMap(({ failure }) => failure ?? []),
      cosignerIds: new Map([...this.#cosignerIds].flatMap(([name, each]) => (each ? [[name, each] as const] : []))),
    };
  }

  /** Follows the session's look. It asks only what it does not know, because each probe takes CPU from a node. */
  async look(): Promise<void> {
    const session = this.#session;
    const machines = this.#machines.filter(({ failure }) => failure === undefined);
    if (machines.length === 0) return;
    const homes = session.observed.seen.filter(({ name, hasStore }) => hasStore && !this.#cosignerIds.has(name));
    const asked = await Promise.all([
      ...machines.filter(({ seen }) => !seen).map((each) => this.#probe(each).catch((error) => fail(each, error))),
      ...homes.map(({ name }) => this.#askIdentity(name)),
    ]);
    if (asked.length > 0) session.mayBeStale = true;
  }

  /** Another run may have worked since the last look. */
  forget(): void {
    for (const machine of this.#machines) machine.seen = undefined;
    this.#cosignerIds.clear();
  }

  /** @returns whether it succeeded. If not, the next plan says why */
  async take(step: RelayStep): Promise<boolean> {
    const machine = this.#machines.find(({ entry }) => entry.name === step.name);
    if (machine === undefined) throw new Error(`expected a machine for ${step.name}`);
    machine.seen = undefined;
    await this.#perform(machine, step).catch((error: unknown) => fail(machine, error));
    return machine.failure === undefined;
  }

  async #perform(machine: RelayMachine, step: RelayStep): Promise<void> {
    if (machine.taken.has(step.text))
      throw new Error(`This step was taken, but its machine does not show it: ${step.text}`);
    machine.taken.add(step.text);
    if (step.kind === 'relay-install') {
      const stdin = await readArchive(releaseOf(this.#session.wanted, machine.entry)?.archive ?? '');
      await this.#script(machine, 'relay-install', [], { stdin, timeoutMs: UPLOAD_MS_MAX });
      return;
    }
    const ports = [...new Set(portsOf(step.config))].sort((a, b) => a - b).join();
    // In braces, a file that was cut off on its way is not valid.
    const stdin = `# ${APPLY_HEAD}\n${stringify(step.config, { collectionStyle: 'flow', lineWidth: 120 })}`;
    await this.#script(machine, 'relay-activate', [step.kind === 'relay-start' ? 'restart' : 'reload', ports], {
      stdin,
    });
  }

  async #probe(machine: RelayMachine): Promise<void> {
    const { entry, host } = machine;
    const wanted = releaseOf(this.#session.wanted, entry)?.name ?? 'quorumsign-relay';
    const probe = host.parse(probeSchema, await host.script('probe', [wanted, 'fitness', '']));
    const {
      stale: isStale,
      loaded,
      ...answer
    } = host.parse(answerSchema, await this.#script(machine, 'relay-probe', []));
    // To remove relay.yaml is how an operator gives a relay to another cluster.
    const inEffect = (answer.config && loaded) || answer.config;
    machine.seen = {
      ...answer,
      entry,
      probe,
      isStale,
      id: answer.id || undefined,
      config: decodeConfig(inEffect),
      hasOtherFile: inEffect !== answer.config,
    };
  }

  async #askIdentity(name: string): Promise<void> {
    const answer = await this.#session
      .host(name)
      .ask(z.object({ secretConnectionId: id }), { do: 'keys show', nodeIdentity: true })
      .catch((error: unknown) => void this.#session.context.tell(`!! No node identity from ${messageOf(error)}`));
    this.#cosignerIds.set(name, answer?.secretConnectionId);
  }

  #script(
    { entry, host }: RelayMachine,
    name: keyof typeof RELAY_SCRIPTS,
    args: readonly string[],
    options?: Partial<RunOptions>,
  ): Promise<string> {
    const wanted = releaseOf(this.#session.wanted, entry)?.name ?? '';
    return host.must(inShell(name, RELAY_SCRIPTS[name], [wanted, ...args]), options);
  }
}

function fail(machine: RelayMachine, error: unknown): void {
  machine.failure = { name: machine.entry.name, ...failureOf(error) };
}

function decodeConfig(encoded: string): RelayConfig | undefined {
  try {
    return relayConfigSchema.parse(parse(Buffer.from(encoded, 'base64').toString(), { logLevel: 'error' }));
  } catch {
    return undefined; // It is written anew.
  }
}
