/** The tmkms.toml for exported chains. tmkms 0.15 was tried with it. */

export interface TmkmsChain {
  readonly chainId: string;
  /** Paths. */
  readonly key: string;
  readonly state: string;
}

/** tmkms takes one softsign consensus key, so each key needs a process and a file of its own. */
export function tmkmsFiles(chains: readonly (TmkmsChain & { readonly address: string })[]): string {
  const files = [...new Set(chains.map(({ address }) => address))].map((address) =>
    tmkmsLines(chains.filter((each) => each.address === address)),
  );
  const fill = 'with the prefixes of your chain and the address of your node';
  if (files.length === 1) return `Add to tmkms.toml, ${fill}:\n\n${files[0]}`;
  const each = files.map((lines, index) => `# tmkms-${index + 1}.toml\n${lines}`).join('\n');
  return `tmkms takes one softsign key. Run one tmkms for each of these ${files.length} files, ${fill}:\n\n${each}`;
}

/** @param chains - all with the same key */
export function tmkmsLines(chains: readonly TmkmsChain[]): string {
  // JSON strings are valid TOML strings.
  const text = (value: string | undefined) => JSON.stringify(value);
  const entries = chains.map(
    ({ chainId, state }) => `[[chain]]
id = ${text(chainId)}
key_format = { type = "bech32", account_key_prefix = "cosmospub", consensus_key_prefix = "cosmosvalconspub" }
state_file = ${text(state)}
sign_extensions = true   # for chains with vote extensions; tmkms 0.15.0 cannot sign for those
`,
  );
  const provider = `[[providers.softsign]]
chain_ids = [${chains.map(({ chainId }) => text(chainId)).join(', ')}]
key_type = "consensus"
path = ${text(chains[0]?.key)}
`;
  const validators = chains.map(
    ({ chainId }) => `[[validator]]
chain_id = ${text(chainId)}
addr = "tcp://HOST:PORT"   # the node's priv_validator_laddr
secret_key = "kms-identity.key"   # a new one: tmkms softsign keygen kms-identity.key
protocol_version = "v0.38"   # "v0.34" for a tmkms before 0.15
`,
  );
  return [...entries, provider, ...validators].join('\n');
}
