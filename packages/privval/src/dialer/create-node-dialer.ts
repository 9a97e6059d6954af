/**
 * Creates a dialer from its components: address, security, socket.
 */

import { hash, type KeyObject, randomBytes } from 'node:crypto';
import type { Clock, Logger } from '@quorumsign/base';
import { type AddressBook, createAddressBook } from '@quorumsign/net/dial';
import { type NodeAddress, parseNodeAddress } from '../channel/node-address.js';
import { PlainLayer, type SecurityLayer } from '../channel/security-layer.js';
import { openSocketChannel } from '../channel/socket-channel.js';
import { socketOpener } from '../channel/socket-opener.js';
import { PrivvalError } from '../errors.js';
import { NoiseConnection } from '../noise/noise-connection.js';
import { peerIdOf, secretConnectionIdOfKey } from '../noise/peer-id.js';
import { exportPublicKey, importSecretKey, KEY_BYTES } from '../secret-connection/raw-keys.js';
import { SecretConnection } from '../secret-connection/secret-connection.js';
import { type DialerTuning, resolveTuning } from './dialer-options.js';
import { type DialerStatus, NodeDialer, type NodeDialerDeps } from './node-dialer.js';

export interface NodeDialerOptions extends Partial<DialerTuning> {
  /**
   * The node's `priv_validator_laddr` as seen from here: `tcp://host:port`, `unix:///path` or
   * `noise://PEERID@host:port`. Names are looked up at each dial.
   */
  readonly address: string;
  /** The chain of this node. Requests for another chain are refused. */
  readonly chainId: string;
  /**
   * Ed25519 seed of the connection's identity, 32 bytes. It is not the validator's key. The caller
   * keeps it over restarts.
   */
  readonly identityKeySeed: Uint8Array;
  readonly backend: NodeDialerDeps['backend'];
}

export interface CreateNodeDialerDeps {
  readonly clock: Clock;
  readonly logger: Logger;
  /** Cryptographic randomness, for ephemeral keys. Default: OpenSSL's, with which a handshake is quicker. */
  readonly randomBytes?: (length: number) => Uint8Array;
  /** Finds the addresses of names. Default: the dialer's own, which looks up in this process. */
  readonly addressBook?: AddressBook | undefined;
  /** Called after every change of state. */
  readonly onStateChange?: (status: DialerStatus) => void;
}

/**
 * Creates a dialer. Call `start` to begin.
 *
 * @throws PrivvalError `ADDRESS_INVALID`, `OPTION_INVALID`
 */
export function createNodeDialer(options: NodeDialerOptions, deps: CreateNodeDialerDeps): NodeDialer {
  const { address, chainId, identityKeySeed, backend } = options;
  const parsed = parseNodeAddress(address);
  const tuning = resolveTuning(options);
  if (chainId.length === 0) throw invalid('chainId', 'a chain id', 'an empty string');
  if (identityKeySeed.length !== KEY_BYTES) {
    throw invalid('identityKeySeed', `${KEY_BYTES} bytes`, `${identityKeySeed.length} bytes`);
  }
  const createLayer = layerFactory(parsed, identityKeySeed, deps.randomBytes);
  const { clock, logger, onStateChange, addressBook = createAddressBook({ clock, logger }) } = deps;
  const opener = socketOpener(parsed, tuning.connectTimeoutMs, { clock, addressBook });
  return new NodeDialer(
    { address, chainId, tuning },
    {
      openChannel: (events) => openSocketChannel(opener, createLayer, events),
      backend,
      clock,
      logger,
      ...(parsed.kind === 'noise' ? { ownIdentity: peerIdOf(identityKeySeed) } : {}),
      ...(parsed.kind === 'tcp' && parsed.pinned !== undefined
        ? { ownIdentity: secretConnectionIdOfKey(exportPublicKey(identityKeyOf(identityKeySeed))) }
        : {}),
      ...(onStateChange === undefined ? {} : { onStateChange }),
    },
  );
}

function layerFactory(
  address: NodeAddress,
  identityKeySeed: Uint8Array,
  random: CreateNodeDialerDeps['randomBytes'],
): () => SecurityLayer {
  if (address.kind === 'unix') return () => new PlainLayer();
  const identityKey = identityKeyOf(identityKeySeed);
  if (address.kind === 'tcp') {
    const { pinned } = address;
    return () => new SecretConnection({ identityKey, ephemeralSecret: random?.(KEY_BYTES), pinned });
  }
  const nodePeerId = address.peerId;
  const secret = (): Uint8Array => (random ?? randomBytes)(KEY_BYTES);
  return () => new NoiseConnection({ identityKey, nodePeerId, staticSecret: secret(), ephemeralSecret: secret() });
}

/** An import takes a millisecond, and hundreds of dialers have one seed. The digest shows a seed that was overwritten. */
const imported = new WeakMap<Uint8Array, { readonly digest: string; readonly key: KeyObject }>();

function identityKeyOf(seed: Uint8Array): KeyObject {
  const digest = hash('sha256', seed);
  const known = imported.get(seed);
  if (known?.digest === digest) return known.key;
  const key = importSecretKey('ed25519', seed);
  imported.set(seed, { digest, key });
  return key;
}

function invalid(option: string, expected: string, found: string): PrivvalError {
  return new PrivvalError({ code: 'OPTION_INVALID', option, expected, found });
}
