/** What is sent. */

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
