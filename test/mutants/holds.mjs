// The rules that hold a chain beside another signer, and what the chain's record keeps for them.

const rule = (name, file, from, to, test = 'sight/standing-rule') => ({
  rule: `holds: ${name}`,
  file: `packages/cosigner/src/core/${file}.ts`,
  from,
  to,
  tests: [`packages/cosigner/test/${test}.test.ts`],
});

export const HOLD_MUTANTS = [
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
