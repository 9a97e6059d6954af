/** `keys node-id`: a node's peer id for `noise://`. Programs of the Cosmos SDK cannot print it. */

import { readNodeKey } from '@quorumsign/home';
import { peerIdOf } from '@quorumsign/privval';
import { type CommandContext, type GlobalOptions, printAnswer } from '../../context.js';

/** @throws Problem `FILE` */
export async function keysNodeId(file: string, options: GlobalOptions, context: CommandContext): Promise<void> {
  const seed = await readNodeKey(file);
  const peerId = peerIdOf(seed);
  seed.fill(0);
  printAnswer(context, options, { json: { peerId }, text: peerId });
}
