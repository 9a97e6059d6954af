// The rules of `cluster.yaml`, and of which backups count. Each group has a source file, the test that
// must fail, and then its rules: the name, the code that keeps it, and the code without it.

const CLUSTER_FILE = [
  [
    'cli/src/cluster-file/plan/plan',
    'plan',
    ['a refusal leaves no step', 'if (refusals.length > 0)', 'if (false)'],
    ['a key is split only with every machine', 'isWhole && draft.absent.length === 0', 'isWhole'],
    ['no start makes a chain be signed', '!wouldResume(draft, machine, epoch)', 'true'],
    ['a chain is removed while an upgrade waits', 'else planRemovals(draft, machine);', ''],
    ['a removed chain that is still signed is named', 'planStillSigned(draft, machine);', ';'],
  ],
  [
    'cli/src/cluster-file/plan/settings',
    'plan',
    ['an existing key begins in standby', 'standBy: true', 'standBy: false'],
    [
      'a generated key comes back in standby',
      'keyed.includes(chain.chainId)',
      "(keyed.includes(chain.chainId) && chain.key !== 'generate')",
    ],
    ['new settings keep a floor', 'floor, standBy, nextKey }];', 'standBy, nextKey }];'],
    ['new settings keep a standby', 'floor, standBy, nextKey }];', 'floor, nextKey }];'],
  ],
  [
    'cli/src/cluster-file/plan/endpoints',
    'plan-rpc',
    ['an old file keeps the last endpoint', 'given.length === 0 ? present :', 'given.length === 0 ? undefined :'],
    ['a new chain needs rpc', 'listed.has(chain.chainId) || without.length === 0', 'true'],
  ],
  [
    'cli/src/cluster-file/plan/refusals',
    'plan',
    ['two entries are not one machine', 'probe && other.probe?.id === probe.id', 'false'],
    ['two entries are not one home', 'homeKey && other.homeKey === homeKey', 'false'],
    ['a home is of this cluster', 'settings.cluster !== cluster', 'false'],
    ['a home is of its entry', 'settings.cosigner !== name', 'false'],
    ['a home has the pinned CA', 'ca === undefined || sharesCa', 'true || sharesCa'],
    ['no release is downgraded', 'newer !== undefined', 'false'],
    ['shares without a store are no empty home', 'machine.hasShares ||', ''],
    ['one epoch has one list of members', 'other !== undefined', 'false'],
    ['a chain that is left out stays', '!known.includes(chainId)', 'false'],
    ['a listed chain gets no key', 'keyOf !== undefined && each.keyOf === keyOf', 'true'],
    ['a home without a store stays while it is needed', 'hasWholeQuorum(seen)', 'true'],
  ],
  [
    'cli/src/cluster-file/plan/homes',
    'plan',
    ['no second cluster is made', 'trace !== undefined', 'false'],
    ['a backup shows that a cluster was made', 'wanted.fetched[0] && wanted.backups', 'undefined'],
    ['a new cluster needs every machine', 'absent.length > 0', 'false'],
    ['first homes are of one dealing', 'key.dealing === dealing', 'true'],
  ],
  [
    'cli/src/cluster-file/plan/keys',
    'plan',
    ['only the accepted dealing is finished', 'key.dealing === dealing', 'true'],
    ['mixed dealings are refused', 'mixed !== undefined', 'false'],
    [
      'no key is split twice',
      'inUse.every(({ keyId }) => keyId !== chainId)',
      'seen.some(({ keys }) => keys.every(({ keyId }) => keyId !== chainId))',
    ],
    ['a key is split for the epoch of all', '!isSameEpoch(each.epoch, epoch)', 'false'],
    ['a home that lacks a key stays while it is needed', 'hasWholeQuorum(seen)', 'true'],
  ],
  [
    'cli/src/cluster-file/plan/keys',
    'plan',
    ['another key of a held chain fails', '=> !pause', '=> true'],
    ['another key of an inactive validator fails', 'onChain?.active !== false', 'true'],
  ],
  [
    'cli/src/cluster-file/plan/quorum',
    'plan',
    ['a split needs all ready', '!status?.ready', '!status'],
    ['a split needs all connected', 'missing !== undefined', 'false'],
    ['a peer that has just gone does not count', 'isLinked(status, name)', 'true'],
    ['a start counts chains with keyOf', '(keyOf || keys', '(keys'],
  ],
  [
    'cli/src/cluster-file/plan/quorum',
    'plan-members',
    ['no stop in a change of epoch', 'underWay || changes?.isEnding', 'false'],
  ],
  [
    'cli/src/cluster-file/plan/upkeep',
    'plan',
    ['a stop leaves t cosigners', 'others.length < draft.wanted.threshold', 'false'],
    ['a run without every lease waits for its turn', 'draft.absent.length === 0', 'true'],
    ['a backup counts only for its cosigner', 'cosigner === name && ', ''],
    ['a backup counts only with the current content', ' && content === backup', ''],
  ],
  [
    'cli/src/cluster-file/plan/quorum',
    'plan',
    ['a turn is of one member', 'names[turn % names.length] !== name', 'false'],
    ['a late look allows no stop', '>= LOOK_SECONDS', '>= TURN_SECONDS'],
  ],
  [
    'cli/src/cluster-file/plan/members',
    'plan',
    ['a member that is left out stays', '!leavers(wanted).includes(each)', 'false'],
    ['t members keep their homes', '- renew.length <', '<'],
    ['a member that runs is not renewed', 'isLinked(status, name)', 'false'],
    ['a newcomer gets floor and standby', '    floor,\n    standBy,\n', ''],
  ],
  [
    'cli/src/cluster-file/plan/members',
    'plan-members',
    ['a change keeps the stayers', 'before?.name === name', 'true'],
    ['a newcomer has a new identifier', 'before === undefined && ', ''],
    ['a newcomer has the address of the file', ' && member?.address === address', ''],
    ['a change is of this cluster', '[change.cluster', '[wanted.cluster'],
    ['a change is of this epoch', "Buffer.from(change.from).toString('hex')", 'from.name'],
    ['a change has the threshold of the file', 'change.threshold', 'wanted.threshold'],
    ['a change has no further member', 'change.members.length', 'wanted.cosigners.length'],
    ['a known change is compared with the file', 'isWantedChange(wanted, difference, each)', 'true'],
    ['a proposal admits only once', 'empty.length > 0 ? []', 'false ? []'],
    ['no second change is approved', 'underWay.change.epoch > from.number', 'false'],
    ['a withdrawn change admits nobody', ' && !isSpent(each)', ''],
    ['a known change has every key', ' && hasTheKeys(each)', ''],
    ['a withdrawal from a refresh stands', ' || !others.every(isFree)', ''],
    ['only a refresh is finished unasked', '!isWantedChange(wanted, difference, known) || ', ''],
    ['no former member comes back', 'formerMembers.includes(each)', 'false'],
    ['no replaced home comes back', 'own?.identifier !== now?.identifier', 'false'],
    ['no old threshold comes back', 'wanted.threshold < from.threshold', 'false'],
    ['one machine may still fail', 'wanted.threshold > from.threshold', 'false'],
  ],
  [
    'cli/src/cluster-file/plan/unfinished',
    'plan-members',
    ['only a hopeless change is withdrawn from', 'lost.includes(member.name)', 'true'],
    ['only a cluster that never met begins again', 'each.awaitsAll === true && ', ''],
    ['a cluster begins again only from key files', ' && isInFiles(each)', ''],
    ['a cluster begins again only if all answer', 'absent.length > 0 || ', ''],
  ],
  [
    'cli/src/cluster-file/apply/apply',
    'approvals',
    ['the plan needs an approval', 'await request.approve(next);', ''],
    ['each new step needs an approval', 'steps.some((step) => !approved', 'steps.every((step) => !approved'],
    ['an approval is followed by a new look', ' || mustAsk) {', ') {'],
    ['a step waits for what it needs', 'waitsFor !== undefined', "first.kind === 'wait'"],
  ],
  [
    'cli/src/cluster-file/apply/old-backups',
    'offline',
    ['the last copy of a key stays', '!later.addresses.has(address)', 'false'],
    ['old backups wait for every member', 'unsettled !== undefined', 'false'],
  ],
  [
    'cli/src/cluster-file/recover/plan/backed-up-records',
    'recover-testimony',
    ['a backup testifies to a pause', 'hold !== undefined || ', ''],
    ['an unopened backup holds the chain', ' || unread.length > 0', ''],
    ['a backup testifies to a reset', 'each.resetNumber > resetNumber)', 'false)'],
  ],
  [
    'cli/src/cluster-file/apply/deliveries',
    'approvals',
    ['only the approved key is split', 'key.address !== address', 'false'],
    ['all have a delivery before one accepts', 'delivery === undefined || ', ''],
    ['a proposal is compared with the file', 'isWantedChange(wanted, change, proposed)', 'true'],
  ],
  ['cli/src/cluster-file/operations/run', 'approvals', ['an operation needs an approval', '!row.asksItself', 'false']],
  [
    'cli/src/cluster-file/operations/keys',
    'approvals',
    ['a refresh is compared with the file', 'if (!isWantedChange(', 'if (false && !isWantedChange('],
  ],
  [
    'cli/src/cluster-file/file/load',
    'approvals',
    ['a damaged backup does not count', '(await readIfWhole(backup)) !== undefined', 'true'],
  ],
  [
    'cli/src/cluster-file/apply/backups',
    'approvals',
    ['a backup has its checksum', 'said.checksum !== checksumOfBackup(bytes)', 'false'],
    ['a backup has every key share', '!hasAll || ', ''],
    ['a backup is of the current epoch', 'epoch.number < (seen?.epoch?.number ?? 0)', 'false'],
    ['a command fetches an outdated backup', ' && content === backup', ''],
    ['the backup of a machine that is away is missed', '...outdated, ...away,', '...outdated,'],
  ],
  [
    'cli/src/cluster-file/apply/deliveries',
    'mishaps',
    ['no delivery replaces one that is owed', 'assertNothingOwed(session);', ''],
  ],
  [
    'cli/src/cluster-file/operations/keys',
    'mishaps',
    ['no refresh leaves a delivery behind', 'assertNothingOwed(session);', ''],
  ],
  [
    'cli/src/cluster-file/operations/holds',
    'mishaps',
    ['a lost resume is looked into', 'if (lost.length > 0) await', 'if (false) await'],
  ],
  [
    'cli/src/cluster-file/machines/host',
    'channel',
    ['a request that has begun is not sent again', "end.stage !== 'begun' && ", ''],
  ],
  [
    'cli/src/cluster-file/operations/next-key',
    'mishaps',
    ['a key that has signed needs a hold', 'held.includes(chainId)', 'true'],
  ],
  [
    'cli/src/cluster-file/machines/channel',
    'channel',
    ['a signal ends the channel', "signal?.addEventListener('abort', interrupt);", ''],
    ['a late command does not begin', 'this.#child.stdin.writableEnded', 'false'],
  ],
  [
    'cli/src/cluster-file/plan/upkeep',
    'machines',
    ['a cosigner that cannot start is not stopped', 'if (isLost(machine))', 'if (false)'],
  ],
  [
    'cli/src/cluster-file/operations/leave',
    'way-out',
    ['no key leaves without a pause', 'await pausedMark(session, chainId)', 'undefined'],
  ],
  [
    'cli/src/cluster-file/operations/reset',
    'commands',
    ['a reset stops no needed cosigner', 'verdict.may ?', 'true ?'],
  ],
  ['cli/src/cluster-file/file/git-ignore', 'paths', ['secrets stay out of Git', ', ...inside])]', '])]']],
  [
    'cli/src/channel/serve',
    'channel',
    ['a closed channel cancels', ".on('end', loseCaller)", ''],
    ['a silent channel cancels', 'unanswered++', 'unanswered'],
    ['a command begins only with an answer in time', ' || isCallerGone', ''],
  ],
  [
    'daemon/src/apply/running',
    'mishaps',
    ['a pending restart holds back no reload', 'await reload(renderSettings(reloadable, APPLY_HEAD))', 'undefined'],
  ],
  [
    'cli/src/cluster-file/operations/pause-homes',
    'pause-homes',
    ['a pause needs t homes', 'stored.length < epoch.threshold', 'false'],
    ['paused homes are of the newest epoch', 'isSameEpoch(machine.epoch, epoch)', 'true'],
    ['paused homes have one reset number', 'resetOf(machine) === reset', 'true'],
    ['a refusal is no pause', '!isUnconfirmed(answer)', 'false'],
    ['a pause is on the disk', '!held.includes(chainId)', 'false'],
    ['a pause prints the highest state', 'highestOf(stored.map(({ mark }) => mark))', 'stored[0]?.mark'],
  ],
];

const NEW_HOMES = [
  [
    'home/src/create/new-home',
    'new-home',
    ['holds a key without a granted floor', 'standBy: !isNew', 'standBy: false'],
    ['holds a key that was to be generated, and is there', ' && !present.includes(chainId)', ''],
    ['has the granted floor', 'granted ?? {', '{'],
  ],
];

const BACKUPS = [
  [
    'home/src/backup/record',
    'backup-counting',
    ['it has every share', '!shares.every(', '!shares.some('],
    ['it lacks no chain', 'record.lacks !== undefined', 'false'],
    ['its key is still listed', 'config.keys.backup.includes(key)', 'true'],
    ['its file is whole', '(await readIfWhole(stored)) !== undefined', 'true'],
    ['it is of the epoch with that name', 'epoch?.name', "''"],
    ['it is of the epoch with that number', 'epoch?.number', "''"],
    ['it is of that key', '{address}', "{''}"],
    ['it is of that chain', '{chainId}', "{''}"],
  ],
  [
    'daemon/src/backup/refresh-waits',
    'refresh-waits',
    ['the answer is of this epoch', 'status?.epoch !== epoch', 'status === undefined'],
    ['the member says so', 'status.backup?.current !== true', 'status.backup?.current === false'],
  ],
  [
    'daemon/src/backup/backup-watch',
    'backup-counting',
    ['the look was for these keys', 'this.#found?.of === keys && this.#found.isDone', 'this.#found?.isDone === true'],
  ],
];

const STOPS = [
  [
    'daemon/src/status/member-view',
    'may-stop',
    ['has the key', 'if (!chain?.address)', 'if (!chain)'],
    ['does not hold the chain', 'if (chain.pause)', 'if (false)'],
    ['has the same reset number', '(chain.resetNumber ?? 0) !== resetNumber', 'false'],
    ['has not just gone', '!statuses.some(isGone)', 'true'],
    ['is healthy for the others', 'healthy.includes(member) === false', 'healthy.length === -1'],
  ],
  [
    'daemon/src/status/may-stop',
    'may-stop',
    ['is in the newest epoch', 'status.epoch !== epoch', 'false'],
    ['is ready', 'return status.ready ?', 'return true ?'],
  ],
];

const TEAM = [
  [
    'cli/src/channel/on-call',
    'team',
    ['an on-call key cannot resume', 'if (!row.isForOnCall) return no;', ''],
    [
      'an on-call key takes no step of apply',
      'await shortReport(perform) : no',
      'await shortReport(perform) : perform(request)',
    ],
  ],
  [
    'cli/src/cluster-file/plan/edits',
    'plan-team',
    ['an old file is refused', 'if (options.goBack) return;', 'return;'],
  ],
  [
    'cli/src/cluster-file/file/schema',
    'plan-team',
    ['a state file is of one chain', 'state && seen.has(state)', 'false'],
  ],
  [
    'cli/src/cluster-file/operations/old-signer',
    'from-horcrux',
    ['no state counts while Horcrux runs', 'if (running.length > 0) return { runs };', ''],
    ['the state of Horcrux needs enough machines', 'knowing < needed', 'false'],
    ['no state counts while it changes', 'files[at]?.text !== first.files[at]?.text', 'false'],
  ],
  [
    'cli/src/cluster-file/plan/replacement',
    'replace-secrets',
    ['the old CA is dropped', '(machine) => !isOnlyCa(machine.ca, ca)', '() => false'],
  ],
  [
    'cli/src/cluster-file/recover/plan/machines',
    'recover-pods',
    ['no pod may start during a recovery', 'runs || !isPaused', 'runs'],
  ],
];

function mutantsOf(groups, title, tests) {
  return groups.flatMap(([file, test, ...rules]) =>
    rules.map(([rule, from, to]) => ({
      rule: `${title} ${rule}`,
      file: `packages/${file}.ts`,
      from,
      to,
      tests: [`packages/${tests}/${test}.test.ts`],
    })),
  );
}

export const CLUSTER_FILE_MUTANTS = [
  ...mutantsOf(CLUSTER_FILE, 'cluster file:', 'cli/test/cluster-file'),
  ...mutantsOf(TEAM, 'team:', 'cli/test/cluster-file'),
  ...mutantsOf(NEW_HOMES, 'a first store', 'home/test'),
  ...mutantsOf(STOPS, 'a stand-in', 'cli/test/cluster-file'),
  ...mutantsOf(BACKUPS, 'a backup counts only if', 'daemon/test'),
];
