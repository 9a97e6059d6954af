// Tombstones the suite's own validator: two prevotes with its test key go to the suite's own node.

import { createPrivateKey, sign } from 'node:crypto';

const PKCS8_ED25519 = Buffer.from('302e020100300506032b657004220420', 'hex');

/** @param keyFile - the content of a priv_validator_key.json that was in the set at `height` */
export async function sendEvidence(net, { address, priv_key }, height) {
  const seed = Buffer.from(priv_key.value, 'base64').subarray(0, 32);
  const key = createPrivateKey({ format: 'der', type: 'pkcs8', key: Buffer.concat([PKCS8_ED25519, seed]) });
  const { header } = await net.call('header', { height: `${height}` });
  const { validators } = await net.call('validators', { height: `${height}` });
  const index = validators.findIndex((each) => each.address === address);
  const prevote = (hash) => ({
    type: 1,
    height: `${height}`,
    round: 0,
    block_id: { hash: hash.toString('hex'), parts: { total: 1, hash: hash.toString('hex') } },
    timestamp: '1970-01-01T00:00:01Z',
    validator_address: address,
    validator_index: index,
    signature: sign(null, signBytes(header, hash), key).toString('base64'),
  });
  const value = {
    vote_a: prevote(Buffer.alloc(32, 1)),
    vote_b: prevote(Buffer.alloc(32, 2)),
    TotalVotingPower: `${validators.reduce((sum, each) => sum + Number(each.voting_power), 0)}`,
    ValidatorPower: validators[index].voting_power,
    Timestamp: header.time,
  };
  await net.call('broadcast_evidence', { evidence: { type: 'tendermint/DuplicateVoteEvidence', value } });
}

/** A CanonicalVote. Its type, its number of parts and its time are each a field 1 with the value 1. */
function signBytes(header, hash) {
  const sized = (...parts) => Buffer.concat([Buffer.of(Buffer.concat(parts).length), ...parts]);
  const field = (number, ...parts) => Buffer.concat([Buffer.of((number << 3) | 2), sized(...parts)]);
  const one = Buffer.of(8, 1);
  const height = Buffer.alloc(9, 0x11);
  height.writeBigInt64LE(BigInt(header.height), 1);
  const blockId = field(4, field(1, hash), field(2, one, field(2, hash)));
  return sized(one, height, blockId, field(5, one), field(6, Buffer.from(header.chain_id)));
}
