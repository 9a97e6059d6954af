/** A simulated cluster whose members differ in the chains that they serve, in their resets and in speed. */

import { DEFAULT_LIMITS, FIRST_EPOCH, firstStoreRecords, foldRecords, planReset } from '@quorumsign/core';
import { createRaft } from 'raft-ts';
import { Stage } from '../../src/simulator/careless/stage.js';
import { CosignerProcess } from '../../src/simulator/cosigner-process.js';
import { firstShareSet } from '../../src/simulator/epochs.js';
import { verifyFast } from '../../src/simulator/fast-frost.js';
import { Home } from '../../src/simulator/home.js';
import { Network } from '../../src/simulator/network.js';
import type { Plan } from '../../src/simulator/plan.js';
import { RecordDisk } from '../../src/simulator/record-disk.js';
import { signBytesOf } from '../../src/simulator/votes.js';

export const CHAINS = ['one', 'two', 'three'];
const POLICY = { limits: DEFAULT_LIMITS, rawBytes: {}, neverSigned: true };

interface Member {
  readonly name: string;
  readonly home: Home;
  readonly disk: RecordDisk;
  readonly served: Set<string>;
  readonly wasReset: Set<string>;
  process?: CosignerProcess;
}

export class UnevenCluster {
  readonly stage: Stage;
  readonly members: Member[];
  /** Who has won each election. */
  readonly leaders: string[] = [];
  readonly #network: Network;
  #boots = 0;
  #height = 0n;

  constructor(plan: Plan) {
    const stage = new Stage(plan, (event) => {
      if (event.kind === 'ended' && event.impossible) stage.fail('nothing impossible', event.reason);
      if (event.kind === 'core' && event.core.kind === 'role' && event.core.role === 'leader')
        this.leaders.push(event.cosigner);
    });
    this.stage = stage;
    this.#network = new Network(stage.queue, stage.fork(), { latencyMs: 0.3, jitterMs: 0.3, datagrams: false });
    const keys = CHAINS.map((chainId) => ({ chainId, ...stage.deal() }));
    this.members = plan.members.map((name, at) => {
      const disk = new RecordDisk(name, stage.queue, stage.fork(), stage.tell);
      disk.begin(firstStoreRecords(CHAINS.map((chainId) => ({ chainId, floor: undefined }))));
      const home = new Home([firstShareSet(plan, at, FIRST_EPOCH, keys)]);
      return { name, home, disk, served: new Set(CHAINS), wasReset: new Set() };
    });
    for (const member of this.members) this.#start(member);
    this.#meet();
  }

  run(forMs: number): void {
    const { queue } = this.stage;
    const endMs = queue.nowMs + forMs;
    for (let next = queue.next(endMs); next !== undefined; next = queue.next(endMs)) next();
  }

  remove(member: Member, chainId: string): void {
    member.served.delete(chainId);
    member.process?.operate(
      (core) => void core.removeChain(chainId),
      () => {},
    );
  }

  reset(member: Member, chainId: string): void {
    if (member.wasReset.has(chainId)) return;
    member.wasReset.add(chainId);
    member.process?.kill('killed', 0);
    member.disk.open((disk) => {
      if (disk instanceof Error) throw disk;
      const claim = { chainId, floor: undefined, resetNumber: 1, nowMs: Math.floor(this.stage.wallMs) };
      const verdict = planReset(foldRecords(disk.records), claim);
      if (verdict.kind === 'refused') throw new Error(verdict.refusal.code);
      disk.append(verdict.records, () => this.#start(member));
    });
    this.run(200);
    this.#meet();
  }

  /** The truth, which no cosigner has computed. */
  signableUnder(leader: Member): string[] {
    return [...leader.served].filter(
      (chainId) => this.signersWith(leader, chainId).length >= this.stage.plan.threshold,
    );
  }

  signersWith(leader: Member, chainId: string): Member[] {
    return this.members.filter(
      ({ served, wasReset }) => served.has(chainId) && wasReset.has(chainId) === leader.wasReset.has(chainId),
    );
  }

  /** Nodes at these members ask for the next height of each chain. @returns the chains that were signed */
  block(through: readonly Member[], forMs: number): Set<string> {
    const signed = new Set<string>();
    const vote = { height: ++this.#height, round: 0, step: 'prevote', block: 1, timeMs: this.stage.wallMs } as const;
    const withdrawals = through.flatMap(({ process, served }) =>
      [...served].map((chainId) =>
        process?.sign(
          signBytesOf({ ...vote, chainId }),
          undefined,
          ({ kind }) => kind === 'signed' && signed.add(chainId),
          'node',
        ),
      ),
    );
    this.run(forMs / 2);
    for (const withdraw of withdrawals) withdraw?.();
    this.run(forMs / 2);
    return signed;
  }

  #meet(): void {
    const hasMet = () => this.members.every(({ process }) => process?.isSettled(this.members.length - 1));
    for (let looks = 0; looks < 500 && !hasMet(); looks++) this.run(20);
  }

  #start(member: Member): void {
    const { stage } = this;
    const { name, home, disk, served } = member;
    const network = this.#network;
    member.process = new CosignerProcess(
      {
        key: `${name}#${++this.#boots}`,
        name,
        home,
        policies: new Map([...served].map((chainId) => [chainId, POLICY])),
        frost: stage.frost,
        verify: verifyFast,
        createRaft,
        clockRate: 1,
        timers: { tickMs: 20, heartbeatMs: 100, electionMs: 500, leadsMsMin: 10_000 },
        wallMs: () => Math.floor(stage.wallMs),
        outgoing: (_peer, frame) => [frame],
      },
      {
        queue: stage.queue,
        network,
        disk,
        random: stage.fork(),
        tell: stage.tell,
        ended: (ended) => network.remove(ended, false),
      },
    );
  }
}
