/**
 * One member of a test cluster: the core, a disk, and a state machine. The disk contains only what
 * was written under an acknowledged ticket. The state machine turns the applied entries into a
 * running digest. The member carries out Readys exactly as the README says.
 */
import {
  createRaft,
  type Entry,
  type HardState,
  type Message,
  type Raft,
  type RaftOptions,
  type Ready,
  type Snapshot,
} from '../src/index.js';

export interface Disk {
  hardState: HardState;
  entries: Entry[];
  snapshot: Snapshot | undefined;
}

/** Functions through which a test watches a member. */
export interface Observer {
  onReady?(member: Member, ready: Ready): void;
  onWritten?(member: Member, ready: Ready): void;
  onSend?(member: Member, message: Message): void;
  onApplied?(member: Member, index: bigint, digest: string): void;
}

export function emptyDisk(): Disk {
  return { hardState: { term: 0n, vote: undefined, commit: 0n }, entries: [], snapshot: undefined };
}

export class Member {
  readonly name: string;
  readonly disk: Disk;
  readonly #options: RaftOptions;
  readonly #send: (message: Message) => void;
  readonly #observer: Observer;
  #raft: Raft | undefined;
  /** Readys that are not on disk yet, oldest first. */
  readonly unwritten: Ready[] = [];
  appliedIndex = 0n;
  digest = '';

  constructor(options: RaftOptions, disk: Disk, send: (message: Message) => void, observer: Observer = {}) {
    this.name = options.name;
    this.disk = disk;
    this.#options = options;
    this.#send = send;
    this.#observer = observer;
    this.start();
  }

  get isUp(): boolean {
    return this.#raft !== undefined;
  }

  get raft(): Raft {
    if (this.#raft === undefined) throw new Error(`${this.name} is down`);
    return this.#raft;
  }

  start(): void {
    const { entries } = this.disk;
    this.#raft = createRaft(this.#options, { ...this.disk, entries: [...entries] });
    const { snapshot } = this.disk;
    this.appliedIndex = snapshot?.index ?? 0n;
    this.digest = snapshot === undefined ? '' : new TextDecoder().decode(snapshot.data);
  }

  /** Stops the member. Everything that is not on disk is lost. */
  crash(): void {
    this.#raft = undefined;
    this.unwritten.length = 0;
  }

  /**
   * Takes one Ready: sends the messages that may leave at once, applies entries, and queues the
   * write.
   */
  takeReady(): boolean {
    if (!this.raft.hasReady()) return false;
    const ready = this.raft.ready();
    this.#observer.onReady?.(this, ready);
    this.#sendAll(ready.messages);
    if (ready.snapshot !== undefined) {
      this.appliedIndex = ready.snapshot.index;
      this.digest = new TextDecoder().decode(ready.snapshot.data);
      this.#observer.onApplied?.(this, this.appliedIndex, this.digest);
    }
    for (const entry of ready.committed) this.#apply(entry);
    if (ready.mustPersist) this.unwritten.push(ready);
    return true;
  }

  /** Writes the oldest `count` Readys and acknowledges them together. */
  write(count = 1): boolean {
    const batch = this.unwritten.splice(0, count);
    const last = batch.at(-1);
    if (last === undefined) return false;
    for (const ready of batch) this.#writeToDisk(ready);
    this.raft.persisted(last.ticket);
    for (const ready of batch) {
      this.#observer.onWritten?.(this, ready);
      this.#sendAll(ready.messagesAfterPersist);
    }
    return true;
  }

  /** Compacts the log and the disk up to the last applied entry. */
  compact(): void {
    const index = this.appliedIndex;
    const term = this.raft.termAt(index);
    if (index === 0n || term === undefined || index <= (this.disk.snapshot?.index ?? 0n)) return;
    // A snapshot from the leader may be applied but not written yet. Then the disk still has the
    // old log, so do not compact it.
    if (index > this.raft.status().durable) return;
    this.disk.snapshot = this.raft.compact(index, new TextEncoder().encode(this.digest));
    this.disk.entries = this.disk.entries.filter((entry) => entry.index > index);
  }

  #apply(entry: Entry): void {
    if (entry.index !== this.appliedIndex + 1n) throw new Error(`${this.name} applies ${entry.index} out of order`);
    this.appliedIndex = entry.index;
    this.digest = fold(this.digest, entry);
    this.#observer.onApplied?.(this, entry.index, this.digest);
  }

  #writeToDisk(ready: Ready): void {
    const { hardState, truncateFrom, entries, snapshot } = ready;
    if (hardState !== undefined) this.disk.hardState = hardState;
    if (snapshot !== undefined) {
      this.disk.snapshot = snapshot;
      this.disk.entries = [];
    }
    if (truncateFrom !== undefined) {
      this.disk.entries = this.disk.entries.filter((entry) => entry.index < truncateFrom);
    }
    this.disk.entries.push(...entries);
  }

  #sendAll(messages: readonly Message[]): void {
    for (const message of messages) {
      this.#observer.onSend?.(this, message);
      this.#send(message);
    }
  }
}

/** FNV-1a over the previous digest and the entry. So equal digests mean equal histories. */
function fold(digest: string, entry: Entry): string {
  let hash = 0x811c9dc5;
  for (const char of `${digest}|${entry.index}/${entry.term}/${entry.data.join()}`) {
    hash = Math.imul(hash ^ char.charCodeAt(0), 0x01000193) >>> 0;
  }
  return hash.toString(16);
}
