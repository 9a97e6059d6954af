/** The operator's copies of homes. A backup has only shares. A snapshot has the store too. */

import type { KeyShareSet } from '@quorumsign/core';
import { Home } from '../home.js';
import type { Estate } from './estate.js';
import type { Site } from './site.js';

interface Copy {
  readonly of: Site;
  readonly shareSets: readonly KeyShareSet[];
  readonly image: unknown;
}

export class Vault {
  readonly #estate: Estate;
  readonly #copies: Copy[] = [];

  /** Every first member has a backup. It may be older than the last chain. */
  constructor(estate: Estate) {
    this.#estate = estate;
    for (const of of estate.sites) {
      const kept = estate.random.chance(0.3) ? 1 : estate.plan.chains.length;
      const shareSets = of.home.load().map((each) => ({ ...each, chains: each.chains.slice(0, kept) }));
      this.#copies.push({ of, shareSets, image: undefined });
    }
  }

  keep(of: Site): void {
    const image = this.#estate.random.chance(0.5) ? of.disk?.image() : undefined;
    this.#copies.push({ of, shareSets: of.home.load(), image });
  }

  /** Unpacks a copy on a new machine, mostly the latest one. */
  restore(name: string): void {
    const { random } = this.#estate;
    const all = this.#copies.filter(({ of }) => of.name === name);
    const copy = random.chance(0.6) || all.length === 0 ? all.at(-1) : random.pick(all);
    if (copy === undefined) return;
    const site = this.#estate.addSite(name, new Home(copy.shareSets), copy.image === undefined ? undefined : []);
    site.disk?.restore(copy.image);
    site.isSnapshot = copy.image !== undefined;
    site.describeAs(copy.of);
    this.#estate.say(`${site.label} is a ${site.isSnapshot ? 'snapshot' : 'backup'} of ${copy.of.label}`);
  }

  /** Puts the shares of one epoch into the homes of t of its members. The first epoch always has enough. */
  supply(): void {
    const estate = this.#estate;
    const all = this.#copies.flatMap(({ of, shareSets }) => shareSets.map((shareSet) => ({ of, shareSet })));
    const holders = ({ epoch }: KeyShareSet) => [
      ...new Map(
        all.flatMap((each) => (each.shareSet.epoch.name === epoch.name ? [[each.of.name, each] as const] : [])),
      ).values(),
    ];
    const chosen = estate.random.pick(
      all.filter(({ shareSet }) => holders(shareSet).length >= shareSet.threshold),
    ).shareSet;
    for (const { of, shareSet } of estate.random.some(holders(chosen), chosen.threshold)) {
      const site = estate.here(of.name) ?? estate.addSite(of.name, new Home([]));
      if (site.home.shareSetOf(shareSet.epoch) !== undefined) continue;
      site.home.keep(shareSet);
      site.describeAs(of);
      estate.say(`${site.label} gets the shares of epoch ${shareSet.epoch.number} from a backup of ${of.label}`);
    }
  }
}
