// Bugs around a chain that is removed and comes back.

import { bug } from './bug.mjs';

export const REMOVED_CHAIN_BUGS = [
  bug(
    'a cosigner that has once removed a chain is never asked for it again',
    [
      {
        file: 'packages/core/src/signing/cluster/cluster-view.ts',
        from: 'new Set(served.chainIds)',
        to: 'new Set(served.chainIds.filter((each) => this.mayServe(peer, each)))',
      },
    ],
    { removals: 1 },
  ),
];
