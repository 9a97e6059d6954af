/**
 * Every problem that has a code. Operators search for the codes, so a code never changes its meaning.
 * Each row has the step to take. It is empty where that depends on the cause, whose text then has it.
 */

import { EXIT_FAILED, EXIT_LOCKED, EXIT_SAFETY, EXIT_UNREACHABLE, EXIT_USAGE, type ExitCode } from './exit-code.js';

/** Callers catch by subject, such as "any problem with a key file". */
export type Subject =
  | 'command'
  | 'format'
  | 'history'
  | 'key'
  | 'backup'
  | 'store'
  | 'certificate'
  | 'socket'
  | 'machine'
  | 'node'
  | 'link'
  | 'peer-input'
  | 'relay'
  | 'endpoint'
  | 'test-node';

interface Row {
  readonly subject: Subject;
  /** If it ends a command. */
  readonly exitCode: ExitCode;
  readonly next: string;
}

function rows<Code extends string>(
  subject: Subject,
  exitCode: ExitCode,
  steps: Record<Code, string>,
): Record<Code, Row> {
  const entries = Object.entries<string>(steps).map(([code, next]) => [code, { subject, exitCode, next }]);
  return Object.fromEntries(entries);
}

const NEW_STORE =
  'Never copy a store back from a backup. This cosigner gets a new one while the others sign; on another one: quorumsign members change --renew NAME --out change.json. If too few others have theirs: quorumsign recover';

export const PROBLEMS = {
  ...rows('command', EXIT_USAGE, {
    USAGE: '',
    CONFIG: '',
    FILE: '',
    /** The files of a home contradict quorumsign.yaml. */
    HOME: '',
    WOULD_OVERWRITE: 'nothing was written. Choose another path, or move it away yourself',
    AUTHORITY_KEY_MISSING: '',
    CHECK_FAILED: 'see above what to do about each',
  }),
  ...rows('command', EXIT_FAILED, {
    /** It would not be safe, or the cosigner is not in the state for it. */
    REFUSED: '',
    /** The supervisor starts the cosigner again, until the secret store is back. */
    PASSPHRASE_COMMAND: '',
    /** The cluster of `demo` has not come up, or nothing moves in it. */
    WAIT_FAILED: '',
    /** A signal came too early. The next start will probably work. */
    DEBUGGER_OPEN: 'nothing secret was read yet. Start again, with the command `quorumsign` instead of node and a file',
  }),
  ...rows('command', EXIT_SAFETY, {
    FLOOR_MISSING:
      'Give the state that its signer left (--state priv_validator_state.json), or a height above all that any node shows (--floor HEIGHT), or let the cluster stand by until the chain shows it (--rpc URL); --never-signed only if this key has never signed anything',
    CHAIN_FLOOR_MISSING: 'Give a height above all that any node shows; 0 only if its key has never signed anything',
    REMOVED: 'To take this machine in again, give it a new name and home: quorumsign members change --add on a member',
    RETIRED:
      'This home never signs again, because two signers with one key sign twice. To come back to Quorumsign, stop the other signer for good and make a new cluster: quorumsign cluster create --key FILE --state FILE',
  }),
  ...rows('format', EXIT_USAGE, { NEWER_RELEASE: '' }),
  ...rows('format', EXIT_FAILED, { KNOWLEDGE_MALFORMED: '' }),
  ...rows('history', EXIT_FAILED, { HISTORY_DAMAGED: '' }),

  // Key files and certificates are part of the configuration: another start would fail in the same way.
  ...rows('key', EXIT_USAGE, {
    KEY_FILE_MISSING: '',
    KEY_FILE_EXISTS: 'move it away if it is really not needed',
    KEY_FILE_UNUSABLE: 'check path, owner and disk',
    KEY_FILE_PERMISSIONS: '',
    /** The passphrase is wrong or the file was changed. age cannot always tell which. */
    KEY_FILE_LOCKED:
      "check the passphrase or key, then the file. A share from keys split must be made for this cosigner's --home-key",
    /** An offline key whose passphrase is missing or wrong. */
    KEY_FILE_SEALED: '',
    KEY_FILE_MALFORMED: '',
    /** The format is right, but the file is of another chain, group, holder or epoch. */
    KEY_FILE_MISMATCH: '',
    KEY_TYPE_UNSUPPORTED: 'only an ed25519 key (tendermint/PrivKeyEd25519) can be split',
  }),
  ...rows('backup', EXIT_USAGE, {
    NOT_A_BACKUP: 'A copy that you made yourself is unpacked with age and tar',
    BACKUP_DAMAGED: 'Use another copy, or make a new backup if the cosigner still has its home',
    BACKUP_LOCKED: '',
    BACKUP_WRONG_KEY: '',
  }),
  ...rows('certificate', EXIT_USAGE, {
    ARGUMENT: '',
    TLS_FILES: '',
    CERTIFICATE_MALFORMED: 'copy the file again or issue a new one',
    CERTIFICATE_USAGE: 'issue one with quorumsign certs renew',
    KEY_MALFORMED: 'copy the file again or issue a new certificate and key',
    KEY_MISMATCH: 'copy certificate and key together',
    KEY_PERMISSIONS: '',
    CHAIN: 'issue it with the CA whose certificate is in ca.pem',
    EXPIRED: '',
    NOT_YET_VALID: 'check the clocks',
    SAN: 'issue one with quorumsign certs renew',
    CLUSTER: 'check that the address and the tls files are of one cluster',
    NAME_UNKNOWN: "check the cosigners' list and addresses, and that each home has its own tls files",
    // Between a node and this signer. Operators make these with any tool, under any authority.
    NODE_CERTIFICATE_MALFORMED: '',
    NODE_KEY_MALFORMED: '',
    NODE_KEY_ENCRYPTED: '',
    NODE_KEY_PASSPHRASE: 'try again',
    NODE_CHAIN: 'use a certificate of that CA, or put its own CA into the file',
    NODE_EXPIRED: 'issue a new one, or check the clock',
    NODE_NOT_YET_VALID: 'check the clocks of both machines',
    NODE_USAGE: '',
    NODE_SAN_MISSING:
      'issue it again with one: quorumsign certs issue --san, openssl -addext subjectAltName=DNS:…, certstrap request-cert --domain',
    NODE_HOST: 'issue it again with that name, or have the node dial one of these',
    NODE_NOT_ALLOWED: 'add one of these to tls.allowed if this node shall be served',
    NODE_OPENSSL:
      'For details, run openssl verify -CAfile CA -untrusted CERTIFICATE CERTIFICATE. Then issue a new certificate.',
    NODE_WEAK: 'issue a new one',
  }),

  ...rows('store', EXIT_LOCKED, { STORE_LOCKED: 'stop that one first' }),
  ...rows('store', EXIT_USAGE, {
    STORE_PLATFORM:
      'Quorumsign runs on Linux with glibc and on macOS, on x64 and arm64. If this is one of those, install Quorumsign again. On Alpine (musl), use the container image. See docs/operation/installing.md',
    STORE_EXISTS: 'a store is never overwritten',
    /** The store to replace is not a folder that can be renamed. */
    STORE_PLACE: '',
  }),
  ...rows('store', EXIT_SAFETY, {
    STORE_MISSING: `Is its volume mounted? ${NEW_STORE}`,
    STORE_GONE: NEW_STORE,
    /** Something that was synced is broken or missing. A torn tail is no damage. */
    STORE_DAMAGED: NEW_STORE,
    STORE_FOREIGN: 'give the right directory',
    STORE_VERSION: '',
    /** Nothing of the failed write counts. */
    STORE_FULL: 'make room, then start again',
    STORE_SYNC_FAILED: 'check the disk, then start again',
    STORE_IO: 'check the disk and the permissions, then start again',
    /** The caller asked for more than the log accepts. It is the only one that does not end the process. */
    STORE_LIMIT: '',
    STORE_CLOSED: '',
  }),

  // The records are whole, and contradict each other.
  ...rows('format', EXIT_SAFETY, { STORE_CONTENT: '' }),

  ...rows('socket', EXIT_USAGE, { ADDRESS_INVALID: '' }),
  // The process that uses the port may be gone at the next start.
  ...rows('socket', EXIT_FAILED, {
    LISTEN_FAILED: '',
    ADMIN_ANSWER: 'use the same version for command and cosigner',
  }),
  ...rows('socket', EXIT_UNREACHABLE, {
    ADMIN_UNREACHABLE: '',
    ADMIN_SILENT: 'look at its log, and restart it if it hangs',
  }),

  // A machine of cluster.yaml was not reached, or has refused.
  ...rows('machine', EXIT_FAILED, { MACHINE_AWAY: '', MACHINE_FAILED: '' }),

  // Each ends one connection with a node, which is then dialled again.
  ...rows('node', EXIT_FAILED, {
    DNS_NOT_FOUND: '',
    DNS_FAILED: '',
    DNS_CHANGED: 'dialling the new one',
    CONNECT_FAILED: 'check that the node runs and its priv_validator_laddr',
    CONNECT_TIMEOUT: 'check the host and firewalls on the way',
    CONNECTION_CLOSED: '',
    HANDSHAKE_TIMEOUT: '',
    HANDSHAKE_MALFORMED: "check that the address is a node's priv_validator_laddr",
    HANDSHAKE_REFLECTED: 'check that the address is not an echo service',
    /** With such a point everyone would know the shared secret. */
    HANDSHAKE_LOW_ORDER_KEY: 'it is not an honest node',
    HANDSHAKE_SIGNATURE_INVALID: 'somebody may be in between',
    PEER_IDENTITY_MISMATCH:
      'is it another node, or was its key replaced? A node that listens on tcp:// has a new one at each start and cannot be pinned',
    SIGNER_NOT_PINNED: 'A relay needs that id under cosigners in its relay.yaml',
    OTHER_CHAIN: 'correct that, and run quorumsign config reload. Until then other cosigners have to serve it',
    FRAME_TAG_INVALID: 'it was altered on the way',
    FRAME_LENGTH_INVALID: '',
    FRAME_COUNTER_EXHAUSTED: 'a new connection is needed',
    MESSAGE_TOO_LARGE:
      'Check that it comes from your node. If it is a proposal, make the node propose fewer transactions: lower size under [mempool] in its config.toml',
    MESSAGE_MALFORMED: '',
    REQUEST_PIPELINED: 'a node asks one thing at a time',
    NODE_SILENT: 'a live node pings every 3.3 s',
    REPLY_TOO_LARGE: 'report this bug',
    BACKEND_OUTCOME_INVALID: 'report this bug',
  }),
  // What the transport between cosigners throws at its caller. Problems on the wire are not thrown.
  ...rows('link', EXIT_FAILED, {
    OPTIONS: '',
    LISTEN: 'check peer.listen and that no other process holds the port',
    FRAME_TOO_LARGE: '',
    PACKET_MALFORMED: '',
    UNANSWERED: '',
    LIFECYCLE: '',
  }),
  // A peer sent something that cannot be read or believed. The core drops it and goes on (`core/src/signing/errors.ts`).
  ...rows('peer-input', EXIT_FAILED, {
    FRAME_MALFORMED: '',
    FRAME_TOO_LONG: '',
    NAME_REFUSED: '',
    ENTRY_REFUSED: '',
    SNAPSHOT_REFUSED: '',
    LOG_CONTRADICTED: '',
    LOG_TOO_LONG: '',
    MARK_REFUSED: '',
    STATE_REFUSED: '',
    DEAL_REFUSED: '',
    CLOSING_REFUSED: '',
    PROPOSAL_REFUSED: '',
    HOLDERS_REFUSED: '',
    AGREEMENT_REFUSED: '',
  }),
  ...rows('relay', EXIT_USAGE, { RELAY_CONFIG: '', RELAY_IDENTITY: '' }),
  // These end no command. The status shows their text, without the code.
  ...rows('endpoint', EXIT_FAILED, {
    RPC_FAILED: '',
    QUERY_UNUSABLE: '',
    /** The answer is of a height that the chain has left behind. */
    QUERY_LAGGING: '',
  }),
  // What the node of the demo and the tests finds. A real node logs the same, or panics.
  ...rows('test-node', EXIT_FAILED, {
    NO_CONNECTION: '',
    CONNECTION_LOST: '',
    READ_TIMEOUT: '',
    /** Over 10240 bytes. A real node would be out of step from here on. */
    REPLY_TOO_LONG: '',
    REPLY_MALFORMED: '',
    PUBLIC_KEY_UNSUPPORTED: '',
    SIGNATURE_INVALID: '',
    NODE_PANIC: '',
    STOPPED: '',
  }),
};

export type ProblemCode = keyof typeof PROBLEMS;
