/** The services that can get notifications, and the receivers of the setting `notify`. */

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
