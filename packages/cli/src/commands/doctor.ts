/**
 * `doctor`: looks at everything around a cosigner that makes it slow or stops it, and says what to
 * do. It works before the first start too.
 */

import { ConsoleError, parseListenAddress, viewCluster } from '@quorumsign/console';
import {
  certificateWarnings,
  clockWarnings,
  diskWarnings,
  historyWarnings,
  measureConnect,
  measureSync,
  type Names,
  openNames,
  type Warning,
} from '@quorumsign/daemon';
import { historyBegin } from '@quorumsign/history';
import {
  assertNotRetired,
  type Config,
  type CurrentEpoch,
  chainProblems,
  fileProblem,
  fileSystemWarnings,
  findLeftBehind,
  HomeError,
  homePaths,
  leftBehindText,
  loadUsableConfig,
  platformProblem,
  readCurrentEpoch,
  staleFileWarnings,
} from '@quorumsign/home';
import { type NodeAddress, parseNodeAddress } from '@quorumsign/privval/signer';
import { type CommandContext, type GlobalOptions, printAnswer } from '../context.js';
import { CliError } from '../errors.js';
import { readCluster } from './admin.js';
import { backupFindings } from './backup/doctor.js';
import { rpcFindings } from './doctor-rpc.js';

/** Each signature waits for a sync, mostly on two machines one after the other. */
const SYNC_MS_FINE = 10;
const SYNC_MS_BEARABLE = 50;
/** Each signature waits for a round trip. */
const ROUND_TRIP_MS_FINE = 100;

const GRADES = { fine: 'ok', slow: 'WARNING', bad: 'ERROR' } as const;

interface Finding {
  readonly grade: keyof typeof GRADES;
  readonly what: string;
  readonly text: string;
}

/** @throws CliError `CHECK_FAILED` if something is bad; `FILE`, `CONFIG` if there is no home */
export async function doctor(options: GlobalOptions, context: CommandContext): Promise<void> {
  const { home } = options;
  const { config, bad: invalid } = await loadUsableConfig(home);
  const findings = [
    await gradeSync(home),
    ...(await gradeMachine(home)),
    ...gradeWarnings('disk space', await diskWarnings(home), 'enough'),
    ...(await historyWarnings(homePaths(home).history, context.now())).map(
      ({ text }): Finding => ({ grade: 'slow', what: 'history', text }),
    ),
    ...gradeWarnings('certificates', await certificateWarnings(home, config, context.now()), 'valid for a while'),
    ...invalid.all.map(({ chainId, error }): Finding => ({ grade: 'bad', what: chainId, text: error.message })),
    ...(await gradeChains(home, config, context.now())),
    ...(await gradeKeys(home, config)),
    ...(await gradeRedisFiles(home, config, context.now())),
    ...(await backupFindings(home, config)).map(
      ({ isFine, text }): Finding => ({ grade: isFine ? 'fine' : 'slow', what: 'backup', text }),
    ),
    ...((await gradeRunning(options, config)) ?? (await gradeStopped(home, config, openNames(context)))),
    ...(await rpcFindings(home, config, context)),
  ];
  const width = Math.max(...findings.map(({ what }) => what.length));
  const bad = findings.filter(({ grade }) => grade === 'bad').length;
  const lines = findings.map(({ grade, what, text }) => `${GRADES[grade].padEnd(7)}  ${what.padEnd(width)}  ${text}`);
  printAnswer(context, options, { json: { ok: bad === 0, findings }, text: lines.join('\n') });
  if (bad > 0) throw new CliError({ code: 'CHECK_FAILED', errors: bad });
}

async function gradeSync(home: string): Promise<Finding> {
  const what = 'disk sync';
  const took = await measureSync(home).catch((error: unknown) => fileProblem(error));
  if (typeof took === 'string') return { grade: 'bad', what, text: `${home} cannot be written: ${took}` };
  const half = took[Math.floor(took.length / 2)] ?? 0;
  const words = `half of the syncs take up to ${half.toFixed(1)} ms, the slowest of ${took.length} took ${took.at(-1)?.toFixed(0)} ms`;
  if (half <= SYNC_MS_FINE) return { grade: 'fine', what, text: words };
  const text = `${words}; each signature waits for one: use a local SSD, and nothing else that writes a lot`;
  return { grade: half <= SYNC_MS_BEARABLE ? 'slow' : 'bad', what, text };
}

/** Finds nothing on a supported platform with a local disk. */
async function gradeMachine(home: string): Promise<Finding[]> {
  const unsupported = await platformProblem();
  const platform: Finding[] = unsupported ? [{ grade: 'bad', what: 'platform', text: unsupported.message }] : [];
  const remote = await fileSystemWarnings(home);
  return [...platform, ...remote.map((text): Finding => ({ grade: 'slow', what: 'file system', text }))];
}

function gradeWarnings(what: string, warnings: readonly Warning[], fine: string): Finding[] {
  if (warnings.length === 0) return [{ grade: 'fine', what, text: fine }];
  return warnings.map(({ text }) => ({ grade: 'slow', what, text }));
}

async function gradeRedisFiles(home: string, { cosigner, audit: { redis } }: Config, now: Date): Promise<Finding[]> {
  if (redis === null) return [];
  const { redisFileWarnings } = await import('@quorumsign/daemon/redis');
  const texts = await redisFileWarnings(home, cosigner, redis, now);
  return texts.map((text) => ({ grade: 'slow', what: 'Redis', text }));
}

/** Beside other chains, a bad one does not stop the start. So it is easy to miss. */
async function gradeChains(home: string, config: Config, now: Date): Promise<Finding[]> {
  const found = config.chains.length > 1 ? await chainProblems(home, config, now) : [];
  return found.map(({ chainId, problem }) => ({ grade: 'bad', what: chainId, text: problem }));
}

/** A key that was left behind blocks every change of the members. Its operator should know before a machine dies. */
async function gradeKeys(home: string, config: Config): Promise<Finding[]> {
  const current = await expectedEpoch(home, config);
  if (current === undefined) return [];
  const { shares } = homePaths(home);
  const texts = [
    ...(await staleFileWarnings(shares)),
    ...(await findLeftBehind(shares, current.epoch)).map(leftBehindText),
  ];
  return texts.map((text) => ({ grade: 'slow', what: 'keys', text }));
}

/** @returns undefined if no cosigner runs in this home */
async function gradeRunning(options: GlobalOptions, config: Config): Promise<Finding[] | undefined> {
  const found = await readCluster(options).catch((error: unknown) => {
    if (error instanceof ConsoleError && error.detail.code === 'ADMIN_UNREACHABLE') return undefined;
    throw error;
  });
  if (found === undefined) return undefined;
  const { others, ...own } = found;
  const { verdict, cosigners, chains } = viewCluster(own, others);
  const far = own.peers.flatMap(({ name, rttMs }) => (rttMs !== null && rttMs > ROUND_TRIP_MS_FINE ? [name] : []));
  return [
    {
      grade: verdict.isFine ? 'fine' : /^(signs|stands by)/.test(verdict.words) ? 'slow' : 'bad',
      what: 'cluster',
      text: verdict.words,
    },
    ...chains.flatMap(({ chainId, silence }): Finding[] =>
      silence === undefined ? [] : [{ grade: 'bad', what: chainId, text: silence.words }],
    ),
    ...(own.badChains ?? []).map(({ chainId, served, problem }): Finding => {
      const verdict = served ? 'keeps its old settings' : 'is not served';
      return { grade: 'bad', what: chainId, text: `${verdict} until config reload: ${problem}` };
    }),
    ...cosigners.map(({ name, isFine, words }): Finding => {
      if (!far.includes(name)) return { grade: isFine ? 'fine' : 'slow', what: name, text: words };
      return { grade: 'slow', what: name, text: `${words}: each signature waits for the way there and back` };
    }),
    ...chains.flatMap(({ chainId, nodes }) =>
      nodes.map(
        ({ name, isFine, words }): Finding => ({
          grade: isFine ? 'fine' : 'bad',
          what: name,
          text: isFine ? words : `${words} (chain ${chainId})`,
        }),
      ),
    ),
    ...own.warnings.flatMap(({ kind, text }): Finding[] =>
      kind === 'height' ? [{ grade: 'bad', what: 'heights', text }] : [],
    ),
    ...own.warnings.flatMap(({ kind, text }): Finding[] =>
      kind === 'redis' ? [{ grade: 'slow', what: 'Redis', text }] : [],
    ),
    // Only the cosigner knows why it cannot write one.
    ...own.warnings.flatMap(({ kind, text }): Finding[] =>
      kind === 'backup' && config.backup?.directory !== undefined ? [{ grade: 'slow', what: 'backup', text }] : [],
    ),
    ...gradeWarnings('clocks', clockWarnings(others), 'within some seconds of the other cosigners'),
  ];
}

/** The checks that can run on this machine while its cosigner does not. */
async function gradeStopped(home: string, config: Config, names: Names): Promise<Finding[]> {
  const { cosigner, peers, chains } = config;
  const epoch = await expectedEpoch(home, config);
  const others = (epoch?.members ?? config.cosigners).filter(({ name }) => name !== cosigner);
  const nodes = chains.flatMap((chain) => chain.nodes).flatMap((node) => (node.kind === 'dial' ? [node.address] : []));
  const [toOthers, toNodes] = await Promise.all([
    Promise.all(others.map(({ name, address }) => gradeWay(name, parseListenAddress(peers[name] ?? address), names))),
    Promise.all(nodes.map((address) => gradeWay(address, targetOf(parseNodeAddress(address)), names))),
  ]).finally(names.close);
  const running = toOthers.filter(({ accepts }) => accepts).length;
  const chainIds = chains.map(({ chainId }) => chainId).join(', ');
  const text = `NO VOTES for ${chainIds}: ${running} of ${epoch?.threshold} needed cosigners accept connections. Start the cosigners`;
  return [
    ...(running < (epoch?.threshold ?? 0) ? [{ grade: 'bad' as const, what: 'cluster', text }] : []),
    { grade: 'fine', what: cosigner, text: 'does not run here, so only the ways to the others are tried' },
    ...[...toOthers, ...toNodes].map(({ finding }) => finding),
  ];
}

/** @returns undefined if nobody expects this home's cluster to run: not yet, or no longer */
async function expectedEpoch(home: string, config: Config): Promise<CurrentEpoch | undefined> {
  // A history that cannot be read is there all the same.
  if ((await historyBegin(homePaths(home).history).catch(() => 'unreadable')) === undefined) return undefined;
  try {
    await assertNotRetired(home);
    return await readCurrentEpoch(home, config);
  } catch (error) {
    if (error instanceof HomeError) return undefined;
    throw error;
  }
}

async function gradeWay(
  what: string,
  target: { host: string; port: number } | { path: string },
  names: Names,
): Promise<{ accepts: boolean; finding: Finding }> {
  const { found, dnsTrouble } = await measureConnect(target, names.addressBook);
  if (typeof found === 'string') return { accepts: false, finding: { grade: 'slow', what, text: found } };
  const text = `accepts connections, after ${found.toFixed(1)} ms`;
  if (dnsTrouble === undefined) return { accepts: true, finding: { grade: 'fine', what, text } };
  const advice = `${text}, but ${dnsTrouble}. Check the name servers in /etc/resolv.conf`;
  return { accepts: true, finding: { grade: 'slow', what, text: advice } };
}

function targetOf(address: NodeAddress): { host: string; port: number } | { path: string } {
  return address.kind === 'unix' ? { path: address.path } : { host: address.host, port: address.port };
}
