// The flags, the report and the exit code of every harness: see test/README.md. A harness stays a plain
// `node FILE` program, because many start themselves again in namespaces. Its run ends with its last line.

import { AsyncLocalStorage } from 'node:async_hooks';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import { pathToFileURL } from 'node:url';
import { inspect, parseArgs } from 'node:util';

/** `test/suites/run-steps.mjs` counts the lines that begin so. */
const SKIPPED = '!! SKIPPED';
const PROBLEMS_SHOWN = 20;
const CLEAN_UP_MS_MAX = 120_000;

const newScope = () => ({ passed: [], failed: [], skipped: [], exempt: [], cleanUps: [], closed: undefined });
/** Counts each test once, and each check that is outside of a test. */
const run = newScope();
const open = new Set([run]);
/** Tests may run side by side. */
const scopes = new AsyncLocalStorage();
const scope = () => (open.has(scopes.getStore()) ? scopes.getStore() : run);
const choice = { only: [], list: false, titles: [] };
let ending;
let interruption;

/**
 * Reads the command line. Call it before anything is started.
 *
 * @param {object} [options]
 * @param {Record<string, any>} [options.flags] - the defaults. A flag is a number, a switch or repeatable if its
 *   default is. `whole`, `number` and `oneOf` narrow its values
 * @param {any[] | ((flags: any) => any[])} [options.parts] - names, or objects with a `name` and an `event` that
 *   describes it, for a harness with a set-up outside of its tests. `--only` and `--list` then apply to these
 *   names at once, and not to titles. A complete name chooses that part alone
 * @returns {{ flags: Record<string, any>, chosen: any[] }} `chosen`: of `parts`
 */
export function suite({ flags: defaults = {}, parts = undefined } = {}) {
  const flags = readFlags(defaults);
  if (parts === undefined) Object.assign(choice, { only: flags.only, list: flags.list });
  const chosen = parts === undefined ? [] : choose(typeof parts === 'function' ? parts(flags) : parts, flags);
  const abort = (error) => {
    fail('the run did not get to its end', error);
    void end();
  };
  process.on('uncaughtException', abort).once('beforeExit', () => abort('it waits, and nothing is running'));
  const interrupt = (cause) => {
    interruption = `interrupted by ${cause}`;
    void end();
  };
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, interrupt);
  process.stdout.on('error', interrupt);
  // The main module is not run again: this waits for its end. Its error comes as an uncaught exception.
  import(pathToFileURL(process.argv[1]).href).then(end, () => {});
  return { flags, chosen };
}

/** A flag that takes only some numbers. @param {string} expected @param {(value: number) => boolean} holds */
export function number(expected, holds, byDefault = undefined) {
  const read = (text) => (/^-?\d*\.?\d+(e\d+)?$/.test(text) && holds(Number(text)) ? Number(text) : undefined);
  return { expected, read, byDefault };
}

export const whole = (lowest, byDefault = undefined) =>
  number(`a whole number from ${lowest} on`, (value) => Number.isInteger(value) && value >= lowest, byDefault);

/** @param {(string | number)[]} known */
export function oneOf(known, byDefault = undefined) {
  return {
    expected: `one of ${known.join(', ')}`,
    read: (text) => known.find((each) => `${each}` === text),
    byDefault,
  };
}

/**
 * A throw or a failed check fails the test, and so does the lack of any check. The next test runs.
 *
 * @param {string} title @param {() => unknown} body
 * @returns {Promise<'passed' | 'failed' | 'skipped' | 'exempt' | undefined>} undefined if it was not chosen
 */
export async function test(title, body) {
  choice.titles.push(title);
  if (choice.only.length > 0 && !choice.only.some((text) => title.includes(text))) return undefined;
  if (choice.list) return void console.log(title);
  // Between two synchronous tests, only this lets a signal in.
  await sleep(5);
  await ending;
  console.log(`== ${title}`);
  const [own, startMs] = [newScope(), performance.now()];
  open.add(own);
  await scopes.run(own, () => attempt('it did not get to its end', body));
  await close(own);
  await ending;
  open.delete(own);
  const verdict = ['failed', 'skipped', 'exempt', 'passed'].find((each) => own[each].length > 0);
  const seconds = Math.round((performance.now() - startMs) / 1000);
  record(verdict ?? 'failed', title, `-- ${title}: ${verdict ?? 'failed, with nothing checked,'} in ${seconds} s`);
  return verdict ?? 'failed';
}

/** @param {string} what @param {unknown} holds @param {unknown} [found] - shown if it does not hold */
export function check(what, holds, found = undefined) {
  if (holds) pass(what);
  else fail(what, found);
}

/** @param {string} what @param {string | (string | undefined)[] | undefined} problems - what speaks against it */
export function checkNone(what, problems) {
  const all = [problems].flat().filter((each) => each !== undefined);
  const more = all.length > PROBLEMS_SHOWN ? [`and ${all.length - PROBLEMS_SHOWN} more`] : [];
  check(what, all.length === 0, [...all.slice(0, PROBLEMS_SHOWN), ...more].join('\n'));
}

/** Counts what the assertions or the waits before it have shown. @param {string} what */
export function pass(what) {
  record('passed', what, `ok     ${what}`);
}

/** @param {string} what @param {unknown} [found] */
export function fail(what, found = '') {
  const text = typeof found === 'string' ? found : inspect(found);
  process.exitCode = 1;
  record('failed', what, `FAILED ${what}\n${text.replace(/^/gm, '       ')}`.trimEnd());
}

/** The test goes on, but cannot pass any more. @param {string} what @param {string} reason */
export function skip(what, reason) {
  record('skipped', what, `${SKIPPED} ${what}: ${reason}`);
}

/** It has run to its end, but has no goal to pass. Unlike after a skip, nothing is missing. @param {string} what */
export function exempt(what) {
  record('exempt', what, `exempt ${what}`);
}

/** Ends the run if there is a reason. @param {string} what @param {string | undefined} reason */
export async function skipAllIf(what, reason) {
  if (reason === undefined) return;
  skip(what, reason);
  await end();
}

/** At the end of the test, or else of the run; the last one first. @param {(hasFailed: boolean) => unknown} cleanUp */
export function onEnd(cleanUp) {
  scope().cleanUps.push(cleanUp);
}

/** It is removed at the end. @param {string} name */
export function temporaryDirectory(name) {
  const directory = mkdtempSync(join(tmpdir(), `quorumsign-${name}-`));
  onEnd(() => rm(directory, { recursive: true, force: true, maxRetries: 5 }));
  return directory;
}

/** Another program must end with 0. If it skips something, it has not passed. @param {string[]} command */
export async function checkProgram(what, [program, ...args], options = {}) {
  const child = spawn(program, args, { stdio: ['ignore', 'pipe', 'inherit'], ...options });
  const exited = once(child, 'exit');
  onEnd(() => child.pid !== undefined && child.kill(options.killSignal) && exited);
  let hasSkipped = false;
  const lines = createInterface({ input: child.stdout }).on('line', (line) => {
    hasSkipped ||= line.startsWith(SKIPPED);
    console.log(line);
  });
  const read = once(lines, 'close');
  const [code, signal] = await exited;
  // A process that it has left behind may hold the pipe open.
  await Promise.race([read, sleep(2000)]);
  if (code === 0 && hasSkipped) scope().skipped.push(what);
  else check(what, code === 0, `it ended with ${code ?? signal}`);
}

/** For a wrong command line. @param {string} problem @returns {never} */
export function refuse(problem) {
  leave(2, `${problem}\n--help lists the flags.`);
}

function readFlags(defaults) {
  const own = Object.entries(defaults).map(([name, value]) => ({ name, ...kindOf(value) }));
  const options = {
    only: { type: 'string', multiple: true },
    list: { type: 'boolean' },
    help: { type: 'boolean', short: 'h' },
  };
  for (const { name, byDefault } of own)
    options[name] = { type: typeof byDefault === 'boolean' ? 'boolean' : 'string', multiple: Array.isArray(byDefault) };
  try {
    const { values, positionals } = parseArgs({ options, allowPositionals: true });
    if (values.help) leave(0, helpOf(own));
    for (const { name, expected, read, byDefault } of own) {
      const take = (text) => read(text) ?? refuse(`--${name}: expected ${expected}, found "${text}".`);
      const given = values[name];
      if (given === undefined) values[name] = byDefault;
      else values[name] = Array.isArray(given) ? given.map(take) : take(given);
    }
    return { ...values, only: [...(values.only ?? []), ...positionals] };
  } catch (error) {
    return refuse(error.message);
  }
}

function kindOf(value) {
  if (typeof value === 'number') return number('a number', () => true, value);
  return value?.read === undefined ? { read: (given) => given, byDefault: value } : value;
}

/** The comment at the head of a harness says what its flags mean. */
function helpOf(flags) {
  const [head] = /^(\/\/.*\n)*/.exec(readFileSync(process.argv[1], 'utf8'));
  const own = flags.map(({ name, expected, byDefault }) => {
    const usual = Array.isArray(byDefault) ? 'repeatable' : byDefault && `default ${byDefault}`;
    return [`  --${name}`, usual, expected].filter(Boolean).join(', ');
  });
  const shared = ['  [--only] TEXT: runs what has this text in its name; repeatable', '  --list: prints the names'];
  return [head.replace(/^\/\/ ?/gm, ''), ...own, ...shared].join('\n');
}

function choose(parts, { only, list }) {
  const names = parts.map((part) => part.name ?? part);
  refuseUnmatched(only, names);
  const isMeant = (name) => only.some((text) => (names.includes(text) ? name === text : name.includes(text)));
  const chosen = parts.filter((_part, at) => only.length === 0 || isMeant(names[at]));
  const width = Math.max(...names.map(({ length }) => length));
  if (list) leave(0, chosen.map((part) => (part.name ? `${part.name.padEnd(width)}  ${part.event}` : part)).join('\n'));
  return chosen;
}

function refuseUnmatched(only, names) {
  const text = only.find((each) => !names.some((name) => name.includes(each)));
  if (text !== undefined) refuse(`--only "${text}" matches none of these:\n  ${names.join('\n  ')}`);
}

function leave(code, text) {
  (code === 0 ? console.log : console.error)(text);
  process.exit(code);
}

/** After a signal, checks would only tell of the processes that it has ended. */
function record(verdict, what, line) {
  if (interruption !== undefined) return;
  scope()[verdict].push(what);
  console.log(line);
}

async function attempt(problem, work) {
  try {
    await work();
  } catch (error) {
    fail(problem, error);
  }
}

function close(own) {
  own.closed ??= scopes.run(own, async () => {
    while (own.cleanUps.length > 0) await attempt('a clean-up', () => own.cleanUps.pop()(own.failed.length > 0));
  });
  return own.closed;
}

/** Never resolves. */
function end() {
  ending ??= (async () => {
    setTimeout(() => leave(1, 'FAILED the clean-up does not end'), CLEAN_UP_MS_MAX);
    if (interruption === undefined && open.size > 1) run.failed.push('a test did not get to its end');
    for (const each of [...open].reverse()) await close(each);
    const { passed, failed } = run;
    if (interruption !== undefined) failed.push(interruption);
    if (failed.length === 0) refuseUnmatched(choice.only, choice.titles);
    if (choice.list) process.exit();
    const others = ['skipped', 'exempt'].filter((verdict) => run[verdict].length > 0);
    if (passed.length + failed.length + others.length === 0) failed.push('nothing was checked');
    console.log(['', ...failed.slice(0, PROBLEMS_SHOWN).map((what) => `FAILED ${what}`)].join('\n'));
    for (const verdict of others) console.log(`${run[verdict].length} ${verdict}`);
    await new Promise((flushed) => process.stdout.write(`${passed.length} passed, ${failed.length} failed\n`, flushed));
    process.exit(failed.length > 0 ? 1 : process.exitCode);
  })();
  return ending;
}
