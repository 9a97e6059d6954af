/** A plan for people, and for scripts. Neither has the value of a setting that may be secret. */

import { isRelayStep, type Plan, type Step } from './types.js';

const HERE = 'here';

export function stepText({ name, text }: Step, width = 0): string {
  return text.replace(/^/gm, `${(name || HERE).padEnd(width)}  `);
}

export function isComplete({ refusals, away, later }: Plan): boolean {
  return refusals.length + away.length + later.length === 0;
}

export function planText(plan: Plan): string {
  const steps = plan.steps.filter(({ kind }) => kind !== 'wait');
  const width = Math.max(HERE.length, ...steps.map(({ name }) => name.length));
  const waitsFor = plan.steps[0]?.waitsFor;
  const isAsWanted = plan.steps.length === 0 && isComplete(plan) && !plan.otherKeys?.length;
  return [
    ...(isAsWanted ? ['The cluster is as the file says.'] : []),
    ...(plan.lastApply && steps.length + plan.refusals.length > 0 ? [`Last applied by ${plan.lastApply}`] : []),
    ...(waitsFor === undefined ? [] : [`First wait for ${waitsFor}.`]),
    ...steps.map((step) => stepText(step, width)),
    ...plan.away.map(({ name, reason }) => `AWAY: ${name} (${reason}). A later run catches it up`),
    ...plan.later.map((text) => `LATER: ${text}`),
    ...plan.refusals.map((text) => `REFUSED: ${text}`),
    ...plan.notes.map((text) => `Note: ${text}`),
  ].join('\n');
}

export function planJson({ steps, ...rest }: Plan): object {
  const shown = steps.filter(({ kind }) => kind !== 'wait');
  const whose = (step: Step): object =>
    isRelayStep(step) ? { cosigner: null, relay: step.name } : { cosigner: step.name || null };
  return { steps: shown.map((step) => ({ kind: step.kind, ...whose(step), text: step.text })), ...rest };
}
