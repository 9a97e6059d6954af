/** Where Redis is, and how a cosigner logs in. */

export interface RedisSettings {
  /**
   * `redis://HOST:PORT/DATABASE`, or `rediss://` with TLS. Several with `sentinel` or `cluster`.
   */
  readonly urls: readonly string[];
  /** What the Sentinels at `urls` call the master. */
  readonly sentinel: string | undefined;
  readonly cluster: boolean;
  readonly username: string | undefined;
  readonly password: string | undefined;
  readonly sentinelPassword: string | undefined;
  /** Certificates of the authorities, PEM; undefined: those that Node knows. */
  readonly ca: string | undefined;
  /** The client certificate with its chain, and its private key. PEM; both or neither. */
  readonly certificate?: string | undefined;
  readonly key?: string | undefined;
  /** The connection has it in Redis' `CLIENT LIST`. */
  readonly name: string;
}
