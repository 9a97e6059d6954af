import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterAll, expect, it, onTestFinished, vi } from 'vitest';

// What Node answers on a read-only mount. A real one would need root.
vi.mock('node:fs/promises', async (original) => ({
  ...(await original<object>()),
  mkdir: async (folder: string, { recursive = false }) => {
    if (recursive && existsSync(folder)) return;
    const code = !recursive && existsSync(dirname(folder)) ? 'EROFS' : 'ENOENT';
    throw Object.assign(new Error(code), { code });
  },
}));
// Other test files of this worker must not share modules with this one.
vi.resetModules();
afterAll(() => void vi.resetModules());
const { writePrivateFile } = await import('../../src/files/private-file.js');

it('a file in new folders on a read-only disk is not called missing', async () => {
  const disk = mkdtempSync(join(tmpdir(), 'quorumsign-read-only-'));
  onTestFinished(() => rmSync(disk, { recursive: true }));
  const file = join(disk, 'out', 'ca', 'key.pem');
  await expect(writePrivateFile(file, 'key')).rejects.toThrow(/KEY_FILE_UNUSABLE: .*\(EROFS\)/);
});
