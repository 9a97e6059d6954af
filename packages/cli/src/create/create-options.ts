/** The flags of `cluster create`, before they are checked against each other. */

export interface CreateFlags {
  readonly chainId: string | undefined;
  /** A file with many chains, instead of the flags for one. */
  readonly chains?: readonly string[] | undefined;
  readonly tmkmsDir?: string | undefined;
  readonly cluster: string | undefined;
  readonly threshold: string | undefined;
  /** NAME=HOST:PORT */
  readonly cosigner: readonly string[];
  /** URL or NAME=URL */
  readonly node: readonly string[];
  /** URLs of RPC endpoints. */
  readonly rpc?: readonly string[];
  /** HOST:PORT or NAME=HOST:PORT */
  readonly http: readonly string[];
  /** grpc://HOST:PORT or NAME=grpc://HOST:PORT */
  readonly listen: readonly string[];
  /** one-way or mutual */
  readonly tls: string | undefined;
  readonly tlsCertificate: string | undefined;
  readonly tlsKey: string | undefined;
  readonly tlsClientCa: string | undefined;
  readonly key: string | undefined;
  /** Public parts of the shards of Horcrux. */
  readonly shards: readonly string[];
  /** The cosigners make the key together, when they run. */
  readonly noKey: boolean;
  readonly state: string | undefined;
  readonly floor: string | undefined;
  readonly neverSigned: boolean;
  /** NAME=FILE for a new home, NAME=age1… for one that exists. */
  readonly homeKey?: readonly string[];
  readonly passphraseFile: string | undefined;
  readonly plaintextShares: boolean;
  readonly out: string;
  /** Instead of `out`: where values and Secrets for the Helm chart are written. */
  readonly helm: string | undefined;
}

/** What `--chains` says of one chain. */
export type ListedChain = Pick<CreateFlags, 'key' | 'state' | 'floor' | 'neverSigned' | 'node'> & {
  readonly chainId: string;
  readonly rpc: readonly string[];
};
