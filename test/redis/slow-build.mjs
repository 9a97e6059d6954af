// The program, in which the thread of the Redis client loads for longer than Redis may take to answer.

import threads from 'node:worker_threads';

const { Worker } = threads;
threads.Worker = class extends Worker {
  constructor(file, options) {
    if (options?.name !== 'redis') super(file, options);
    else super(`setTimeout(() => import(${JSON.stringify(file)}), 5000)`, { ...options, eval: true });
  }
};
await import('../../packages/cli/bin/quorumsign.js');
