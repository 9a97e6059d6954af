import { clampedFromSecret } from '@quorumsign/frost';
import { expect, it } from 'vitest';
import { dealKey } from '../src/create/deal-key.js';
import { homeContext } from './homes.js';

it('every new key fits tmkms, which a random scalar does in half of all cases', async () => {
  const context = homeContext();
  for (let count = 0; count < 40; count++) {
    // With a threshold of 1 the share is the key.
    const { shares } = await dealKey(context, { keyFile: undefined, threshold: 1, identifiers: [1], epoch: 1 });
    expect(shares.map((share) => clampedFromSecret(share.exportBytes()) !== undefined)).toEqual([true]);
  }
});
