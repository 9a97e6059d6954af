export { bytesMethod } from './bytes-method.js';
export { guardStreams } from './guarded-streams.js';
export { createSocketInjector, type SocketInjector } from './socket-injector.js';
