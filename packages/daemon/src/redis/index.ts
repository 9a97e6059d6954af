export { RedisThread } from './redis-thread.js';
