import { mkdtemp, readFile, rm, stat, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Problem } from '@quorumsign/base';
import { afterAll, describe, expect, it } from 'vitest';
import { parseConfig, run } from '../src/index.js';
import { testContext } from './context.js';
import { overridden } from './flags.js';
import { KEY } from './validator-key.js';

const folder = await mkdtemp(join(tmpdir(), 'quorumsign-cli-'));
afterAll(() => rm(folder, { recursive: true }));
let count = 0;

const context = () => testContext(folder);

const CREATE = ['cluster', 'create', '--chain-id', 'chain-1', '--threshold', '2', '--plaintext-shares'];
const THREE = ['alpha', 'beta', 'gamma'].flatMap((name, at) => ['--cosigner', `${name}=127.0.0.1:${7070 + at}`]);

async function create(...args: string[]) {
  const out = join(folder, `cluster-${count++}`);
  const used = context();
  const code = await run(overridden([...CREATE, ...THREE, '--out', out], args, '--threshold'), used);
  return { out, code, used };
}

describe('cluster create', () => {
  it('writes a complete home for each cosigner, only for its owner, and config check accepts it', async () => {
    const { out, code } = await create('--node', 'tcp://127.0.0.1:26659');
    expect(code).toBe(0);
    for (const name of ['alpha', 'beta', 'gamma']) {
      const home = join(out, name);
      expect((await stat(home)).mode & 0o777).toBe(0o700);
      for (const file of ['quorumsign.yaml', 'tls/key.pem', 'tls/node-identity.key', 'shares/chain-1.share']) {
        expect((await stat(join(home, file))).mode & 0o777, file).toBe(0o600);
      }
      const used = context();
      expect(await run(['config', 'check', '--home', home], used), used.out + used.err).toBe(0);
    }
    expect(await readFile(join(out, 'README.txt'), 'utf8')).toContain('Keep ca/ offline');
  });

  it('splits an existing key, keeps its floor, and shows both', async () => {
    const key = join(folder, 'key.json');
    await writeFile(key, JSON.stringify(KEY), { mode: 0o600 });
    const { out, code } = await create('--key', key, '--floor', '1000');
    expect(code).toBe(0);
    const used = context();
    expect(await run(['keys', 'show', '-o', 'json', '--home', join(out, 'beta')], used)).toBe(0);
    expect(JSON.parse(used.out)[0]).toMatchObject({
      address: KEY.address,
      publicKey: KEY.pub_key.value,
      identifier: 2,
    });
    const state = context();
    expect(await run(['state', 'show', '-o', 'json', '--home', join(out, 'beta')], state)).toBe(0);
    expect(JSON.parse(state.out).chains).toEqual([
      { chainId: 'chain-1', height: '1000', round: 2 ** 31 - 1, step: 'precommit' },
    ]);
  });

  it('encrypts the shares with a passphrase from a file', async () => {
    const pass = join(folder, 'pass');
    await writeFile(pass, 'correct horse battery\n');
    const out = join(folder, 'encrypted');
    const args = CREATE.filter((each) => each !== '--plaintext-shares');
    expect(await run([...args, ...THREE, '--passphrase-file', pass, '--out', out], context())).toBe(0);
    expect(await readFile(join(out, 'alpha/shares/chain-1.age'), 'utf8')).toMatch(/^age-encryption.org/);
  });

  const key = join(folder, 'existing.json');
  const refusals: [string, string[], number, RegExp][] = [
    ['half of the cosigners', ['--threshold', '1'], 2, /threshold/],
    ['more than all cosigners', ['--threshold', '4'], 2, /threshold/],
    ['a threshold that is no number', ['--threshold', 'two'], 2, /whole number/],
    ['an existing key without a floor', ['--key', key], 3, /FLOOR_MISSING/],
    ['two floors', ['--floor', '5', '--never-signed'], 2, /one of --state, --floor and --never-signed/],
    ['a floor of nothing', ['--floor', '0'], 2, /height from 1/],
    ['a node over noise', ['--node', 'noise://x@127.0.0.1:1'], 2, /noise/],
    ['a node of a stranger', ['--node', 'delta=tcp://127.0.0.1:1'], 2, /delta/],
    ['two cosigners of one name', ['--cosigner', 'alpha=127.0.0.1:9'], 2, /alpha is given twice/],
    [
      'a key file that is not there',
      ['--key', join(folder, 'none.json'), '--never-signed'],
      2,
      /KEY_FILE_MISSING: .*none\.json: no such file; check the path$/m,
    ],
    [
      'a state file that is not there',
      ['--key', key, '--state', join(folder, 'none.json')],
      2,
      /none\.json: no such file; check the path, or give a height/m,
    ],
    [
      'ports of status pages beyond the last one',
      ['--http', '127.0.0.1:65534'],
      2,
      /USAGE: --http: the ports from 65534 on are not enough for 3 cosigners on one host; give a lower one, or one for each: --http NAME=HOST:PORT$/m,
    ],
    ...['tcp://0.0.0.0:26659', 'beta=tcp://[::]:26659', 'tcp://[0:0::0]:26659'].map(
      (node): [string, string[], number, RegExp] => [
        `a node at ${node}, where one can only listen`,
        ['--node', node],
        2,
        /USAGE: --node: .* cannot be dialled: .*; give the node's own host name or address/,
      ],
    ),
    [
      'a cosigner where one can only listen',
      ['--cosigner', 'delta=0.0.0.0:7079'],
      2,
      /--cosigner delta: 0\.0\.0\.0 cannot be dialled/,
    ],
    ['an unknown flag', ['--treshold', '2'], 2, /unknown option/],
  ];
  for (const [name, args, expected, message] of refusals) {
    it(`refuses ${name} with exit ${expected}, and writes nothing`, async () => {
      await writeFile(key, JSON.stringify(KEY), { mode: 0o600 });
      const { out, code, used } = await create(...args);
      expect(used.err).toMatch(message);
      expect(code).toBe(expected);
      await expect(stat(out)).rejects.toThrow(/ENOENT/);
    });
  }

  it('uses the last port if that is enough, and does not count a cosigner with its own port', async () => {
    expect((await create('--http', '127.0.0.1:65533')).code).toBe(0);
    expect((await create('--http', '127.0.0.1:65534', '--http', 'gamma=127.0.0.1:7080')).code).toBe(0);
  });

  const stateFile = join(folder, 'state.json');
  const floors: [string, string[], object | null, string][] = [
    [
      'a height',
      ['--floor', '1000'],
      { height: '1000', round: 2 ** 31 - 1, step: 'precommit' },
      'height 1000, all rounds: nothing at or below is ever signed',
    ],
    [
      'the state of the old signer, without sign bytes',
      ['--state', stateFile],
      { height: '9007199254740993', round: 2 ** 31 - 1, step: 'precommit' },
      'height 9007199254740993, all rounds: nothing at or below is ever signed',
    ],
    ['none', ['--never-signed'], null, 'none: this key has never signed'],
  ];
  it.each(floors)('reports the floor in text, JSON and README.txt: %s', async (_name, args, json, text) => {
    await writeFile(key, JSON.stringify(KEY), { mode: 0o600 });
    await writeFile(stateFile, JSON.stringify({ height: '9007199254740993', round: 2, step: 2 }));
    const { out, code, used } = await create('--key', key, ...args);
    expect(code).toBe(0);
    expect(used.out).toContain(`\nfloor      ${text}\n`);
    expect(await readFile(join(out, 'README.txt'), 'utf8')).toContain(`\nFloor ${text}\n`);
    const inJson = await create('--key', key, ...args, '-o', 'json');
    expect(JSON.parse(inJson.used.out).floor).toEqual(json);
  });

  it('never overwrites', async () => {
    const { out } = await create();
    const used = context();
    expect(await run([...CREATE, ...THREE, '--out', out], used)).toBe(2);
    expect(used.err).toMatch(/WOULD_OVERWRITE/);
  });

  it('refuses to store unencrypted shares without --plaintext-shares', async () => {
    const used = context();
    const args = CREATE.filter((each) => each !== '--plaintext-shares');
    expect(await run([...args, ...THREE, '--out', join(folder, 'clear')], used)).toBe(2);
    expect(used.err).toMatch(/--plaintext-shares/);
  });
});

describe('the configuration', async () => {
  const { out } = await create('--node', 'tcp://127.0.0.1:26659');
  const file = join(out, 'alpha', 'quorumsign.yaml');
  const good = await readFile(file, 'utf8');

  const refusals: [string, (text: string) => string, RegExp][] = [
    [
      'a node where one can only listen',
      (text) => text.replace('tcp://127.0.0.1:26659', 'tcp://0.0.0.0:26659'),
      /chains\.0\.nodes\.0\.address: 0\.0\.0\.0 cannot be dialled/,
    ],
    [
      'a cosigner where one can only listen',
      (text) => text.replace('address: "127.0.0.1:7071"', 'address: "[::]:7071"'),
      /cosigners\.1\.address: :: cannot be dialled/,
    ],
    ['an unknown key', (text) => `${text}\nsignin: { deadline: 1s }\n`, /signin/],
    ['a threshold of half', (text) => text.replace(/^threshold: 2/m, 'threshold: 1'), /threshold/],
    ['a cosigner that is not listed', (text) => text.replace(/^cosigner: .*/m, 'cosigner: delta'), /delta/],
    [
      'a duration without a unit',
      (text) => text.replace(/heartbeat: \d+ms/, 'heartbeat: 50'),
      /heartbeat|duration|unit/,
    ],
    ['something other than YAML', () => 'a: [', /line|expected/i],
  ];
  for (const [name, spoil, message] of refusals) {
    it(`is refused with ${name}`, () => {
      const spoilt = spoil(good);
      expect(spoilt).not.toBe(good);
      expect(() => parseConfig(spoilt, file)).toThrow(message);
    });
  }

  /** The configuration must be refused with a place in the file, or keep its rules. */
  const judge = (text: string) => {
    try {
      const { cosigner, cosigners, threshold } = parseConfig(text, file);
      expect(2 * threshold).toBeGreaterThan(cosigners.length);
      expect(cosigners.map(({ name }) => name)).toContain(cosigner);
      return 'read';
    } catch (error) {
      if (!(error instanceof Problem)) throw error;
      expect(error.message).toContain(file);
      return 'refused';
    }
  };

  it('is refused or read, and never crashes, if the text is cut anywhere', () => {
    const found = new Set<string>();
    for (let length = 0; length < good.length; length += 5) found.add(judge(good.slice(0, length)));
    expect(found).toEqual(new Set(['read', 'refused']));
  });

  it('is refused or read, and never crashes, with one bit of any byte flipped', () => {
    const bytes = Buffer.from(good);
    const found = new Set<string>();
    for (let at = 0; at < bytes.length; at++) {
      const flipped = Buffer.from(bytes);
      flipped.writeUInt8(flipped.readUInt8(at) ^ (1 << ((at * 3) % 8)), at);
      // `text-file.ts` reads the file in the same way. Bytes that are not UTF-8 become the
      // replacement character.
      found.add(judge(flipped.toString('utf8')));
    }
    expect(found).toEqual(new Set(['read', 'refused']));
  });
});

describe('commands that need a running cosigner', () => {
  it('exit 4 when there is none', async () => {
    const { out } = await create();
    for (const args of [['status'], ['leader', 'show'], ['leader', 'transfer']]) {
      const used = context();
      expect(await run([...args, '--home', join(out, 'alpha')], used)).toBe(4);
      expect(used.err).toMatch(/ADMIN_UNREACHABLE/);
    }
  });
});

describe('mistakes of beginners', () => {
  it('the folder that cluster create made, instead of a home in it: names the homes', async () => {
    const { out } = await create();
    const used = context();
    expect(await run(['config', 'check', '--home', out], used)).toBe(2);
    const homes = ['alpha', 'beta', 'gamma'].map((name) => `--home ${join(out, name)}`).join(', ');
    expect(used.err).toContain(`FILE: ${join(out, 'quorumsign.yaml')}: ${out} is no home of a cosigner`);
    expect(used.err).toContain(`use one of the homes in it: ${homes} (--home DIR or QUORUMSIGN_HOME)`);
  });

  it('the same folder, for commands that read no configuration: names the homes, and does not suggest a new store', async () => {
    const { out } = await create();
    for (const args of [['state', 'show'], ['status'], ['leader', 'show'], ['leader', 'transfer']]) {
      const used = context();
      expect(await run([...args, '--home', out], used), args.join(' ')).toBe(2);
      expect(used.err).toContain(`FILE: ${join(out, 'quorumsign.yaml')}: ${out} is no home of a cosigner`);
      expect(used.err).toContain(`use one of the homes in it: --home ${join(out, 'alpha')}`);
    }
  });

  it('an error in quorumsign.yaml: state show still reads the store', async () => {
    const { out } = await create('--floor', '5');
    await writeFile(join(out, 'alpha', 'quorumsign.yaml'), 'a: [');
    const used = context();
    expect(await run(['state', 'show', '--home', join(out, 'alpha')], used)).toBe(0);
    expect(used.out).toContain('chain-1  height 5, all rounds');
  });

  it('no home at all: says what a home is, and how to give it', async () => {
    const used = context();
    expect(await run(['keys', 'show'], used)).toBe(2);
    expect(used.err).toMatch(/it has no quorumsign\.yaml; give a directory that cluster create made for one cosigner/);
  });

  it('encrypted shares and no terminal: names all sources of a passphrase', async () => {
    const pass = join(folder, 'first-day-pass');
    await writeFile(pass, 'correct horse battery\n');
    const out = join(folder, 'first-day');
    const args = CREATE.filter((each) => each !== '--plaintext-shares');
    expect(await run([...args, ...THREE, '--passphrase-file', pass, '--out', out], context())).toBe(0);
    const used = context();
    expect(await run(['start', '--home', join(out, 'alpha')], used)).toBe(2);
    expect(used.err).toMatch(
      /give --passphrase-file FILE or systemd's credential "passphrase", set keys.passphraseCommand, or run this at a terminal/,
    );
  });

  it.each([
    ['', 'the file is empty; write the passphrase into it'],
    ['one\ntwo\n', 'give a passphrase on one line; this one has several lines'],
  ])('a passphrase file with the content %j', async (text, message) => {
    const { out } = await create();
    const pass = join(folder, 'odd-pass');
    await writeFile(pass, text);
    await writeFile(join(out, 'alpha', 'shares', 'chain-1.age'), '');
    await rm(join(out, 'alpha', 'shares', 'chain-1.share'));
    const used = context();
    expect(await run(['start', '--home', join(out, 'alpha'), '--passphrase-file', pass], used)).toBe(2);
    expect(used.err).toContain(message);
  });

  it.each([
    [['kyes'], /Did you mean keys\?\)\nsee quorumsign --help/],
    [['certs', 'issue', '--fro', 'x'], /Did you mean --for\?\)\nsee quorumsign certs issue --help/],
  ])('a mistyped word %j: suggests the nearest one, and says how to list all', async (args, message) => {
    const used = context();
    expect(await run(args, used)).toBe(2);
    expect(used.err).toMatch(message);
  });
});

describe('README.txt', () => {
  it('names an address that a browser can open if the status page listens on all addresses', async () => {
    const { out } = await create('--http', 'alpha=0.0.0.0:7090');
    expect(await readFile(join(out, 'README.txt'), 'utf8')).toContain('(status page: http://127.0.0.1:7090)');
  });
});

describe('README.txt for an imported key', () => {
  it('says to stop the old signer before the first start, and to destroy its key afterwards', async () => {
    const file = join(folder, 'readme-key.json');
    await writeFile(file, JSON.stringify(KEY), { mode: 0o600 });
    const { out } = await create('--key', file, '--floor', '7');
    const text = await readFile(join(out, 'README.txt'), 'utf8');
    const places = [
      '\n2. Back up each home with quorumsign backup',
      '\n4. Before the first start',
      '\n5. On each machine',
      '\n6. ',
      '\n7. When the cluster signs, DESTROY',
    ];
    const found = places.map((each) => text.indexOf(each));
    expect(found.every((at) => at > 0)).toBe(true);
    expect(found).toEqual([...found].sort((a, b) => a - b));
    expect(text).toContain('NEVER restore store/');
    expect(text).toContain('If it has signed since the floor above was taken from it, add a higher one');
  });
});
