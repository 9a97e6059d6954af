// The container image: the program, Node, three small tools, and the few files of Debian that they
// need. It has no shell. `deploy/Dockerfile` makes the same image from the same layers.

import { createHash } from 'node:crypto';
import { copyFileSync, mkdirSync, readFileSync, renameSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { debianPackageOf, libraries } from './system.mjs';
import { entriesIn, tar } from './tar.mjs';

/**
 * Like `USER`, `ENV` and the others in the last part of `deploy/Dockerfile`.
 *
 * @type {object}
 */
const CONFIG = {
  User: '10001:10001',
  // The launcher's shell lines export the last two.
  Env: ['PATH=/usr/bin', 'QUORUMSIGN_HOME=/var/lib/quorumsign', 'MALLOC_ARENA_MAX=2', 'MALLOC_MMAP_THRESHOLD_=131072'],
  Entrypoint: ['/usr/bin/quorumsign'],
  Cmd: ['start'],
  WorkingDir: '/var/lib/quorumsign',
};
const USERS = 'root:x:0:0::/:/none\nquorumsign:x:10001:10001::/var/lib/quorumsign:/none\n';
const GROUPS = 'root:x:0:\nquorumsign:x:10001:\n';
/** The launcher of the image needs `env`, which can only start what is in the image. */
const ENV = '/usr/bin/env';
const LAUNCHER = 'program/packages/cli/bin/quorumsign.js';
/** The kernel is that of the host, and Linux before 5.1 reads no more of a first line. */
const FIRST_LINE_MAX = 127;
/**
 * `kubectl cp` needs the first, so that key shares can be backed up. The others put a restored home
 * in order.
 */
const TOOLS = ['/usr/bin/tar', '/usr/bin/chmod', '/usr/bin/rm'];
/** How the image architectures are called that Node calls otherwise. */
const ARCHITECTURES = { x64: 'amd64' };

/**
 * Makes the lowest layer, everything but the program. It stays the same from release to release, as
 * long as Node and the system do.
 *
 * @param node - from `pinnedNode`
 * @returns the Debian packages that files in it come from
 */
export function makeBase(root, node) {
  const copy = (from, to) => {
    mkdirSync(dirname(join(root, to)), { recursive: true });
    copyFileSync(from, join(root, to));
  };
  copy(node.program, 'usr/bin/node');
  copy(node.license, 'usr/share/doc/node/LICENSE');
  const files = [ENV, ...TOOLS, ...[ENV, ...TOOLS, node.program].flatMap(libraries)];
  const packages = new Map();
  for (const file of new Set(files)) {
    const { original, ...from } = debianPackageOf(file);
    copy(original, file);
    packages.set(from.name, from);
    copy(from.license, from.license);
  }
  symlinkSync('/opt/quorumsign/packages/cli/bin/quorumsign.js', join(root, 'usr/bin/quorumsign'));
  mkdirSync(join(root, 'etc'));
  writeFileSync(join(root, 'etc/passwd'), USERS);
  writeFileSync(join(root, 'etc/group'), GROUPS);
  writeFileSync(join(root, 'etc/nsswitch.conf'), 'hosts: files dns\n');
  return [...packages.values()];
}

/**
 * Packs the layers.
 *
 * @param work - an empty folder for them
 * @param base - folder of `makeBase`
 * @param program - `folder` and `entries` of the program
 * @returns their files, from the lowest layer up
 */
export function packLayers({ work, base, program, seconds }) {
  // A new volume takes the owner and mode of the folder that it covers.
  const home = 'var/lib/quorumsign';
  mkdirSync(join(work, home), { recursive: true });
  mkdirSync(dirname(join(work, LAUNCHER)), { recursive: true });
  const launcher = withoutShell(readFileSync(join(program.folder, LAUNCHER), 'utf8'));
  writeFileSync(join(work, LAUNCHER), launcher, { mode: 0o755 });
  const rest = { ...program, entries: program.entries.filter((path) => path !== LAUNCHER) };
  const layers = [
    { parts: [{ folder: base, entries: entriesIn(base) }] },
    { parts: [rest, { folder: work, entries: [LAUNCHER] }], rename: 's,^program,opt/quorumsign,' },
    { parts: [{ folder: work, entries: [home] }], owner: 10001, mode: '0700' },
  ];
  return layers.map((layer, at) => {
    const file = join(work, `layer-${at}`);
    tar({ ...layer, file, seconds });
    return file;
  });
}

/**
 * Gives the launcher a first line with which the image's own `env` starts Node, with the options
 * that the shell would give it.
 *
 * @param {string} launcher
 */
function withoutShell(launcher) {
  const command = /; exec (node .*) -- "\$0" "\$@"$/m.exec(launcher)?.[1];
  const line = `#!${ENV} -S ${command}`;
  if (command === undefined || line.length > FIRST_LINE_MAX)
    throw new Error(`The launcher must start Node with options that fit into ${FIRST_LINE_MAX} characters: ${line}`);
  return launcher.replace(/^.*/, () => line);
}

/**
 * Packs an archive of the image that `docker load`, `podman load`, `ctr images import` and `skopeo`
 * (`oci-archive:`) read.
 *
 * @param layers - from `packLayers`; the files are moved
 * @param work - an empty folder for the parts
 * @param name - name and tag of the image
 * @param settings - how it is run
 */
export function packImage({ layers: files, work, file, name, seconds, settings = CONFIG }) {
  mkdirSync(join(work, 'blobs', 'sha256'), { recursive: true });
  const add = (mediaType, part) => {
    const bytes = readFileSync(part);
    const digest = createHash('sha256').update(bytes).digest('hex');
    renameSync(part, join(work, 'blobs', 'sha256', digest));
    return { mediaType: `application/vnd.oci.image.${mediaType}`, digest: `sha256:${digest}`, size: bytes.length };
  };
  const write = (part, value) => {
    writeFileSync(join(work, part), JSON.stringify(value));
    return join(work, part);
  };
  const layers = files.map((layer) => add('layer.v1.tar', layer));
  const config = add(
    'config.v1+json',
    write('config', {
      created: new Date(seconds * 1000).toISOString(),
      architecture: ARCHITECTURES[process.arch] ?? process.arch,
      os: 'linux',
      config: settings,
      rootfs: { type: 'layers', diff_ids: layers.map(({ digest }) => digest) },
    }),
  );
  const manifest = add('manifest.v1+json', write('manifest', { schemaVersion: 2, config, layers }));
  const tag = name.split(':').at(-1);
  const annotations = { 'io.containerd.image.name': name, 'org.opencontainers.image.ref.name': tag };
  write('index.json', { schemaVersion: 2, manifests: [{ ...manifest, annotations }] });
  write('oci-layout', { imageLayoutVersion: '1.0.0' });
  // Docker before 25 reads this file instead.
  const path = ({ digest }) => `blobs/${digest.replace(':', '/')}`;
  write('manifest.json', [{ Config: path(config), RepoTags: [name], Layers: layers.map(path) }]);
  tar({ file, parts: [{ folder: work, entries: entriesIn(work) }], seconds });
}
