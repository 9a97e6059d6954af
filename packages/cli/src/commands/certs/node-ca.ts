/**
 * `certs node-ca`: makes a new authority for the certificates of nodes, and for the certificates
 * that this signer shows to nodes.
 */

import { createNodeCa } from '@quorumsign/home';
import { type CommandContext, type GlobalOptions, printAnswer } from '../../context.js';
import { wholeNumber } from '../whole-number.js';

export interface NodeCaFlags {
  readonly out: string;
  readonly name: string | undefined;
  readonly years: string | undefined;
}

/** @throws Problem `USAGE`, `WOULD_OVERWRITE`; KeystoreError, PkiError */
export async function certsNodeCa(flags: NodeCaFlags, options: GlobalOptions, context: CommandContext): Promise<void> {
  const years = wholeNumber('--years', flags.years);
  const { certificate, key, subject, fingerprint, notAfter } = await createNodeCa(context, { ...flags, years });
  printAnswer(context, options, {
    json: { certificate, key, subject, fingerprint, notAfter },
    text: `${certificate}  the CA, until ${notAfter}: root-ca-file of nodes, clientCa of cosigners
${key}  its key: keep it offline; a person who has it can make certificates for nodes`,
  });
}
