/**
 * One random schedule: a cluster whose faults all come from one seed. Messages are lost, repeated
 * and reordered. Disks are slow, and links are cut. Members crash and lose everything that was not
 * written. Callers report and request things at random. Then all faults stop, and the cluster must
 * become quiet and serve.
 */

import { TraceChecker } from '@quorumsign/testkit/trace-check';
import type { Message, ProposeResult, TraceEvent } from '../src/index.js';
import { SafetyChecker, Violation } from './checker.js';
import { emptyDisk, Member } from './member.js';
import { Prng } from './prng.js';

const CALM_ROUNDS_MAX = 120;
const NETWORK_MAX = 400;

/**
 * The events that happened in a schedule. Tests check the sums, so it is certain that the rare
 * cases happen.
 */
export interface Outcome {
  readonly committed: number;
  /** Number of terms that had a leader. */
  readonly leaders: number;
  /**
   * Readys that cut the stored log. The second number counts those that did so while an older write
   * was under way.
   */
  readonly truncations: number;
  readonly truncationsInFlight: number;
  /** Snapshots installed from a leader. */
  readonly snapshots: number;
  readonly calmRounds: number;
}

export class Schedule {
  readonly #random: Prng;
  readonly #members: Member[];
  readonly #checker: SafetyChecker;
  /** How often links change and disks write. This differs from seed to seed. */
  readonly #climate: { readonly cutPerMille: number; readonly writePerMille: number };
  readonly #cut = new Set<string>();
  #network: Message[] = [];
  #proposals = 0;
  readonly #trace = new TraceChecker();

  constructor(seed: number) {
    this.#random = new Prng(seed);
    const names = ['a', 'b', 'c', 'd', 'e'].slice(0, this.#random.pick([1, 2, 3, 3, 3, 4, 5, 5]));
    const members: Member[] = [];
    this.#checker = new SafetyChecker(() => members);
    this.#climate = { cutPerMille: this.#random.pick([2, 6, 18]), writePerMille: this.#random.pick([15, 50, 150]) };
    const limits = { appendBytesMax: this.#random.pick([1, 8, 1000]), inflightMax: this.#random.pick([1, 2, 64]) };
    const random = (bound: number) => this.#random.below(bound);
    const trace = (event: TraceEvent) => this.#trace.take(event);
    const send = (message: Message) => this.#network.push(message);
    for (const name of names) {
      const options = { name, members: names, electionTicks: 6, heartbeatTicks: 2, random, trace, ...limits };
      const member = new Member(options, emptyDisk(), send, this.#checker);
      members.push(member);
    }
    this.#members = members;
  }

  run(): Outcome {
    // A schedule must also cut a log during a write, which is rare.
    for (let step = 0; step < 12_000; step += 1) {
      this.#faultyStep();
      for (const member of this.#members) this.#checker.observe(member);
    }
    return this.#calm();
  }

  #faultyStep(): void {
    const member = this.#random.pick(this.#members);
    const { cutPerMille, writePerMille } = this.#climate;
    const dice = this.#random.below(1000);
    if (dice < cutPerMille) this.#toggleLink();
    else if (dice < 20) {
      if (this.#random.oneIn(4)) this.#crashOrStart(member);
    } else if (!member.isUp) {
      if (this.#random.oneIn(8)) member.start();
    } else if (dice < 460) this.#deliver();
    else if (dice < 560) member.raft.tick();
    else if (dice < 740) member.takeReady();
    else if (dice < 740 + writePerMille) member.write(1 + this.#random.below(3));
    else if (dice < 960) this.#propose(member);
    else this.#call(member);
  }

  #call(member: Member): void {
    const peer = this.#random.pick(this.#members).name;
    switch (this.#random.below(9)) {
      case 0:
        member.raft.campaign();
        return;
      case 1:
      case 2:
        member.raft.leaderLost(peer);
        return;
      case 3:
        member.raft.transferLeadership(peer);
        return;
      case 4:
        member.raft.peerReachable(peer);
        return;
      case 5:
      case 6:
        member.raft.peerUnreachable(peer);
        return;
      default:
        member.compact();
    }
  }

  #propose(member: Member): ProposeResult {
    this.#proposals += 1;
    return member.raft.propose(Buffer.from(`p${this.#proposals}`));
  }

  #crashOrStart(member: Member): void {
    if (member.isUp) member.crash();
    else member.start();
  }

  #toggleLink(): void {
    if (this.#random.oneIn(3)) {
      this.#cut.clear();
      return;
    }
    if (this.#random.oneIn(2)) {
      this.#isolateLeader();
      return;
    }
    // Half of the cuts are one-way.
    const [from, to] = [this.#random.pick(this.#members).name, this.#random.pick(this.#members).name];
    this.#cut.add(`${from}>${to}`);
    if (this.#random.oneIn(2)) this.#cut.add(`${to}>${from}`);
  }

  /**
   * Cuts off the leader, which continues to accept proposals. The others elect a new one. In half
   * of the cases, they are told that the leader is lost.
   */
  #isolateLeader(): void {
    const leader = this.#members.find((member) => member.isUp && member.raft.status().role === 'leader');
    if (leader === undefined) return;
    const areTold = this.#random.oneIn(2);
    for (const other of this.#members) {
      if (other === leader) continue;
      this.#cut.add(`${leader.name}>${other.name}`).add(`${other.name}>${leader.name}`);
      if (!areTold || !other.isUp) continue;
      other.raft.leaderLost(leader.name);
      other.raft.campaign();
    }
  }

  #deliver(): void {
    if (this.#network.length > NETWORK_MAX) this.#network.splice(0, NETWORK_MAX / 2);
    if (this.#network.length === 0) return;
    // Mostly take a message near the front. So most messages are reordered a little, and few of
    // them a lot.
    const reach = this.#random.oneIn(10) ? this.#network.length : Math.min(3, this.#network.length);
    const position = this.#random.below(reach);
    const [message] = this.#random.oneIn(20) ? [this.#network[position]] : this.#network.splice(position, 1);
    if (message === undefined || this.#random.oneIn(25)) return;
    this.#hand(message);
  }

  #hand(message: Message): void {
    if (this.#cut.has(`${message.from}>${message.to}`)) return;
    const target = this.#members.find(({ name }) => name === message.to);
    if (target?.isUp === true) target.raft.step(message);
  }

  /**
   * The leader of the newest term. A leader that was cut off may still lead
   * its old term for a while.
   */
  #leader(): Member | undefined {
    const leaders = this.#members.filter(({ raft }) => raft.status().role === 'leader');
    return leaders.sort((a, b) => (a.raft.term > b.raft.term ? -1 : 1))[0];
  }

  /**
   * Stops all faults. Then a leader must be elected, a new proposal must commit, and all members
   * must apply it.
   */
  #calm(): Outcome {
    this.#cut.clear();
    for (const member of this.#members) if (!member.isUp) member.start();
    let proposed: { readonly index: bigint; readonly term: bigint } | undefined;
    for (let round = 1; round <= CALM_ROUNDS_MAX; round += 1) {
      for (const member of this.#members) member.raft.tick();
      this.#settle();
      const leader = this.#leader();
      if (leader === undefined) continue;
      // A leader that was cut off may have accepted the proposal before it learned that its term is
      // over.
      if (proposed?.term !== leader.raft.status().term) {
        const result = this.#propose(leader);
        proposed = result.kind === 'proposed' ? result : undefined;
        continue;
      }
      const { index } = proposed;
      if (this.#members.every(({ appliedIndex }) => appliedIndex >= index))
        return { ...this.#checker.counts(), calmRounds: round };
    }
    throw new Violation(`no new proposal committed everywhere in ${CALM_ROUNDS_MAX} calm rounds`);
  }

  #settle(): void {
    for (let turn = 0; turn < 50; turn += 1) {
      let busy = false;
      for (const member of this.#members) {
        while (member.takeReady()) busy = true;
        while (member.write()) busy = true;
        this.#checker.observe(member);
      }
      const messages = this.#network;
      this.#network = [];
      for (const message of messages) {
        this.#hand(message);
        busy = true;
      }
      for (const member of this.#members) this.#checker.observe(member);
      if (!busy) return;
    }
  }
}
