/** Every command, in the order of `--help`. A noun comes before its verbs. */

import { BACKUP_ROWS, CERTS_ROWS } from './backup-and-certs.js';
import { CLUSTER_ROWS } from './cluster.js';
import { COSIGNER_ROWS, OTHER_ROWS } from './cosigner.js';
import type { Values } from './fields.js';
import { KEYS_ROWS } from './keys.js';
import { MEMBERS_ROWS } from './members.js';
import type { Handler, Job, Row } from './row.js';
import { SIGNING_ROWS } from './signing.js';

const ROWS = [
  CLUSTER_ROWS,
  COSIGNER_ROWS,
  SIGNING_ROWS,
  KEYS_ROWS,
  MEMBERS_ROWS,
  BACKUP_ROWS,
  CERTS_ROWS,
  OTHER_ROWS,
] as const;

export const TABLE: readonly Row[] = ROWS.flat();

type Types = NonNullable<(typeof ROWS)[number][number]['types']>;
type Commands = { [Each in Types as Each['name']]: Each };
type Operations = { [Each in Extract<Types, { sent: unknown }> as Each['name']]: Each };

/** What the handler of a command gets: the value of each field of its row, with the defaults. */
export type Input<Name extends keyof Commands> = Commands[Name]['input'];

/** An error here names a row whose handler does not take its input, or returns no answer. */
export type HandlersFit = Never<
  { [Name in keyof Commands]: Commands[Name]['handler'] extends Handler<Input<Name>> ? never : Name }[keyof Commands]
>;
type Never<Name extends never> = Name;

export type OperationName = keyof Operations;
/** Those with `where: 'own'`. */
export type OwnOperationName = {
  [Name in OperationName]: 'own' extends Operations[Name]['where'] ? Name : never;
}[OperationName];
/** What is asked of a machine: the name of a row, and the values of its `input`. */
export type Operation<Name extends OperationName = OperationName> = {
  [Each in Name]: { readonly do: Each } & Operations[Each]['sent'];
}[Name];

/** The commands that can be run, without the bare nouns. */
export function rowsFor(job: Job): Row[] {
  const jobOf = (row: Row): Job | undefined =>
    row.job ?? TABLE.find(({ name }) => name === row.name.split(' ')[0])?.job;
  return TABLE.filter((row) => row.handler !== undefined && jobOf(row) === job);
}

export function findOperation(name: unknown): Row | undefined {
  return TABLE.find((row) => row.isOperation && row.name === name);
}

export function rowOf({ do: name }: Values): Row {
  const row = findOperation(name);
  if (row === undefined) throw new Error(`expected the operation ${name}`);
  return row;
}
