/** Makes a typed request of a parsed command line. Files are read here, on the operator's computer. */

import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { usageError } from '@quorumsign/base';
import { EXPORTED_STATE_FILE } from '@quorumsign/daemon/apply';
import { type OperationOf, operationSchema } from '@quorumsign/daemon/channel';
import { readTextFile, sealedSeedText } from '@quorumsign/home';
import type { Command } from 'commander';
import type { ForwardRequest } from '../../cluster-file/commands/request.js';
import type { Forwarded } from '../../cluster-file/commands/table.js';

const STATE_BYTES_MAX = 1024 * 1024;
/** These flags are used on this computer, and do not travel. */
const USED_HERE: Readonly<Partial<Record<Forwarded, readonly string[]>>> = {
  'keys next': ['key', 'neverSigned', 'whileHeld'],
  'keys add-seed': ['key'],
};

/** A typed flag or argument that has a meaning only in a home, such as a path. */
export function inputForAHome(name: Forwarded, command: Command): string | undefined {
  if (name === 'certs show' && command.args.length > 0) return command.args[0];
  const known = ['file', 'only', 'chainId', ...fieldsOf(name), ...(USED_HERE[name] ?? [])];
  return command.options.find(
    (option) =>
      command.getOptionValueSource(option.attributeName()) === 'cli' && !known.includes(option.attributeName()),
  )?.long;
}

/** @throws Problem `USAGE`, `FILE`; KeystoreError */
export async function operationOf(
  name: Forwarded,
  command: Command,
): Promise<Pick<ForwardRequest<Forwarded>, 'operation' | 'nextKey'>> {
  const local = inputForAHome(name, command);
  if (local !== undefined)
    throw usageError(`${local} does not go with --file. Leave it out, or run the command in a cosigner's home`);
  const given = Object.fromEntries(
    Object.entries(command.opts()).filter(([key]) => command.getOptionValueSource(key) !== 'default'),
  );
  for (const [at, argument] of command.registeredArguments.entries())
    given[argument.name().replace('chain-id', 'chainId')] = command.processedArgs[at];
  if (given.state !== undefined) given.state = await readState(given.state);
  // The seed is sealed here, so that the key file stays on this computer.
  if (name === 'keys add-seed') given.sealed = await sealedSeedText(given);
  const fields = Object.entries(given).filter(([key, value]) => fieldsOf(name).includes(key) && value !== undefined);
  const operation = operationSchema.parse({ ...Object.fromEntries(fields), do: name }) as OperationOf<Forwarded>;
  if (operation.do !== 'keys next' || given.key === undefined) return { operation };
  // The chain's mark knows nothing of what another signer has signed with this key.
  if (!given.neverSigned && !given.whileHeld)
    throw usageError(
      `A next key must never have signed on ${operation.chainId}, and no other signer may have it. If that is so, add --never-signed.`,
    );
  return { operation, nextKey: { keyFile: given.key, whileHeld: given.whileHeld === true } };
}

function fieldsOf(name: Forwarded): string[] {
  return operationSchema.options.flatMap(({ shape }) => (shape.do.value === name ? Object.keys(shape) : []));
}

/** The key file lies beside the state, and old nodes have both in one file. Neither may leave this computer. */
async function readState(file: string): Promise<string> {
  const text = await readTextFile(file, STATE_BYTES_MAX);
  for (const up of ['..', '../..', '../../..'])
    if ((await readFile(join(file, up, EXPORTED_STATE_FILE), 'utf8').catch(() => '')) === text)
      throw usageError(
        `${file} is the state that keys export wrote, and has no vote of the other signer. Give that signer's own file, or leave --state out`,
      );
  if (/"(last_)?height"\s*:/.test(text) && !/priv_?key/i.test(text)) return text;
  throw usageError(
    `${file} is no sign state, or has a private key too. Nothing was sent. Give the state alone, or --floor`,
  );
}
