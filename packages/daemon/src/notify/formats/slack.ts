/** An incoming webhook of Slack: https://docs.slack.dev/messaging/formatting-message-text */

import type { Receiver } from '@quorumsign/home';
import type { Call, Message } from '../message.js';
import { textOf } from './text.js';

/** Slack advises this, and cuts at 40,000. The escaped text stays below that. */
const LENGTH_MAX = 4000;

export function slack(message: Message, { secret }: Receiver): Call {
  // Every mention is written in angle brackets.
  const text = textOf(message, LENGTH_MAX).replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('>', '&gt;');
  return { url: secret, body: { text, mrkdwn: false, unfurl_links: false, unfurl_media: false } };
}
