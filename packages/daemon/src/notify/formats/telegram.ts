/** `sendMessage` of Telegram's Bot API. */

import type { Receiver } from '@quorumsign/home';
import type { Call, Message } from '../message.js';
import { textOf } from './text.js';

const LENGTH_MAX = 4096;

export function telegram(message: Message, { secret, api, chat }: Receiver): Call {
  const text = textOf(message, LENGTH_MAX);
  // Telegram finds mentions and links even in plain text, but no entity can be inside this one.
  const entities = [{ type: 'pre', offset: 0, length: text.length }];
  return {
    url: `${api}/bot${secret}/sendMessage`,
    body: { chat_id: chat, text, entities, disable_notification: !message.wakes },
  };
}
