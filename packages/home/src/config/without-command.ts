/** Takes `keys.passphraseCommand` out of a quorumsign.yaml that goes to another machine, or comes from one. */

import { isDeepStrictEqual } from 'node:util';
import { Problem } from '@quorumsign/base';
import { isMap, parseDocument, stringify } from 'yaml';
import { parseUsableConfig } from './parse-config.js';

/**
 * @param file - the file's name in messages
 * @returns the same text if it has no command
 * @throws Problem `CONFIG`
 */
export function withoutPassphraseCommand(text: string, file: string): string {
  const { config } = parseUsableConfig(text, file);
  const { passphraseCommand, ...keys } = config.keys;
  if (passphraseCommand === undefined) return text;
  const document = parseDocument(text);
  const plain = document.toJS();
  delete plain.keys.passphraseCommand;
  if (isMap(document.get('keys'))) document.deleteIn(['keys', 'passphraseCommand']);
  // The first keeps the comments. But a tag or a merge can hide the key from it, so the result decides.
  const found = [document.toString({ lineWidth: 0 }), stringify(plain, { lineWidth: 0 })].find((each) =>
    isDeepStrictEqual(parseUsableConfig(each, file).config, { ...config, keys }),
  );
  if (found !== undefined) return found;
  throw new Problem('CONFIG', `${file}: keys.passphraseCommand cannot be taken out of it`);
}
