/**
 * Creates a dialer from its components: address, security, socket.
 */

import { hash, type KeyObject, randomBytes } from 'node:crypto';
import { type AddressBook, createAddressBook } from '@quorumsign/net/dial';
import { type NodeAddress, parseNodeAddress } from '../channel/node-address.js';
import { PlainLayer, type SecurityLayer } from '../channel/node-channel.js';
import { SocketChannel } from '../channel/socket-channel.js';
import { socketOpener } from '../channel/socket-opener.js';
import { NoiseConnection } from '../noise/noise-connection.js';
import { peerIdOf, secretConnectionIdOfKey } from '../noise/peer-id.js';
import { exportPublicKey, importSecretKey, KEY_BYTES } from '../secret-connection/raw-keys.js';
import { SecretConnection } from '../secret-connection/secret-connection.js';
import { CONNECT_TIMEOUT_MS, type DialerTuning } from './dialer-options.js';
import { NodeDialer, type NodeDialerDeps } from './node-dialer.js';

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

export interface CreateNodeDialerDeps extends Pick<NodeDialerDeps, 'clock' | 'logger' | 'onStateChange'> {
  /** Finds the addresses of names. Default: the dialer's own, which looks up in this process. */
  readonly addressBook?: AddressBook | undefined;
}

/**
 * Creates a dialer. Call `start` to begin.
 *
 * @throws Problem `ADDRESS_INVALID`
 */
export function createNodeDialer(options: NodeDialerOptions, deps: CreateNodeDialerDeps): NodeDialer {
  const { identityKeySeed, backend, ...settings } = options;
  const { clock, logger, onStateChange, addressBook = createAddressBook({ clock, logger }) } = deps;
  const address = parseNodeAddress(options.address);
  const createLayer = layerFactory(address, identityKeySeed);
  const opener = socketOpener(address, CONNECT_TIMEOUT_MS, { clock, addressBook });
  return new NodeDialer(settings, {
    openChannel: (events) => new SocketChannel(opener, createLayer, events),
    ownIdentity: ownIdentityFor(address, identityKeySeed),
    backend,
    clock,
    logger,
    onStateChange,
  });
}

function ownIdentityFor(address: NodeAddress, seed: Uint8Array): string | undefined {
  if (address.kind === 'noise') return peerIdOf(seed);
  if (address.kind === 'unix' || address.pinned === undefined) return undefined;
  return secretConnectionIdOfKey(exportPublicKey(identityKeyOf(seed)));
}

function layerFactory(address: NodeAddress, seed: Uint8Array): () => SecurityLayer {
  if (address.kind === 'unix') return () => new PlainLayer();
  const identityKey = identityKeyOf(seed);
  if (address.kind === 'tcp') return () => new SecretConnection({ identityKey, pinned: address.pinned });
  const nodePeerId = address.peerId;
  const secret = (): Uint8Array => randomBytes(KEY_BYTES);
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
