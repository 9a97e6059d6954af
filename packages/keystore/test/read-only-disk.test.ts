import { existsSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { expect, it, vi } from 'vitest';
import { writePrivateFile } from '../src/index.js';

// What Node answers on a read-only mount. A real one would need root.
vi.mock('node:fs/promises', async (original) => ({
  ...(await original<object>()),
  mkdir: async (folder: string, { recursive = false }) => {
    if (recursive && existsSync(folder)) return;
    const code = !recursive && existsSync(dirname(folder)) ? 'EROFS' : 'ENOENT';
    throw Object.assign(new Error(code), { code });
  },
}));

it('a file in new folders on a read-only disk is not called missing', async () => {
  const file = join(tmpdir(), 'quorumsign-never-made', 'ca', 'key.pem');
  await expect(writePrivateFile(file, 'key')).rejects.toThrow(/KEY_FILE_UNUSABLE: .*\(EROFS\)/);
});
