/**
 * Decides when a cosigner without a leader disconnects its nodes. The nodes then go to a cosigner
 * on the majority's side.
 *
 * The cosigner does this after a second without a leader. It does so once for each loss of its
 * leader, and at most once in 5 s. After two such disconnects without a signature between, each
 * request waits for its own deadline (`core/src/signing/README.md`, 'Without a leader').
 *
 * A cosigner that reaches all members keeps its nodes. They would find no leader elsewhere either,
 * and on a machine that is too busy to elect one, their handshakes would be yet more work.
 *
 * One that lacks CPU time and has lost all peers does not wait that second. Its handshakes take several,
 * and without the pulses of peers it gets no verdict of sickness that would pass its nodes on.
 */

export const LEADERLESS_MS = 1000;
const AGAIN_MS = 5000;
const WITHOUT_SIGNATURE_MAX = 2;
/** A request that arrives without a leader waits this long. Then its node is disconnected. */
export const LEADERLESS_REQUEST_MS = 300;
/** A handshake has several round trips. With such a wait for the CPU in each, it takes over a second. */
const STARVED_MS = 300;

interface LeaderlessDeps {
  readonly peers: number;
  connectedPeers(): number;
  /** How long this process keeps waiting for the CPU. */
  cpuMs(): number;
}

export class Leaderless {
  readonly #deps: LeaderlessDeps;
  #sinceMs: number | undefined;
  #gaveUpThisLoss = false;
  #wasAskedThisLoss = false;
  #lastGiveUpMs = Number.NEGATIVE_INFINITY;
  #giveUpsWithoutSignature = 0;

  constructor(nowMs: number, deps: LeaderlessDeps) {
    this.#deps = deps;
    this.#sinceMs = nowMs;
  }

  /** @returns true if this cosigner must disconnect its nodes now */
  observe(hasLeader: boolean, nowMs: number): boolean {
    if (hasLeader) {
      this.#sinceMs = undefined;
      this.#gaveUpThisLoss = false;
      this.#wasAskedThisLoss = false;
      return false;
    }
    this.#sinceMs ??= nowMs;
    if (this.#gaveUpThisLoss || !this.isLong(nowMs) || !this.#mayGiveUp(nowMs)) return false;
    this.#gaveUpThisLoss = true;
    this.#count(nowMs);
    // It may have had no node. One that another cosigner passes on must not wait for its whole deadline.
    if (!this.#wasAskedThisLoss) this.#lastGiveUpMs = Number.NEGATIVE_INFINITY;
    return true;
  }

  /** Leaderless for a second or more, or bound to be. */
  isLong(nowMs: number): boolean {
    if (this.#sinceMs === undefined) return false;
    const { connectedPeers, cpuMs } = this.#deps;
    return nowMs - this.#sinceMs >= LEADERLESS_MS || (connectedPeers() === 0 && cpuMs() >= STARVED_MS);
  }

  /** Whether a request that waited since `arrivedMs` is given up before its deadline. */
  givesUpRequest(arrivedMs: number, nowMs: number): boolean {
    this.#wasAskedThisLoss = true;
    if (!this.isLong(nowMs) || nowMs - arrivedMs < LEADERLESS_REQUEST_MS) return false;
    if (!this.#mayGiveUp(nowMs)) return false;
    this.#count(nowMs);
    return true;
  }

  signed(): void {
    this.#giveUpsWithoutSignature = 0;
  }

  #mayGiveUp(nowMs: number): boolean {
    if (this.#deps.connectedPeers() === this.#deps.peers) return false;
    return this.#giveUpsWithoutSignature < WITHOUT_SIGNATURE_MAX && nowMs - this.#lastGiveUpMs >= AGAIN_MS;
  }

  #count(nowMs: number): void {
    this.#lastGiveUpMs = nowMs;
    this.#giveUpsWithoutSignature++;
  }
}
