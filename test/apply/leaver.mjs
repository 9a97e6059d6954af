export function leaver() {
  throw new Error('not written');
}
