export { conforms, runSuite } from './suite.js';
