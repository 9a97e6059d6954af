// The jobs of docs/kubernetes.md that use the cluster file.

import { deepEqual, equal, match } from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse, stringify } from 'yaml';
import { allReady, inPod, kubectl, must, NAMESPACE, pods, run, status, tryKubectl, until } from './kube.mjs';

export function edit(path, change) {
  const content = parse(readFileSync(path, 'utf8'));
  change(content);
  writeFileSync(path, stringify(content, { defaultStringType: 'QUOTE_DOUBLE' }));
}

/** @param story `cluster`: the directory with Helm's values */
export function eventsFromOneFile({ program, cluster, names, upgrade }) {
  const file = join(cluster, 'cluster.yaml');
  const sameImage = async () => ['--set', `image.tag=${(await pods())[0].image.split(':').at(-1)}`];
  const passphrase = `${cluster}.offline-pass`;
  const apply = async (expected, ...more) => {
    writeFileSync(passphrase, 'the offline passphrase\n');
    const flags = ['-f', file, '--yes', '--offline-passphrase-file', passphrase, ...more];
    const { code, stdout, stderr } = await run(program, ['cluster', 'apply', ...flags]);
    console.log(`$ quorumsign cluster apply\n${stderr}${stdout}`.replace(/^(?=.)/gm, '    '));
    equal(code, expected, 'the exit code of cluster apply');
    return stdout;
  };
  const uids = async () => (await pods()).map(({ uid }) => uid).sort();
  const addChain = async (net) => {
    const before = await uids();
    await must(program, ['cluster', 'init', '-f', file, ...names.flatMap((name) => ['--pod', `${NAMESPACE}/${name}`])]);
    writeFileSync(join(cluster, 'side.json'), await must(net.program, ['gen-validator']), { mode: 0o600 });
    edit(file, ({ chains }) => chains.push({ chainId: 'side-1', keyFile: 'side.json', rpc: 'none' }));
    const later = await apply(1);
    edit(join(cluster, 'values.yaml'), ({ config, cosigners }) => {
      config.chains.push(JSON.parse(/chains in Helm's values, and run helm upgrade: (.*)/.exec(later)[1]));
      for (const [, name, added] of later.matchAll(/cosigners\.members\.(\w+)\.config .*helm upgrade: (.*)/g))
        cosigners.members[name].config = { ...cosigners.members[name].config, ...JSON.parse(added) };
    });
    await upgrade(...(await sameImage()));
    for (const name of names)
      await until(`${name} to stand by for side-1`, async () =>
        (await status(name))?.chains.some(({ chainId, pause }) => chainId === 'side-1' && pause?.cause === 'standby'),
      );
    match(await must(program, ['resume', 'side-1', '--never-signed', '--yes', '-f', file]), /now signs for side-1/);
    await apply(0);
    deepEqual(await uids(), before);
  };
  const nextKey = async (net) => {
    const keys = (...args) => must(program, ['keys', ...args, '--chain-id', 'side-1', '--yes', '-f', file]);
    const addressAt = async (name) => (await status(name))?.chains.find(({ chainId }) => chainId === 'side-1')?.address;
    const [before, old, keyFile] = [await uids(), await addressAt(names[0]), join(cluster, 'next.json')];
    const key = await must(net.program, ['gen-validator']);
    writeFileSync(keyFile, key, { mode: 0o600 });
    const { address } = JSON.parse(await keys('next', '--key', keyFile, '--never-signed', '-o', 'json'));
    match(key, new RegExp(address));
    await keys('switch', '--height', 'now');
    await keys('remove', '--address', old, '--without-votes', '--even-if-active', old);
    for (const name of names) equal(await addressAt(name), address);
    await apply(0);
    deepEqual(await uids(), before);
  };
  const resume = async () => {
    const side = async () => (await status('beta'))?.chains.find(({ chainId }) => chainId === 'side-1');
    await inPod('alpha', ['pause', 'side-1', '--yes']);
    await until('beta to hold side-1', async () => (await side())?.pause?.cause !== undefined);
    const state = JSON.stringify({ height: '70', round: 0, step: 3 });
    await inPod('alpha', ['resume', 'side-1', '--state', '/dev/stdin', '--yes'], state);
    await until('beta to have that floor', async () => (await side())?.height === '70');
    equal((await side()).pause?.cause, undefined);
  };
  const replace = async () => {
    const [{ epoch }, image] = [await status('alpha'), await sameImage()];
    await kubectl('delete', 'secret', '--ignore-not-found', 'gamma-shares');
    await upgrade(...image, '--set', 'cosigners.paused={gamma}');
    await kubectl('scale', 'statefulset', 'gamma', '--replicas=0');
    await kubectl('delete', 'pvc', 'home-gamma-0');
    await kubectl('scale', 'statefulset', 'gamma', '--replicas=1');
    await until('gamma to be paused', async () => (await tryKubectl('logs', 'gamma-0')).stdout.includes('paused:'));
    match(await apply(1, '--renew=gamma'), /LATER: Start gamma/);
    await upgrade(...image);
    await until('all cosigners to be ready', allReady);
    await apply(0);
    for (const name of names) equal((await status(name)).epoch, epoch + 1);
  };
  return [
    { what: 'from one file: a further chain', happens: addChain },
    { what: 'from one file: a next key for that chain', happens: nextKey },
    { what: "from one file: gamma's volume is replaced", happens: replace },
    { what: 'the further chain is paused, and resumed with a state on standard input', happens: resume },
  ];
}
