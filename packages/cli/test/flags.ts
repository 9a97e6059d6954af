/** A command refuses a flag with two values. So each of `names` in `more` takes the place of that in `usual`. */
export function overridden(usual: readonly string[], more: readonly string[], ...names: string[]): string[] {
  const isReplaced = (word = '') => names.includes(word) && more.includes(word);
  return [...usual.filter((word, at) => !isReplaced(word) && !isReplaced(usual[at - 1])), ...more];
}
