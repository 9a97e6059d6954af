import { describe, expect, it } from 'vitest';
import { parseConfig, parseUsableConfig } from '../src/config/parse-config.js';

const GOOD = '{ chainId: good-1, nodes: [{ address: "tcp://127.0.0.1:1" }] }';

function textOf(entries: readonly string[], threshold = 2): string {
  return `cluster: c
cosigner: a
threshold: ${threshold}
cosigners: [{ name: a, id: 1, address: "127.0.0.1:7" }, { name: b, id: 2, address: "127.0.0.1:8" }]
peer: { listen: "127.0.0.1:7" }
chains:
${entries.map((entry) => `  - ${entry}\n`).join('')}`;
}

describe('a configuration with a bad entry of chains', () => {
  it.each([
    [
      'an unknown key',
      '{ chainId: bad-1, flor: 5 }',
      'bad-1',
      /^CONFIG: f:8:\d+: chains.1: unknown key "flor".*\(chain bad-1\)$/,
    ],
    ['a height with a dot', '{ chainId: bad-1, floor: 850.000 }', 'bad-1', /may mean 850 or 850000/],
    ['a floor beside standBy', '{ chainId: bad-1, floor: 5, standBy: true }', 'bad-1', /chains.1.standBy/],
    ['the node of another chain', GOOD.replace('good-1', 'bad-1'), 'bad-1', /a second time/],
    ['no id', '{ chainID: bad-1 }', 'chains.1', /chains.1.chainId: missing/],
    ['half a character in its id', '{ chainId: "a\\ud800" }', 'chains.1', /valid Unicode/],
    ['no map', 'bad-1', 'chains.1', /chains.1/],
  ])(
    'gives the other chains beside one with %s, and a strict reading still fails',
    (_what, entry, chainId, problem) => {
      const text = textOf([GOOD, entry, '{ chainId: good-2 }']);
      const { config, bad } = parseUsableConfig(text, 'f');
      expect(config.chains.map((chain) => chain.chainId)).toEqual(['good-1', 'good-2']);
      expect(bad.all.map((each) => [each.chainId, each.error.message])).toEqual([
        [chainId, expect.stringMatching(problem)],
      ]);
      expect(() => parseConfig(text, 'f')).toThrow(problem);
    },
  );

  it('names the right line for an entry that is found bad after another was left out', () => {
    const text = textOf(['{ chainId: bad-1, flor: 5 }', GOOD, '{ chainId: bad-2, keyOf: bad-2 }']);
    expect(parseUsableConfig(text, 'f').bad.all[1]?.error.message).toMatch(/f:9:\d+: chains.2.keyOf.*chain bad-2/);
  });

  it.each([
    ['a chain id twice', textOf([GOOD, '{ chainId: good-1 }', '{ chainId: good-2 }']), 'a chain id of its own'],
    ['a chain id twice, once in a bad entry', textOf([GOOD, '{ chainId: good-1, flor: 5 }']), 'flor'],
    ['a bad threshold too', textOf([GOOD, '{ chainId: bad-1, flor: 5 }'], 1), 'threshold'],
    ['YAML that does not parse', textOf([GOOD, '{ chainId: bad-1']), 'expected YAML'],
    ['a second YAML document', `${textOf([GOOD])}\n---\nthreshold: 1`, 'multiple documents'],
    ['no good entry', textOf(['{ chainId: bad-1, flor: 5 }', '{ chainId: bad-2, keyOf: bad-2 }']), 'bad-2'],
  ])('is refused as a whole with %s', (_what, text, problem) => {
    expect(() => parseUsableConfig(text, 'f')).toThrow(problem);
  });
});
