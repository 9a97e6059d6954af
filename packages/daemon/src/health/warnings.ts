/** Checks for problems that an operator must fix. Each warning names the problem and the remedy. */

import { statfs } from 'node:fs/promises';
import type { ConsoleStatus } from '@quorumsign/console';
import type { CosignerStatus, HeightAlarm } from '@quorumsign/cosigner';
import type { Config } from '@quorumsign/home';
import { checkNodeTls, homePaths } from '@quorumsign/home';
import { loadTlsIdentity } from '@quorumsign/pki';
import type { Other } from '../cluster/others.js';

export const WARNING_KINDS = [
  'certificate',
  'disk',
  'clock',
  'node',
  'peer',
  'nonces',
  'redis',
  'height',
  'reset',
  'key',
  'leader',
] as const;

export interface Warning {
  readonly kind: (typeof WARNING_KINDS)[number];
  readonly text: string;
}

const FREE_MB_MIN = 200;
const CLOCK_MS_MAX = 5000;
/**
 * A node counts as silent after this time. A node that votes sends several requests for each block.
 */
const SILENT_MS = 300_000;

/**
 * Warns of certificates that expire soon or that a start would refuse. It checks those for peers
 * and those for nodes.
 */
export async function certificateWarnings(home: string, config: Config, now: Date): Promise<Warning[]> {
  const { cluster, cosigner, chains } = config;
  const found = await Promise.all([
    textsOf(async () => [(await loadTlsIdentity(homePaths(home).tls, { cluster, cosigner, now })).expiryWarning]),
    ...chains.flatMap(({ nodes }) => nodes.map((node) => textsOf(() => checkNodeTls(home, node, now)))),
  ]);
  return found.flat().map((text) => ({ kind: 'certificate', text }));
}

/** Warns of low disk space, because a cosigner stops when its disk is full. */
export async function diskWarnings(home: string): Promise<Warning[]> {
  const { bavail, bsize } = await statfs(home);
  const freeMb = Math.floor((bavail * bsize) / 1e6);
  if (freeMb >= FREE_MB_MIN) return [];
  return [{ kind: 'disk', text: `${home} has ${freeMb} MB left; a cosigner stops when its disk is full: make room` }];
}

/**
 * Warns if this clock differs from a peer's. The checks of certificates and of a chain's pace
 * depend on the clock.
 */
export function clockWarnings(others: readonly Other[]): Warning[] {
  const off = others.filter(({ clockMs }) => Math.abs(clockMs ?? 0) > CLOCK_MS_MAX);
  const words = off.map(({ name, clockMs = 0 }) => {
    const seconds = Math.round(Math.abs(clockMs) / 1000);
    return `${seconds} s ${clockMs > 0 ? 'behind' : 'ahead of'} the clock of ${name}`;
  });
  if (off.length === 0) return [];
  return [
    { kind: 'clock', text: `the clock of this machine is ${words.join(', and ')}: see whether NTP runs on each` },
  ];
}

/** Warns of peers that the fence refuses. */
export function peerWarnings({ peers }: Pick<ConsoleStatus, 'peers'>): Warning[] {
  return peers
    .filter(({ fenced }) => fenced === true)
    .map(({ name }) => ({
      kind: 'peer',
      text: `${name} is refused, because it came back on an older disk: replace it (quorumsign members change --renew ${name})`,
    }));
}

/**
 * Warns of chains that have no prepared nonces although the cosigner is ready. Each vote then takes
 * one more round trip.
 */
export function nonceWarnings({ chains, ready }: Pick<ConsoleStatus, 'chains' | 'ready'>): Warning[] {
  return chains
    .filter(({ nonces, publicKey }) => ready && publicKey !== undefined && nonces === 0)
    .map(({ chainId }) => ({
      kind: 'nonces',
      text: `no nonces are prepared for ${chainId}, so votes take longer: see whether the other cosigners are connected, and have this chain in quorumsign.yaml too`,
    }));
}

/** Warns of cosigners that have missed a reset of a chain, or had one by mistake. */
export function resetWarnings(chains: readonly Pick<CosignerStatus['chains'][number], 'resetProblem'>[]): Warning[] {
  return chains.flatMap(({ resetProblem }) =>
    resetProblem === undefined ? [] : { kind: 'reset', text: resetProblem },
  );
}

/** Warns of chains that are not signed only because of who leads. */
export function leaderWarnings(chains: readonly Pick<CosignerStatus['chains'][number], 'leaderProblem'>[]): Warning[] {
  return chains.flatMap(({ leaderProblem: text }) => (text === undefined ? [] : { kind: 'leader', text }));
}

const HEIGHT_SIGNS: Readonly<Record<HeightAlarm['sign'], string>> = {
  ceiling: 'a node asks for heights that the chain cannot have reached, and is refused',
  pace: 'the signed heights rise more than twice as fast as usual',
  endpoints: 'a node asks for heights above those of all live RPC endpoints',
  nodes: 'most nodes are below the signed height, and their votes are refused',
};

/** Warns of what looks like a node that races ahead. Every height that it takes is a lost vote. */
export function heightWarnings(
  chains: readonly Pick<CosignerStatus['chains'][number], 'chainId' | 'heightAlarm'>[],
): Warning[] {
  return chains.flatMap(({ chainId, heightAlarm }): Warning[] => {
    if (heightAlarm === undefined) return [];
    const { sign, height, nodes } = heightAlarm;
    const heights = [...nodes].map(([node, asked]) => `${node} at ${asked}`).sort();
    const remedy =
      sign === 'nodes'
        ? 'Otherwise fix the nodes that lag'
        : sign === 'endpoints'
          ? 'Otherwise fix the endpoints that lag'
          : `If the chain is really there, run quorumsign state allow-jump ${chainId} --to HEIGHT on every cosigner`;
    const text =
      `${chainId}: ${HEIGHT_SIGNS[sign]}. Compare height ${height} with the chain, and stop a node that is ahead of it at once. ` +
      `${remedy}. Nodes: ${heights.join(', ') || 'none asks'}`;
    return [{ kind: 'height', text }];
  });
}

/**
 * Warns if Redis does not get the history.
 *
 * @param problem - undefined if Redis works or is not configured
 */
export function redisWarnings(problem: string | undefined): Warning[] {
  if (problem === undefined) return [];
  return [
    { kind: 'redis', text: `Redis gets no history: ${problem.replace(/\.$/, '')}. Signing goes on; see audit.redis` },
  ];
}

/** When a node asked last, and the highest height that it asked for. */
export interface Asked {
  readonly height: bigint;
  readonly atMs: number;
}

/**
 * Warns of connected nodes that have stopped sending requests while the cluster signs higher
 * heights.
 */
export function nodeWarnings(
  { chains }: Pick<ConsoleStatus, 'chains'>,
  askedBy: (chainId: string, node: string) => Asked | undefined,
  nowMs: number,
): Warning[] {
  return chains.flatMap(({ chainId, mark, nodes }) =>
    nodes.flatMap(({ address, connected }) => {
      const asked = connected ? askedBy(chainId, address) : undefined;
      if (asked === undefined || nowMs - asked.atMs < SILENT_MS || (mark?.height ?? 0n) <= asked.height) return [];
      const minutes = Math.floor((nowMs - asked.atMs) / 60_000);
      const text = `${address} has asked for nothing for ${minutes} min, since height ${asked.height}, and ${chainId} is at ${mark?.height}: look at its log`;
      return [{ kind: 'node' as const, text }];
    }),
  );
}

/** @returns the texts, or the message of the error */
async function textsOf(check: () => Promise<readonly (string | undefined)[]>): Promise<string[]> {
  try {
    return (await check()).filter((text) => text !== undefined);
  } catch (error) {
    return [error instanceof Error ? error.message : String(error)];
  }
}
