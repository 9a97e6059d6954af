/**
 * Reads a trace of a cluster, event by event, and accepts only what Raft's rules allow. It does not
 * know how the core works. It imports only the type of an event from the core.
 *
 * The trace has the events of all members, in an order in which causes come before effects. For one
 * process, this is the order in which the events happened. For several processes, any order is good
 * in which each message is sent before it is received, and each write is done before the events
 * that need it.
 */
import type { TraceEvent } from 'raft-ts';
import { ClusterModel } from './cluster-model.js';
import { commit } from './commit-rules.js';
import { persisted, restart, sendStored } from './disk-rules.js';
import { become, giveVote, sendVote } from './election-rules.js';
import { append, compact, restore, truncate } from './log-rules.js';
import { type Event, type MemberModel, newMember } from './member-model.js';
import { parseTraceEvent } from './parse.js';
import { Broken, hold, TraceViolation } from './violation.js';

/** A summary of an accepted trace. */
export interface TraceSummary {
  readonly lines: number;
  /** Number of terms that had a leader. */
  readonly leaders: number;
  readonly committed: bigint;
}

/** Checks events one by one. */
export class TraceChecker {
  readonly #cluster = new ClusterModel();
  #lines = 0;

  /** @throws TraceViolation names the line and the rule */
  take(event: TraceEvent): void {
    this.#lines += 1;
    try {
      this.#take(event);
    } catch (error) {
      if (error instanceof Broken) throw new TraceViolation(this.#lines, error.rule, error.message);
      throw error;
    }
  }

  /** A summary of the events so far. */
  summary(): TraceSummary {
    const { leaders, lastCommitted } = this.#cluster;
    return { lines: this.#lines, leaders: leaders.size, committed: lastCommitted };
  }

  #take(event: TraceEvent): void {
    const cluster = this.#cluster;
    const member = this.#member(event);
    switch (event.type) {
      case 'restart':
        restart(cluster, member, event);
        return;
      case 'become':
        become(cluster, member, event);
        return;
      case 'vote':
        giveVote(member, event);
        return;
      case 'append':
        append(cluster, member, event);
        return;
      case 'truncate':
        truncate(member, event);
        return;
      case 'restore':
        restore(cluster, member, event);
        return;
      case 'compact':
        compact(cluster, member, event);
        return;
      case 'persisted':
        persisted(member, event);
        return;
      case 'commit':
        commit(cluster, member, event);
        return;
      case 'send':
        this.#send(member, event);
        return;
      case 'receive':
        this.#receive(member, event);
        return;
      default:
        hold('trace-order', false, () => `an event of an unknown type ${JSON.stringify((event as TraceEvent).type)}`);
    }
  }

  #member(event: TraceEvent): MemberModel {
    const known = this.#cluster.members.get(event.member);
    if (known !== undefined) return known;
    hold('trace-order', event.type === 'restart', () => `${event.member} does something before it starts`);
    const member = newMember(event.member, event.members);
    this.#cluster.members.set(event.member, member);
    return member;
  }

  #send(member: MemberModel, event: Event<'send'>): void {
    const { message } = event;
    hold('trace-order', message.from === member.name, () => `${member.name} sends as ${message.from}`);
    sendStored(member, event);
    if (message.type === 'vote') sendVote(member, message.term, member.name);
    if (message.type === 'vote-reply' && message.granted) sendVote(member, message.term, message.to);
    this.#cluster.sent.add(identityOf(message));
  }

  #receive(member: MemberModel, { message }: Event<'receive'>): void {
    hold('trace-order', message.to === member.name, () => `${member.name} receives what is for ${message.to}`);
    const wasSent = this.#cluster.sent.has(identityOf(message));
    hold(
      'message-sent',
      wasSent,
      () => `${member.name} receives ${message.type} of ${message.from}, which was not sent`,
    );
    const isVote = message.type === 'vote-reply' && message.granted;
    if (isVote && message.term === member.term) member.grants.add(message.from);
  }
}

/**
 * Checks a whole trace.
 *
 * @param lines - NDJSON, one event a line, without line breaks; empty lines are skipped but counted
 * @throws TraceViolation names the line and the rule
 * @throws SyntaxError if a line is not an event
 */
export function checkTrace(lines: Iterable<string>): TraceSummary {
  const checker = new TraceChecker();
  let number = 0;
  for (const line of lines) {
    number += 1;
    if (line === '') continue;
    try {
      checker.take(parseTraceEvent(line));
    } catch (error) {
      // The checker counts events, but the reader of the file needs the line number.
      if (error instanceof TraceViolation) throw new TraceViolation(number, error.rule, error.found);
      if (error instanceof SyntaxError) throw new SyntaxError(`line ${number}: ${error.message}`, { cause: error });
      throw error;
    }
  }
  return { ...checker.summary(), lines: number };
}

/** A text that identifies a message. Equal messages have the same text. */
function identityOf(message: Event<'send'>['message']): string {
  const { type, from, to, term } = message;
  const head = `${type} ${from.length} ${from} ${to.length} ${to} ${term}`;
  switch (message.type) {
    case 'pre-vote':
    case 'vote':
      return `${head}:${message.lastIndex}/${message.lastTerm}/${message.force}`;
    case 'pre-vote-reply':
    case 'vote-reply':
      return `${head}:${message.granted}`;
    case 'append': {
      const { previousIndex, previousTerm, commit: upTo, entries } = message;
      const list = entries.map(({ index, term, digest }) => `${index}/${term}/${digest}`).join();
      return `${head}:${previousIndex}/${previousTerm}/${upTo}:${list}`;
    }
    case 'append-reply':
      return `${head}:${message.accepted}/${message.index}/${message.hintIndex}/${message.hintTerm}`;
    case 'heartbeat':
      return `${head}:${message.commit}`;
    case 'snapshot':
      return `${head}:${message.snapshot.index}/${message.snapshot.term}`;
    case 'heartbeat-reply':
    case 'timeout-now':
      return head;
  }
}
