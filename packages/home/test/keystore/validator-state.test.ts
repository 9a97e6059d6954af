import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { encodeVoteSignBytes, parseSignBytes } from '@quorumsign/sign-state';
import { expect, it } from 'vitest';
import { importValidatorState, type ValidatorState } from '../../src/other-signers/validator-state.js';

const timestamp = { seconds: 9n, nanos: 0 };
const bytes = encodeVoteSignBytes({
  type: 'prevote',
  chainId: 'a',
  height: 5n,
  round: 1,
  blockId: undefined,
  timestamp,
});
const proof = { message: parseSignBytes(bytes), signature: new Uint8Array(64).fill(7) };
const SIGNED = {
  signbytes: Buffer.from(bytes).toString('hex'),
  signature: Buffer.from(proof.signature).toString('base64'),
};
const HORCRUX = { nonce_public: null, vote_ext_signature: '' };
const TMKMS = { block_id: null };

async function read(fields: object, name = 'a_priv_validator_state.json'): Promise<ValidatorState> {
  const folder = await mkdtemp(join(tmpdir(), 'quorumsign-state-'));
  await writeFile(join(folder, name), JSON.stringify({ height: '5', round: '1', step: 2, ...fields }));
  return await importValidatorState(join(folder, name)).finally(() => rm(folder, { recursive: true }));
}

it.each([
  [{}, 'prevote'],
  [{ step: 0 }, undefined],
  [SIGNED, undefined],
  [TMKMS, 'precommit'],
  [{ ...TMKMS, step: 0 }, 'proposal'],
  [{ ...TMKMS, step: 0, height: '0' }, undefined],
  [{ ...HORCRUX, step: 3 }, 'precommit'],
  [{ ...HORCRUX, step: 0, signature: '', signbytes: '' }, undefined],
])('a state with %j has the exact step %s', async (fields, step) => {
  expect((await read(fields)).exact).toEqual(step && { height: 5n, round: 1, step });
});

it('a state of CometBFT gives its signature', async () => {
  expect((await read(SIGNED)).proof).toEqual(proof);
});

it('a state of Horcrux gives its signature, and a floor one height higher', async () => {
  const exact = { height: 5n, round: 1, step: 'prevote' };
  expect(await read({ ...HORCRUX, ...SIGNED })).toEqual({ writtenBy: 'Horcrux', height: 5n, floor: 6n, exact, proof });
});

it('the state of one Horcrux shard is refused', async () => {
  await expect(read(HORCRUX, 'a_share_sign_state.json')).rejects.toThrow(/one Horcrux shard/);
});
