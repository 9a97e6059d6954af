export { createHttp } from './http.js';
export { Notifier, type TestResult, type Unusable } from './notifier.js';
export { type Report, reportSchema } from './report.js';
