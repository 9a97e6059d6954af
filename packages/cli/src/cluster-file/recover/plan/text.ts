/** The plan of a recovery for people, and for scripts. */

import type { RecoverPlan } from './types.js';

export function recoverText({ forecast, steps, faults, warnings, unchecked, later }: RecoverPlan): string {
  const width = Math.max(0, ...steps.map(({ name }) => name.length));
  const section = (title: string, lines: readonly string[]): string[] =>
    lines.length === 0 ? [] : [title, ...lines.map((line) => `  ${line}`)];
  return [
    ...(forecast === undefined ? [] : [`The plan for ${forecast.text}`]),
    ...section(
      'The steps:',
      steps.map(({ name, text }) => `${name.padEnd(width)}  ${text}`),
    ),
    ...section('NOT CHECKED:', unchecked),
    ...[...faults, ...warnings].map((text) => `!! ${text}`),
    ...later.map((text) => `LATER: ${text}`),
  ].join('\n');
}

export function recoverJson({ forecast, restores, refusals, faults, warnings, unchecked, later }: RecoverPlan): object {
  return {
    takers: forecast?.takers ?? [],
    backups: restores.map(({ name, file, epoch }) => ({ cosigner: name, file, epoch })),
    ...{ refusals, faults, warnings, unchecked, later },
  };
}
