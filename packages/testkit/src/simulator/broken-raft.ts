/**
 * A deliberately broken Raft. Candidates win without votes, leaders commit entries without a
 * quorum, and a restart may lose entries and the vote.
 *
 * So one term can have two leaders, and logs differ where they must not. Signing must stay safe all
 * the same.
 */

import type { RaftFactory } from '@quorumsign/core';
import { createRaft, type Message, type Raft, type RaftOptions, type RestoredState } from 'raft-ts';
import type { Random } from './random.js';

/** How often a reply counts as consent, a restart forgets, and a tick makes the member a leader. */
const CREDULOUS = 0.3;
const FORGETFUL = 0.5;
const USURPING = 0.01;

export function brokenRaft(random: Random): RaftFactory {
  return (options, restored) => {
    const raft = createRaft(options, random.chance(FORGETFUL) ? forgetful(restored, random) : restored);
    const step = raft.step.bind(raft);
    const tick = raft.tick.bind(raft);
    raft.step = (message) => step(random.chance(CREDULOUS) ? credulous(message, raft) : message);
    raft.tick = (campaigns) => {
      if (campaigns !== false && random.chance(USURPING)) usurp(raft, options, step);
      else tick(campaigns);
    };
    return raft;
  };
}

/** Campaigns as if a leader had asked for it, and counts votes that nobody gave. */
function usurp(raft: Raft, { name, members }: RaftOptions, step: (message: Message) => void): void {
  const peers = members.filter((member) => member !== name);
  const [first] = peers;
  if (first === undefined) return;
  step({ type: 'timeout-now', from: first, to: name, term: raft.term });
  for (const from of peers) step({ type: 'vote-reply', from, to: name, term: raft.term, granted: true });
}

/** Loses the vote and the end of the log. */
function forgetful({ hardState, entries, snapshot }: RestoredState, random: Random): RestoredState {
  const kept = entries.slice(0, random.below(entries.length + 1));
  const last = kept.at(-1)?.index ?? snapshot?.index ?? 0n;
  const commit = hardState.commit < last ? hardState.commit : last;
  return { hardState: { ...hardState, vote: undefined, commit }, entries: kept, snapshot };
}

/** Treats every reply as consent. */
function credulous(message: Message, raft: Raft): Message {
  if (message.type === 'vote-reply' || message.type === 'pre-vote-reply') return { ...message, granted: true };
  if (message.type === 'append-reply') return { ...message, accepted: true, index: raft.lastIndex };
  return message;
}
