import {
  encodeProposalSignBytes,
  encodeVoteSignBytes,
  type ParsedSignBytes,
  type Timestamp,
} from '@quorumsign/sign-state';

/**
 * The message that an answer's signature covers. If another node has asked first, it has that node's time.
 *
 * @throws SignStateError for a time that no message can have
 */
export function withTimestamp(asked: ParsedSignBytes, timestamp: Timestamp): ParsedSignBytes {
  if (asked.timestamp.seconds === timestamp.seconds && asked.timestamp.nanos === timestamp.nanos) return asked;
  const { step, height, round, polRound, blockId, chainId } = asked;
  const bytes =
    step === 'proposal'
      ? encodeProposalSignBytes({ height, round, polRound, blockId, timestamp, chainId })
      : encodeVoteSignBytes({ type: step, height, round, blockId, timestamp, chainId });
  return { ...asked, timestamp, bytes };
}
