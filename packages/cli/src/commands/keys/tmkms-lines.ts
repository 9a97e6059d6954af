/** The part of tmkms.toml for exported chains. tmkms 0.15 was tried with it. */

export interface TmkmsChain {
  readonly chainId: string;
  /** Paths. */
  readonly key: string;
  readonly state: string;
}

export function tmkmsLines(chains: readonly TmkmsChain[]): string {
  // JSON strings are valid TOML strings.
  const text = (value: string) => JSON.stringify(value);
  return chains
    .map(
      ({ chainId, key, state }) => `[[chain]]
id = ${text(chainId)}
key_format = { type = "bech32", account_key_prefix = "cosmospub", consensus_key_prefix = "cosmosvalconspub" }
state_file = ${text(state)}
sign_extensions = true   # for chains with vote extensions; tmkms 0.15.0 cannot sign for those

[[providers.softsign]]
chain_ids = [${text(chainId)}]
key_type = "consensus"
path = ${text(key)}

[[validator]]
chain_id = ${text(chainId)}
addr = "tcp://HOST:PORT"   # the node's priv_validator_laddr
secret_key = "kms-identity.key"   # a new one: tmkms softsign keygen kms-identity.key
protocol_version = "v0.38"   # "v0.34" for a tmkms before 0.15
`,
    )
    .join('\n');
}
