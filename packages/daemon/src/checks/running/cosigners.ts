/** Checks whether enough cosigners are there, and whether they agree on their chains. */

import { missingEntries } from '../../status/bad-entries.js';
import type { StatusJson } from '../../status/status-schema.js';
import { ageInWords, ailmentWords } from '../../status/words.js';
import { eachChain, type Found, type RunningCheck } from '../check.js';
import type { RunningFacts } from './facts.js';
import { LOST_NODES, LOST_VOTES } from './votes.js';

/** Longer than an election, and shorter than a silence needs to show. */
const OUTAGE_MS_MIN = 15_000;
/** Enough for a reboot or an upgrade of one machine. */
const NO_SPARE_MS = 900_000;
/** A cosigner that keeps crashing is no spare. */
const SPARE_MS_MIN = 60_000;
const FIX_ENTRY = 'Fix what quorumsign config check names there, and run quorumsign config reload';
const CURES: Readonly<Record<string, string>> = {
  disk: 'Check the volume of its home',
  cpu: 'See what else runs on its machine, and whether its CPU time is limited',
  link: 'Check its network for delay and loss, or move it nearer to the others',
};

export const CANNOT_SIGN: RunningCheck = {
  /**
   * No cosigner is ready, usually because fewer than t reach each other. A new cluster waits until all have started
   * once.
   */
  code: 'cannot-sign',
  severity: 'critical',
  state: 'CANNOT SIGN',
  hides: ['no-votes', ...LOST_VOTES, ...LOST_NODES, 'no-spare', 'cosigner-away'],
  next: 'Start the missing cosigners, or fix the network between them: docs/failures.md',
  run: cannotSign,
};

export const COSIGNER_CHECKS: readonly RunningCheck[] = [
  {
    /** A cosigner's `disk`, `cpu` or `link` is too slow, or it is `silent` or `mute`: docs/failures.md#a-sick-cosigner */
    code: 'cosigner-sick',
    severity: 'warning',
    hides: ['not-ready'],
    next: 'Look at its machine, and stop no other cosigner meanwhile',
    run: sickMembers,
  },
  {
    /** This cosigner cannot sign, but others can. It may be cut off, or be new and wait for approval. */
    code: 'not-ready',
    severity: 'warning',
    stops: true,
    failsDoctor: true,
    next: 'Read its log, and stop no other cosigner meanwhile',
    run: ({ own, others, canSign }) => {
      if (own.ready || !canSign) return [];
      const ready = others.flatMap(({ name, status }) => (status?.ready ? name : [])).join(' and ');
      const cause = `${own.cosigner} does not take part: ${own.unready}. The cluster signs, says ${ready}`;
      return [{ subject: own.cosigner, cause }];
    },
  },
  {
    /** A cosigner came back on an older, copied or emptied disk. */
    code: 'cosigner-refused',
    severity: 'critical',
    kind: 'peer',
    hides: ['no-spare'],
    next: 'Make sure that no copy of it runs, and give it a new home: docs/members.md#a-disk-is-gone',
    run: ({ own }) =>
      own.peers
        .filter(({ fenced }) => fenced)
        .map(({ name }) => ({
          subject: name,
          cause: `${name} is refused, because it came back on an older disk`,
          next: `Replace it: quorumsign members change --renew ${name}`,
        })),
  },
  {
    /** For 15 minutes, so many cosigners have been away that the next failure stops the cluster. */
    code: 'no-spare',
    severity: 'critical',
    next: 'Stop no other cosigner. Start the missing one, or replace it: docs/members.md#a-machine-is-gone',
    run: noSpare,
  },
  {
    /** A chain's setting, key share or port is unusable at one cosigner. */
    code: 'bad-entry',
    severity: 'critical',
    kind: 'chain',
    state: 'BAD ENTRY',
    failsDoctor: true,
    hides: ['config'],
    next: FIX_ENTRY,
    run: ({ own }) =>
      (own.badChains ?? []).map(({ chainId, served, problem }) => ({
        chainId,
        severity: served ? 'warning' : 'critical',
        cause: `${chainId} ${served ? 'keeps its old settings' : 'IS NOT SERVED'} on ${own.cosigner}: its entry is bad`,
        detail: problem,
      })),
  },
  {
    /** One cosigner lacks a chain that another has. */
    code: 'entries-differ',
    severity: 'warning',
    state: 'NO ENTRY',
    next: 'Add it there, or remove it everywhere, and run quorumsign config reload',
    run: entriesDiffer,
  },
  {
    /** The cosigners give a chain different priorities. */
    code: 'priority',
    severity: 'warning',
    next: "Only the leader's counts. Give all cosigners the same, and run quorumsign config reload",
    run: eachChain(({ chainId, seen }) => {
      if (new Set(seen.map(({ priority = 'normal' }) => priority)).size <= 1) return undefined;
      const each = seen.map(({ cosigner, priority = 'normal' }) => `${priority} on ${cosigner}`);
      return { cause: `the priority of ${chainId} is ${each.sort().join(', ')}` };
    }),
  },
  {
    /** The cosigners have different reset numbers for a chain. */
    code: 'reset',
    severity: 'warning',
    kind: 'reset',
    state: 'RESET DIFFERS',
    next: 'Repeat the reset, or take it back: docs/chains.md#a-chain-begins-again',
    run: eachChain(({ chainId, core }) =>
      core?.resetProblem
        ? { cause: `the cosigners disagree on a reset of ${chainId}`, next: core.resetProblem }
        : undefined,
    ),
  },
  {
    /** The leader cannot sign a chain, so that chain gets no votes. */
    code: 'leader',
    severity: 'warning',
    kind: 'leader',
    next: 'Give all cosigners the same chains',
    run: eachChain(({ core }) => (core?.leaderProblem ? { cause: core.leaderProblem } : undefined)),
  },
  {
    /** Another cosigner is down, cut off or not ready, or has a bad certificate or a release before 0.4.0. */
    code: 'cosigner-away',
    severity: 'warning',
    next: 'See whether it runs, and read its log. Stop no other cosigner meanwhile',
    run: ({ own, others }) =>
      own.peers.flatMap(({ name: subject, connected, fenced, lastError }) => {
        if (fenced) return [];
        if (!connected) return { subject, cause: `${subject} is away`, detail: lastError?.replace(/^reset: /, '') };
        if (own.sick?.some(({ name, lasting }) => lasting && name === subject)) return [];
        const status = others.find(({ name }) => name === subject)?.status;
        return status?.ready === false
          ? { subject, cause: `${subject} is not ready`, detail: status.unready ?? undefined }
          : [];
      }),
  },
];

function cannotSign({ own, canSign, memory }: RunningFacts): Found[] {
  if (canSign) return [];
  const { peers, threshold, unready, epoch } = own;
  // Elections that come and go raise no alert of their own, so they must not hide the lost votes.
  const hiding = memory.note('cannot sign') < OUTAGE_MS_MIN ? { hides: ['no-spare', 'cosigner-away'] } : {};
  const away = peers.filter(({ connected, fenced }) => !connected || fenced);
  const here = 1 + peers.length - away.length;
  const recover = `If fewer than ${threshold} cosigners still have their stores, you need quorumsign recover: see docs/recovery.md`;
  if (epoch === 0) return [{ ...hiding, cause: `CANNOT SIGN: ${unready}` }];
  const stopped = away.flatMap(({ name, fenced }) => (fenced ? [] : name));
  const first =
    stopped.length > 0 ? `Start ${stopped.join(' and ')}, or fix the network between the cosigners` : CANNOT_SIGN.next;
  // A starved or cut-off cosigner sees the same as one whose peers are down.
  const doubt = here === 1 ? `First see the status on another cosigner, in case only ${own.cosigner} is cut off. ` : '';
  const why = here < threshold ? `${here} of ${threshold} needed cosigners are here` : unready;
  return [{ ...hiding, cause: `CANNOT SIGN: ${why}`, next: `${doubt}${first}. ${recover}` }];
}

function noSpare({ own, others, memory, nowMs }: RunningFacts): Found[] {
  const reached = [own, ...others.flatMap(({ status }) => status ?? [])].flatMap(({ peers }) => peers);
  const isHere = (name: string): boolean =>
    reached.some((peer) => peer.name === name && peer.connected && !peer.fenced) &&
    others.find((other) => other.name === name)?.status?.ready !== false &&
    // It may not know itself that its shares never arrive.
    !lastingSick({ own, others }).some((sick) => sick.name === name && ['silent', 'mute'].includes(sick.cause));
  const away = own.peers.flatMap(({ name }) => (isHere(name) ? [] : name));
  if (nowMs - (memory.noSpare?.lastMs ?? 0) >= SPARE_MS_MIN) memory.noSpare = undefined;
  if (own.epoch === 0 || away.length === 0 || 1 + own.peers.length - away.length > own.threshold) return [];
  const forMs = Math.max(
    nowMs - (memory.noSpare?.sinceMs ?? nowMs),
    ...others.map(({ status }) => status?.noSpareMs ?? 0),
  );
  memory.noSpare = { sinceMs: nowMs - forMs, lastMs: nowMs };
  if (!own.ready || forMs < NO_SPARE_MS) return [];
  return [
    { cause: `NO SPARE for ${ageInWords(forMs)}: without ${away.join(' and ')}, the next failure stops the cluster` },
  ];
}

/** Only the leader asks for shares, so the others take its word that a member is mute. */
function lastingSick({ own, others }: Pick<RunningFacts, 'own' | 'others'>): NonNullable<StatusJson['sick']> {
  const told = others.flatMap(({ status }) => status?.sick ?? []).filter(({ cause }) => cause === 'mute');
  const all = [...(own.sick ?? []), ...told].filter(({ lasting }) => lasting);
  return [own.cosigner, ...own.peers.map(({ name }) => name)].flatMap(
    (member) => all.find(({ name }) => name === member) ?? [],
  );
}

function sickMembers({ own, others }: RunningFacts): Found[] {
  return lastingSick({ own, others }).map((sick) => ({
    subject: sick.name,
    reason: sick.cause,
    cause: `${sick.name} is sick: ${ailmentWords(sick)}`,
    detail: sick.needed ? 'Too few others can sign, so votes wait for it' : 'The others sign without it',
    next: `${CURES[sick.cause] ?? 'Read its log'}. Stop no other cosigner meanwhile`,
    ...(sick.name === own.cosigner && sick.cause !== 'link' ? {} : { hides: [] }),
  }));
}

function entriesDiffer({ own, others }: RunningFacts): Found[] {
  const bad = others.flatMap(({ name: subject, status }) =>
    (status?.badChains ?? []).flatMap(({ chainId, served, problem: detail }) => {
      const cause = `${subject} does not serve ${chainId}: bad entry`;
      return served ? [] : { chainId, subject, cause, detail, state: 'BAD ENTRY', reason: 'bad', next: FIX_ENTRY };
    }),
  );
  const missing = missingEntries([own, ...others.flatMap(({ status }) => status ?? [])]);
  return [
    ...bad,
    ...missing.map(({ chainId, cosigner }) => ({
      chainId,
      subject: cosigner,
      cause: `${cosigner} has no entry for ${chainId}`,
    })),
  ];
}
