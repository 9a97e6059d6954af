export { Chain, type CommitOf } from './chain.js';
export { ChainWitness } from './chain-witness.js';
export type { Cost, SeenBlock } from './cost.js';
export {
  type EngineOptions,
  isGood,
  type Outcome,
  type Problems,
  percentile,
  runScenario,
  type Target,
  type Verdict,
  verdictOf,
  type Witness,
} from './engine.js';
export { LASTING_SCENARIOS } from './lasting-scenarios.js';
export type { Scenario, Strike, Whom } from './scenario.js';
export { SCENARIOS } from './scenarios.js';
