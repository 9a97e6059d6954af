/** Everything that an act of the operator can touch. */

import type { Nodes, NodesSurroundings } from './nodes.js';

export interface Scene extends NodesSurroundings {
  readonly nodes: Nodes;
}
