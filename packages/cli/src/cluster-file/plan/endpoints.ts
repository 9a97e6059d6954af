/**
 * The RPC endpoints that the file means for a chain. They are what notices a second signer, so a file that is
 * merely old or short never takes the last one away.
 */

import { asHttp, isPlainEndpoint } from '@quorumsign/home';
import {
  type CosignerEntry,
  type Endpoint,
  hasSecret,
  mayHaveSecret,
  type Settings,
  type Wanted,
} from '../file/schema.js';

type Chain = Wanted['chains'][number];

/** As the file has them for this cosigner. */
export function givenEndpoints({ chainId, rpc }: Chain, { chains }: CosignerEntry): Endpoint[] | 'none' {
  return chains?.[chainId]?.rpc ?? rpc ?? [];
}

export function endpointsFor(given: Endpoint[] | 'none', present: Endpoint[] | undefined): Endpoint[] | undefined {
  if (given === 'none') return present?.length ? undefined : present;
  return given.length === 0 ? present : [...given, ...keptEndpoints(given, present)];
}

/**
 * Those of a machine that stay although the file does not name them. Nobody can tell a token from an honest path.
 * So a path that is typed into the file replaces the others at its host, or a typing error would stay for ever.
 */
function keptEndpoints(given: readonly Endpoint[], present: readonly Endpoint[] = []): Endpoint[] {
  const typed = given.filter(mayHaveSecret).map(originOf);
  return present.filter(
    (each) => given.length === 0 || hasSecret(each) || (mayHaveSecret(each) && !typed.includes(originOf(each))),
  );
}

/** Only hosts are named, as in the status. */
export function keptNotes({ chains }: Wanted, entry: CosignerEntry, present: Settings): string[] {
  return chains.flatMap((chain) => {
    const given = givenEndpoints(chain, entry);
    const listed = present.chains.find(({ chainId }) => chainId === chain.chainId);
    const kept = given === 'none' ? [] : keptEndpoints(given, listed?.rpc).map(originOf);
    if (kept.length === 0) return [];
    return `${chain.chainId} keeps the RPC endpoints that are only in quorumsign.yaml on the machines: ${kept.join(', ')}`;
  });
}

/** The remaining chains that lose their last endpoint. */
export function unwatched(before: Settings, after: Settings): string[] {
  const watched = before.chains.flatMap(({ chainId, rpc }) => (rpc?.length ? chainId : []));
  return after.chains.flatMap(({ chainId, rpc }) => (!rpc?.length && watched.includes(chainId) ? chainId : []));
}

/** What a newcomer may take from a member. A lying one could have any file sent to its own endpoint, as a password. */
export function plainEndpoints(present: Endpoint[] | undefined): Endpoint[] | undefined {
  return present?.filter((each) => isPlainEndpoint(typeof each === 'string' ? { url: each } : each));
}

/** @param members - the settings of the members that have answered. A chain that one of them lists is not new */
export function newChainProblems({ chains, cosigners }: Wanted, members: readonly Settings[]): string[] {
  const listed = new Set(members.flatMap((each) => each.chains.map(({ chainId }) => chainId)));
  return chains.flatMap((chain) => {
    const without = cosigners.filter((entry) => givenEndpoints(chain, entry).length === 0).map(({ name }) => name);
    if (listed.has(chain.chainId) || without.length === 0) return [];
    const whose = without.length < cosigners.length ? ` for ${without.join(', ')}` : '';
    return `The new chain ${chain.chainId} needs rpc${whose}, such as rpc: ["http://10.0.1.9:26657"]. Only an endpoint can show a second signer or a restored disk. To sign without one, write rpc: none`;
  });
}

function originOf(endpoint: Endpoint): string {
  return new URL(asHttp(typeof endpoint === 'string' ? endpoint : endpoint.url)).origin;
}
