/** Behind a load balancer, the next request may reach a node that has the height which this one lacks. */

import { asEndpointError } from '../problem.js';

const TRIES_MAX = 4;

/** @returns the first whole answer, or else the last one. @throws EndpointError */
export async function askAgain<T>(ask: () => Promise<T>, isWhole: (answer: T) => boolean = () => true): Promise<T> {
  for (let tries = 1; tries < TRIES_MAX; tries++) {
    try {
      const answer = await ask();
      if (isWhole(answer)) return answer;
    } catch (error) {
      if (asEndpointError(error).problem.cause !== 'no-result') throw error;
    }
  }
  return await ask();
}
