/** What is sent, and to whom. */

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

/** A plain webhook gets these fields as they are, so none may be renamed. */
export interface Message {
  /** The same for an incident and its end. */
  readonly key: string;
  readonly state: 'firing' | 'resolved' | 'test';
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
