/**
 * Every problem that has a code. Operators search for the codes, so a code never changes its meaning.
 * Each row has the step to take. It is empty where that depends on the cause, whose text then has it.
 *
 * The doc comment of a row is its text in `docs/problems.md`. One above a group stands for all of its rows.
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
  'Never copy a store back from a backup. Give this cosigner a new one, with quorumsign cluster apply --renew NAME or quorumsign members change --renew NAME. If too few others have theirs, run quorumsign recover';

export const PROBLEMS = {
  ...rows('command', EXIT_USAGE, {
    /** The command line is wrong. Correct what the message names, or see `--help`. */
    USAGE: '',
    /** A setting is wrong. Correct the line that the message names. */
    CONFIG: '',
    /** A file that you have named cannot be read or understood. Check its path and content. */
    FILE: '',
    /** A home lacks what the message names, or its files contradict `quorumsign.yaml`. Correct that. */
    HOME: '',
    /** The output exists already. */
    WOULD_OVERWRITE: 'nothing was written. Choose another path, or move it away yourself',
    /** The CA's key was not found. Name its directory with `--ca`. */
    AUTHORITY_KEY_MISSING: '',
    /** A check has printed errors. */
    CHECK_FAILED: 'see above what to do about each',
  }),
  ...rows('command', EXIT_FAILED, {
    /** The command would not be safe, or the cosigner is not in the state for it. Do what the message says. */
    REFUSED: '',
    /**
     * `keys.passphraseCommand` has failed, printed nothing or taken 30 s. Run it by hand to see why. systemd keeps
     * trying.
     */
    PASSPHRASE_COMMAND: '',
    /** The cluster of `demo` has not come up or has stalled. Run it again when the machine is less busy. */
    WAIT_FAILED: '',
    /** A signal has opened Node's debugger during the start. */
    DEBUGGER_OPEN: 'nothing secret was read yet. Start again, with the command `quorumsign` instead of node and a file',
  }),
  ...rows('command', EXIT_SAFETY, {
    /** Nothing says how far this key has signed. */
    FLOOR_MISSING:
      'Give the state that its signer left (--state priv_validator_state.json), or a height above all that any node shows (--floor HEIGHT), or let the cluster stand by until the chain shows it (--rpc URL); --never-signed only if this key has never signed anything',
    /** A new store needs `chains[].floor`. */
    CHAIN_FLOOR_MISSING: 'Give a height above all that any node shows; 0 only if its key has never signed anything',
    /**
     * A change of the members has removed or renewed this cosigner. Stop its service, and delete its home unless it
     * says that it has kept a key share.
     */
    REMOVED: 'To take this machine in again, give it a new name and home: quorumsign members change --add on a member',
    /** `keys export` has handed this home's key to another signer. */
    RETIRED:
      'This home never signs again, because two signers with one key sign twice. To come back to Quorumsign, stop the other signer for good and make a new cluster: quorumsign cluster create --key FILE --state FILE',
  }),
  ...rows('format', EXIT_USAGE, {
    /** A newer release has written this data. Keep it, and use that release. */
    NEWER_RELEASE: '',
  }),
  ...rows('format', EXIT_FAILED, {
    /** A machine of a recovery has sent a summary that cannot be read. Install the same release on all. */
    KNOWLEDGE_MALFORMED: '',
  }),
  ...rows('history', EXIT_FAILED, {
    /** A file in `audit/` cannot be read. `quorumsign audit verify` says which. */
    HISTORY_DAMAGED: '',
  }),

  // Key files and certificates are part of the configuration: another start would fail in the same way.
  ...rows('key', EXIT_USAGE, {
    /** A key file or key share is not there. Check the path and the mount. */
    KEY_FILE_MISSING: '',
    /** A key file is in the way. */
    KEY_FILE_EXISTS: 'move it away if it is really not needed',
    /** A key file cannot be read or written. */
    KEY_FILE_UNUSABLE: 'check path, owner and disk',
    /** Other users can read a secret. Run the `chmod` that the message shows. */
    KEY_FILE_PERMISSIONS: '',
    /** The passphrase is wrong, or the file was changed. age cannot always tell which. */
    KEY_FILE_LOCKED:
      "check the passphrase or key, then the file. A share from keys split must be made for this cosigner's --home-key",
    /** The offline passphrase is missing or wrong. Type it at a terminal, or give `--offline-passphrase-file`. */
    KEY_FILE_SEALED: '',
    /** The file is damaged, or is no key. Take it from its source or a backup again. */
    KEY_FILE_MALFORMED: '',
    /** The file is of another chain, key, cosigner or epoch. Put the right one there. */
    KEY_FILE_MISMATCH: '',
    /** The key is of another type. */
    KEY_TYPE_UNSUPPORTED: 'only an ed25519 key (tendermint/PrivKeyEd25519) can be split',
  }),
  ...rows('backup', EXIT_USAGE, {
    /** `quorumsign backup` has not written this file. */
    NOT_A_BACKUP: 'A copy that you made yourself is unpacked with age and tar',
    /** The backup is cut short or changed. */
    BACKUP_DAMAGED: 'Use another copy, or make a new backup if the cosigner still has its home',
    /** The backup is encrypted. Give `--identity` or `--passphrase-file`. */
    BACKUP_LOCKED: '',
    /** That key or passphrase does not open the backup. Take the one of the cosigner that made it. */
    BACKUP_WRONG_KEY: '',
  }),
  ...rows('certificate', EXIT_USAGE, {
    /** A name or a lifetime does not fit into a certificate. Correct that flag. */
    ARGUMENT: '',
    /** A certificate or its key cannot be read. Check the path and the owner. */
    TLS_FILES: '',
    /** A cosigner's certificate is damaged. */
    CERTIFICATE_MALFORMED: 'copy the file again or issue a new one',
    /** The certificate is not made for a cosigner. */
    CERTIFICATE_USAGE: 'issue one with quorumsign certs renew',
    /** A cosigner's TLS key is damaged. */
    KEY_MALFORMED: 'copy the file again or issue a new certificate and key',
    /** The certificate and the key are no pair, as after an interrupted `certs renew`, which you can run again. */
    KEY_MISMATCH: 'copy certificate and key together',
    /** Other users can read a TLS key. Run `chmod 600` on it. */
    KEY_PERMISSIONS: '',
    /** Another CA has issued the certificate, so the home may be of another cluster. */
    CHAIN: 'issue it with the CA whose certificate is in ca.pem',
    /** A cosigner's certificate, or the CA's, has expired. Renew it: docs/members.md#certificates */
    EXPIRED: '',
    /** The certificate is dated in the future. */
    NOT_YET_VALID: 'check the clocks',
    /** The certificate names no cosigner. */
    SAN: 'issue one with quorumsign certs renew',
    /** The certificate is of another cluster. */
    CLUSTER: 'check that the address and the tls files are of one cluster',
    /**
     * The certificate is not that of the expected member. That is normal for a newcomer until the others approve it.
     */
    NAME_UNKNOWN: "check the cosigners' list and addresses, and that each home has its own tls files",
    // Between a node and this signer. Operators make these with any tool, under any authority.
    /** The file is no whole certificate in PEM. Copy it again. */
    NODE_CERTIFICATE_MALFORMED: '',
    /** The file is no whole key in PEM. Copy it again. */
    NODE_KEY_MALFORMED: '',
    /** The key has a passphrase. Remove that with `openssl pkey`. */
    NODE_KEY_ENCRYPTED: '',
    /** The passphrase of the key is wrong. */
    NODE_KEY_PASSPHRASE: 'try again',
    /** Another CA has issued a gRPC node's certificate, or an intermediate is missing. */
    NODE_CHAIN: 'use a certificate of that CA, or put its own CA into the file',
    /** The certificate, or a CA above it, has expired. */
    NODE_EXPIRED: 'issue a new one, or check the clock',
    /** The certificate is dated in the future. */
    NODE_NOT_YET_VALID: 'check the clocks of both machines',
    /** The certificate is made for the other side, or its issuer is no CA. Issue it again with the right `--for`. */
    NODE_USAGE: '',
    /** The certificate has no subject alternative name. */
    NODE_SAN_MISSING:
      'issue it again with one: quorumsign certs issue --san, openssl -addext subjectAltName=DNS:…, certstrap request-cert --domain',
    /** The cosigners' certificate lacks the host that the node dials. The message lists those that it has. */
    NODE_HOST: 'issue it again with that name, or have the node dial one of these',
    /** The node is not listed. The message shows its names and fingerprint. */
    NODE_NOT_ALLOWED: 'add one of these to tls.allowed if this node shall be served',
    /** OpenSSL refuses the node's certificate. */
    NODE_OPENSSL:
      'For details, run openssl verify -CAfile CA -untrusted CERTIFICATE CERTIFICATE. Then issue a new certificate.',
    /** The certificate has a short key or SHA-1, or breaks a constraint of its CA. */
    NODE_WEAK: 'issue a new one',
  }),

  ...rows('store', EXIT_LOCKED, {
    /** Another process runs in this home. */
    STORE_LOCKED: 'stop that one first',
  }),
  ...rows('store', EXIT_USAGE, {
    /** The store cannot be locked on this system. */
    STORE_PLATFORM:
      'Quorumsign runs on Linux with glibc and on macOS, on x64 and arm64. If this is one of those, install Quorumsign again. On Alpine (musl), use the container image. See docs/install.md',
    /** This home has a store already, so start the cosigner. */
    STORE_EXISTS: 'a store is never overwritten',
    /** The store cannot be made or replaced there. Make it a plain directory on a local disk. */
    STORE_PLACE: '',
  }),
  ...rows('store', EXIT_SAFETY, {
    /** The home has no store. For the steps, see docs/members.md#a-disk-is-gone */
    STORE_MISSING: `Is its volume mounted? ${NEW_STORE}`,
    /** The store was removed or unmounted while the cosigner ran. If it still exists, mount it and start again. */
    STORE_GONE: NEW_STORE,
    /** Something that was synced is broken or missing. */
    STORE_DAMAGED: NEW_STORE,
    /** The store is of another cosigner or cluster. */
    STORE_FOREIGN: 'give the right directory',
    /** A newer release has written the store. Start that release. */
    STORE_VERSION: '',
    /** The disk is full. */
    STORE_FULL: 'make room, then start again',
    /** A write was not made durable. */
    STORE_SYNC_FAILED: 'check the disk, then start again',
    /** A file of the store cannot be used. `EACCES` means that the home belongs to another user. */
    STORE_IO: 'check the disk and the permissions, then start again',
    /** The cosigner has asked for a larger write than the store takes. Report this bug. */
    STORE_LIMIT: '',
    /** The cosigner has written to a closed store. Look for an earlier error. */
    STORE_CLOSED: '',
  }),

  ...rows('format', EXIT_SAFETY, {
    /** The records are whole, and contradict each other. Renew the cosigner: docs/members.md#a-disk-is-gone */
    STORE_CONTENT: '',
  }),

  ...rows('socket', EXIT_USAGE, {
    /** An address or a socket path cannot be used. Correct it. */
    ADDRESS_INVALID: '',
  }),
  // The process that uses the port may be gone at the next start.
  ...rows('socket', EXIT_FAILED, {
    /** Another process has the port. Free it, or change the address. */
    LISTEN_FAILED: '',
    /** The cosigner's answer cannot be read. */
    ADMIN_ANSWER: 'use the same version for command and cosigner',
  }),
  ...rows('socket', EXIT_UNREACHABLE, {
    /** No cosigner runs in this home. Start it, or check `--home`. */
    ADMIN_UNREACHABLE: '',
    /** The cosigner runs, but does not answer. */
    ADMIN_SILENT: 'look at its log, and restart it if it hangs',
  }),

  // A machine of cluster.yaml was not reached, or has refused.
  ...rows('machine', EXIT_FAILED, {
    /** A machine of `cluster.yaml` was not reached. Try its login by hand. */
    MACHINE_AWAY: '',
    /** A step has failed on a machine. Correct what it names, and run the command again. */
    MACHINE_FAILED: '',
  }),

  // Each ends one connection with a node, which is then dialled again.
  ...rows('node', EXIT_FAILED, {
    /** The node's name has no address. Check its spelling. */
    DNS_NOT_FOUND: '',
    /** DNS is slow or down, so the last known address is dialled. Check the resolver. */
    DNS_FAILED: '',
    /** The node has a new address. */
    DNS_CHANGED: 'the new address is dialled by itself',
    /** Nothing accepts the connection, which is normal until a move is done. */
    CONNECT_FAILED: 'check that the node runs and its priv_validator_laddr',
    /** The node gives no answer at all. */
    CONNECT_TIMEOUT: 'check the host and firewalls on the way',
    /** The node has ended or restarted. It is dialled again by itself. */
    CONNECTION_CLOSED: '',
    /** The other side has stopped in the handshake. Check the port, and any proxy between. */
    HANDSHAKE_TIMEOUT: '',
    /** Another protocol listens there. */
    HANDSHAKE_MALFORMED: "check that the address is a node's priv_validator_laddr",
    /** Our own handshake came back. */
    HANDSHAKE_REFLECTED: 'check that the address is not an echo service',
    /** The other side has chosen a key with which everyone would know the secret. Find out what listens there. */
    HANDSHAKE_LOW_ORDER_KEY: 'it is not an honest node',
    /** The other side has not proved its identity. Find out what listens there. */
    HANDSHAKE_SIGNATURE_INVALID: 'somebody may be in between',
    /** The node or relay does not have the pinned id. */
    PEER_IDENTITY_MISMATCH:
      'is it another node, or was its key replaced? A node that listens on tcp:// has a new one at each start and cannot be pinned',
    /** The node or relay accepts another id. For `noise://`, put this cosigner's into `priv_validator_laddr`. */
    SIGNER_NOT_PINNED: 'A relay needs that id under cosigners in its relay.yaml',
    /** The node at this address, or the state file given to `resume`, is of another chain id. */
    OTHER_CHAIN: 'correct that, and run quorumsign config reload. Until then other cosigners have to serve it',
    /** A packet fails its check, so look at the network to the node. */
    FRAME_TAG_INVALID: 'it was altered on the way',
    /** A packet has an impossible length. Find out what listens there. */
    FRAME_LENGTH_INVALID: '',
    /** The connection has used up its counter, and is dialled again. */
    FRAME_COUNTER_EXHAUSTED: 'a new connection is needed',
    /** A request has over 4 MiB + 16 KiB. */
    MESSAGE_TOO_LARGE:
      'Check that it comes from your node. If it is a proposal, make the node propose fewer transactions: lower size under [mempool] in its config.toml',
    /** The other side does not speak privval. Check the port. */
    MESSAGE_MALFORMED: '',
    /** The other side has sent two requests at once. Find out what listens there. */
    REQUEST_PIPELINED: 'a node asks one thing at a time',
    /** The node has sent nothing for 15 s. See whether it hangs, or the network is cut. */
    NODE_SILENT: 'a live node pings every 3.3 s',
    /** A reply is longer than a node reads. */
    REPLY_TOO_LARGE: 'report this bug',
    /** The cosigner has made an impossible reply. */
    BACKEND_OUTCOME_INVALID: 'report this bug',
  }),
  ...rows('link', EXIT_FAILED, {
    /** The port for the other cosigners cannot be opened. */
    LISTEN: 'check peer.listen and that no other process holds the port',
  }),
  /** The transport between cosigners has refused a call, or a peer has not answered. See whether all cosigners run. */
  ...rows('link', EXIT_FAILED, {
    OPTIONS: '',
    FRAME_TOO_LARGE: '',
    PACKET_MALFORMED: '',
    UNANSWERED: '',
    LIFECYCLE: '',
  }),
  /** A peer has sent something that cannot be read or believed, which is dropped. If that goes on, replace that cosigner. */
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
  ...rows('relay', EXIT_USAGE, {
    /** `relay.yaml` is wrong. Run `quorumsign cluster apply`, or correct it. */
    RELAY_CONFIG: '',
    /** The relay's identity is missing or damaged. `quorumsign cluster apply` makes and pins a new one. */
    RELAY_IDENTITY: '',
  }),
  /** An RPC endpoint fails or lags, which stops no vote. Fix or replace it under `rpc`. */
  ...rows('endpoint', EXIT_FAILED, {
    RPC_FAILED: '',
    QUERY_UNUSABLE: '',
    QUERY_LAGGING: '',
  }),
  /** The node of `demo` has got no good answer. Run it again, and report it if it stays. */
  ...rows('test-node', EXIT_FAILED, {
    NO_CONNECTION: '',
    CONNECTION_LOST: '',
    READ_TIMEOUT: '',
    REPLY_TOO_LONG: '',
    REPLY_MALFORMED: '',
    PUBLIC_KEY_UNSUPPORTED: '',
    SIGNATURE_INVALID: '',
    NODE_PANIC: '',
    STOPPED: '',
  }),
};

export type ProblemCode = keyof typeof PROBLEMS;
