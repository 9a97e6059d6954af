// A person on call has a clone of the file and an ssh key of her own. beta's login goes through sudo.

import { deepEqual, doesNotMatch, equal, match, notEqual } from 'node:assert/strict';
import { execFileSync, spawnSync } from 'node:child_process';
import { cpSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { ProcessChannel } from '../../packages/cli/dist/cluster-file/machines/channel.js';
import { TABLE } from '../../packages/cli/dist/command-table/table.js';
import { until } from './hosts.mjs';
import { Operator } from './operator.mjs';

const LOGINS = ['root@alpha', 'admin@beta'];
const REFUSAL = /may only look, and pause a chain/;

export async function onCall({ net, hosts, operator, state }) {
  const [key, sshConfig] = [join(state, 'carol'), join(state, 'carol.config')];
  execFileSync('ssh-keygen', ['-q', '-t', 'ed25519', '-N', '', '-f', key]);
  writeFileSync(sshConfig, readFileSync(hosts.sshConfig, 'utf8').replace(join(state, 'operator'), key));
  const ssh = (args, input = '') => spawnSync('ssh', ['-F', sshConfig, ...args], { input, encoding: 'utf8' });
  hosts.shell('alpha', 'mkdir -p .ssh; printf "# a line without an end" >.ssh/authorized_keys');
  operator.edit((file) =>
    Object.assign(file, { onCall: [{ name: 'carol', key: readFileSync(`${key}.pub`, 'utf8') }] }),
  );
  await operator.apply();

  const carol = new Operator(join(state, 'on call'));
  for (const name of readdirSync(operator.desk).filter((each) => /\.(yaml|ca\.pem)$/.test(each)))
    cpSync(join(operator.desk, name), join(carol.desk, name));
  carol.edit((file) => Object.assign(file, { sshConfig }));
  equal((await carol.status()).ready, true);
  match(await carol.looks('pause', net.chainId, '--reason', 'a drill'), /is paused until.*Ask an administrator/s);
  const refused = [
    ['resume', net.chainId, '--floor', '1'],
    ['cluster', 'apply'],
    ['backup'],
    ['keys', 'export', '--to', 'cometbft', '--out', 'out', '--chain-id', net.chainId],
  ];
  for (const args of refused) match((await carol.run([...args, '--yes'])).all, REFUSAL, args.join(' '));

  for (const login of LOGINS) {
    for (const args of [[login], [login, 'id'], ['-s', login, 'sftp'], ['-W', '127.0.0.1:7080', login]]) {
      const { status, stdout } = ssh(args, 'id\n');
      notEqual(status, 0, args.join(' '));
      equal(stdout, '');
    }
    await refusesAllElse(sshConfig, login);
  }

  await operator.types('resume', net.chainId, '--yes');
  const resumedAt = await net.height();
  await until('further blocks', async () => (await net.height()) > resumedAt + 2);
  const acts = await carol.looks('history', '--acts');
  match(acts, /carol, on call \(.*10\.77\.0\.1\) through \w+: pause \S+ Reason: a drill {2}\[on alpha, beta, gamma\]/);
  match(acts, /cluster apply.*resume.*cluster apply.*pause.*resume/s);
  doesNotMatch(acts, /keys export|backup/);
  await carol.looks('audit', 'verify');

  operator.edit((file) => Object.assign(file, { onCall: [] }));
  await operator.apply();
  for (const login of LOGINS) match(ssh([login]).stderr, /Permission denied/);
  equal(hosts.shell('alpha', 'cat .ssh/authorized_keys'), '# a line without an end');
}

/** The command on her computer refuses first. So this asks the machine itself, over the channel that her key gets. */
async function refusesAllElse(sshConfig, login) {
  const channel = new ProcessChannel(['ssh', '-F', sshConfig, login, "'cluster' 'serve'"]);
  const operations = TABLE.filter(({ isOperation, isForOnCall }) => isOperation && !isForOnCall).map(
    ({ name, input = {} }) => {
      const needed = Object.entries(input).filter(([, { isRequired, sentAs }]) => isRequired || sentAs);
      const values = needed.map(([field, { sentAs }]) => [field, sentAs ?? '1']);
      return { operation: { do: name, ...Object.fromEntries(values) }, output: 'json' };
    },
  );
  const parts = ['backup', 'knowledge', 'lock'].map((name) => ({ part: { do: name, run: 'run' } }));
  const codes = new Set();
  for (const request of [...operations, ...parts])
    codes.add((await channel.call(request, { timeoutMs: 60_000 })).refusal?.code);
  channel.close();
  deepEqual([...codes], ['ON_CALL']);
}
