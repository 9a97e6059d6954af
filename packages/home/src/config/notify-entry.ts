/** `notify`: where incidents are sent. Each URL or token is in a file of its own, and no message repeats a value. */

import { z } from 'zod';

export const SERVICES = ['pagerduty', 'telegram', 'slack', 'discord', 'webhook', 'heartbeat'] as const;
export type Service = (typeof SERVICES)[number];

export interface Receiver {
  readonly service: Service;
  /** The token of PagerDuty and Telegram, and the URL of the others. */
  readonly secret: string;
  /** The base URL for a token. */
  readonly api?: string | undefined;
  readonly chat?: string | undefined;
  readonly proxy?: string | undefined;
}

/** A receiver whose file cannot be used. */
export interface Unusable {
  readonly service: Service;
  readonly problem: string;
}

/** A URL, the token of a Telegram bot, or a key of PagerDuty. */
const PASTED = /:\/\/|^(hooks\.slack|discord|hc-ping)\.com\/|\d:[\w-]{20}|^[a-z0-9]{32}$/i;
const NAME_A_FILE = 'give the path of a file that holds the URL or token';

const file = z
  .string(NAME_A_FILE)
  .min(1, NAME_A_FILE)
  .max(4096)
  .refine(
    (path) => !PASTED.test(path),
    'this is the secret itself, and many can read this file. Save it in a file of its own, and give that path here',
  );
const origin = (pattern: RegExp, example: string) =>
  z
    .string()
    .refine(
      (url) => pattern.test(url) && URL.canParse(url),
      `give only a scheme, a host and a port, as in "${example}"`,
    )
    .optional();
const api = origin(/^https?:\/\/[^\s/?#@]+\/?$/, 'https://events.eu.pagerduty.com');
const CHAT = 'give the id of a chat, such as -1001234567890, or "@name" of a channel';

export const notifyEntry = z
  .strictObject({
    pagerduty: z
      .union([file, z.strictObject({ file, api })], `${NAME_A_FILE}, or { file: FILE, api: URL }`)
      .optional()
      .describe('A file with the integration key, or { file, api } for another region'),
    telegram: z
      .strictObject(
        { file, chat: z.union([z.int(), z.string().regex(/^(-?\d+|@\w+)$/, CHAT)], CHAT), api },
        "give { file: FILE, chat: ID }, with the bot's token in that file",
      )
      .optional()
      .describe(
        '{ file, chat }: a file with the bot\'s token, and a chat\'s id or "@name". api names a server of your own',
      ),
    slack: file.optional().describe('A file with the URL of an incoming webhook'),
    discord: file.optional().describe('A file with the URL of a webhook'),
    webhook: file.optional().describe('A file with any URL that takes our JSON'),
    heartbeat: file.optional().describe('A file with a URL that is called while the cluster can sign'),
    proxy: origin(/^http:\/\/[^\s/?#@]+\/?$/, 'http://10.0.1.2:3128').describe('An HTTP proxy for all of them'),
  })
  .optional();

export type NotifyConfig = z.output<typeof notifyEntry>;

export interface ReceiverEntry {
  readonly service: Service;
  readonly file: string;
  readonly api?: string | undefined;
  readonly chat?: string | number;
}

export function receiverEntries(notify: NotifyConfig): ReceiverEntry[] {
  return SERVICES.flatMap((service) => {
    const entry = notify?.[service];
    return entry === undefined ? [] : { service, ...(typeof entry === 'string' ? { file: entry } : entry) };
  });
}

/** The same setting with other paths. */
export function withReceiverFiles(notify: NotifyConfig, pathOf: (entry: ReceiverEntry) => string): NotifyConfig {
  const moved = receiverEntries(notify).map((entry) => {
    const written = notify?.[entry.service];
    return [entry.service, typeof written === 'string' ? pathOf(entry) : { ...written, file: pathOf(entry) }];
  });
  return notify && { ...notify, ...Object.fromEntries(moved) };
}
