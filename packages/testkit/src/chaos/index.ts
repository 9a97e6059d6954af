export { Chain } from './chain.js';
export { ChainWitness } from './chain-witness.js';
export { isGood, percentile, runScenario, verdictOf } from './engine.js';
export { LASTING_SCENARIOS } from './lasting-scenarios.js';
export type { Scenario } from './scenario.js';
export { SCENARIOS } from './scenarios.js';
