// Gives stores in the tests' own process segments of 1 MiB. Each creation and each opening of a
// store fills whole segments with zeros, syncs them and reads them, and the tests do that thousands
// of times. Tests that run the built program keep the real size.

const LIMITS = /\/packages\/home\/(src|dist)\/store\/limits\.[jt]s$/;
const REAL = 'SEGMENT_BYTES_DEFAULT = 16 * 1024 * 1024;';
const SMALL = 'SEGMENT_BYTES_DEFAULT = 1024 * 1024;';

function transform(code, file) {
  if (!LIMITS.test(file)) return undefined;
  if (!code.includes(REAL)) throw new Error(`${file} has another default. Change test/support/small-segments.mjs too`);
  return code.replace(REAL, SMALL);
}

/** For the sources, which Vite loads. */
export const smallSegments = { name: 'small-segments', enforce: 'pre', transform };

/** For the compiler's output, which Node loads. */
export function load(url, context, nextLoad) {
  const loaded = nextLoad(url, context);
  return LIMITS.test(url) ? { ...loaded, source: transform(String(loaded.source), url) } : loaded;
}
