export { ConnectionPlaces, peerKey } from './connection-places.js';
