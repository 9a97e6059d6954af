/** "Execute Webhook" of Discord. */

import type { Receiver } from '@quorumsign/home';
import type { Call, Message } from '../message.js';
import { textOf } from './text.js';

const LENGTH_MAX = 2000;
const SUPPRESS_EMBEDS = 1 << 2;
const SUPPRESS_NOTIFICATIONS = 1 << 12;
const FENCE = '```';

export function discord(message: Message, { secret }: Receiver): Call {
  const url = new URL(secret);
  // Without it, Discord reports success for a message that it does not save.
  url.searchParams.set('wait', 'true');
  // Markdown cannot be turned off. A code block has none, and only backticks end it.
  const text = textOf(message, LENGTH_MAX - 2 * (FENCE.length + 1)).replaceAll('`', "'");
  const flags = SUPPRESS_EMBEDS | (message.wakes ? 0 : SUPPRESS_NOTIFICATIONS);
  return { url: url.href, body: { content: `${FENCE}\n${text}\n${FENCE}`, allowed_mentions: { parse: [] }, flags } };
}
