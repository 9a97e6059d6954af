/** Reads the files that `chains[].rpc` names. No message repeats a URL or a line of such a file. */

import { X509Certificate } from 'node:crypto';
import { resolve } from 'node:path';
import { basicAuthorization, type Endpoint, endpointNames } from '@quorumsign/net/http';
import { readSavedFile } from '../files/private-file.js';
import { badFile } from '../files/problems.js';
import type { RpcConfig } from './rpc-entry.js';

const HEADERS_MAX = 32;
/** RFC 9110, section 5: a token, a colon, and a value of visible ASCII. */
const HEADER_LINE = /^([A-Za-z0-9!$%&'*+.^_`|~-]+):[ \t]*([\x21-\x7e][\t\x20-\x7e]*)$/;
/** The client sets these, and other values would break its requests. */
const OWN_HEADERS = ['connection', 'content-length', 'content-type', 'transfer-encoding', 'accept-encoding', 'upgrade'];

/**
 * The endpoints of a chain; none without `rpc`.
 *
 * @throws Problem `key` for a file that is missing, empty or open to others; Problem `FILE`
 */
export async function readEndpoints(
  home: string,
  { rpc = [] }: { readonly rpc?: readonly RpcConfig[] | undefined },
): Promise<Endpoint[]> {
  const names = endpointNames(rpc.map(({ url }) => url));
  const endpoints: Endpoint[] = [];
  for (const [index, { url, caFile, headersFile, passwordFile, proxy }] of rpc.entries()) {
    const headers = headersFile === undefined ? {} : await readHeaders(resolve(home, headersFile));
    if (passwordFile !== undefined)
      headers.authorization = basicAuthorization(new URL(url), await readPassword(resolve(home, passwordFile)));
    const caPem = caFile === undefined ? undefined : await readCa(resolve(home, caFile));
    endpoints.push({ url, name: names[index] ?? '', caPem, headers, ...(proxy !== undefined && { proxy }) });
  }
  return endpoints;
}

async function readPassword(path: string): Promise<string> {
  const remedy = 'write the password of the RPC endpoint into it, mode 600';
  return String(await readSavedFile(path, true, remedy)).replace(/[\r\n]+$/, '');
}

async function readHeaders(path: string): Promise<Record<string, string>> {
  const text = String(await readSavedFile(path, true, 'write lines "Name: value" into it, mode 600'));
  const headers = new Map<string, string>();
  for (const [index, line] of text.split('\n').entries()) {
    if (line.trim() === '' || line.startsWith('#')) continue;
    const [, written, value] = HEADER_LINE.exec(line.trim()) ?? [];
    if (written === undefined || value === undefined)
      throw badFile(path, `line ${index + 1} is no HTTP header. Write it as "Name: value", in ASCII`);
    const name = written.toLowerCase();
    if (OWN_HEADERS.includes(name))
      throw badFile(path, `line ${index + 1} sets ${name}, which the cosigner sets. Remove it`);
    if (headers.has(name)) throw badFile(path, `line ${index + 1} repeats a header. Remove it`);
    headers.set(name, value);
  }
  if (headers.size > HEADERS_MAX) throw badFile(path, `the file has more than ${HEADERS_MAX} headers`);
  return Object.fromEntries(headers);
}

/** TLS skips a file that is no certificate without a word, and then trusts nobody. */
async function readCa(path: string): Promise<string> {
  const pem = String(await readSavedFile(path, false, "put the certificate of the RPC endpoint's CA there"));
  try {
    new X509Certificate(pem);
    return pem;
  } catch (cause) {
    throw badFile(path, "this is no certificate in PEM. Put the certificate of the RPC endpoint's CA there", cause);
  }
}
