import type { Command } from 'commander';
import { afterEach, describe, expect, it, vi } from 'vitest';
import { build } from '../src/program.js';
import { testContext } from './context.js';

/** The chain that the action of a command gets. */
async function chainOf(line: string): Promise<unknown> {
  const program = build(testContext('/nowhere'), () => {});
  let chain: unknown;
  const replaceActions = (command: Command): void => {
    command.commands.forEach(replaceActions);
    command.action((first: unknown) => {
      chain = command.opts().chain ?? first;
    });
  };
  replaceActions(program);
  await program.parseAsync(line.split(' '), { from: 'user' });
  return chain;
}

afterEach(() => vi.unstubAllEnvs());

describe('--chain-id', () => {
  it.each(['pause', 'resume', 'state reset --reset-number 1', 'state allow-jump --to 5', 'status', 'explain 5'])(
    'names the chain of %s',
    async (command) => {
      const other = /^(status|explain)/.test(command) ? '--chain b-1' : 'b-1';
      expect(await chainOf(`${command} --chain-id a-1`)).toBe('a-1');
      expect(await chainOf(`${command} ${other}`)).toBe('b-1');
      await expect(chainOf(`${command} ${other} --chain-id a-1`)).rejects.toThrow('two chains, b-1 and a-1');
    },
  );

  it('never comes from the environment', async () => {
    vi.stubEnv('QUORUMSIGN_CHAIN', 'b-1').stubEnv('QUORUMSIGN_CHAIN_ID', 'c-1');
    expect(await chainOf('explain 5 --chain-id a-1')).toBe('a-1');
    expect(await chainOf('explain 5')).not.toMatch(/-1$/);
    await expect(chainOf('state reset --reset-number 1')).rejects.toThrow("missing required argument 'chain-id'");
  });
});
