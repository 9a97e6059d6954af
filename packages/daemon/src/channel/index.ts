export { asFile } from './as-file.js';
export {
  type CheckedRequest,
  fromMachineSchema,
  HELLO,
  LINE_CHARACTERS_MAX,
  type NextStep,
  outlastsCaller,
  parseJson,
  type Reply,
  type Request,
  readLines,
  requestSchema,
} from './messages.js';
export { type CheckedOperation, type Operation, type OperationOf, operationSchema } from './operations.js';
export { serve } from './serve.js';
