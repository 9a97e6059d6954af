// The suites of `.ci/run`, in their order. `npx vitest run suites -u` writes them into test/SUITES.md.
//
// A form is `[seconds, command]`. The time only ends a check that hangs. `--all` runs the `short` forms, `--release`
// the `long` ones, and `both` is in either. A submission runs the short form of a suite with `when: 'always'`.
// After a change to the audit's tiers, it also runs the long form of those with `when: 'tiers'`.
// Every run begins with `when: 'first'`, also with `--only`.

/** The tests that lean most on Node itself: TLS, HTTP/2 and the launcher. */
const NEAR_NODE = [
  'net/test/peer/',
  'net/test/pki/',
  'net/test/grpc-guard/',
  'privval/test/grpc-calls',
  'privval/test/grpc-chains',
  'privval/test/grpc-connections',
  'cli/test/launcher',
];
const group = (name, flags = '') => `TEST_GROUP=${name} npx vitest run${flags}`;
const OLDEST = 'node test/suites/with-node.mjs oldest';
const fuzz = (budget, ...targets) => `node test/fuzz/fuzz.mjs ${budget} --only ${targets.join(' --only ')}`;

export const SUITES = [
  {
    name: 'build',
    when: 'first',
    shows: 'the dependencies install from the lock file, and the other suites get the code as it is now',
    both: [600, 'node test/support/install.mjs && npm run build'],
  },
  {
    name: 'test',
    when: 'always',
    shows: 'the tests of each package, the architecture and the public surface',
    both: [900, 'npm test'],
  },
  {
    name: 'lint',
    when: 'always',
    shows: 'the style of all code, and the types of the source',
    both: [420, 'npm run lint'],
  },
  { name: 'workflows', shows: 'actionlint accepts the workflows', both: [400, 'node test/release/workflows.mjs'] },
  {
    name: 'generated',
    when: 'always',
    shows: 'generated files are current, and released messages still fit',
    both: [300, 'node proto/generate.mjs --check && node deploy/helm/generate.mjs --check'],
  },
  { name: 'demo', when: 'always', shows: 'the demo of the README', both: [300, 'npm run demo -- --plain'] },
  {
    name: 'scenarios',
    when: 'always',
    shows: "an operator's procedures on running clusters, the homes of each release, and hours of simulated time",
    short: [1200, group('scenarios', ' --mode short')],
    long: [1800, group('scenarios')],
  },
  {
    name: 'kills',
    when: 'always',
    shows: 'real cosigners are killed under load',
    short: [300, 'node test/processes/kill.mjs --seed 1 --seconds 15'],
  },
  {
    name: 'node-oldest',
    shows: 'tests and real cosigners under the oldest supported Node',
    short: [
      600,
      `${OLDEST} npx vitest run ${NEAR_NODE.join(' ')} && ${OLDEST} node test/processes/kill.mjs --seed 1 --seconds 15`,
    ],
    long: [2400, `${OLDEST} bash -c 'npm test && ${group('scenarios')} && node test/processes/all.mjs'`],
  },
  {
    name: 'processes',
    shows: 'real cosigners are replaced, recovered, restored, emptied and left without DNS',
    short: [900, 'node test/processes/all.mjs --only replace --only recover --only dns'],
    long: [1200, 'node test/processes/all.mjs'],
  },
  {
    name: 'fleet-of-3',
    shows: '256 chains with encrypted shares',
    long: [1200, 'node test/processes/fleet.mjs --encrypted'],
  },
  {
    name: 'fleet-of-5',
    shows: '256 chains on five cosigners',
    long: [1200, 'node test/processes/fleet.mjs --members 5'],
  },
  {
    name: 'horcrux',
    shows: 'real files of Horcrux become a cluster',
    both: [300, 'node test/processes/from-horcrux.mjs'],
  },
  { name: 'grpc', shows: 'gRPC in three modes, with another client', both: [300, 'node test/grpc-client/modes.mjs'] },
  { name: 'certs', shows: 'certificates for nodes, against OpenSSL', long: [300, 'node test/certs/openssl.mjs'] },
  {
    name: 'secrets',
    shows: 'the recipes for Vault, PKCS#11, a TPM and KMS',
    long: [900, 'node test/secrets/recipes.mjs'],
  },
  {
    name: 'redis',
    shows: 'a real Redis hangs, dies, empties and fills',
    short: [400, 'node test/redis/redis.mjs'],
    long: [600, 'node test/redis/redis.mjs --doctor'],
  },
  {
    name: 'redis-failovers',
    shows: 'Redis and Valkey fail over under load',
    long: [1800, 'node test/redis/failovers.mjs'],
  },
  {
    name: 'monitoring',
    shows: 'a real Prometheus raises the alerts',
    short: [600, 'node test/monitoring/monitoring.mjs'],
    long: [2400, 'node test/monitoring/monitoring.mjs --seeds 1000'],
  },
  {
    name: 'sdk',
    shows: 'jail, upgrades, a rotation and a tombstone on a Cosmos SDK chain, and the alerts for each',
    long: [3600, 'node test/sdk/sdk.mjs'],
  },
  {
    name: 'notify',
    shows: 'one message for each incident on a Cosmos SDK chain, and none for planned work, at mock receivers',
    long: [3600, 'node test/sdk/notify/notify.mjs'],
  },
  { name: 'browser', shows: 'the page in Chromium', both: [400, 'node test/browser/page.mjs'] },
  {
    name: 'chaos',
    shows: 'faults beside a voting validator; late votes are allowed, because the machine may be busy',
    short: [300, 'npm run chaos -- --seed 1 --rounds 1 --may-miss --only leader-killed --only all-killed'],
    long: [900, 'npm run chaos -- --rounds 1 --may-miss'],
  },
  {
    name: 'chaos-judges',
    shows: 'that suite finds a planted bug',
    long: [300, 'npm run chaos -- --bug --only all-killed --rounds 30'],
  },
  {
    name: 'chaos-sick',
    shows: '[one machine is sick for a minute](chaos/sick/README.md), on a real chain',
    long: [5400, 'node test/chaos/sick/sick.mjs --jobs 2 --known-failures'],
  },
  {
    name: 'chaos-sick-of-5',
    shows: 'two of five are sick',
    long: [1800, 'node test/chaos/sick/sick.mjs --cluster 3-of-5'],
  },
  {
    name: 'power-cuts',
    shows: 'behind a relay, 100 power cuts cost no block',
    long: [3600, 'node test/chaos/sick/sick.mjs --relay --strikes 100 --only power-cut --jobs 2'],
  },
  {
    name: 'fuzz-readers',
    when: 'always',
    shows: '[bad input](fuzz/README.md) in RPC answers and in backups',
    short: [600, fuzz('--seed 1 --cases 1200', 'rpc', 'backup')],
  },
  {
    name: 'fuzz',
    shows: '[bad input](fuzz/README.md) at every port',
    // Two targets run alone. The others would go on for as long as the lying cosigner's two clusters take. And `peer`
    // has the members' certificates, so it takes the place of a member that the others keep from the CPU for 250 ms.
    short: [
      900,
      [
        fuzz('--seed 1 --cases 600', 'tcp', 'grpc-none'),
        fuzz('--seed 1 --cases 12000', 'rpc'),
        fuzz('--seed 1 --cases 400', 'peer'),
        fuzz('--seed 1 --cases 8000', 'cosigner'),
      ].join(' && '),
    ],
    // In a shorter run of these targets, the check for growth would measure a heap that still settles.
    long: [
      4200,
      [
        fuzz('--minutes 25', 'tcp', 'noise', 'unix', 'grpc', 'relay', 'rpc', 'backup', 'http'),
        fuzz('--minutes 10', 'peer'),
        fuzz('--minutes 25', 'cosigner'),
      ].join(' && '),
    ],
  },
  { name: 'installs', shows: 'each way to install, until it signs', both: [600, 'node test/release/installs.mjs'] },
  { name: 'release', shows: 'a release is made and installed', long: [600, 'node test/release/release.mjs'] },
  {
    name: 'upgrade',
    shows: 'a rolling upgrade from 0.4.0 and back; older peers are refused, and their homes open',
    short: [900, 'node test/upgrade/rolling.mjs --quick'],
    long: [3600, 'node test/upgrade/rolling.mjs'],
  },
  { name: 'renderings', shows: 'the Helm chart renders', both: [600, 'node test/kubernetes/chart.mjs'] },
  {
    name: 'kubernetes',
    shows: 'real pods in three zones',
    short: [600, "node test/kubernetes/kubernetes.mjs --only 'no event'"],
    long: [2400, 'node test/kubernetes/kubernetes.mjs'],
  },
  {
    name: 'cluster-file',
    when: 'always',
    shows: "a cluster's life from its file, with kills, old files and a recovery",
    // The tests of a file share a cluster, so later failures would only push the cause off the last page.
    both: [900, group('cluster-file', ' --bail 1')],
  },
  {
    name: 'cluster-file-cases',
    shows: 'the other commands with `-f`, relays, and machines that fail halfway',
    both: [1800, group('cluster-file-cases', ' --bail 1')],
  },
  {
    name: 'apply',
    shows: '[each job from one file](apply/README.md), through a real sshd and systemd',
    short: [600, 'node test/apply/apply.mjs --only move'],
    long: [3600, 'node test/apply/apply.mjs'],
  },
  {
    name: 'operations',
    shows: 'each operation in homes and through sshd, also interrupted; cosigners of 0.3.0',
    long: [3600, 'node test/apply/apply.mjs --only operations'],
  },
  {
    name: 'manual',
    shows: 'the tutorial and the move by hand, with the commands of their pages',
    both: [600, 'node test/manual/manual.mjs'],
  },
  {
    name: 'conformance',
    shows: 'the protocol, beside the reference signer',
    both: [600, 'node test/conformance/conformance.mjs'],
  },
  {
    name: 'interop',
    when: 'always',
    shows: '[real nodes of every family](interop/README.md)',
    short: [600, "node test/interop/interop.mjs --only '0.38.25 tcp'"],
    long: [3600, 'node test/interop/interop.mjs'],
  },
  {
    name: 'vectors',
    shows: 'our test vectors come out the same',
    long: [1800, 'node test/vectors/vectors.mjs --check'],
  },
  {
    name: 'moves',
    shows: 'validators move from a key file, tmkms and Horcrux',
    long: [3600, 'node test/interop/moves.mjs'],
  },
  {
    name: 'liars',
    shows: 'a real cosigner lies in a change of the members, and is named',
    long: [900, 'node test/interop/changes.mjs --only liars'],
  },
  { name: 'bench', shows: 'the benchmark runs', long: [600, 'npm run bench -- --quick'] },
  {
    name: 'soak',
    shows: 'memory stays bounded for half an hour',
    long: [2400, 'node test/soak/soak.mjs'],
  },
  {
    name: 'refreshes',
    shows: '[an hour of new key shares](interop/README.md#changes-of-epoch-at-length) on real chains',
    long: [4500, 'node test/interop/changes.mjs --only hour'],
  },
  {
    name: 'soak-fleet',
    shows: '200 chains with conflicting nodes, a kill and a refresh',
    long: [2400, 'node test/soak/fleet.mjs'],
  },
  {
    name: 'mutants',
    when: 'tiers',
    shows: 'each safety rule has a test that fails without it',
    short: [600, 'node test/mutants/mutants.mjs mark'],
    long: [5400, 'node test/mutants/mutants.mjs'],
  },
  {
    name: 'stryker',
    shows: 'each generated mutant of the gate, share release, backups and recovery is killed or explained',
    long: [1800, 'node test/mutants/stryker/stryker.mjs'],
  },
  {
    name: 'model',
    when: 'tiers',
    shows: '[the safety argument in TLA+](../test/model/README.md)',
    short: [400, "node test/model/model.mjs --only '2 of 3, two HRSs'"],
    long: [1800, 'node test/model/model.mjs'],
  },
  {
    name: 'simulate',
    when: 'always',
    shows: '[whole clusters under seeds](../packages/testkit/src/simulator/README.md)',
    short: [1800, 'npm run simulate -- --schedules 1000 --every-kind'],
    long: [14400, 'npm run simulate -- --schedules 100000'],
  },
  {
    name: 'simulate-raft-broken',
    shows: 'safety does not rest on Raft',
    long: [3600, 'npm run simulate -- --schedules 10000 --raft broken'],
  },
  {
    name: 'simulate-recoveries',
    shows: 'disasters, and operators who recover',
    long: [10800, 'npm run simulate -- --schedules 20000 --recoveries 1'],
  },
  {
    name: 'simulate-careless',
    shows: 'a careless operator beside another signer',
    long: [3600, 'npm run simulate -- --schedules 20000 --careless 1'],
  },
  {
    name: 'simulate-sick',
    shows: 't healthy members sign in time beside faults that never heal',
    long: [7200, 'npm run simulate -- --schedules 10000 --sick 1'],
  },
  {
    name: 'simulate-mutants',
    shows: 'the simulator finds planted bugs',
    long: [7200, 'node test/simulate/mutants.mjs'],
  },
  {
    name: 'every-step',
    shows: 'a fault at every step of a change of epoch',
    long: [3600, 'npx vitest run every-step --mode every-step --testTimeout 1200000 --reporter verbose'],
  },
];
