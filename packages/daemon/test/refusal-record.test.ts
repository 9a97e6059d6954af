import { expect, it } from 'vitest';
import { RequestWatch } from '../src/health/request-watch.js';

it.each([
  ['between signed votes keep being refused', true, 25_000],
  ['without a quorum count once', false, 0],
])('raw bytes that are given up %s', (_title, votes, spanMs) => {
  let nowMs = 0;
  const watch = new RequestWatch([{ chainId: 'main-1' }], { nowMs: () => nowMs });
  const request = { chainId: 'main-1', node: 'sentry' };
  watch.ended(request, 'given-up', undefined);
  nowMs = 25_000;
  if (votes) watch.ended(request, 'signed', 'prevote');
  watch.ended(request, 'given-up', undefined);
  const [{ firstAgeMs, lastAgeMs }] = watch.report({ chainId: 'main-1', publicKey: new Uint8Array(32) }, false).refusals
    .open;
  expect(firstAgeMs - lastAgeMs).toBe(spanMs);
});
