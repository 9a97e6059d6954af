// The tests wait as the demo does.

export { isBusy, patiently, sleep } from '../../packages/cli/dist/demo/patience.js';
