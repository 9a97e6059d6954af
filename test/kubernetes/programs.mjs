// The programs of a Kubernetes cluster, by package name: Kubernetes, Helm, etcd, CoreDNS and the
// network plugins from conda-forge, containerd and runc from Debian.

import { spawnSync } from 'node:child_process';
import { existsSync, readdirSync, renameSync } from 'node:fs';
import { join } from 'node:path';
import { fromConda, fromDebian, installOnce, run } from '../support/programs.mjs';

const KUBERNETES = '1.34.3';
const CONDA = [
  `kubernetes-server=${KUBERNETES}`,
  `kubernetes-node=${KUBERNETES}`,
  `kubernetes-client=${KUBERNETES}`,
  'kubernetes-helm=4.2.0',
  'etcd=3.4.16',
  'coredns=1.8.4',
  'cni-plugins=1.3.0',
];
const pause = join(import.meta.dirname, 'pause');

/** @returns the folder with `bin` and `lib/cni`, or the reason why there is none */
export function installPrograms() {
  return installOnce(`kubernetes-${KUBERNETES}`, (folder) => {
    fromConda(folder, ...CONDA);
    const debian = join(folder, 'debian');
    fromDebian(debian, 'containerd', 'runc');
    for (const programs of ['bin', 'sbin'].map((name) => join(debian, 'usr', name)))
      for (const name of readdirSync(programs)) renameSync(join(programs, name), join(folder, 'bin', name));
    run(pause, 'env', 'CGO_ENABLED=0', 'go', 'build', '-ldflags=-s -w', '-o', join(folder, 'bin', 'pause'), 'main.go');
  });
}

/** Why this machine cannot run the cluster; undefined if it can. */
export function missingHere() {
  if (process.platform !== 'linux' || process.getuid() !== 0) return 'this needs Linux and root';
  if (!existsSync('/sys/fs/cgroup/memory')) return 'this needs cgroups of version 1; version 2 was never tried';
  const probe = spawnSync('unshare', ['--mount', '--net', '--pid', '--fork', 'true']);
  return probe.status === 0 ? undefined : 'this needs the right to make namespaces';
}
