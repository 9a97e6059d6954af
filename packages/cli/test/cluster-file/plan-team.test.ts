import { mkdtempDisposableSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { actOf } from '../../src/acts.js';
import { ignoreSecrets } from '../../src/cluster-file/file/git-ignore.js';
import { clusterSchema } from '../../src/cluster-file/file/schema.js';
import { editsOf } from '../../src/cluster-file/plan/edits.js';
import { plan } from '../../src/cluster-file/plan/plan.js';
import { urgencyOf } from '../../src/command-table/row.js';
import { TABLE } from '../../src/command-table/table.js';
import { testContext } from '../context.js';
import { machine, NAMES, WANTED } from './planned.js';

const BODY = `AAAA${'k'.repeat(64)}`;
const CAROL = { name: 'carol', key: `ssh-ed25519 ${BODY} carol@home\r\n` };

function planned(onCall, lines, revisions = []) {
  const logins = Buffer.from(lines.join('\n')).toString('base64');
  const seen = NAMES.map((name) => ({ ...machine(name), probe: { ...machine(name).probe, logins }, revisions }));
  return plan({ ...WANTED, onCall }, { seen, away: [], unreadable: [] }, { nowMs: 0 });
}

it('an on-call key gets one forced command, goes when it leaves the list, and does not come back with an old file', () => {
  const { lines } = planned([CAROL], []).steps[0];
  expect(lines).toMatchObject([/^restrict,command="[^"$]+ cluster serve --on-call=carol" ssh-ed25519 AAAAk+ \S+$/]);
  expect(planned([CAROL], lines).steps).toEqual([]);
  expect(planned(undefined, lines).refusals).toMatchObject([/Is the file old.*onCall: \[\]/]);
  const [removal] = planned([], lines).steps;
  expect(removal).toMatchObject({ lines: [], text: /^remove the on-call key of carol/ });
  const revision = { number: 1, at: 'noon', by: 'bob', set: [], left: removal.edits.map(({ left }) => left) };
  expect(planned([CAROL], [], [revision]).refusals[0]).toMatch(/on-call key of carol .* would undo what "bob" did/);
});

it('a value that one cosigner has left behind is new for another', () => {
  const [{ set }] = editsOf('priority', undefined, 'high', ' of main-1');
  const left = [{ number: 1, at: 'noon', by: 'bob', set: [], left: [set] }];
  const refusalsFor = (own) => {
    const cosigners = WANTED.cosigners.map((each) => ({
      ...each,
      chains: each.name === own ? { 'main-1': { priority: 'high' } } : {},
    }));
    const seen = cosigners.map((entry) => ({
      ...machine(entry.name),
      entry,
      revisions: entry.name === 'alpha' ? left : [],
    }));
    return plan({ ...WANTED, cosigners }, { seen, away: [], unreadable: [] }, { nowMs: 0 }).refusals;
  };
  expect([refusalsFor('alpha').length, refusalsFor('beta').length]).toEqual([2, 0]);
});

it('onCall is refused where each administrator has a login of their own', () => {
  const seen = NAMES.map((name) => ({ ...machine(name), entry: { ...machine(name).entry, sudo: true } }));
  const { refusals } = plan({ ...WANTED, onCall: [CAROL] }, { seen, away: [], unreadable: [] }, { nowMs: 0 });
  expect(refusals[0]).toMatch(/one login that all administrators share/);
});

it('an act has no URL, and nothing that was typed as a file', () => {
  const given = { chainId: 'main-1', rpc: ['http://user:SECRET@host/SECRET'], key: 'SECRET', neverSigned: true };
  const { what } = actOf(
    TABLE.find(({ name }) => name === 'keys split'),
    given,
    testContext(undefined),
  );
  expect(what).toBe('keys split --chain-id main-1 --key FILE --never-signed --rpc URL');
});

it('two chains cannot take their floor from one state file', () => {
  const chain = (chainId, ssh, state) => ({ chainId, oldSigner: { ssh, state } });
  const problemsOf = (...chains) =>
    clusterSchema.safeParse({ cluster: 'lab', threshold: 2, cosigners: WANTED.cosigners, chains }).error?.issues;
  const first = chain('a-1', 'root@kms', '/state/a.json');
  expect(problemsOf(first, chain('b-1', 'admin@kms', '/state//a.json'))).toMatchObject([
    { message: /same state file/ },
  ]);
  expect(problemsOf(first, chain('b-1', 'root@other', '/state/a.json'))).toBeUndefined();
});

it('a key that has a full login is refused for onCall', () => {
  expect(planned([CAROL], [`ssh-ed25519 ${BODY}`]).refusals[0]).toMatch(/carol has a full login on alpha/);
  expect(planned([CAROL], [`# ssh-ed25519 ${BODY}`]).refusals).toEqual([]);
});

it.each([
  ['rpc', ['https://u:SECRET@a.example/x', { url: 'https://b.example?key=SECRET' }, 'https://c.example/SECRET']],
  ['keys', { passphraseCommand: ['/bin/echo', 'SECRET'] }],
  ['audit', { redis: { url: 'redis://:SECRET@a.example:6379/0' } }],
])("a plan shows no secret of a machine's %s", (path, value) => {
  const [{ text }] = editsOf(path, value, undefined);
  expect(text).toMatch(/a\.example|\/bin\/echo/);
  expect(text).not.toContain('SECRET');
});

it('.gitignore has the archives, and gets no line that changes nothing', async () => {
  using desk = mkdtempDisposableSync(join(tmpdir(), 'quorumsign-desk-'));
  const at = (name) => join(desk.path, name);
  const ignore = async (...names) => {
    await ignoreSecrets({ tell: () => {} }, at('cluster.yaml'), names.map(at));
    return readFileSync(at('.gitignore'), 'utf8');
  };
  const first = await ignore('notify');
  expect(first).toContain('\nquorumsign-*.tar.gz\n');
  expect(await ignore('notify/slack', 'keys/priv_validator_key.json')).toBe(first);
  expect(await ignore('notify-2/slack')).toBe(`${first}/notify-2/slack\n`);
  writeFileSync(at('.gitignore'), `${first}!*.json\n`);
  expect(await ignore('priv_validator_key.json')).toMatch(/!\*\.json\n\/priv_validator_key\.json\n$/);
});

it('only a command that changes no cosigner leaves no act', () => {
  const unrecorded = TABLE.filter((row) => row.handler && !row.onlyReads && urgencyOf(row, {}) === undefined);
  expect(unrecorded.map(({ name }) => name)).toEqual([
    ...['cluster create', 'cluster init', 'cluster plan', 'cluster part', 'cluster serve', 'start', 'may-stop'],
    ...['keys init', 'keys node-id', 'members admit', 'backup list', 'backup verify'],
    ...['certs node-ca', 'certs issue', 'certs check', 'rollout', 'relay', 'relay id', 'relay check'],
    ...['demo', 'version', 'completion'],
  ]);
  expect(TABLE.filter((row) => row.isForOnCall && !row.onlyReads).map(({ name }) => name)).toEqual(['pause']);
});
