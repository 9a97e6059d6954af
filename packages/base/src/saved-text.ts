/** Text as editors save it. Notepad writes a byte order mark, and PowerShell's `>` writes UTF-16. */

export type SavedAs = 'UTF-8' | 'UTF-8 with a byte order mark' | 'UTF-16LE' | 'UTF-16BE';

/** Without a mark, UTF-16 shows by the zero byte of each ASCII character. */
export function savedAs(bytes: Uint8Array): SavedAs {
  const [a, b, c, d] = bytes;
  if (a === 0xef && b === 0xbb && c === 0xbf) return 'UTF-8 with a byte order mark';
  if (bytes.length % 2 !== 0) return 'UTF-8';
  if ((a === 0xff && b === 0xfe) || (a !== 0 && b === 0 && c !== 0 && d === 0)) return 'UTF-16LE';
  if ((a === 0xfe && b === 0xff) || (a === 0 && b !== 0 && c === 0 && d !== 0)) return 'UTF-16BE';
  return 'UTF-8';
}

/**
 * The same text in UTF-8, without a byte order mark. The result may be a view of `bytes`. If it is a
 * copy, `bytes` is wiped, because it may hold a key.
 */
export function asUtf8(bytes: Buffer): Buffer {
  const form = savedAs(bytes);
  if (form === 'UTF-8') return bytes;
  if (form === 'UTF-8 with a byte order mark') return bytes.subarray(3);
  const text = (form === 'UTF-16BE' ? bytes.swap16() : bytes).toString('utf16le');
  bytes.fill(0);
  return Buffer.from(text.replace(/^\ufeff/, ''));
}

/** What breaks YAML, and cannot be seen. The library names only what follows from it. */
export function unseenCauses(text: string): { readonly offset: number; readonly message: string }[] {
  return [
    { offset: text.indexOf('\u00a0'), message: 'this is a no-break space, as from a web page; type an ordinary one' },
    { offset: text.search(/^ *\t/m), message: 'this line is indented with a tab; use spaces' },
  ].filter(({ offset }) => offset >= 0);
}
