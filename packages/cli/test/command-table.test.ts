import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import { parseRequest } from '../src/channel/messages.js';
import { perform } from '../src/channel/perform.js';
import { commandOf } from '../src/cluster-file/machines/as-command.js';
import { runOperation } from '../src/cluster-file/operations/run.js';
import { argument, flag, list, text } from '../src/command-table/fields.js';
import { operation, type Row } from '../src/command-table/row.js';
import { TABLE } from '../src/command-table/table.js';
import { operationOf } from '../src/commands/with-file/operation.js';
import { run } from '../src/program.js';
import { testContext } from './context.js';

const home = mkdtempSync(join(tmpdir(), 'quorumsign-table-'));
afterAll(() => rmSync(home, { recursive: true }));

const OPERATIONS = TABLE.filter(({ isOperation }) => isOperation);
const overTheWire = (operation) => parseRequest(JSON.parse(JSON.stringify({ operation, output: 'json' })));

async function typed(...args: string[]): Promise<{ code: number; out: string; err: string }> {
  const context = testContext(home);
  return { code: await run([`--home=${home}`, ...args], context), out: context.out, err: context.err };
}

it('a row and a handler are all that a new operation needs', async () => {
  const row = operation({
    name: 'state greet',
    about: 'a test',
    input: { chainId: argument('the chain'), saySo: list('word', 'repeatable'), loud: flag('in capitals') },
    local: { logFile: text('file', 'a path') },
    handler: async () => (input) => ({ json: input, text: 'hello' }),
    where: 'each',
    risk: ({ chainId }) => `${chainId} is greeted`,
  });
  (TABLE as Row[]).push(row);
  onTestFinished(() => void (TABLE as Row[]).pop());
  const expected = { chainId: 'main-1', saySo: ['a', 'b'], loud: false };

  const inHome = await typed('state', 'greet', '--chain-id=main-1', '--say-so=a', '--say-so=b', '-o', 'json');
  expect(JSON.parse(inHome.out)).toEqual(expected);

  const file = join(home, 'cluster.yaml');
  const cosigners = ['alpha', 'beta'].map((name, at) => ({ name, ssh: name, home, address: `127.0.0.1:${at + 1}` }));
  writeFileSync(
    file,
    JSON.stringify({
      cluster: 'lab',
      threshold: 2,
      cosigners,
      chains: [{ chainId: 'main-1', key: 'generate', rpc: 'none' }],
    }),
  );
  expect((await typed('state', 'greet', 'main-1', '--log-file=x', '-f', file)).err).toMatch(/--log-file does not go/);

  const request = await operationOf(row, { chainId: 'main-1', saySo: ['a', 'b'] });
  const call = (sent) => perform(parseRequest(JSON.parse(JSON.stringify(sent))), () => {}, home, testContext(home));
  const connect = ({ name }) => ({ name, open: async () => ({ call }) });
  const [approve, show] = [vi.fn(), vi.fn()];
  await runOperation(
    { ...testContext(home), connect, tell: () => {} },
    { ...request, file, only: [], output: 'json', approve, show },
  );
  expect(approve).toHaveBeenCalledOnce();
  expect(show.mock.calls[0][0].map(({ name, result }) => [name, result])).toEqual([
    ['alpha', expected],
    ['beta', expected],
  ]);

  const slowLogin = await typed(...commandOf({ operation: request.operation, output: 'json' }).args);
  expect(JSON.parse(slowLogin.out)).toEqual(expected);
  expect(overTheWire({ ...request.operation, logFile: 'x' })).toBeUndefined();
});

describe.each(OPERATIONS.map((row) => [row.name, row]))('%s', (name, row) => {
  const fields = Object.entries(row.input ?? {});
  const sample = ({ kind, sentAs }, key) => sentAs ?? { text: `-${key}`, list: [`-${key}`, 'b'], flag: true }[kind];
  const values = Object.fromEntries(fields.map(([key, field]) => [key, sample(field, key)]));

  it('gets the same input over the channel and through a slow login', async () => {
    const read = (input) =>
      Object.fromEntries(
        fields.map(([key, field]) => [key, field.isSentAsText ? readFileSync(input[key], 'utf8') : input[key]]),
      );
    const handler = vi.spyOn(row, 'handler').mockResolvedValue((input) => ({ json: read(input), text: '' }));
    onTestFinished(() => handler.mockRestore());
    const request = overTheWire({ do: name, ...values });
    expect((await perform(request, () => {}, home, testContext(home))).result).toEqual(values);
    const { args, stdin = '' } = commandOf(request);
    writeFileSync(join(home, 'stdin'), stdin);
    const { out } = await typed(...args.map((each) => each.replace('/dev/stdin', join(home, 'stdin'))));
    expect(JSON.parse(out)).toEqual(values);
  });

  it('takes no path, and no other field, from another computer', () => {
    const paths = fields.filter(([, { word }]) => word === 'file' || word === 'dir');
    expect(paths.filter(([, field]) => !field.isSentAsText && field.sentAs === undefined)).toEqual([]);
    const strangers = [...Object.keys(row.local ?? {}), 'newGuard'].map((key) => ({ [key]: 'x' }));
    const unfixed = fields.flatMap(([key, { sentAs }]) => (sentAs ? [{ [key]: 'x' }, { [key]: undefined }] : []));
    for (const more of [...strangers, ...unfixed])
      expect(overTheWire({ do: name, ...values, ...more })).toBeUndefined();
  });
});

it('no other command is served', () => {
  for (const name of ['keys export', 'start', 'keys', 'constructor', undefined])
    expect(overTheWire({ do: name })).toBeUndefined();
});

it('each operation with --file that sends a file reads it first', () => {
  const sending = OPERATIONS.filter(
    ({ where, input = {} }) => where && Object.values(input).some((each) => each.isSentAsText),
  );
  expect(sending.map(({ name, prepare }) => [name, typeof prepare])).toEqual([
    ['resume', 'function'],
    ['keys add-seed', 'function'],
  ]);
});

// A rolling upgrade needs them. A key in a row is also the name of its field on the channel.
it('has the operations and fields of release 0.4.0', () => {
  const released = {
    status: 'chain',
    doctor: '',
    explain: 'height chain',
    history: 'since',
    'audit verify': '',
    'backup create': '',
    'certs show': '',
    'config check': '',
    'config reload': '',
    'leader show': '',
    'leader transfer': 'name',
    'notify test': '',
    pause: 'chainId',
    resume: 'chainId state floor stoppedCleanly neverSigned replaces acceptFloor address',
    'state show': '',
    'state allow-jump': 'chainId to',
    'state reset': 'chainId floor resetNumber forgetUpTo acceptFloor',
    'keys show': 'chainId prefix nodeIdentity',
    'keys pubkey': 'chainId next',
    'keys generate': 'chainId',
    'keys refresh': '',
    'keys next': 'chainId',
    'keys switch': 'chainId height',
    'keys remove': 'chainId address withoutVotes evenIfActive stopped',
    'keys add-seed': 'sealed',
    'members show': '',
    'members change': 'add renew remove threshold out',
    'members apply': 'change detach',
    'members withdraw': '',
    recover:
      'floor lost restored destroyed beganAgain resetNumber acceptFloor epoch olderShares wait rehearse dryRun planId',
  };
  const today = Object.fromEntries(OPERATIONS.map(({ name, input = {} }) => [name, Object.keys(input)]));
  for (const [name, fields] of Object.entries(released))
    expect(today[name], name).toEqual(expect.arrayContaining(fields.match(/\w+/g) ?? []));
});
