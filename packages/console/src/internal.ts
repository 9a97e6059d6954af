export { LIST_MAX, statusSchema, text as statusText } from './status-schema.js';
