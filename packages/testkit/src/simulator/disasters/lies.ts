/** What a liar tells the other homes in a recovery. */

import type { HomeKnowledge } from '@quorumsign/core';
import { parseSignBytes } from '@quorumsign/sign-state';
import type { Random } from '../random.js';
import { alterBlock } from '../votes.js';
import type { Estate } from './estate.js';
import type { Site } from './site.js';

type Lie = (home: HomeKnowledge, epochs: readonly string[]) => HomeKnowledge;

const LIES: readonly Lie[] = [
  // It has signed nothing.
  (home) => ({ ...home, chains: [] }),
  // It has signed other blocks.
  (home) => ({
    ...home,
    chains: home.chains.map((chain) => ({
      ...chain,
      signed: chain.signed.map(({ mark, ...rest }) => ({
        ...rest,
        mark: { ...mark, signBytes: mark.signBytes && parseSignBytes(alterBlock(mark.signBytes.bytes)) },
      })),
    })),
  }),
  // It knows no change, and no other store.
  (home) => ({ ...home, stores: home.stores.map((store) => ({ ...store, changes: [], remembered: [] })) }),
  // Every epoch is over.
  (home, ended) => ({ ...home, stores: home.stores.map((store) => ({ ...store, ended })) }),
];

export interface RecoveryLiar {
  readonly site: Site;
  lie(home: HomeKnowledge): HomeKnowledge;
}

/** @returns undefined in half of the cases, and if the safety margins allow no liar */
export function drawLiar(estate: Estate, random: Random): RecoveryLiar | undefined {
  const epochs = [...estate.epochs.values()];
  const isTolerated = ({ name }: Site) =>
    epochs.every(
      ({ members, threshold }) => 2 * threshold > members.length + 1 || members.every((each) => each.name !== name),
    );
  const candidates = estate.at('here').filter(isTolerated);
  if (candidates.length === 0 || random.chance(0.5)) return undefined;
  const lies = random.some(LIES, 1 + random.below(LIES.length));
  const names = epochs.map(({ epoch }) => epoch.name);
  const site = random.pick(candidates);
  estate.say(`${site.label} lies`);
  return { site, lie: (home) => lies.reduce((said, lie) => lie(said, names), home) };
}
