export { ConnectionPlaces, type Guest, peerKey } from './connection-places.js';
export { REASONS_MAX, RepeatLog, Repeats } from './repeats.js';
