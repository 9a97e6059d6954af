/** What `keys remove` has done. A key is not gone while another chain of the home has a share of it. */

import { chainsWithKey } from '@quorumsign/home';

export async function describeRemoval(
  home: string,
  chainId: string,
  address: string,
): Promise<{ readonly json: { readonly keptBy?: readonly string[] }; readonly text: string }> {
  const keptBy = await chainsWithKey(home, address);
  if (keptBy.length === 0)
    return { json: {}, text: `the share of ${address} is destroyed here, and ${chainId} has one key` };
  return {
    json: { keptBy },
    text: `${chainId} has one key. ${address} still exists: this home keeps a share of it for ${keptBy.join(', ')}`,
  };
}
