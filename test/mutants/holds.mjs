// The rules that hold a chain beside another signer, and what the chain's record keeps for them.

const rule = (name, file, from, to, test = 'readings/standing-rule') => ({
  rule: `holds: ${name}`,
  file: `packages/core/src/signing/${file}.ts`,
  from,
  to,
  tests: [`packages/core/test/${test}.test.ts`],
});

const old = (name, file, from, to) => rule(name, file, from, to, 'readings/old-heights');
const behind = (name, file, from, to) => rule(name, file, from, to, 'readings/left-behind');

export const HOLD_MUTANTS = [
  old('an old height waits for the commits', 'requests/requests', 'if (this.#isLeftBehind(request)) return;', ''),
  old('the peers look back too', 'holds/notes', 'readings.lookBack(chainId, wanted);', ';'),
  old(
    'a new epoch knows what is unread',
    'readings/readings',
    'this.heightReadings.inherit(before.heightReadings);',
    '',
  ),
  rule(
    'a lagging endpoint takes back no vote from after a reset',
    'readings/shown-votes',
    'this.#isTakenBack(earlier.message)',
    'this.#isRuledOut(earlier.message)',
    'readings/shown-votes',
  ),
  old('a reset is judged again', 'holds/holds', ' ?? this.readings.resetCheck.refusal(message)', ''),
  old("a reset's floor excuses old votes", 'readings/reset-check', ' || !isAbove(vote, mark(chainId))', ''),
  old('an old vote dates a reset', 'holds/context', '{ atMs, height }', '{ atMs: resetMs, height }'),
  old('a pause names the votes that were seen', 'holds/commands', "order.kind === 'pause' ? seen : []", '[]'),
  old('a stopped home knows them too', 'readings/second-signer', 'this.#keep(precommit);', ';'),
  behind('a vote clears no height', 'readings/look-back', "if (shown === 'signed') return undefined;", ''),
  behind('a node that catches up is not at the tip', 'readings/left-behind', '!hasGained(run, tip)', 'true'),
  rule('a vote from before the start counts', 'readings/readings', 'keeper.signedElsewhere(', 'keeper.signed('),
  rule('a restart keeps the disowned vote', 'readings/readings', 'keeper.record(chainId).suspectedVote, ', ''),
  rule('a later vote below a floor counts', 'readings/second-signer', ' || this.isAfterClaim(message)', ''),
  rule('an own vote below a floor does not', 'readings/second-signer', ' || !isAbove(message, covers?.mark)', ''),
  rule('a clock that is ahead is corrected', 'readings/second-signer', 'this.#clocks.shown(message);', ''),
  rule('members share what they see', 'holds/notes', 'shownVote && sentPrecommit(shownVote)', 'undefined'),
  rule('reports count when an entry returns', 'core', 'holds.notes.added(chain.chainId);', ';'),
  rule('an offer has the time of its command', 'holds/notes', 'resume?.claimedMs', 'undefined'),
  rule('a refuted resume ends nothing', 'holds/resuming', 'number > held.number', 'true'),
  rule('a repeated resume excuses no vote', 'holds/record-keeper', 'claimedMs = isNew ?', 'claimedMs = true ?'),
  rule('a late member knows the time of the resume', 'holds/resuming', ', resume.claimedMs)', ')'),
  rule('no number far ahead is named', 'holds/hold-numbers', '+ CLOCK_SLACK_MS', '* 2', 'holds/commands'),
  rule(
    'a start voids no vote',
    'storage/replay',
    'marks.get(record.chainId)?.signBytes !== undefined',
    'false',
    'holds/voided-marks',
  ),
  rule('the switch of keys is stored', 'storage/chain-record', 'permit.nextKeyHeight', 'undefined', 'epochs/next-key'),
  rule('idle writes hide no old disk', 'components', 'ownStore.waitsFor.length === 0', 'true', 'cluster/sick-members'),
];
