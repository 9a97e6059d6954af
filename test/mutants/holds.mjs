// The rules that hold a chain beside another signer, and what the chain's record keeps for them.

const rule = (name, file, from, to, test = 'sight/standing-rule') => ({
  rule: `holds: ${name}`,
  file: `packages/cosigner/src/core/${file}.ts`,
  from,
  to,
  tests: [`packages/cosigner/test/${test}.test.ts`],
});

const old = (name, file, from, to) => rule(name, file, from, to, 'sight/old-heights');
const behind = (name, file, from, to) => rule(name, file, from, to, 'sight/left-behind');

export const HOLD_MUTANTS = [
  old('an old height waits for the commits', 'requests/requests', 'if (this.#isLeftBehind(request)) return;', ''),
  old('the peers look back too', 'permission/notes', 'sight.lookBack(chainId, wanted);', ';'),
  old('a new epoch knows what is unread', 'sight/sight', 'this.witnesses.inherit(before.witnesses);', ''),
  old('a reset is judged again', 'permission/permission', ' ?? this.sight.resetCheck.refusal(message)', ''),
  old("a reset's floor excuses old votes", 'sight/reset-check', ' || !isAbove(vote, mark(chainId))', ''),
  old('an old vote dates a reset', 'permission/context', '{ atMs, height }', '{ atMs: resetMs, height }'),
  old('a pause names the votes that were seen', 'permission/commands', "order.kind === 'pause' ? seen : []", '[]'),
  old('a stopped home knows them too', 'sight/second-signer', 'this.#keep(precommit);', ';'),
  behind('a vote clears no height', 'sight/look-back', "if (shown === 'signed') return undefined;", ''),
  behind('a node that catches up is not at the tip', 'sight/left-behind', '!hasGained(run, tip)', 'true'),
  rule('a vote from before the start counts', 'sight/sight', 'permits.signedElsewhere(', 'permits.signed('),
  rule('a restart keeps the disowned vote', 'sight/sight', 'permits.record(chainId).suspect, ', ''),
  rule('a later vote below a floor counts', 'sight/second-signer', ' || this.isAfterClaim(message)', ''),
  rule('an own vote below a floor does not', 'sight/second-signer', ' || !isAbove(message, covers?.mark)', ''),
  rule('a clock that is ahead is corrected', 'sight/second-signer', 'this.#clocks.shown(message);', ''),
  rule('members share what they see', 'permission/notes', 'sighting && sentPrecommit(sighting)', 'undefined'),
  rule('reports count when an entry returns', 'core', 'permission.notes.added(chain.chainId);', ';'),
  rule('an offer has the time of its command', 'permission/notes', 'resume?.claimedMs', 'undefined'),
  rule('a refuted resume ends nothing', 'permission/resuming', 'number > held.number', 'true'),
  rule('a repeated resume excuses no vote', 'permission/permits', 'claimedMs = isNew ?', 'claimedMs = true ?'),
  rule('a late member knows the time of the resume', 'permission/resuming', ', resume.claimedMs)', ')'),
  rule('no number far ahead is named', 'permission/hold-numbers', '+ CLOCK_SLACK_MS', '* 2', 'permission/commands'),
  rule(
    'a start voids no vote',
    'storage/replay',
    'marks.get(record.chainId)?.signBytes !== undefined',
    'false',
    'permission/voided-marks',
  ),
  rule('the switch of keys is stored', 'storage/chain-record', 'permit.nextKeyHeight', 'undefined', 'epochs/next-key'),
  rule('idle writes hide no old disk', 'components', 'ownStore.waitsFor.length === 0', 'true', 'cluster/sick-members'),
];
