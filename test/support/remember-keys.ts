/**
 * Lets the tests of one file import each secret key only once. OpenSSL takes about a millisecond to read one
 * from DER, and a test that flips every bit of a message imports the same keys thousands of times. A key
 * object cannot be changed, and an import that throws is not remembered.
 */

import crypto, { type KeyObject } from 'node:crypto';
import { syncBuiltinESMExports } from 'node:module';
import { afterAll, beforeAll } from 'vitest';

/** Call it at the top of a test file. Other files of the same worker get the plain import back. */
export function rememberKeys(): void {
  const real = crypto.createPrivateKey;
  const keys = new Map<string, KeyObject>();
  const use = (createPrivateKey: typeof real): void => {
    crypto.createPrivateKey = createPrivateKey;
    syncBuiltinESMExports();
  };
  beforeAll(() =>
    use((input) => {
      if (typeof input === 'string' || !('format' in input) || input.format !== 'der') return real(input);
      const name = `${input.type} ${Buffer.from(input.key).toString('hex')}`;
      const key = keys.get(name) ?? real(input);
      keys.set(name, key);
      return key;
    }),
  );
  afterAll(() => use(real));
}
