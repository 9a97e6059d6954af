export { drawPlan, type PlanOptions } from './draw-plan.js';
export type { Fault, Plan } from './plan.js';
export { shrink } from './shrink.js';
export { describePlan, tellLine } from './story.js';
export { runPlan } from './world.js';
export type { Report, Watch, WorldEvent } from './world-events.js';
