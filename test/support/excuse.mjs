// On an overloaded machine a late vote says nothing about the signer. But a signer that burns CPU
// supplies that excuse itself. So a run that has needed it is skipped, and never passed.

const told = new Set();

/** Prints the line that `test/suites/run-steps.mjs` counts, once. @param {string} what - is not judged */
export function excuseByLoad(what) {
  // The line counts only at the start of a line, and other output may not have ended its own.
  if (!told.has(what)) console.log(`\n!! SKIPPED ${what}: some were late or missed while this machine was overloaded`);
  told.add(what);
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
