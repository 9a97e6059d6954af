/**
 * `certs check`: predicts whether a node and this home will accept each other, before anything is
 * started. For a node's certificate, it checks whether each address where nodes dial would accept
 * it, and if not, why. For this cosigner's own certificate, it checks whether a node that dials a
 * given host would accept it.
 */

import type { KeyObject, X509Certificate } from 'node:crypto';
import { resolve } from 'node:path';
import { isProblem, Problem, usageError } from '@quorumsign/base';
import { type NodeConfig, readChain, readPemText } from '@quorumsign/home';
import {
  askOpenSsl,
  checkNodeCertificate,
  checkServerCertificate,
  earliestEnd,
  guessVerdict,
  keyFits,
  readNodeKey,
  warnOfNodeExpiry,
} from '@quorumsign/net/pki';
import type { CommandAnswer } from '../../answer.js';
import type { Input } from '../../command-table/table.js';
import type { CommandContext, GlobalOptions } from '../../context.js';
import { checkFailed } from '../../errors.js';
import { loadCommandConfig } from '../usable-config.js';
import { openKey } from './node-files.js';

/** One result. The answer of `-o json` has a list of these. */
export interface Verdict {
  /** Whose certificate or key was checked. */
  readonly of: 'node' | 'signer' | 'key';
  readonly file: string | undefined;
  readonly listen: string | undefined;
  readonly mode: string | undefined;
  readonly host: string | undefined;
  readonly accepted: boolean;
  /** The code of the refusal; undefined if accepted. */
  readonly code: string | undefined;
  /** The reason of the refusal, or who was recognised. */
  readonly reason: string;
  readonly remarks: readonly string[];
}

type Listening = Extract<NodeConfig, { kind: 'listen' }>;

/** Fails if anything would be refused. @throws Problem `USAGE`; `certificate` for files that cannot be read */
export async function certsCheck(
  flags: Input<'certs check'>,
  options: GlobalOptions,
  context: CommandContext,
): Promise<CommandAnswer> {
  const { file } = flags;
  if (file === undefined && flags.host === undefined)
    throw usageError("give FILE, a node's certificate, or --host HOST to check this cosigner's own");
  if (flags.key !== undefined && file === undefined) throw usageError('--key needs FILE, its certificate');
  const entries = await listeningEntries(options.home, flags.listen, context);
  const verdicts: Verdict[] = [];
  if (file !== undefined) {
    const chain = await readChain(file);
    const { verdict, key } = flags.key === undefined ? {} : await checkKey(flags.key, chain, flags, context);
    for (const entry of entries)
      verdicts.push(await checkNode({ file, chain, key, entry, home: options.home }, context));
    if (verdict !== undefined) verdicts.push(verdict);
  }
  if (flags.host !== undefined) {
    for (const entry of entries) verdicts.push(await checkOwn(entry, flags.host, flags.rootCa, options.home, context));
  }
  const refused = verdicts.filter(({ accepted }) => !accepted).length;
  return {
    json: { ok: refused === 0, verdicts },
    text: verdicts.map(verdictText).join('\n'),
    problem: checkFailed(refused),
  };
}

async function listeningEntries(
  home: string,
  listen: string | undefined,
  context: CommandContext,
): Promise<Listening[]> {
  const { chains } = (await loadCommandConfig(home, context)).config;
  const entries = chains.flatMap(({ nodes }) => nodes.filter((node) => node.kind === 'listen'));
  if (entries.length === 0)
    throw usageError('quorumsign.yaml has no address where nodes dial (chains[].nodes[].listen)');
  if (listen === undefined) return entries;
  const found = entries.filter((entry) => entry.listen === listen);
  if (found.length > 0) return found;
  throw usageError(`--listen: expected one of ${entries.map((entry) => entry.listen).join(', ')}, found ${listen}`);
}

interface NodeToCheck {
  readonly file: string;
  readonly chain: readonly X509Certificate[];
  /** Undefined without --key, or if the key does not fit. OpenSSL can be asked only with it. */
  readonly key: KeyObject | undefined;
  readonly entry: Listening;
  readonly home: string;
}

async function checkNode({ file, chain, key, entry, home }: NodeToCheck, context: CommandContext): Promise<Verdict> {
  const { listen, tls } = entry;
  const about = { of: 'node' as const, file, listen, mode: tls.mode, host: undefined };
  if (tls.mode === 'none')
    return yes(about, 'plain text: no certificate is asked for; leave the three TLS files of the node empty');
  if (tls.mode === 'one-way')
    return yes(about, 'no certificate is asked for; the node must name its three TLS files all the same');
  return await verdictOf(about, async () => {
    const now = context.now();
    const caWhat = resolve(home, tls.clientCa);
    const trusted = await readChain(caWhat);
    const verdict =
      key === undefined ? guessVerdict(chain, trusted, now) : await askOpenSsl({ role: 'node', chain, key, trusted });
    const { subjectAltNames, fingerprint } = checkNodeCertificate(verdict, tls.allowed, { what: file, caWhat, now });
    const unasked =
      key === undefined ? ["OpenSSL has the last word, and is asked only with the certificate's --key"] : [];
    const expiry = warnOfNodeExpiry(file, earliestEnd(verdict.chain), now) ?? [];
    const who = subjectAltNames.join(', ') || `fingerprint ${fingerprint}`;
    return yes(about, `recognised as ${who}`, unasked.concat(expiry));
  });
}

async function checkKey(
  file: string,
  chain: readonly X509Certificate[],
  flags: Input<'certs check'>,
  context: CommandContext,
): Promise<{ verdict: Verdict; key: KeyObject | undefined }> {
  const about = { of: 'key' as const, file, listen: undefined, mode: undefined, host: undefined };
  let fitting: KeyObject | undefined;
  const verdict = await verdictOf(about, async () => {
    const { key, encrypted } = await openKey(file, await readPemText(file), flags, context);
    assertKeyFits(file, chain, key);
    fitting = key;
    if (encrypted) {
      const reason = `${file} belongs to the certificate. But it needs a passphrase, and a node cannot ask for one; store it without: openssl pkey -in ${file} -out PLAIN.pem`;
      return { ...about, accepted: false, code: 'NODE_KEY_ENCRYPTED', reason, remarks: [] };
    }
    return yes(about, 'belongs to the certificate');
  });
  return { verdict, key: fitting };
}

async function checkOwn(
  entry: Listening,
  host: string,
  rootCa: string | undefined,
  home: string,
  context: CommandContext,
): Promise<Verdict> {
  const { listen, tls } = entry;
  const about = { of: 'signer' as const, listen, mode: tls.mode, host };
  if (tls.mode === 'none')
    return yes(
      { ...about, file: undefined },
      'plain text: no certificate is shown; leave the three TLS files of the node empty',
    );
  const file = resolve(home, tls.certificate);
  const caWhat = rootCa ?? (tls.mode === 'mutual' ? resolve(home, tls.clientCa) : undefined);
  if (caWhat === undefined)
    throw usageError(
      `--host needs --root-ca FILE, the root-ca-file of the node, as ${listen} has no clientCa to take for it`,
    );
  return await verdictOf({ ...about, file }, async () => {
    const now = context.now();
    const chain = await readChain(file);
    const keyFile = resolve(home, tls.key);
    const key = readNodeKey(keyFile, await readPemText(keyFile));
    assertKeyFits(keyFile, chain, key);
    const verdict = await askOpenSsl({ role: 'signer', chain, key, trusted: await readChain(caWhat) });
    checkServerCertificate(verdict, host, { what: file, caWhat, now });
    const expiry = warnOfNodeExpiry(file, earliestEnd(verdict.chain), now) ?? [];
    const assumed =
      rootCa === undefined ? [`taken for the node's root-ca-file: ${caWhat}; --root-ca names another`] : [];
    return yes({ ...about, file }, `a node that dials ${host} and trusts ${caWhat} accepts it`, assumed.concat(expiry));
  });
}

function assertKeyFits(what: string, [certificate]: readonly X509Certificate[], key: KeyObject): void {
  if (certificate === undefined || !keyFits(certificate, key))
    throw new Problem('KEY_MISMATCH', 'this private key does not belong to the certificate beside it', { place: what });
}

type About = Pick<Verdict, 'of' | 'file' | 'listen' | 'mode' | 'host'>;

function yes(about: About, reason: string, remarks: readonly string[] = []): Verdict {
  return { ...about, accepted: true, code: undefined, reason, remarks };
}

/** Turns a Problem into a result. Any other error ends the command. */
async function verdictOf(about: About, check: () => Promise<Verdict>): Promise<Verdict> {
  try {
    return await check();
  } catch (error) {
    if (!isProblem(error, 'certificate')) throw error;
    return { ...about, accepted: false, code: error.code, reason: error.message, remarks: [] };
  }
}

function verdictText({ of, file, listen, mode, accepted, reason, remarks }: Verdict): string {
  const where = of === 'key' ? `key ${file}` : `${listen} (${mode})${of === 'signer' ? ', own certificate' : ''}`;
  return [
    `${accepted ? 'accepted' : 'REFUSED '}  ${where}: ${reason}`,
    ...remarks.map((each) => `          note: ${each}`),
  ].join('\n');
}
