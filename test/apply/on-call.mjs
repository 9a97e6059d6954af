export function onCall() {
  throw new Error('not written');
}
