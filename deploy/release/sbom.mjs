// The list of everything in a release that others made, in the format CycloneDX 1.5. Scanners for
// known weaknesses read it.

import { PIN } from './node.mjs';

/** What the components of a release are called that are not in each of its archives. */
const ONLY_IN = 'quorumsign:only-in';

/**
 * @param installed - entries of `package-lock.json` by path
 * @param debian - packages from `makeRoot`
 */
export function sbom({ version, commit, installed, debian, platform, nodeOrigin }) {
  const packages = Object.entries(installed).filter(([, { link }]) => link !== true);
  const only = (value) => [{ name: ONLY_IN, value }];
  return {
    bomFormat: 'CycloneDX',
    specVersion: '1.5',
    version: 1,
    metadata: {
      timestamp: new Date(commit.seconds * 1000).toISOString(),
      component: { type: 'application', 'bom-ref': 'quorumsign', name: 'quorumsign', version },
      properties: [
        { name: 'quorumsign:commit', value: commit.hash },
        { name: 'quorumsign:node', value: nodeOrigin },
      ],
    },
    components: [
      ...packages.map(([path, entry]) => npmComponent(path, entry)),
      ...Object.entries(PIN.sha256).map(([builtFor, content]) => ({
        type: 'platform',
        'bom-ref': builtFor === platform ? 'node' : `node/${builtFor}`,
        name: 'node',
        version: PIN.version,
        // The LICENSE that ships with Node also has those of the libraries inside it.
        licenses: [{ expression: 'MIT' }],
        hashes: [{ alg: 'SHA-256', content }],
        purl: `pkg:generic/node@${PIN.version}`,
        properties: only(builtFor),
      })),
      ...debian.map(({ name, version: found }) => ({
        type: 'library',
        'bom-ref': `debian/${name}`,
        name,
        version: found,
        purl: `pkg:deb/debian/${name}@${encodeURIComponent(found)}`,
        properties: only(`image ${platform}`),
      })),
    ],
  };
}

/** @param path - its folder in the program; the same package may be there in two versions */
function npmComponent(path, { name, version, license, integrity }) {
  const called = name ?? path.replace(/^(.*node_modules|packages)\//, '');
  const component = { type: 'library', 'bom-ref': path, name: called, version, licenses: [{ expression: license }] };
  // Packages of this repository come from no registry, so they have neither its hash nor its name.
  if (integrity === undefined) return component;
  const [algorithm, hash] = integrity.split('-');
  return {
    ...component,
    hashes: [{ alg: algorithm.replace('sha', 'SHA-'), content: Buffer.from(hash, 'base64').toString('hex') }],
    purl: `pkg:npm/${called.replace('@', '%40')}@${version}`,
  };
}
