import { registerHooks } from 'node:module';
import { load } from './small-segments.mjs';

// This file runs before each test file of a process.
const ADDED = Symbol.for('quorumsign.loadHooks');
if (!(ADDED in globalThis)) registerHooks({ load });
Object.assign(globalThis, { [ADDED]: true });
