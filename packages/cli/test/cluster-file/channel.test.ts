import { PassThrough } from 'node:stream';
import { setImmediate as turn } from 'node:timers/promises';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { nextStepLines } from '../../src/answer.js';
import { HELLO, LINE_CHARACTERS_MAX } from '../../src/channel/messages.js';
import { serve } from '../../src/channel/serve.js';
import { commandOf, replyOf } from '../../src/cluster-file/machines/as-command.js';
import { ProcessChannel, SILENCE_MS_MAX } from '../../src/cluster-file/machines/channel.js';
import { Host } from '../../src/cluster-file/machines/host.js';

const ask = (name, more = {}) => ({ operation: { do: name, chainId: 'main-1', ...more }, output: 'json' });
const DONE = { code: 0, text: 'done' };
const LONG = { timeoutMs: 60_000 };

describe("the machine's end", () => {
  async function asked(request) {
    const [input, exit, every, write] = [new PassThrough(), vi.fn(), vi.fn(), vi.fn()];
    let finish = () => {};
    const perform = vi.fn(
      () =>
        new Promise((resolve) => {
          finish = () => resolve(DONE);
        }),
    );
    serve({ input, exit, every, write, perform });
    const send = (message) => turn(input.write(`${JSON.stringify(message)}\n`));
    const pass = (seconds) => Array.from({ length: seconds }, every.mock.calls[0][1]);
    await send({ id: 1, request });
    return { input, exit, write, perform, send, pass, finish: () => turn(finish()) };
  }

  it.each(['', '\n', '{"id":1}', '{"id":2}\n'])('begins nothing after only %j', async (text) => {
    const { input, exit, perform } = await asked(ask('resume'));
    await turn(input.end(text));
    expect([exit.mock.calls.length, perform.mock.calls]).toEqual([1, []]);
  });

  it('begins nothing after a late answer', async () => {
    const { perform, pass, send } = await asked(ask('resume'));
    pass(5);
    await send({ id: 1 });
    expect(perform).not.toHaveBeenCalled();
  });

  it('runs a request once while it gets answers, and cancels after five pings without one', async () => {
    const { exit, perform, pass, send } = await asked(ask('resume'));
    for (let round = 0; round < 3; round++) await send({ id: 1 }).then(() => pass(5));
    expect([exit.mock.calls, perform.mock.calls.length]).toEqual([[], 1]);
    pass(1);
    expect(exit).toHaveBeenCalled();
  });

  it.each([
    ['resume', 1],
    ['pause', 0],
  ])('loses its caller during %s, and exits %i times before the reply', async (name, exits) => {
    const { input, exit, send, finish } = await asked(ask(name));
    await send({ id: 1 });
    await turn(input.end());
    expect(exit).toHaveBeenCalledTimes(exits);
    await finish();
    expect(exit).toHaveBeenCalled();
  });

  it('dates a command by its own clock, and no later than it was given, however long the answer took', async () => {
    vi.useFakeTimers({ toFake: ['Date'], now: 50_000 });
    onTestFinished(() => void vi.useRealTimers());
    const { perform, send } = await asked(ask('resume'));
    vi.setSystemTime(62_000);
    await send({ id: 1, ageMs: 3000 });
    expect(perform).toHaveBeenCalledExactlyOnceWith(expect.anything(), expect.any(Function), 47_000);
  });

  it('refuses a field that it does not know', async () => {
    const { write, send, perform } = await asked(ask('resume', { onlyIfQuiet: true }));
    await send({ id: 1 });
    expect([JSON.parse(write.mock.lastCall[0]).reply.refusal.code, perform.mock.calls]).toEqual(['USAGE', []]);
  });

  it('takes no endless input', async () => {
    const { input, exit } = await asked(ask('resume'));
    await turn(input.write('A'.repeat(LINE_CHARACTERS_MAX + 1)));
    expect(exit).toHaveBeenCalled();
  });
});

describe("the operator's end", () => {
  const shell = (script) => new ProcessChannel(['sh', '-c', script]);

  it('ends with its signal, and sends nothing afterwards', async () => {
    const stop = new AbortController();
    const channel = shell(
      `echo Welcome; echo '${HELLO}'; read a; echo '{"id":1}'; echo '{"id":1,"says":"…"}'; exec cat >&2`,
    );
    const options = { timeoutMs: 5000, signal: stop.signal, onSays: () => stop.abort() };
    expect(await channel.call(ask('resume'), options)).toMatchObject({ stderr: 'interrupted', stage: 'begun' });
    expect(await channel.call(ask('resume'), LONG)).toMatchObject({ code: 255, stage: 'not sent' });
  });

  it('sends nothing through a login that holds the input back', async () => {
    vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
    onTestFinished(() => void vi.useRealTimers());
    const running = shell(`cat >&2; echo '${HELLO}'`).call(ask('resume'), LONG);
    vi.advanceTimersByTime(SILENCE_MS_MAX);
    expect(await running).toMatchObject({ stderr: '', stage: 'held back' });
  });

  it.each([
    [{ stage: 'sent' }, 2, DONE],
    [{ stage: 'sent', isGivenUp: true }, 1, { fate: 'has not begun there' }],
    [{ stage: 'begun' }, 1, { fate: expect.stringContaining('may have taken effect') }],
  ])('after a cut %j, has started %i processes', async (cut, processes, expected) => {
    const ends = [DONE, DONE, { code: 255, stdout: '', stderr: '', ...cut }, DONE];
    const open = vi.fn(async () => ({ call: async () => ends.shift() }));
    const host = new Host({ name: 'alpha', ssh: 'alpha' }, { open });
    await Promise.all([host.call(ask('pause')), host.call(ask('pause'))]);
    expect(await host.call(ask('resume'))).toMatchObject(expected);
    expect(open).toHaveBeenCalledTimes(processes);
  });
});

it('a resume without a channel says when it was given', async () => {
  const cut = { stage: 'held back', code: 255 };
  const expected = ['--given-at=1970-01-01T00:00:07.000Z'];
  const run = vi.fn(async (_argv) => ({ code: 0, stdout: '', stderr: '' }));
  const host = new Host({ name: 'alpha', ssh: 'alpha' }, { run, open: async () => ({ call: async () => cut }) });
  for (const name of ['pause', 'resume']) await host.call(ask(name), { givenMs: 7000 });
  expect(run.mock.calls.map(([argv]) => argv.filter((each) => each.startsWith('--given')))).toEqual([[], expected]);
});

it('a login without a channel gets a command, and its refusal a code', () => {
  expect(commandOf(ask('resume', { chainId: '--floor=1', state: '{}', stoppedCleanly: true }))).toEqual({
    args: ['--output=json', '--yes', 'resume', '--state=/dev/stdin', '--stopped-cleanly', '--', '--floor=1'],
    stdin: '{}',
  });
  const stderr = '!! UNCONFIRMED\nquorumsign: REFUSED: NO_QUORUM: UNCONFIRMED is no chain\n';
  expect(replyOf({ code: 1, stdout: '', stderr }).refusal.code).toBe('NO_QUORUM');
});

it.each([
  [{ file: 'my cluster.yaml' }, ['Then:', "  quorumsign resume 'a;b' -f 'my cluster.yaml'"]],
  [{ home: 'alpha' }, ['Then:', "  quorumsign resume 'a;b' --home alpha", 'On each']],
])('a next step can be pasted at %j', (place, lines) => {
  const steps = [
    { text: 'Then', command: ['resume', 'a;b'] },
    { text: 'On each', onlyByHand: true },
  ];
  expect(nextStepLines(steps, place)).toEqual(lines);
});
