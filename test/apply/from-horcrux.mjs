export function fromHorcrux() {
  throw new Error('not written');
}
