import { createHash } from 'node:crypto';
import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { FORMATS } from '@quorumsign/base';
import { historyBegin } from '@quorumsign/home/history';
import { describe, expect, it } from 'vitest';
import { readHighestSigned } from '../../../daemon/src/redis/signed.js';
import { expectNewer, type Home, makeHome, rewrite } from './homes.js';

const { title } = FORMATS.event;
const REQUEST = { chain: 'main-1', height: '5', round: 0, step: 'prevote', node: 'n', ms: 1, bytes: '' };
const SIGNED = { kind: 'signed', ...REQUEST, signature: '' };
const NEWER = { version: FORMATS.event.version + 1, kind: 'signed-in-a-new-way' };
const fileOf = (home: Home, first = 1) => home.path('audit', `${String(first).padStart(12, '0')}.jsonl`);

function linesOf(events: readonly object[], first = 1): string[] {
  let after = '';
  return events.map((event, index) => {
    const line = JSON.stringify({ n: first + index, at: new Date().toISOString(), after, ...event });
    after = createHash('sha256').update(line).digest('hex').slice(0, 32);
    return line;
  });
}

async function homeWith(events: readonly object[], first = 1): Promise<Home> {
  const home = await makeHome();
  await mkdir(home.path('audit'), { mode: 0o700 });
  await writeFile(fileOf(home, first), `${linesOf(events, first).join('\n')}\n`, { mode: 0o600 });
  return home;
}

describe('history event', () => {
  it.each([
    ['audit verify', 2],
    ['history', 0],
    ['explain 5', 0],
    ['recover --floor 100 --yes', 2],
  ])('of a newer release is called that by %s', async (line, expected) => {
    // The second newer one would pass for a signature of this release.
    const home = await homeWith([SIGNED, NEWER, { ...SIGNED, node: 'misread', version: NEWER.version }]);
    const { code, said } = await home.command(line);
    expect(code, said).toBe(expected);
    expectNewer(said.replace('Nothing was changed', ''), title);
    expect(said.match(/NEWER_RELEASE/g)).toHaveLength(1);
    expect(said).not.toContain('misread');
  });

  it('of a newer release is kept by a start, which goes on with the chain of hashes', async () => {
    const home = await homeWith([NEWER, NEWER], 40);
    await expect(historyBegin(home.path('audit'))).rejects.toThrow('NEWER_RELEASE');
    const before = await readFile(fileOf(home, 40), 'utf8');
    expect(await home.command('start')).toMatchObject({ code: 0 });
    const after = await readFile(fileOf(home, 40), 'utf8');
    expect(after.slice(0, before.length)).toBe(before);
    expect(JSON.parse(after.split('\n')[2] ?? '')).toMatchObject({ n: 42, version: FORMATS.event.version });
    const { said } = await home.command('audit verify');
    expect(said.split('\n').filter((line) => !/NEWER_RELEASE|CHECK_FAILED|^$/.test(line))).toEqual([]);
  });

  it('is not hidden from audit verify by giving it a higher version', async () => {
    const home = await homeWith([SIGNED, SIGNED, SIGNED]);
    await rewrite(fileOf(home), (text) => text.replace('{"n":2,', '{"version":2,"n":2,'));
    expect((await home.command('audit verify')).said).toContain('entry 2 was changed');
  });

  it('without a version is read', async () => {
    const home = await homeWith([SIGNED, SIGNED]);
    expect((await home.command('audit verify')).said).toMatch(/^2 entries since .* none was changed/);
    expect((await home.command('history -o json')).said.trim().split('\n')).toHaveLength(2);
  });
});

describe('Redis event', () => {
  async function read(...events: object[]): Promise<{ heights: string[]; told: string[] }> {
    const values = linesOf(events).map((line) => `0000000000000000005.0000000000.1 ${line}`);
    // Only `hmget` is asked.
    const client = { run: (command: (redis: never) => unknown) => command({ hmget: async () => values } as never) };
    const wanted = events.map((_event, index) => ({ chain: `chain-${index}`, key: '' }));
    const told: string[] = [];
    const found = await readHighestSigned(client as never, 's', wanted, ({ message }) => told.push(message));
    return { heights: found.map(({ height }) => height), told };
  }

  it('of a newer release is called that, and the other chains still count', async () => {
    const { heights, told } = await read(SIGNED, { ...SIGNED, height: '6', version: NEWER.version });
    expect(heights).toEqual(['5']);
    expect(told).toEqual([expect.stringContaining('the last signature of chain-1 in Redis')]);
    expectNewer(told.join(), title);
  });

  it('without a version is read', async () => {
    expect(await read(SIGNED)).toEqual({ heights: ['5'], told: [] });
  });
});
