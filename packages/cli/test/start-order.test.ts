import { mkdtemp, rename, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { openStore } from '@quorumsign/home/store';
import { afterAll, describe, expect, it } from 'vitest';
import { run } from '../src/program.js';
import { testContext } from './context.js';
import { freePort, takePort } from './ports.js';

const folder = await mkdtemp(join(tmpdir(), 'quorumsign-order-'));
afterAll(() => rm(folder, { recursive: true }));

const home = join(folder, 'cluster', 'alpha');
const OPENING = 'opening the shares';

/** Starts with a wrong passphrase. If the start gets as far as the shares, the log says so. */
async function start(): Promise<string> {
  const context = testContext(folder);
  await run(['start', '--home', home, '--passphrase-file', join(folder, 'other')], context);
  return context.err;
}

describe('a start with encrypted shares', async () => {
  await writeFile(join(folder, 'pass'), 'correct horse battery\n');
  await writeFile(join(folder, 'other'), 'another passphrase\n');
  const [peer, http, node] = [await takePort(), await takePort(), await takePort()];
  const args = ['--chain-id', 'one', '--threshold', '2', '--never-signed', '--passphrase-file', join(folder, 'pass')];
  const cosigners = ['--cosigner', `alpha=127.0.0.1:${peer.port}`, '--cosigner', `beta=127.0.0.1:${await freePort()}`];
  const listens = ['--http', `alpha=127.0.0.1:${http.port}`, '--listen', `alpha=grpc://127.0.0.1:${node.port}`];
  const made = testContext(folder);
  const create = ['cluster', 'create', ...args, ...cosigners, ...listens, '--out', join(folder, 'cluster')];
  expect(await run(create, made), made.err).toBe(0);
  const certificate = join(home, 'tls', 'cert.pem');

  it('opens them only after it has checked certificates, store and ports, in this order', async () => {
    const store = await openStore(join(home, 'store'), { cluster: 'one', cosigner: 'alpha' });
    await rename(certificate, `${certificate}.away`);
    const steps: [RegExp, () => unknown][] = [
      [/cert\.pem/, () => rename(`${certificate}.away`, certificate)],
      [/STORE_LOCKED/, () => store.close()],
      [/LISTEN: .*check peer\.listen/, () => peer.server.close()],
      [new RegExp(`LISTEN_FAILED: cannot listen on 127.0.0.1:${http.port}`), () => http.server.close()],
      [new RegExp(`LISTEN_FAILED: cannot listen on 127.0.0.1:${node.port}`), () => node.server.close()],
    ];
    for (const [problem, mend] of steps) {
      const said = await start();
      expect(said).toMatch(problem);
      expect(said).not.toContain(OPENING);
      await mend();
    }
    const last = await start();
    expect(last).toContain(OPENING);
    expect(last).toMatch(/KEY_FILE_LOCKED/);
  });

  it('releases the store if it fails', async () => {
    expect(await start()).toMatch(/KEY_FILE_LOCKED/);
    const store = await openStore(join(home, 'store'), { cluster: 'one', cosigner: 'alpha' });
    await store.close();
  });
});
