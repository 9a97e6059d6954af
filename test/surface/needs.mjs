// A caller also breaks when something new is demanded of it: a mandatory flag, or a setting without a
// default. A "needs" line lists what is demanded.

const NEEDS = ' needs: ';
const NOTHING = 'nothing';

/** @param {string} subject @param {readonly string[]} needed @returns {string} */
export function needsLine(subject, needed) {
  return `${subject}${NEEDS}${[...needed].sort().join(' ') || NOTHING}`;
}

/**
 * The lines of a snapshot that do not hold today. A "needs" line holds while its subject demands
 * no more than the line lists. Every other line holds while it is there.
 *
 * @param {readonly string[]} snapshot
 * @param {readonly string[]} today
 * @returns {string[]}
 */
export function brokenLines(snapshot, today) {
  const there = new Set(today);
  const demands = new Map(today.filter((line) => line.includes(NEEDS)).map(parse));
  return snapshot.filter((line) => {
    if (!line.includes(NEEDS)) return !there.has(line);
    const [subject, given] = parse(line);
    // If the subject itself is gone, its own line says so.
    return (demands.get(subject) ?? []).some((each) => !given.includes(each));
  });
}

/** @param {string} line @returns {[string, string[]]} */
function parse(line) {
  const [subject, list] = line.split(NEEDS);
  return [subject, list === NOTHING ? [] : list.split(' ')];
}
