/** The roles that a cosigner has in one change. */

import { isRenewed } from '../planning/epoch-change.js';
import { type Begin, Beginning } from './beginning.js';
import type { CeremonyDeps } from './ceremony-deps.js';
import type { CeremonyContext } from './ceremony-state.js';
import { Closer } from './closer.js';
import { Dealer } from './dealer.js';
import { Receiver } from './receiver.js';
import { Reporter } from './reporter.js';

/** The current change, and this cosigner's roles in it. */
export interface UnderWay extends CeremonyContext {
  readonly dealer: Dealer | undefined;
  readonly receiver: Receiver | undefined;
  readonly closer: Closer | undefined;
  readonly beginning: Beginning | undefined;
  readonly reporter: Reporter;
}

export function withRoles(deps: CeremonyDeps, context: CeremonyContext, begin: Begin): UnderWay {
  const { name } = deps;
  const { change } = context.named;
  const before = isRenewed(change, name) ? undefined : change.fromMembers.find((member) => member.name === name);
  const after = change.members.find((member) => member.name === name);
  const receiver = after && new Receiver(deps, context, after.identifier);
  return {
    dealer: change.dealers.includes(name) ? new Dealer(deps, context) : undefined,
    receiver,
    closer: before && new Closer(deps, context, before.identifier),
    beginning: receiver && new Beginning(deps, context, receiver, begin),
    reporter: new Reporter(deps, context, receiver),
    ...context,
  };
}

/** A dealer that is also a new member deals to itself. */
export function dealToSelf({ named, dealer, receiver }: UnderWay, name: string): void {
  const self = named.change.members.find((member) => member.name === name);
  if (self === undefined || receiver === undefined || receiver.received.includes(name)) return;
  const deal = dealer?.dealFor(self.identifier);
  if (deal !== undefined) receiver.receive(name, deal);
}

/** The role that has curve work left. Deals come first, because the others wait for them. A withdrawal stops all. */
export function workerOf({ dealer, receiver, record, isBegun }: UnderWay): Dealer | Receiver | undefined {
  const worker = [dealer, receiver].find((role) => role?.hasWork === true);
  return worker !== undefined && (record().authorised || isBegun()) ? worker : undefined;
}
