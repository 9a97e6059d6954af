import { expect, it } from 'vitest';
import { parse } from 'yaml';
import { renderSettings, type Settings } from '../src/config/settings-text.js';

const settingsWith = (text: string): Settings => ({
  chains: [{ rpc: [text, { url: text }], nodes: [{ address: text, relay: text }], keyOf: text, chainId: text }],
  keys: { passphraseCommand: [text, text] },
  peers: { [text]: text },
  cluster: text,
  cosigner: text,
  threshold: 2,
  cosigners: [{ name: text, id: 1, address: text }],
  peer: { listen: text },
});

it.each(['007', 'true', 'null', 'a, b: }', ' #"\\', 'one\nfloor: 0\n', '*x', '\u2028é'])('%j stays a text', (text) => {
  expect(parse(renderSettings(settingsWith(text), 'A head'))).toEqual(settingsWith(text));
});

it('has a line for each setting, cosigner and node, in the order of the reference', () => {
  expect(renderSettings(settingsWith('x'), 'A head').replace(/ *#.*/g, '').split('\n').filter(Boolean)).toEqual([
    'cluster: "x"',
    'cosigner: "x"',
    'threshold: 2',
    'cosigners:',
    '  - { name: "x", id: 1, address: "x" }',
    'peer: { listen: "x" }',
    'peers: { x: x }',
    'chains:',
    '  - chainId: "x"',
    '    keyOf: x',
    '    nodes:',
    '      - { address: "x", relay: x }',
    '    rpc: [ "x", { url: x } ]',
    'keys: { passphraseCommand: [ x, x ] }',
  ]);
});
