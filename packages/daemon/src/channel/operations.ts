/**
 * What an operator can ask of a cosigner's machine. An operation has the name of its command, and its fields
 * have the names of that command's arguments and flags. No field is a path: a file travels as its text.
 */

import { z } from 'zod';

const text = z.string();
const optional = text.exactOptional();
const flag = z.boolean().exactOptional();
const list = z.array(text).default([]);

function operation<Name extends string, Fields extends z.ZodRawShape>(
  name: Name,
  fields: Fields,
): z.ZodObject<{ do: z.ZodLiteral<Name> } & Fields, z.core.$strict> {
  // A field of a newer release may be a guard, so an unknown one is refused.
  return z.strictObject({ do: z.literal(name), ...fields });
}

export const operationSchema = z.discriminatedUnion('do', [
  operation('status', { chain: optional }),
  operation('doctor', {}),
  operation('explain', { height: text, chain: optional }),
  operation('history', { since: text.default('1h') }),
  operation('audit verify', {}),
  operation('backup create', {}),
  operation('certs show', {}),
  operation('config check', {}),
  operation('config reload', {}),
  operation('leader show', {}),
  operation('leader transfer', { name: optional }),
  operation('notify test', {}),
  operation('pause', { chainId: text }),
  operation('resume', {
    chainId: text,
    state: optional,
    floor: optional,
    stoppedCleanly: flag,
    neverSigned: flag,
    replaces: optional,
    acceptFloor: optional,
    address: optional,
  }),
  operation('state show', {}),
  operation('state allow-jump', { chainId: text, to: text }),
  operation('state reset', {
    chainId: text,
    floor: optional,
    resetNumber: text,
    forgetUpTo: optional,
    acceptFloor: optional,
  }),
  operation('keys show', { chainId: optional, prefix: optional, nodeIdentity: flag }),
  operation('keys pubkey', { chainId: optional, next: flag }),
  operation('keys generate', { chainId: text }),
  operation('keys refresh', {}),
  operation('keys next', { chainId: text }),
  operation('keys switch', { chainId: text, height: text }),
  operation('keys remove', { chainId: text, address: text, withoutVotes: flag, evenIfActive: optional, stopped: flag }),
  operation('keys add-seed', { sealed: text }),
  operation('members show', {}),
  operation('members change', { add: list, renew: list, remove: list, threshold: text, out: z.literal('-') }),
  operation('members apply', { change: text, detach: z.literal(true) }),
  operation('members withdraw', {}),
  operation('recover', {
    floor: list,
    lost: list,
    restored: list,
    destroyed: list,
    beganAgain: list,
    held: z.array(text).exactOptional(),
    resetNumber: list,
    acceptFloor: list,
    epoch: optional,
    olderShares: flag,
    wait: optional,
    rehearse: flag,
    dryRun: flag,
    planId: optional,
  }),
]);

export type Operation = z.input<typeof operationSchema>;
export type OperationOf<Name extends Operation['do']> = { [Each in Operation as Each['do']]: Each }[Name];
/** With the defaults of its fields. */
export type CheckedOperation = z.output<typeof operationSchema>;
