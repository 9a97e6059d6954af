/**
 * `members show`, `change`, `apply` and `withdraw`, and `keys refresh`: they ask the running
 * cosigner.
 */

import { EXIT_OK, type ExitCode, refused, usageError } from '@quorumsign/base';
import { proposalSchema } from '@quorumsign/daemon';
import {
  decodeChange,
  encodeChange,
  peerAddress,
  planProposalFile,
  readChangeFile,
  writeProposalFile,
} from '@quorumsign/home';
import { type CommandAnswer, printAnswer } from '../../answer.js';
import type { Input } from '../../command-table/table.js';
import type { CommandContext, GlobalOptions } from '../../context.js';
import { ask, DONE } from '../ask-cosigner.js';
import { confirmYes } from '../confirm.js';
import { wholeNumber } from '../flag-values.js';
import { follow, readMembers } from './follow-change.js';
import { describeChange, ID_SHOWN, membersText } from './members-text.js';

const ID_PATTERN = /^[0-9a-f]{1,64}$/;
/** A cosigner answers a command when it is on disk. */
const COMMAND_MS_MAX = 30_000;

export async function membersShow(_input: object, options: GlobalOptions): Promise<CommandAnswer> {
  const found = await readMembers(options);
  return { json: found, text: membersText(found) };
}

/**
 * Proposes a change. Nothing begins before operators apply it.
 *
 * @throws Problem `USAGE`, `REFUSED`
 */
export async function membersChange(
  flags: Input<'members change'>,
  options: GlobalOptions,
  context: CommandContext,
): Promise<CommandAnswer | ExitCode> {
  const { remove, renew, out } = flags;
  const add = flags.add.map(newcomer);
  const threshold = wholeNumber('--threshold', flags.threshold);
  if (threshold === 0) throw usageError('--threshold: expected 1 or more, found 0');
  if (remove.length + renew.length + add.length === 0 && threshold === undefined)
    throw usageError('give --remove, --add, --renew or --threshold; for new shares alone: quorumsign keys refresh');
  const newcomers = [...add.map(({ name }) => name), ...renew];
  if (newcomers.length > 0 && out === undefined)
    throw usageError(
      `--out FILE is missing: quorumsign members admit makes the home of ${newcomers.join(', ')} from it`,
    );
  return await propose({ remove, add, renew, threshold }, out, newcomers, options, context);
}

/** Proposes new shares for the same members. @throws Problem `REFUSED` */
export async function keysRefresh(
  _input: object,
  options: GlobalOptions,
  context: CommandContext,
): Promise<CommandAnswer | ExitCode> {
  return await propose({}, undefined, [], options, context);
}

async function propose(
  wanted: object,
  out: string | undefined,
  newcomers: readonly string[],
  options: GlobalOptions,
  context: CommandContext,
): Promise<CommandAnswer | ExitCode> {
  const isPrinted = out === '-';
  // First, so that a failure leaves no proposal without its file.
  const plan =
    out === undefined ? undefined : await planProposalFile({ home: options.home, out: isPrinted ? undefined : out });
  const { id, change: encoded } = await ask(options, '/members/change', proposalSchema, {
    body: wanted,
    timeoutMs: COMMAND_MS_MAX,
  });
  const change = decodeChange(encoded);
  const summary = describeChange(id, change);
  const file = plan && (await writeProposalFile(plan, { id, change, summary }));
  const checksum = file?.checksum;
  if (file !== undefined && isPrinted) context.stdout.write(file.text);
  const applying = [...new Set([...change.dealers, ...change.members.map(({ name }) => name)])].filter(
    (name) => !newcomers.includes(name),
  );
  const { cosigner, connected } = await readMembers(options);
  const away = applying.filter((name) => name !== cosigner && !connected.includes(name));
  const warnings = away.map(
    (name) =>
      `!! ${name} is NOT CONNECTED, and is to stay. If it is gone, make a change with --remove ${name} or --renew ${name}.`,
  );
  const next = [
    ...(out === undefined || newcomers.length === 0
      ? []
      : [
          `on the machine of ${newcomers.join(', ')}: quorumsign keys init --out FILE`,
          `where the cluster's CA is: quorumsign members admit ${isPrinted ? 'change.json' : out} --sha256 ${checksum} --ca ca/ --out new/ ${newcomers.map((name) => `--home-key ${name}=FILE`).join(' ')} (with another --http HOST:PORT for a cosigner that shares a machine)`,
          `on the machine of ${newcomers.join(', ')}: quorumsign start with the home from there, and its passphrase`,
        ]),
    `on each of ${applying.join(', ')}: quorumsign members apply ${id.slice(0, ID_SHOWN)}`,
  ];
  const answer = {
    json: { id, epoch: change.epoch, change: encoded, out: out ?? null, sha256: checksum ?? null, apply: applying },
    text: [summary, ...warnings, 'Nothing has begun. Next:', ...next.map((line, at) => `${at + 1}. ${line}`)].join(
      '\n',
    ),
  };
  if (!isPrinted) return answer;
  // The file is the answer then.
  printAnswer({ stdout: context.stderr }, options, answer);
  return EXIT_OK;
}

/**
 * This machine's yes to a change. Then shows how far it is, until it is over.
 *
 * @param change - the beginning of the change's id, or the file of `members change --out`
 * @throws Problem `USAGE`, `REFUSED`, `FILE`
 */
export async function membersApply(
  { change: what, detach }: Input<'members apply'>,
  options: GlobalOptions,
  context: CommandContext,
): Promise<CommandAnswer> {
  const { id, change } = ID_PATTERN.test(what) ? await findProposal(what, options) : await readChangeFile(what);
  if (!options.yes) {
    context.stderr.write(`${describeChange(id, change)}\n`);
    await confirmYes('Does this cosigner take part?', 'nothing was changed', context);
  }
  const body = { change: encodeChange(change) };
  const approve = () => ask(options, '/members/apply', DONE, { body, timeoutMs: COMMAND_MS_MAX });
  if (detach) {
    await approve();
    return { json: { id }, text: 'authorised; see quorumsign members show' };
  }
  // With this approval, the change can be over before the next look.
  const before = await readMembers(options);
  await approve();
  return await follow({ id, change, before }, options, context);
}

/** @throws Problem `REFUSED` */
export async function membersWithdraw(_input: object, options: GlobalOptions): Promise<CommandAnswer> {
  await ask(options, '/members/withdraw', DONE, { body: {}, timeoutMs: COMMAND_MS_MAX });
  return {
    json: { withdrawn: true },
    text: 'this cosigner takes no part in the change any more',
    next: [{ text: 'Do the same on the others, and then make another change if one is needed', onlyByHand: true }],
  };
}

async function findProposal(start: string, options: GlobalOptions) {
  const { proposals, change: current, epoch, epochName } = await readMembers(options);
  const all = [...(current === null ? [] : [current]), ...proposals.filter(({ id }) => id !== current?.id)];
  const [found, other] = all.filter(({ id }) => id.startsWith(start));
  if (found === undefined && epochName.startsWith(start.slice(0, ID_SHOWN)))
    throw refused(`change ${start} is over: this cosigner is in epoch ${epoch}. Nothing is left to do here`);
  if (found === undefined || other !== undefined) {
    const known = all.map(({ id }) => id.slice(0, ID_SHOWN)).join(', ') || 'none';
    throw usageError(
      `${start} does not name exactly one proposed change; this cosigner knows: ${known}. The file of members change --out does as well`,
    );
  }
  return { id: found.id, change: decodeChange(found.change) };
}

function newcomer(text: string): { name: string; address: string } {
  const at = text.indexOf('=');
  const [name, address] = [text.slice(0, Math.max(at, 0)), text.slice(at + 1)];
  if (name === '' || !peerAddress.safeParse(address).success)
    throw usageError(`--add: expected NAME=HOST:PORT, found ${JSON.stringify(text)}`);
  return { name, address };
}
