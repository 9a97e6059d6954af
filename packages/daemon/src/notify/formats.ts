/** What is sent, and the request that each service takes for it. */

import type { Receiver, Service } from '@quorumsign/home';

/** A plain webhook gets these fields as they are, so none may be renamed. */
export interface Message {
  /** The same for an incident and its end. */
  readonly key: string;
  /** How often the incident was announced again. */
  readonly reminders: number;
  /** `act`: an operator has given a command. No end follows. */
  readonly state: 'firing' | 'resolved' | 'test' | 'act';
  readonly severity: 'critical' | 'warning';
  readonly wakes: boolean;
  readonly cluster: string;
  /** The sender. One that is cut off sees another cluster than the rest. */
  readonly cosigner: string;
  readonly code: string;
  readonly chainIds: readonly string[];
  readonly cause: string;
  readonly detail?: string | undefined;
  readonly next?: string | undefined;
}

/** A POST of JSON, or a GET if it has no body. */
export interface Call {
  readonly url: string;
  readonly body?: object;
}

type Calls = [Call, ...Call[]];

const SUMMARY_LENGTH_MAX = 1024;
const TELEGRAM_LENGTH_MAX = 4096;
/** Slack advises this, and cuts at 40,000. The escaped text stays below that. */
const SLACK_LENGTH_MAX = 4000;
const DISCORD_LENGTH_MAX = 2000;
const SUPPRESS_EMBEDS = 1 << 2;
const SUPPRESS_NOTIFICATIONS = 1 << 12;
const FENCE = '```';
const CHAINS_NAMED_MAX = 5;

/** The requests for one message, in their order. */
export const FORMATS: Readonly<Record<Service, (message: Message, receiver: Receiver) => Calls>> = {
  pagerduty,
  telegram,
  slack,
  discord,
  webhook: (message, { secret }) => [{ url: secret, body: message }],
  heartbeat: (_message, { secret }) => [{ url: secret }],
};

/** Alert events of PagerDuty's Events API v2. It rings only for a new key, so a reminder replaces the open alert. */
function pagerduty(message: Message, { secret, api }: Receiver): Calls {
  const { key, reminders, state, wakes, cluster, cosigner, code, chainIds, detail, next } = message;
  const event = (action: string, number: number, more?: object): Call => ({
    url: `${api}/v2/enqueue`,
    body: { routing_key: secret, dedup_key: number === 0 ? key : `${key}-${number}`, event_action: action, ...more },
  });
  if (state === 'resolved') return [event('resolve', reminders)];
  const payload = {
    summary: cut(headlineOf(message), SUMMARY_LENGTH_MAX),
    source: cluster,
    severity: wakes ? 'critical' : 'warning',
    class: code,
    custom_details: { detail, next, chainIds, cosigner },
  };
  // An alert would stay open for ever.
  if (state === 'act' && !wakes) {
    const { summary, source, custom_details } = payload;
    return [
      { url: `${api}/v2/change/enqueue`, body: { routing_key: secret, payload: { summary, source, custom_details } } },
    ];
  }
  return [event('trigger', reminders, { payload }), ...(reminders > 0 ? [event('resolve', reminders - 1)] : [])];
}

/** `sendMessage` of Telegram's Bot API. */
function telegram(message: Message, { secret, api, chat }: Receiver): Calls {
  const text = textOf(message, TELEGRAM_LENGTH_MAX);
  // Telegram finds mentions and links even in plain text, but no entity can be inside this one.
  const entities = [{ type: 'pre', offset: 0, length: text.length }];
  const body = { chat_id: chat, text, entities, disable_notification: !message.wakes };
  return [{ url: `${api}/bot${secret}/sendMessage`, body }];
}

/** An incoming webhook of Slack: https://docs.slack.dev/messaging/formatting-message-text */
function slack(message: Message, { secret }: Receiver): Calls {
  // Every mention is written in angle brackets.
  const text = textOf(message, SLACK_LENGTH_MAX)
    .replaceAll('&', '&amp;')
    .replaceAll('<', '&lt;')
    .replaceAll('>', '&gt;');
  return [{ url: secret, body: { text, mrkdwn: false, unfurl_links: false, unfurl_media: false } }];
}

/** "Execute Webhook" of Discord. */
function discord(message: Message, { secret }: Receiver): Calls {
  const url = new URL(secret);
  // Without a version, Discord gives its waits in milliseconds.
  url.pathname = url.pathname.replace(/^\/api\/(v\d+\/)?webhooks\//, '/api/v10/webhooks/');
  // Without it, Discord reports success for a message that it does not save.
  url.searchParams.set('wait', 'true');
  // Markdown cannot be turned off. A code block has none, and only backticks end it.
  const text = textOf(message, DISCORD_LENGTH_MAX - 2 * (FENCE.length + 1)).replaceAll('`', "'");
  const flags = SUPPRESS_EMBEDS | (message.wakes ? 0 : SUPPRESS_NOTIFICATIONS);
  return [{ url: url.href, body: { content: `${FENCE}\n${text}\n${FENCE}`, allowed_mentions: { parse: [] }, flags } }];
}

function headlineOf({ state, severity, wakes, cluster, cause }: Message): string {
  const word = state === 'firing' || (state === 'act' && wakes) ? severity : state;
  return oneLine(`${word.toUpperCase()} [${cluster}] ${state === 'resolved' ? 'No longer seen: ' : ''}${cause}`);
}

/** Each line is cut by itself, so that a long cause leaves room for the next step. */
function textOf(message: Message, lengthMax: number): string {
  const { chainIds, detail, next, code, cosigner } = message;
  const named = chainIds.slice(0, CHAINS_NAMED_MAX).join(', ') + (chainIds.length > CHAINS_NAMED_MAX ? ', …' : '');
  const lines = [
    headlineOf(message),
    chainIds.length > 1 && `${chainIds.length} chains: ${named}`,
    detail,
    next && `Next: ${next}`,
    `(${code}, from ${cosigner})`,
  ].flatMap((line) => (line ? oneLine(line) : []));
  const whole = lines.join('\n');
  if (whole.length <= lengthMax) return whole;
  return lines.map((line) => cut(line, Math.floor(lengthMax / lines.length) - 1)).join('\n');
}

/** Counts UTF-16 code units, and splits no pair of them. */
export function cut(text: string, lengthMax: number): string {
  return text.length <= lengthMax ? text : `${text.slice(0, lengthMax - 1).replace(/\p{Cs}$/u, '')}…`;
}

/** A text may come from a chain or a node, so none can begin a line of its own. */
function oneLine(text: string): string {
  return text.replace(/[\p{Cc}\p{Cs}\p{Zl}\p{Zp}\p{Bidi_Control}]+/gu, ' ');
}
