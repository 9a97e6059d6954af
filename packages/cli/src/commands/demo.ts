/**
 * `demo`: runs a 2-of-3 cluster with a new key and a validator on loopback, and breaks it a little.
 * It leaves no process and no file behind, however it ends, unless it gets SIGKILL.
 */

import { tmpdir } from 'node:os';
import { dirname } from 'node:path';
import { fileURLToPath } from 'node:url';
import { EXIT_FAILED, EXIT_OK, type ExitCode, isProblem, Problem, usageError } from '@quorumsign/base';
import { fileProblem, parseDurationMs, platformProblem } from '@quorumsign/home';
import type { CommandAnswer } from '../answer.js';
import type { Input } from '../command-table/table.js';
import type { CommandContext, GlobalOptions } from '../context.js';
import { Checker } from '../demo/checker.js';
import { LocalCluster } from '../demo/local-cluster.js';
import { createView, type Played, play, type Stage, summaryOf } from '../demo/play.js';
import { Validator } from '../demo/validator.js';

const LAUNCHER = fileURLToPath(new URL('../../bin/quorumsign.js', import.meta.url));
const CHAIN_ID = 'demo-1';
const BLOCK_MS_MAX = 60_000;

/**
 * @returns exit code 0 only if no vote was missed and nothing was signed twice
 * @throws Problem `USAGE`, `STORE_PLATFORM`, `WAIT_FAILED`
 */
export async function demo(
  flags: Input<'demo'>,
  options: GlobalOptions,
  context: CommandContext,
): Promise<CommandAnswer | ExitCode> {
  const blockMs = parseDurationMs(flags.blockTime);
  if (blockMs === undefined || blockMs > BLOCK_MS_MAX)
    throw usageError(
      `--block-time needs a duration of at most 1m, such as 200ms, not ${JSON.stringify(flags.blockTime)}`,
    );
  const unsupported = await platformProblem();
  if (unsupported !== undefined) throw unsupported;
  const sink = options.output === 'json' ? context.stderr : context.stdout;
  const view = createView(sink, sink.isTerminal && !flags.plain);
  const checker = new Checker();
  const validator = new Validator({ chainId: CHAIN_ID, checker });
  const stopping = new AbortController();
  const { signal } = stopping;
  void context.stopRequested().then(() => stopping.abort());
  // The terminal is gone. The cosigners would only read their configuration again, and go on.
  const cancelHangup = context.onHangup(() => stopping.abort());
  const cluster = createCluster(signal);
  // A second Ctrl-C and a closed pipe end the process at once.
  const destroy = () => cluster.destroy();
  process.on('exit', destroy);
  // A sentry would otherwise go on asking cosigners that Ctrl-C has stopped too.
  const aborted = new Promise<undefined>((resolve) => signal.addEventListener('abort', () => resolve(undefined)));
  const playing = run({ cluster, validator, view, blockMs, signal });
  try {
    const played = await Promise.race([playing, aborted]);
    if (played === undefined) {
      view.say('interrupted: stopping the cosigners, and removing their files');
      return EXIT_FAILED;
    }
    const summary = summaryOf(validator, checker, played);
    return { ...summary, exitCode: summary.json.ok ? EXIT_OK : EXIT_FAILED };
  } catch (error) {
    // The logs are removed below, so the message has their ends.
    throw isProblem(error, 'WAIT_FAILED') ? new Problem(error.code, `${error.text}\n${error.cause}`) : error;
  } finally {
    stopping.abort();
    await validator.stop();
    await Promise.allSettled([playing]);
    await cluster.stop();
    process.off('exit', destroy);
    cancelHangup();
  }
}

function createCluster(signal: AbortSignal): LocalCluster {
  // Nothing of the operator's environment: QUORUMSIGN_FROM and the like may name a real home. The
  // launcher finds this very Node in the PATH.
  const environment = { PATH: dirname(process.execPath) };
  try {
    return new LocalCluster({ names: ['alpha', 'beta', 'gamma'], command: [LAUNCHER], environment, signal });
  } catch (error) {
    throw usageError(`the demo cannot write in ${tmpdir()}: ${fileProblem(error)}. Set TMPDIR to another directory`);
  }
}

async function run(stage: Stage): Promise<Played> {
  const { cluster, validator, view, signal } = stage;
  cluster.tell = view.say;
  const nodes = (await validator.start()).flatMap((address) => ['--node', address]);
  view.say(`making a 2-of-3 cluster in ${cluster.directory}: CA, certificates, key shares, one home each`);
  const key = cluster.worthlessKey();
  await cluster.createHomes(['--chain-id', CHAIN_ID, '--threshold', '2', '--plaintext-shares', ...key, ...nodes]);
  signal.throwIfAborted();
  await cluster.startAll();
  view.say(`three cosigners run, each its own process; ${await cluster.untilLeader()} leads`);
  return await play(stage);
}
