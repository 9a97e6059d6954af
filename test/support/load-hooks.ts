import { register } from 'node:module';

// This file runs before each test file of a process.
const ADDED = Symbol.for('quorumsign.loadHooks');
if (!(ADDED in globalThis)) register('./small-segments.mjs', import.meta.url);
Object.assign(globalThis, { [ADDED]: true });
