import { statfs } from 'node:fs/promises';
import { afterAll, afterEach, describe, expect, it, vi } from 'vitest';

vi.mock('node:fs/promises', async (original) => {
  const fs = await original<typeof import('node:fs/promises')>();
  return { ...fs, statfs: vi.fn(fs.statfs) };
});
// Other test files of this worker may have loaded this module without the mock.
vi.resetModules();
// The next file in this worker must not get modules that hold the mock.
afterAll(() => void vi.resetModules());
const { fileSystemWarnings } = await import('../src/checks/check-file-system.js');
afterEach(() => vi.mocked(statfs).mockReset());

const [EXT4, NFS, SMB2] = [0xef53, 0x6969, 0xfe534d42];

describe('the file system of a home', () => {
  it.each<[string, Record<string, number>, string[]]>([
    ['a local disk', { '/h': EXT4, '/h/store': EXT4, '/h/shares': EXT4 }, []],
    ['a home without a store yet', { '/h': EXT4 }, []],
    ['NFS', { '/h': NFS, '/h/store': NFS, '/h/shares': NFS }, ['/h is on NFS']],
    ['a store that is a link to NFS', { '/h': EXT4, '/h/store': NFS }, ['/h/store is on NFS']],
    ['SMB', { '/h': SMB2 }, ['/h is on SMB']],
  ])('is warned of only if it is on the network: %s', async (_what, types, expected) => {
    const real = await statfs('/');
    vi.mocked(statfs).mockImplementation(async (path) => {
      const type = types[String(path)];
      if (type === undefined) throw new Error('ENOENT');
      return { ...real, type };
    });
    expect((await fileSystemWarnings('/h')).map((text) => text.split(',')[0])).toEqual(expected);
  });
});
