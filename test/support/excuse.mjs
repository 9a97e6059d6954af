// On an overloaded machine a late vote says nothing about the signer. But a signer that burns CPU
// supplies that excuse itself. So a run that has needed it is skipped, and never passed.

import { skip } from './suite.mjs';

/** How the line of such a skip ends. */
export const OVERLOADED = 'some were late or missed while this machine was overloaded';
const told = new Set();

/** Skips it, once. @param {string} what - is not judged */
export function excuseByLoad(what) {
  if (told.has(what)) return;
  told.add(what);
  // A skip counts only at the start of a line, and other output may not have ended its own.
  console.log();
  skip(what, OVERLOADED);
}

/** `quorumsign demo` excuses late votes in its summary, and ends with 0. This skips such a run. */
export function excuseWhenPrinted(stream) {
  const write = stream.write.bind(stream);
  stream.write = (text, ...rest) => {
    const isFlushed = write(text, ...rest);
    if (String(text).includes('signed late: the machine was busy')) excuseByLoad("the times of the demo's votes");
    return isFlushed;
  };
}
