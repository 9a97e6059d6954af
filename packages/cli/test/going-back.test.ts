/** The operator is told of whatever keeps the previous release from starting on a home. */

import { type Config, chainCountNotes, loadConfig, newSettingNotes } from '@quorumsign/home';
import { afterEach, expect, it, onTestFinished } from 'vitest';
import { settingsOf } from '../../../test/support/advice.js';
import { configJsonSchema } from '../../home/src/config/json-schema.js';
import { NEW_SETTINGS } from '../../home/src/going-back.js';
import { settingsOfRelease } from './released-homes.js';
import { RunningCluster } from './running-cluster.js';

const { RELEASES } = await import(new URL('../../../test/support/releases.mjs', import.meta.url).href);
let cluster: RunningCluster | undefined;
afterEach(() => cluster?.end());

it('knows every setting that the previous release would refuse', () => {
  const known = settingsOfRelease(RELEASES.at(-1));
  const added = settingsOf(configJsonSchema()).filter((setting) => !known.includes(setting));
  const outermost = added.filter((setting) => !added.some((outer) => setting.startsWith(`${outer}.`)));
  expect(Object.keys(NEW_SETTINGS).sort()).toEqual([...new Set(outermost)].sort());
});

it('config check, config reload and start say when a new setting is in the way', async () => {
  // A known setting stands in, so that this holds also for a release that adds none.
  const standIn = ({ chains }: Config) => (chains[0]?.silenceAfter === undefined ? [] : ['silenceAfter of main-1']);
  Object.assign(NEW_SETTINGS, { standIn });
  onTestFinished(() => void Reflect.deleteProperty(NEW_SETTINGS, 'standIn'));
  const own = await RunningCluster.create();
  cluster = own;
  const json = async (command: string) => JSON.parse(await own.must('alpha', 'config', command, '-o', 'json'));
  const note =
    'This matters only if you downgrade: release 0.3.0 does not start with silenceAfter of main-1 in quorumsign.yaml';
  own.launch('alpha');
  await own.logs('alpha', '"msg":"started"');
  expect((await json('check')).goingBack).toEqual([]);
  await own.configure('alpha', (text) => text.replace('    extensions:', '    silenceAfter: 2h\n    extensions:'));
  expect((await json('check')).goingBack).toEqual([note]);
  expect(await own.must('alpha', 'config', 'check')).toContain(note);
  expect((await json('reload')).changes).toContain(note);
  expect((await json('reload')).changes).toEqual([]);
  await own.stop();
  own.launch('alpha');
  await own.logs('alpha', note);
  await own.logs('alpha', '"msg":"started"');
});

it('says nothing of what only releases before the previous one refuse', async () => {
  cluster = await RunningCluster.create();
  await cluster.configure('alpha', (text) => `${text}backup: { required: true }\n`);
  const notes = [...newSettingNotes(await loadConfig(cluster.home('alpha'))), ...chainCountNotes(33)];
  expect(notes).toEqual([]);
});
