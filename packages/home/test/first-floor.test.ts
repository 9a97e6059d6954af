import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { checkSign, encodeVoteSignBytes, parseSignBytes } from '@quorumsign/sign-state';
import { afterAll, describe, expect, it } from 'vitest';
import { chooseFloor, readStateFloor } from '../src/state/first-floor.js';

const folder = await mkdtemp(join(tmpdir(), 'quorumsign-floor-'));
afterAll(() => rm(folder, { recursive: true }));
const file = join(folder, 'state.json');
const context = { now: () => new Date(0) };
const withState = { chainId: 'one', keyFile: 'key.json', given: { kind: 'state', file }, rpc: [] } as const;

const vote = (type: 'prevote' | 'precommit', height: bigint, round = 0) =>
  encodeVoteSignBytes({
    type,
    height,
    round,
    blockId: undefined,
    timestamp: { seconds: 1n, nanos: 0 },
    chainId: 'one',
  });

/** Whether a key with this old state may sign a precommit at this height and round 2. */
async function allows(state: object, height: bigint): Promise<boolean> {
  await writeFile(file, JSON.stringify(state));
  const { mark } = await chooseFloor(context, withState);
  return checkSign(mark, parseSignBytes(vote('precommit', height, 2))).kind === 'new';
}

describe('the floor of an imported key', () => {
  const signbytes = Buffer.from(vote('prevote', 500n, 2)).toString('hex');
  const signature = Buffer.alloc(64, 1).toString('base64');

  it.each<[string, object, bigint]>([
    ['a precommit by the count of tmkms, its block_id deleted', { height: '500', round: '2', step: 2 }, 501n],
    ['a precommit of tmkms', { height: '500', round: '2', step: 2, block_id: null }, 502n],
    ['a prevote of CometBFT without sign bytes', { height: '500', round: 2, step: 2 }, 501n],
    ['a prevote of CometBFT with sign bytes', { height: '500', round: 2, step: 2, signature, signbytes }, 500n],
  ])(
    'of %s: allows the first precommit only where the old signer cannot have signed one',
    async (_name, state, first) => {
      expect([await allows(state, first - 1n), await allows(state, first)]).toEqual([false, true]);
    },
  );

  it('is not taken from a state of height 0, which a reset leaves behind', async () => {
    await writeFile(file, JSON.stringify({ height: '0', round: 0, step: 0 }));
    await expect(chooseFloor(context, withState)).rejects.toThrow(/height 0.*--floor HEIGHT.*--never-signed/);
  });

  it.each([false, true])(
    'is not read from such a state for a resume either, stopped cleanly: %s',
    async (stoppedCleanly) => {
      await writeFile(file, JSON.stringify({ height: '0', round: '0', step: 0, block_id: null }));
      await expect(readStateFloor(context, { file, chainId: 'one', stoppedCleanly })).rejects.toThrow(
        /height 0.*--floor HEIGHT.*--never-signed/,
      );
    },
  );

  it('warns that a state is from tmkms, and says where the floor is', async () => {
    await writeFile(file, JSON.stringify({ height: '500', round: '2', step: 2, block_id: null }));
    expect((await chooseFloor(context, withState)).warning).toBe(
      `${file} is the state of tmkms, which does not sync it to disk: the floor is height 501, one above its 500`,
    );
  });
});
