/** Runs the built command against a server that answers as a node and two cosigners do. */

import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, it, onTestFinished } from 'vitest';

const program = fileURLToPath(new URL('../../bin/quorumsign-chaos.js', import.meta.url));
const OURS = 'A'.repeat(40);
const CONTROL = 'C'.repeat(40);
const NAMES = ['alpha', 'beta'];

/** A cosigner is down while the folder has a file of its name. @returns the address */
async function serve(folder: string): Promise<string> {
  let height = 10;
  const vote = { block_id_flag: 2, validator_address: OURS, timestamp: '2026-01-02T03:04:05Z' };
  const ofNode = () => ({
    sync_info: { latest_block_height: height++, catching_up: false },
    signed_header: { commit: { round: 0, signatures: [vote, { ...vote, validator_address: CONTROL }] } },
    block: { evidence: { evidence: [] } },
  });
  const ofCosigner = (cosigner: string) => ({
    cosigner,
    ready: !readdirSync(folder).includes(cosigner),
    role: cosigner === 'alpha' ? 'leader' : 'follower',
    term: 1 + readdirSync(folder).length,
    threshold: 2,
    peers: NAMES.filter((name) => name !== cosigner).map((name) => ({ name, connected: true })),
    chains: [{ address: OURS, nodes: [{ connected: cosigner === 'beta' }] }],
  });
  const server = createServer(({ url = '' }, response) => {
    const name = NAMES.find((each) => url.includes(each));
    response.end(JSON.stringify(name === undefined ? { result: ofNode() } : ofCosigner(name)));
  }).listen(0, '127.0.0.1');
  onTestFinished(() => {
    server.close().closeAllConnections();
    rmSync(folder, { recursive: true });
  });
  await once(server, 'listening');
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

async function chaos(
  flags: string[],
  names = NAMES,
  heals = true,
): Promise<{ code: unknown; output: string; files: string[] }> {
  const cwd = mkdtempSync(join(tmpdir(), 'quorumsign-chaos-'));
  const url = await serve(cwd);
  const args = [
    ...['--rpc', url, '--validator', OURS, '--rounds', '1'],
    ...['--strike', 'touch {name}'],
    ...(heals ? ['--heal', 'mv {name} {name}.healed'] : []),
    ...names.flatMap((name) => ['--cosigner', `${name}=${url}/${name}`]),
  ];
  return new Promise((resolve) => {
    execFile(process.execPath, [program, ...args, ...flags], { cwd }, (error, stdout, stderr) =>
      resolve({ code: error?.code ?? 0, output: stdout + stderr, files: readdirSync(cwd).sort() }),
    );
  });
}

const failure = (words: string, files: string[]) => ({ code: 1, output: expect.stringContaining(words), files });

it('strikes and heals the leader, and succeeds if no block is missed', async () => {
  expect(await chaos([])).toMatchObject({ code: 0, files: ['alpha.healed'] });
});

it('heals when it is interrupted, also twice', async () => {
  const heal = 'kill -INT $PPID; mv {name} {name}.healed';
  const ended = await chaos(['--strike', 'touch {name}; kill -INT $PPID', '--heal', heal, '--for', '600']);
  expect(ended).toEqual(failure('ended by SIGINT', ['alpha.healed']));
});

it('heals all if the strike of one fails', async () => {
  const ended = await chaos(['--whom', 'all', '--strike', 'touch {name}; [ {name} = beta ]']);
  expect(ended).toEqual(failure('ended with 1', ['alpha.healed', 'beta.healed']));
});

it('ends a strike that takes too long, and warns that it may still take effect', async () => {
  const { output } = await chaos(['--strike', 'sleep 600; touch {name}', '--wait', '1']);
  expect(output).toContain('may still take effect');
});

it('names the cosigner that it leaves struck, if there is no command to heal it', async () => {
  expect((await chaos(['--wait', '1'], NAMES, false)).output).toContain('MAY STILL BE ON: see to alpha');
});

it('says so if it cannot heal', async () => {
  expect(await chaos(['--heal', 'false'])).toEqual(failure('THE FAULT IS NOT UNDONE', ['alpha']));
});

it('fails if the strike hits nothing', async () => {
  expect(await chaos(['--strike', 'true', '--heal', 'true'])).toEqual(failure('does --strike hit anything?', []));
});

it('strikes nobody if a cosigner is not named', async () => {
  expect(await chaos([], ['alpha'])).toEqual(failure('expected one for beta too', []));
});

it('strikes nobody if the cluster signs for another validator', async () => {
  expect(await chaos(['--validator', 'B'.repeat(40)])).toEqual(failure(`--validator: expected ${OURS}`, []));
});

it('an interrupted run heals its fault', async () => {
  const commands = ['--strike', 'touch {name}; kill -INT $PPID', '--heal', 'mv {name} {name}.{fault}'];
  const ended = await chaos(['--scenario', 'hung-disk-serving', ...commands]);
  expect(ended).toEqual(failure('ended by SIGINT', ['beta.hung-disk']));
});

it("tells the victim's roles, and what a lasting fault has cost", async () => {
  const { code, output } = await chaos(['--scenario', 'slow-disk-leader', '--for', '0', '--control', CONTROL]);
  expect(output).toMatch(/alpha leads, and serves no node.*0 missed at the onset.*the control missed 0/s);
  expect(code).toBe(0);
});

it('does not pass with a control that never votes', async () => {
  expect(await chaos(['--control', 'D'.repeat(40)])).toEqual(failure('!! SKIPPED', ['alpha.healed']));
});

it.each([
  [['--control', OURS], 'another validator'],
  [['--scenario', 'flu'], 'a name from --list'],
  [['--scenario', 'hung-disk-leader', '--whom', 'all'], 'leave --whom out'],
  [['--scenario', 'hung-disk-leader'], 'needs --heal'],
])('refuses %j', async (flags, words) => {
  expect(await chaos(flags, NAMES, false)).toEqual({ ...failure(words, []), code: 2 });
});
