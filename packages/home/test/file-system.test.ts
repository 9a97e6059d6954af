import { mkdir, mkdtemp, readdir, rm, statfs } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, describe, expect, it, onTestFinished, vi } from 'vitest';

vi.mock('node:fs/promises', async (original) => {
  const fs = await original<typeof import('node:fs/promises')>();
  return { ...fs, statfs: vi.fn(fs.statfs) };
});
// Other test files of this worker may have loaded this module without the mock.
vi.resetModules();
// The next file in this worker must not get modules that hold the mock.
afterAll(() => void vi.resetModules());
const { assertPlaceForHomes, fileSystemFault } = await import('../src/checks/file-system.js');
const { createHomeStore, replaceHomeStore } = await import('../src/state/offline-store.js');
const { storeDelivery } = await import('../../daemon/src/apply/delivery.js');
afterEach(() => vi.mocked(statfs).mockReset());

const [EXT4, NFS, SMB2, CEPH, TMPFS, RAMFS] = [0xef53, 0x6969, 0xfe534d42, 0xc36400, 0x1021994, 0x858458f6];
const OWNER = { cluster: 'one', cosigner: 'alpha' };

/** Every other path does not exist. */
async function mount(types: Record<string, number>): Promise<void> {
  const real = await statfs('/');
  vi.mocked(statfs).mockImplementation(async (path) => {
    const type = types[String(path)];
    if (type === undefined) throw new Error('ENOENT');
    return { ...real, type };
  });
}

async function emptyHome(): Promise<string> {
  const home = await mkdtemp(join(tmpdir(), 'quorumsign-fs-'));
  onTestFinished(() => rm(home, { recursive: true }));
  return home;
}

describe('the file system of a home', () => {
  it.each<[string, Record<string, number>, string | undefined]>([
    ['a local disk', { '/h': EXT4, '/h/store': EXT4, '/h/shares': EXT4 }, undefined],
    ['a home without a store yet', { '/h': EXT4 }, undefined],
    ['NFS', { '/h': NFS, '/h/store': NFS, '/h/shares': NFS }, '/h is on NFS'],
    ['a store that is a link to NFS', { '/h': EXT4, '/h/store': NFS }, '/h/store is on NFS'],
    ['SMB', { '/h': SMB2 }, '/h is on SMB'],
    ['a tmpfs', { '/h': TMPFS }, '/h is on tmpfs'],
    ['shares that cannot be written, as in a Secret', { '/h': EXT4, '/h/shares': TMPFS }, undefined],
  ])('is a fault only on the network or in memory: %s', async (_what, types, expected) => {
    await mount(types);
    expect((await fileSystemFault('/h'))?.split(',')[0]).toBe(expected);
  });

  it('shares in memory that can be written are a fault', async () => {
    const home = await emptyHome();
    await mkdir(join(home, 'shares'));
    await mount({ [home]: EXT4, [join(home, 'shares')]: TMPFS });
    expect(await fileSystemFault(home)).toContain('shares is on tmpfs');
  });

  it.each([NFS, SMB2, CEPH, TMPFS, RAMFS])('no store and no key is made in memory or on NFS: type %i', async (type) => {
    const home = await emptyHome();
    await mount({ [home]: type });
    const refused = /REFUSED: .* is on .*local disk/;
    await expect(createHomeStore(home, OWNER, [])).rejects.toThrow(refused);
    await expect(replaceHomeStore(home, OWNER, async () => [])).rejects.toThrow(refused);
    await expect(storeDelivery(home, { epoch: { number: 1, name: '' }, keys: [], home: {} })).rejects.toThrow(refused);
    await expect(assertPlaceForHomes(join(home, 'not', 'yet'), { hasNewKey: true })).rejects.toThrow(refused);
    expect(await readdir(home)).toEqual([]);
  });

  it('homes that are to be copied may lie in memory, but not on the network', async () => {
    await mount({ '/memory': TMPFS, '/server': NFS });
    await assertPlaceForHomes('/memory/out', { hasNewKey: false });
    await expect(assertPlaceForHomes('/server/out', { hasNewKey: false })).rejects.toThrow('is on NFS');
  });

  it('a store on a volume is made beside mounted shares', async () => {
    const home = await emptyHome();
    await mount({ [home]: EXT4, [join(home, 'shares')]: TMPFS });
    await createHomeStore(home, OWNER, []);
    expect(await readdir(home)).toContain('store');
  });
});
