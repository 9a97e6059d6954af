export type { ConnectionFault, RequestFault } from './fault.js';
export type { TestNodeFamily } from './node-checks.js';
export type { TestBlockId, TestProposal, TestTimestamp, TestVote } from './node-messages.js';
export { TestNode, type TestNodeOptions, type TestSignResult } from './test-node.js';
