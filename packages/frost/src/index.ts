export { FrostError, type FrostErrorDetail } from './errors.js';
export { type ForeignShares, type Frost, loadFrost } from './frost.js';
export { assertIdentifiers, type GroupPublic } from './group.js';
export type { DealtContribution, KeyContribution, KeyGenerationPlan, KeyGenerator } from './key-generation.js';
export { type NonceCommitment, NoncePair, type RandomBytes } from './nonce-pair.js';
export { NoncePool, PAIRS_PER_RESERVATION_MAX, type Reservation } from './nonce-pool.js';
export {
  assertDealer,
  assertNewHolder,
  assertResharingPlan,
  everyDeal,
  type ResharingDeal,
  type ResharingPlan,
} from './resharing-plan.js';
export { clampedFromSecret, POINT_BYTES } from './scalar.js';
export type { BoundSession, SessionCommitment, SigningSession } from './session.js';
export { SigningShare } from './signing-share.js';
