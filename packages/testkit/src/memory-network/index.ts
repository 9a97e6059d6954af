export { type MemoryPeerTransport, type MemoryTransportOptions, memoryNetwork } from './memory-network.js';
