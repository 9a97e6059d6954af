import { expect, it } from 'vitest';
import { splitReadme } from '../src/commands/keys/split-words.js';

it('says for each chain whether its old signer stops before the reload or after it', () => {
  const key = (keyId, standBy) => ({ keyId, entry: '', floor: { standBy } });
  expect(splitReadme([key('hub-4', false), key('zone-1', true)], true, false)).toMatch(
    /Stop the old signer of hub-4, and.*config reload.*stands by for zone-1\. Stop/s,
  );
});
