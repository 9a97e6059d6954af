import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { parse } from 'yaml';
import { relayConfigSchema } from '../src/config.js';

const page = readFileSync(new URL('../../../docs/nodes.md', import.meta.url), 'utf8');
const example = relayConfigSchema.parse(parse(/```yaml\n(.*?)```/s.exec(page)?.[1] ?? ''));
const [chain] = example.chains;
const [alpha, beta] = example.cosigners;

it.each([
  ['a threshold above the cosigners', { threshold: 4 }, 'only 3 cosigners'],
  ['an id twice', { cosigners: [alpha, { ...beta, id: alpha?.id.toUpperCase() }] }, 'stands twice'],
  ['a peer id', { cosigners: [alpha, { ...beta, id: '12D3KooW' }] }, 'keys show --node-identity'],
  ['a node that others can reach', { chains: [{ ...chain, node: 'tcp://10.0.1.9:1' }] }, 'loopback'],
  ['a unix socket', { chains: [{ ...chain, node: 'unix:///a' }] }, 'loopback'],
  [
    "the node's port on all addresses",
    { chains: [{ ...chain, listen: '[::]:1', node: 'tcp://127.0.0.1:1' }] },
    'used twice',
  ],
  ['one port for two things', { http: chain?.listen }, 'used twice'],
  ['a chain twice', { chains: [chain, chain] }, 'a relay of its own'],
  ['no port', { http: '127.0.0.1' }, 'HOST:PORT'],
  ['an unknown key', { treshold: 2 }, 'treshold'],
])("the manual's relay.yaml is refused with %s", (_title, change, words) => {
  expect(relayConfigSchema.safeParse({ ...example, ...change }).error?.message).toContain(words);
});
