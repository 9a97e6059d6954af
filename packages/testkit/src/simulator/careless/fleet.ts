/** The machines of the cluster, and what goes wrong with them. */

import type { Script } from '../disasters/estate.js';
import { Network } from '../network.js';
import type { Random } from '../random.js';
import { type Entry, Host } from './host.js';
import type { Judge } from './judge.js';
import type { Ledger } from './ledger.js';
import type { Stage } from './stage.js';

const MISHAPS = ['kill', 'power-loss', 'stopped-process', 'cut', 'isolation', 'slow-disk'] as const;
const MEETING_MS_MAX = 10_000;

export class Fleet {
  readonly hosts: readonly Host[];
  /** The entries that configuration management may put back. */
  readonly entries: Entry[] = [];
  readonly #stage: Stage;
  readonly #judge: Judge;
  readonly #network: Network;
  /** For each mishap that is planned or lasts: what ends it. */
  readonly #mishaps = new Set<{ end?: () => void }>();

  constructor(stage: Stage, ledger: Ledger, judge: Judge) {
    const { plan, queue } = stage;
    const network = new Network(queue, stage.fork(), plan.network);
    this.#stage = stage;
    this.#judge = judge;
    this.#network = network;
    this.hosts = plan.members.map(
      (name, at) => new Host(name, plan.careless?.skewsMs[at] ?? 0, { stage, judge, ledger, network }),
    );
  }

  /** On so many machines a command has to be given: one more than the safety margin. */
  get needed(): number {
    return 2 * this.#stage.plan.threshold - this.hosts.length;
  }

  /** @param count - default: any number but 0 */
  some(count: number = 1 + this.#stage.random.below(this.hosts.length)): Host[] {
    return this.#stage.random.some(this.hosts, count);
  }

  /** Plans one mishap. It may outlast several acts. */
  strike(random: Random): void {
    const { queue } = this.#stage;
    const mishap: { end?: () => void } = {};
    this.#mishaps.add(mishap);
    queue.after(random.between(0, random.pick([0, 30, 1500])), () => {
      if (!this.#mishaps.has(mishap)) return;
      const [end, calm] = [this.#begin(random), this.#judge.refutations.trouble()];
      mishap.end = () => {
        end();
        calm();
      };
      queue.after(random.between(0, random.pick([300, 2000, 8000])), () => {
        if (this.#mishaps.delete(mishap)) mishap.end?.();
      });
    });
  }

  /** Ends all mishaps, and waits until the members have met. */
  *heal(): Script {
    for (const { end } of this.#mishaps) end?.();
    this.#mishaps.clear();
    for (const host of this.hosts) host.start();
    const peers = this.hosts.length - 1;
    yield* this.#stage.until(() => this.hosts.every(({ site }) => site.process?.isSettled(peers)), MEETING_MS_MAX);
    yield 100;
  }

  #begin(random: Random): () => void {
    const [kind, host] = [random.pick(MISHAPS), random.pick(this.hosts)];
    const { process, disk } = host.site;
    this.#stage.count('mishap', kind, host.name);
    switch (kind) {
      case 'kill':
      case 'power-loss':
        process?.kill(kind === 'kill' ? 'killed' : 'without power', random.pick([0, random.below(15)]));
        return () => {
          process?.spare();
          host.start();
        };
      case 'stopped-process':
        process?.pause(true);
        return () => process?.pause(false);
      case 'slow-disk': {
        const health = disk?.health ?? { slowMs: 0 };
        health.slowMs = random.between(20, 600);
        return () => {
          health.slowMs = 0;
        };
      }
      case 'cut':
      case 'isolation': {
        const others = this.hosts.filter((each) => each !== host);
        const ways = (kind === 'cut' ? [random.pick(others)] : others).flatMap(
          ({ name }) =>
            [
              [name, host.name],
              [host.name, name],
            ] as const,
        );
        for (const [from, to] of ways) this.#network.cut(from, to);
        return () => {
          for (const [from, to] of ways) this.#network.mend(from, to);
        };
      }
    }
  }
}
