import { cp, mkdir, mkdtemp, readdir, readFile, rm, utimes, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { loadConfig, openFilesWarnings } from '@quorumsign/home';
import { afterAll, describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { tmkmsFiles } from '../src/commands/keys/tmkms-lines.js';
import { run } from '../src/program.js';
import { testContext } from './context.js';
import { ADDRESS, CHAIN, horcrux, writeHorcruxHome } from './horcrux-homes.js';

const folder = await mkdtemp(join(tmpdir(), 'quorumsign-list-'));
afterAll(() => rm(folder, { recursive: true }));
const at = (...names: string[]) => join(folder, ...names);
await writeFile(at('key.json'), JSON.stringify(horcrux['priv_validator_key.json']), { mode: 0o600 });

const COSIGNERS = ['alpha', 'beta', 'gamma'].flatMap((name, i) => ['--cosigner', `${name}=127.0.0.1:${7070 + i}`]);
const CREATE = ['cluster', 'create', '--cluster', 'fleet', '--threshold', '2', ...COSIGNERS];
const ALPHA = ['--home', at('c', 'alpha')];

async function quorumsign(...args: string[]): Promise<{ code: number; out: string; err: string }> {
  const context = testContext(folder);
  return { code: await run(args, context), out: context.out, err: context.err };
}

async function must(...args: string[]): Promise<string> {
  const { code, out, err } = await quorumsign(...args);
  expect(code, err).toBe(0);
  return out;
}

async function list(...entries: string[]): Promise<string[]> {
  await writeFile(at('chains.yaml'), entries.map((entry) => `- { ${entry} }\n`).join(''));
  return ['--chains', at('chains.yaml')];
}

it('no repeated flag loses a value silently, and no floor is lost at all', async () => {
  expect(await quorumsign('version', '-o', 'json', '-o', 'text')).toMatchObject({ code: 2, out: '' });
  expect((await quorumsign('version', '-o', 'json', '-o', 'json')).err).toBe('');
  expect(await quorumsign('resume', 'one', '--floor', '900', '--floor', '5')).toMatchObject({
    code: 2,
    err: expect.stringContaining('--floor is given twice. Give only the one with the highest height'),
  });
  expect((await quorumsign('keys', 'split', '--key', '1', '--key', '2')).err).toContain(
    '--key is given twice. Give one',
  );
});

it('an export has one tmkms.toml for each key', () => {
  const chains = ['A', 'B', 'A'].map((address, index) => ({ chainId: `c${index}`, address, key: 'k', state: 's' }));
  const files = tmkmsFiles(chains)
    .split(/^# tmkms-.*$/m)
    .slice(1);
  expect(files.map((each) => each.match(/^chain_ids.*/gm))).toEqual([
    ['chain_ids = ["c0", "c2"]'],
    ['chain_ids = ["c1"]'],
  ]);
});

describe('--chains', () => {
  it('makes one cluster of a whole tmkms, with the floor or the standby of each chain', async () => {
    await writeFile(at('hub.json'), '{ "height": "70", "round": "0", "step": 2, "block_id": null }');
    await writeFile(
      at('tmkms.toml'),
      `[[chain]]\nid = "hub-4"\nstate_file = "hub.json"\n[[chain]]\nid = "zone-1"
[[validator]]\nchain_id = "hub-4"\naddr = "tcp://127.0.0.1:1"\n[[validator]]\nchain_id = "zone-1"\naddr = "tcp://127.0.0.1:2"
[[providers.softsign]]\nchain_ids = ["hub-4", "zone-1"]\npath = "key.json"
[[providers.softsign]]\nchain_ids = ["hub-4"]\nkey_type = "account"\npath = "other.key"\n`,
    );
    const flags = [...CREATE, '--chains', at('tmkms.toml'), '--rpc', 'zone-1=http://127.0.0.1:3', '--plaintext-shares'];
    flags.push('--tmkms-dir', folder);
    expect(JSON.parse(await must(...flags, '--out', at('c'), '-o', 'json')).chains).toMatchObject([
      { chainId: 'hub-4', address: ADDRESS, floor: { height: '71' } },
      { chainId: 'zone-1', address: ADDRESS, standBy: true },
    ]);
    await must('config', 'check', ...ALPHA);
    expect(await must('state', 'show', ...ALPHA)).toMatch(/hub-4.*71/);
    await must(...flags, '--helm', at('helm'));
    expect(parse(await readFile(at('helm', 'values.yaml'), 'utf8')).config.chains).toMatchObject([
      { chainId: 'hub-4', floor: '71', nodes: [{ address: 'tcp://127.0.0.1:1' }] },
      { chainId: 'zone-1', standBy: true, nodes: [{ address: 'tcp://127.0.0.1:2' }] },
    ]);
  });

  it('takes several files, knows each by its content, and refuses a limit that it would drop', async () => {
    const toml = await readFile(at('tmkms.toml'), 'utf8');
    await writeFile(at('kms.conf'), toml.replace('addr =', 'max_height = "90"\naddr ='));
    const yaml = await list('chainId: third, key: key.json, floor: "5"');
    const flags = ['--chains', at('kms.conf'), ...yaml, '--rpc', 'zone-1=http://127.0.0.1:3', '--plaintext-shares'];
    flags.push('--tmkms-dir', folder);
    expect(await quorumsign(...CREATE, ...flags, '--out', at('both'))).toMatchObject({
      code: 2,
      err: expect.stringContaining('max_height 90'),
    });
    await writeFile(at('kms.conf'), toml);
    const { out } = await quorumsign(...CREATE, ...flags, '--out', at('both'), '-o', 'json');
    expect(JSON.parse(out).chains.map(({ chainId }) => chainId)).toEqual(['hub-4', 'zone-1', 'third']);
  });

  it('takes a state beside a tmkms.toml only if tmkms ran there, however new it is', async () => {
    const flags = [...CREATE, '--chains', at('tmkms.toml'), '--rpc', 'zone-1=http://127.0.0.1:3', '--plaintext-shares'];
    expect((await quorumsign(...flags, '--out', at('old'))).err).toMatch(/hub.json, is a relative path.*--tmkms-dir/);
    await utimes(at('hub.json'), 1e9, 1e9);
    await must(...flags, '--out', at('old'), '--tmkms-dir', folder);
  });

  it('takes the state inside an old key file only if it is named as the state', async () => {
    const key = JSON.parse(await readFile(at('key.json'), 'utf8'));
    await writeFile(at('old.json'), JSON.stringify({ ...key, last_height: '5', last_round: '0', last_step: 3 }));
    const create = async (entry: string) =>
      quorumsign(...CREATE, ...(await list(entry)), '--plaintext-shares', '--out', at('inside'), '-o', 'json');
    expect(await create('chainId: a, key: old.json')).toMatchObject({
      code: 3,
      err: expect.stringContaining('FLOOR_MISSING'),
    });
    const { out } = await create('chainId: a, key: old.json, state: old.json');
    expect(JSON.parse(out).chains).toMatchObject([{ floor: { height: '5' } }]);
  });

  it('makes no home that would refuse its own settings', async () => {
    const entries = await list(
      'chainId: a, key: key.json, floor: "5", nodes: ["tcp://127.0.0.1:4"]',
      'chainId: b, key: key.json, floor: "5", nodes: ["beta=tcp://127.0.0.1:4"]',
    );
    expect(await quorumsign(...CREATE, ...entries, '--plaintext-shares', '--out', at('shared'))).toMatchObject({
      code: 2,
      err: expect.stringMatching(/entry of b .*\n.*--node: .* is used a second time/),
    });
    expect(await readdir(folder)).not.toContain('shared');
  });

  it('names the line of at most ten problems, and lets no escape code through', async () => {
    const { err } = await quorumsign(...CREATE, ...(await list('chainId: a', ...Array(30).fill('chainId: 7'))));
    expect(err).toMatch(/chains.yaml:2: chainId: [\s\S]*chains.yaml:11: .*\nand 20 more/);
    expect((await quorumsign(...CREATE, ...(await list('chainId: "a\\e[2J"')))).err).not.toContain('\u001b');
  });

  const split = ['keys', 'split', ...ALPHA, '--plaintext-shares', '--out', at('more')];
  const one = 'chainId: one, key: key.json, floor: "5", nodes: ["tcp://127.0.0.1:4"]';
  const many = (length: number) => Array.from({ length }, (_, i) => `chainId: c${i}, key: key.json, floor: "5"`);

  it.each([
    ['no floor', [one, 'chainId: two, key: key.json'], /entry of two[\s\S]*FLOOR_MISSING/],
    ['a missing key', [one, 'chainId: two, key: no.json, floor: "5"'], /entry of two[\s\S]*no.json/],
    ['a floor that is a number', ['chainId: two, key: key.json, floor: 850.000'], /a height in quotes/],
    ['a chain twice', [one, one], /one twice/],
    ['a chain of the cluster', [one, 'chainId: hub-4, key: key.json, floor: "5"'], /hub-4 already/],
    ['more chains than there is room for', many(255), /257 chains/],
  ])('writes nothing for a list with %s', async (_what, entries, problem) => {
    const { code, err } = await quorumsign(...split, ...(await list(...entries)));
    expect([code > 0, err]).toEqual([true, expect.stringMatching(problem)]);
    expect(await readdir(folder)).not.toContain('more');
  });

  it('splits many keys at once, and prints entries that the homes take', async () => {
    const two = 'chainId: two, key: key.json, neverSigned: true, nodes: ["tcp://127.0.0.1:5"]';
    const [, entries] = /under chains:\n\n([\s\S]*)\nread /.exec(await must(...split, ...(await list(one, two)))) ?? [];
    const file = at('c', 'alpha', 'quorumsign.yaml');
    await writeFile(file, (await readFile(file, 'utf8')).replace('chains:\n', `chains:\n${entries}`));
    await cp(at('more', 'alpha', 'shares'), at('c', 'alpha', 'shares'), { recursive: true });
    await must('config', 'check', ...ALPHA);
    const config = await loadConfig(at('c', 'alpha'));
    expect(config.chains.slice(0, 2)).toMatchObject([{ floor: 5n }, { floor: 0n }]);
    expect(await openFilesWarnings(config, 'Max open files  130  130  files')).toEqual([
      expect.stringContaining('138'),
    ]);
  });

  it('moves a whole Horcrux into one cluster, with the floor of each chain', async () => {
    const shards: string[] = [];
    const from = (number: number) => ['keys', 'import', '--from', 'horcrux', at(`horcrux-${number}`)];
    for (const number of [1, 2, 3]) {
      const old = await writeHorcruxHome(folder, number);
      await cp(join(old, `${CHAIN}_shard.json`), join(old, 'zone-2_shard.json'));
      await must(...from(number), '--public', '--out', at(`shard${number}`));
      shards.push('--shards', at(`shard${number}`));
    }
    const create = [...CREATE, ...shards, '--out', at('h')];
    expect((await quorumsign(...create, ...(await list(`chainId: ${CHAIN}`)))).err).toContain('--shards has zone-2');
    await must(...create, ...(await list(`chainId: ${CHAIN}`, 'chainId: zone-2')));
    const into = [...from(1), '--home', at('h', 'alpha'), '--plaintext-shares'];
    expect((await quorumsign(...into)).err).toMatch(/Import zone-2 alone first[\s\S]*no sign state/);
    expect(await readdir(at('h', 'alpha', 'shares'))).toEqual([`${CHAIN}.json`, 'zone-2.json']);
    await must(...into, '--chain-id', 'zone-2', '--floor', '900000');
    const last = BigInt(String(horcrux.state[`${CHAIN}_share_sign_state.json`]?.height));
    expect(JSON.parse(await must(...into, '-o', 'json')).chains).toMatchObject([
      { chainId: CHAIN, imported: true, floor: `${last + 1n}` },
      { chainId: 'zone-2', imported: false },
    ]);
    await must('config', 'check', '--home', at('h', 'alpha'));
    expect(await must('state', 'show', '--home', at('h', 'alpha'))).toMatch(/zone-2.*900000/);
  });
});

describe('a kms.yaml of cosmos/kms', () => {
  const YAML = `chains:
  - id: one
  - { id: two, state_file: two.json }
validators:
  - { chain_id: one, addr: "tcp://127.0.0.1:26659", identity_key: identity.json }
keys:
  - { chain_ids: [one], key_file: ../key.json }
  - { chain_ids: [two], backend: file, algorithm: ed25519, key_file: raw.key }
`;
  async function create(text: string, ...flags: string[]): ReturnType<typeof quorumsign> {
    await rm(at('from-kms'), { recursive: true, force: true });
    await mkdir(at('kms', 'state'), { recursive: true });
    const state = (height: string): string => JSON.stringify({ height, round: 0, step: 3 });
    const raw = JSON.parse(await readFile(at('key.json'), 'utf8')).priv_key.value;
    const files = {
      'kms.yaml': text,
      'raw.key': raw,
      'state/one.json': state('70'),
      'two.json': state('90'),
      'old.json': state('5'),
    };
    for (const [name, content] of Object.entries(files)) await writeFile(at('kms', name), content, { mode: 0o600 });
    await utimes(at('kms', 'old.json'), 0, 0);
    return await quorumsign(
      ...CREATE,
      '--chains',
      at('kms', 'kms.yaml'),
      '--plaintext-shares',
      '--out',
      at('from-kms'),
      ...flags,
    );
  }
  const home = at('from-kms', 'alpha');

  it('gives the keys with their seeds, the floors and the nodes', async () => {
    expect(await create(YAML)).toMatchObject({ code: 0 });
    const shown = async (what: string) => JSON.parse(await must(what, 'show', '-o', 'json', '--home', home));
    const key = { address: ADDRESS, waysOut: { cometbft: 'yes' } };
    expect(await shown('keys')).toMatchObject([key, key]);
    expect((await shown('state')).chains).toMatchObject([{ height: '70' }, { height: '90' }]);
    expect((await loadConfig(home)).chains.map(({ nodes }) => nodes.length)).toEqual([1, 0]);
  });

  it('needs no state of a chain that stands by', async () => {
    const made = await create(YAML.replace('two.json', 'none.json'), '--rpc', 'two=http://127.0.0.1:1');
    expect(made).toMatchObject({ code: 0 });
    expect((await loadConfig(home)).chains[1]?.standBy).toBe(true);
  });

  it.each([
    ['backend: file', 'backend: pkcs11, pin: "secret-pin"', 'is not in a file'],
    ['ed25519', 'secp256k1', 'is not ed25519'],
    ['[two]', '[three]', 'two has 0 keys'],
    ['[one]', '[one, two]', 'two has 2 keys'],
    ['two.json', 'none.json', 'The state of two is not at'],
    ['two.json', 'old.json', 'may be a stale copy'],
    ['- id: one', '- name: one', 'no configuration of cosmos/kms: chains.0.id'],
  ])('is refused if %s becomes %s', async (from, to, problem) => {
    const { code, err } = await create(YAML.replace(from, to));
    expect([code, err]).toEqual([2, expect.stringContaining(problem)]);
    expect(err).not.toContain('secret-pin');
  });
});
