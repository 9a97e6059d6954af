/** What keeps a recovered cluster from getting all its members back in the same run. */

import { serviceOf } from '../../file/schema.js';
import { GONE_WITH_CA } from '../../plan/replacement.js';
import { emptyMachines, namedIn, PODS } from './machines.js';
import type { Forecast, Survey } from './types.js';

export const NEW_CA = 'If that is lost, quorumsign cluster replace-secrets makes a new one when the cluster signs';
const APPLY = 'quorumsign cluster apply';
const RENEW = 'renew it: docs/separate-administrators.md#members';

export function leftToOperator(
  situation: Pick<Survey, 'wanted' | 'observed' | 'flags' | 'caProblem'>,
  { takers, leftOut }: Pick<Forecast, 'takers' | 'leftOut'>,
): string[] {
  const { wanted, observed, flags, caProblem } = situation;
  const empty = emptyMachines(situation);
  const paused = observed.seen.flatMap(({ name, entry, status }) =>
    takers.includes(name) && serviceOf(entry) === 'helm' && !status ? name : [],
  );
  const start = `Start ${paused.join(', ')}: take each out of cosigners.paused, run helm upgrade, and delete any of their pods that stays. Nothing is signed before that. Then run ${APPLY}`;
  const ofMachines = wanted.cosigners.flatMap((entry) => {
    const { name } = entry;
    const machine = observed.seen.find((each) => each.name === name);
    if (takers.includes(name))
      return serviceOf(entry) !== 'operator' || machine?.status
        ? []
        : `Start ${name} yourself: nothing is signed before that. Then run ${APPLY}`;
    if (machine === undefined)
      return `${name} is missing. Empty its machine, or replace it in the file. Then run ${APPLY}`;
    if (serviceOf(entry) === 'helm' && !machine.admitted)
      return `${name} is not recovered, so keep it paused. When the others sign, replace it: ${PODS}`;
    if (empty.includes(machine) && serviceOf(entry) === 'operator')
      return `${name} has no home. When the others sign, ${RENEW}`;
    if (empty.includes(machine) && namedIn(flags).includes(name) && !flags.destroyed.includes(name))
      return `The old disk of ${name} may come back, so it gets no new home yet. When the others sign, run ${APPLY}`;
    if (empty.includes(machine))
      return caProblem === undefined
        ? []
        : `${name} gets a new home from ${APPLY}, which needs the CA. If that is lost, see ${GONE_WITH_CA}`;
    return machine.admitted
      ? []
      : `${name} is not recovered, so do not start it. When the others sign, move its home's content away, and ${serviceOf(entry) === 'operator' ? RENEW : `run ${APPLY}`}`;
  });
  const ofChains = leftOut.map((chainId) => `${chainId} is not signed. See docs/recovery.md#a-chain-is-left-out`);
  return [...(paused.length > 0 ? [start] : []), ...ofMachines, ...ofChains];
}
