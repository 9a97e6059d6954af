// The scripts for a credential, beside a mock of systemd-creds. `node test/apply/apply.mjs --only rented` has the real one.

import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { CREDENTIAL_STATE, SECRET_SCRIPTS } from '../../src/cluster-file/machines/secret-scripts.js';

const CREDENTIAL = 'etc/credstore.encrypted/quorumsign.passphrase';
const IN_USE = 'run/credentials/quorumsign.service/passphrase';
const TPM = 'dev/tpmrm0';

/** As without the firmware's support, it takes the TPM only if it is told to. Its base64 has line breaks. */
const MOCK = `#!/bin/sh
for last; do :; done
if [ "$1" = encrypt ]; then
  key=Whxqht+dQJax1aZeCGLxmg==
  case "$* $TSS" in
    *--with-key=host+tpm2*works) key=k6iUCUh0RJCQyvL8k8q1Uw== ;;
    *--with-key=host+tpm2*missing) echo 'TPM2 support is not installed.' >&2; exit 1 ;;
  esac
  { echo $key | base64 -d; cat; } | base64 >"$last"
else
  for each; do [ ! -f "$each" ] || file=$each; done
  grep -qs '^[Wk]' "$file" || exit 1
  base64 -d "$file" | tail -c +17 | case $* in *transcode*) base64 -w79 ;; *) cat ;; esac
fi`;

describe.skipIf(process.platform !== 'linux')('a credential', () => {
  let root: string;
  beforeEach(() => {
    root = mkdtempSync(join(tmpdir(), 'quorumsign-credential-'));
    put('bin/systemd-creds', MOCK);
    put('bin/systemctl', `#!/bin/sh\necho LoadCredentialEncrypted=passphrase:${join(root, CREDENTIAL)}`);
    // The real one would write out all that other tests have on this disk.
    put('bin/sync', '#!/bin/sh');
  });
  afterEach(() => rmSync(root, { recursive: true }));

  function put(path: string, text: string): void {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    writeFileSync(join(root, path), text, { mode: 0o700 });
  }
  function run(
    script: string,
    tss = 'works',
    args = ['cat'],
  ): { status: number | null; stdout: string; stderr: string } {
    const moved = script.replace(/\/(etc|run|var|dev(?=\/tpm))\//g, `${root}/$1/`);
    const env = { PATH: `${root}/bin:/usr/bin:/bin`, TSS: tss };
    return spawnSync('sh', ['-ec', moved, 'test', ...args], { env, encoding: 'utf8' });
  }
  const state = (): string => run(`${CREDENTIAL_STATE}; credential`).stdout.trim();
  const opened = (): string => run(`systemd-creds decrypt /${CREDENTIAL} -`).stdout;

  it('uses a TPM that systemd would leave out, and says which key it has', () => {
    const { stdout: passphrase } = run(SECRET_SCRIPTS.secret);
    expect([state(), passphrase.length]).toEqual(['no-tpm', 33]);
    put(TPM, '');
    expect(state()).toBe('tpm-unused');
    expect(run(SECRET_SCRIPTS.reseal)).toMatchObject({ status: 0 });
    expect([state(), opened()]).toEqual(['opens', passphrase]);
  });

  it.each(['missing', 'silent'])('a credential that leaves the TPM unused is refused: its library is %s', (tss) => {
    put(TPM, '');
    const refusal = { status: 1, stdout: '', stderr: expect.stringContaining('Install tpm2-tools') };
    expect(run(SECRET_SCRIPTS.secret, tss)).toMatchObject(refusal);
    expect(readdirSync(dirname(join(root, CREDENTIAL)))).toEqual([]);
    rmSync(join(root, TPM));
    run(SECRET_SCRIPTS.secret);
    const before = readFileSync(join(root, CREDENTIAL), 'utf8');
    put(TPM, '');
    expect(run(SECRET_SCRIPTS.reseal, tss)).toMatchObject(refusal);
    expect(readFileSync(join(root, CREDENTIAL), 'utf8')).toBe(before);
  });

  it.each([
    ['succeeds', 'echo new >"$0"', 'new', 'stop start'],
    ['refuses', 'false', 'old', 'stop start'],
    ['fails halfway', 'echo new >"$0"; false', 'none', 'stop'],
  ])('it always fits the home, or counts as lost: the change of the home key %s', (_what, change, kept, calls) => {
    const homeKey = 'var/lib/quorumsign/shares/home.key';
    put(homeKey, 'old');
    const old = run(SECRET_SCRIPTS.secret).stdout;
    const next = run(SECRET_SCRIPTS['new-secret'], 'works', [join(root, 'next.json'), 'cat']).stdout;
    expect([opened(), next.length, next === old]).toEqual([old, 33, false]);
    put('bin/systemctl', `#!/bin/sh\necho "$1" >>${root}/calls`);
    const check = `[ ! -e ${join(root, CREDENTIAL)} ] || exit 9; ${change}`;
    const { status } = run(SECRET_SCRIPTS['use-secret'], 'works', ['start', 'sh', '-c', check, join(root, homeKey)]);
    expect([status, opened()]).toEqual([kept === 'new' ? 0 : 1, { new: next, old, none: '' }[kept]]);
    expect(readFileSync(join(root, 'calls'), 'utf8').trim().split('\n').join(' ')).toBe(calls);
  });

  it('is not replaced if the service reads another file', () => {
    put('bin/systemctl', '#!/bin/sh\necho ExecStart=quorumsign start --passphrase-file /pass');
    expect(run(SECRET_SCRIPTS['new-secret'])).toMatchObject({ status: 1, stderr: expect.stringContaining('yourself') });
  });

  it.each([57, 58, 64, 1000])('a long passphrase is rescued: %i bytes', (length) => {
    const passphrase = 'a'.repeat(length);
    put(CREDENTIAL, 'locked');
    put(IN_USE, passphrase);
    expect(state()).toBe('only-in-use');
    expect(run(SECRET_SCRIPTS.reseal)).toMatchObject({ status: 0, stderr: '' });
    expect([opened(), readFileSync(join(root, `${CREDENTIAL}.old`), 'utf8')]).toEqual([passphrase, 'locked']);
  });
});
