// Renders the chart with the real Helm, from values that `cluster create` writes. It needs no
// Kubernetes: `node test/kubernetes/chart.mjs`.

import { deepEqual, equal, match, ok } from 'node:assert/strict';
import { execFileSync, spawnSync } from 'node:child_process';
import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseConfig } from '@quorumsign/home';
import { parse, parseAllDocuments } from 'yaml';
import { program, root } from '../support/cluster.mjs';
import { pass, skipAllIf, suite, temporaryDirectory } from '../support/suite.mjs';
import { installPrograms } from './programs.mjs';

const RENDERINGS = 30;
/** YAML 1.1 reads each of these as false, true or null. */
const NAMES = ['no', 'null', 'on'];
const LABEL = /^(?:[A-Za-z0-9](?:[\w.-]{0,61}[A-Za-z0-9])?)?$/;

suite({ parts: ['the renderings of the chart'] });
const programs = installPrograms();
await skipAllIf('the renderings of the chart', programs.reason);
const folder = temporaryDirectory('chart');
const chart = join(folder, 'chart');
checkRenderings();

function checkRenderings() {
  cpSync(join(root, 'deploy', 'helm', 'quorumsign'), chart, { recursive: true, dereference: true });
  const about = join(chart, 'Chart.yaml');
  // As Flux does.
  writeFileSync(about, readFileSync(about, 'utf8').replace(/^version: (.*)/m, 'version: $1+0a1b2c3d4e5f'));
  const made = join(folder, 'made');
  const members = NAMES.flatMap((name) => ['--cosigner', `${name}=${name}:7070`]);
  const names = ['--chain-id', '1e3', '--cluster', 'yes" # {{ .Values }}'];
  const create = ['cluster', 'create', ...names, '--threshold', '2', ...members, '--plaintext-shares', '--helm', made];
  execFileSync(program, create, { stdio: 'pipe' });
  const [secret] = documents(readFileSync(join(made, 'no.yaml'), 'utf8'));
  equal(secret.metadata.labels['quorumsign/cosigner'], 'no');

  const more = withFiles(parse(readFileSync(join(made, 'values.yaml'), 'utf8')).config.chains[0]);
  const render = (values) => {
    writeFileSync(join(folder, 'more.json'), JSON.stringify(values));
    const files = ['-f', join(made, 'values.yaml'), '-f', join(folder, 'more.json')];
    return spawnSync(join(programs.folder, 'bin', 'helm'), ['template', 'y', chart, ...files], { encoding: 'utf8' });
  };
  const { stdout, stderr } = render(more);
  ok(stdout !== '', stderr);
  for (let count = 1; count < RENDERINGS; count++) equal(render(more).stdout, stdout);
  pass(`${RENDERINGS} renderings are the same`);
  checkObjects(documents(stdout));

  const sets = (text) => documents(text).filter(({ kind }) => kind === 'StatefulSet');
  more.config.chains.push({ chainId: 'further-1', floor: '0', nodes: [] });
  deepEqual(sets(render(more).stdout), sets(stdout));
  pass('a further chain replaces no pod');

  const notify = { slack: '/run/notify/slack', telegram: { file: '/run/notify/telegram', chat: -1001234567890 } };
  const notifying = render({ ...more, config: { ...more.config, notify } }).stdout;
  deepEqual(sets(notifying), sets(stdout));
  const { data } = documents(notifying).find(({ kind }) => kind === 'ConfigMap');
  deepEqual(parse(data['quorumsign.yaml']).notify, notify);
  pass('notify replaces no pod');

  more.config.audit.redis.passwordFile = '/run/secrets/redis';
  match(render(more).stdout, /\/run\/secrets\/redis/);
  more.config.audit.redis.passwordFile = 'redis.password';
  match(render(more).stderr, /Write tls\/redis.password, and put that key into the Secret/);
  pass('a file that no pod would get is refused');
}

/** Values that name every kind of file. */
function withFiles(chain) {
  const tls = { mode: 'mutual', certificate: 'tls/node.pem', key: 'tls/node-key.pem', clientCa: 'tls/node-ca.pem' };
  const rpc = [
    { url: 'https://rpc.test', caFile: 'tls/rpc.pem', headersFile: 'tls/rpc.headers', proxy: 'http://proxy.test' },
  ];
  const files = { passwordFile: 'tls/redis.password', sentinelPasswordFile: 'tls/sentinel.password' };
  const redis = { url: 'rediss://redis.test', sentinel: 'master', caFile: 'tls/redis.pem', ...files };
  const chains = [{ ...chain, rpc, nodes: [{ listen: 'grpc://[::]:26659', tls }] }];
  return { config: { chains, audit: { redis } }, certManager: { issuerRef: { name: 'own' } } };
}

function checkObjects(objects) {
  const ofKind = (kind) => objects.filter((each) => each.kind === kind);
  for (const { metadata } of objects)
    for (const value of [metadata.name, ...Object.values(metadata.labels)]) match(value, LABEL);
  deepEqual(
    ofKind('StatefulSet').map(({ metadata }) => metadata.name),
    NAMES,
  );
  const text = ofKind('ConfigMap')[0].data['quorumsign.yaml'];
  const config = parseConfig(text, 'the ConfigMap');
  deepEqual([config.cosigner, config.cluster, config.chains[0].chainId], ['no', 'yes" # {{ .Values }}', '1e3']);
  pass('names stay text, and are valid labels');

  const { sources } = ofKind('StatefulSet')[0].spec.template.spec.volumes.find(
    ({ name }) => name === 'files',
  ).projected;
  const paths = sources.flatMap(({ secret }) => secret?.items?.map(({ path }) => path) ?? []);
  for (const named of text.match(/tls\/[\w.-]+/g)) ok(paths.includes(named), `${named} is not mounted`);
  pass('every file that the configuration names is mounted');

  deepEqual([config.peer.listen, config.http.listen], ['[::]:7070', '[::]:7080']);
  const [job] = ofKind('Job');
  deepEqual([job.metadata.annotations['argocd.argoproj.io/hook'], job.spec.activeDeadlineSeconds], ['Sync', 1200]);
  pass('the pods listen on IPv6 too, and the Job neither waits for health nor runs for ever');
}

/** As Kubernetes reads them. */
function documents(text) {
  return parseAllDocuments(text, { version: '1.1' }).map((each) => each.toJS());
}
