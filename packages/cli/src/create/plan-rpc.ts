/** `cluster create --rpc`. A URL may hold a token, so no message repeats it. */

import { usageError } from '@quorumsign/base';
import { asHttp, ENDPOINTS_MAX, isPlainEndpoint, rpcUrlProblem } from '@quorumsign/home';

/** @returns each URL once. @throws Problem `USAGE` */
export function planRpc(given: readonly string[]): string[] {
  const urls = given.map(asHttp);
  for (const [index, url] of urls.entries()) {
    const problem = rpcUrlProblem(url);
    if (problem !== undefined) throw usageError(`--rpc number ${index + 1}: ${problem}`);
  }
  const once = urls.filter(
    (url, index) => urls.findIndex((each) => new URL(each).href === new URL(url).href) === index,
  );
  if (once.length > ENDPOINTS_MAX) throw usageError(`give --rpc at most ${ENDPOINTS_MAX} times`);
  return once;
}

/** values.yaml is kept in Git, and many can read a ConfigMap. @throws Problem `USAGE` */
export function assertFitsHelm(urls: readonly string[]): void {
  if (urls.every((url) => isPlainEndpoint({ url }))) return;
  throw usageError(
    'A URL of --rpc has more than a host and a port, and a token in it would go into values.yaml. Give a plain URL here. Then add the other one to values.yaml, with any secret in headersFile or passwordFile: docs/reference/configuration.md',
  );
}
