/** The file that takes a proposed change, and this home's settings, to where the newcomers are admitted. */

import { existsSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { asUtf8, Problem } from '@quorumsign/base';
import { readPemText } from '../certs/pem-files.js';
import { loadConfig } from '../config/load-config.js';
import { withoutPassphraseCommand } from '../config/without-command.js';
import { writePrivateFile } from '../files/private-file.js';
import { homePaths } from '../home-paths.js';
import { type ChangeFile, checksumOf, renderChangeFile } from './change-file.js';
import { withPlainEndpoints } from './newcomer-config.js';

export interface ProposalFilePlan {
  /** Undefined: the caller passes the text on, and no file is written. */
  readonly out: string | undefined;
  readonly settings: Pick<ChangeFile, 'configuration' | 'authorities'>;
}

/** Writes nothing. @throws Problem `WOULD_OVERWRITE`, `CONFIG`, `FILE` */
export async function planProposalFile({
  home,
  out,
}: {
  readonly home: string;
  readonly out: string | undefined;
}): Promise<ProposalFilePlan> {
  if (out !== undefined && existsSync(out)) throw new Problem('WOULD_OVERWRITE', `${out} exists`);
  return { out, settings: await readNewcomerSettings(home) };
}

/** `summary` is the change in words. @throws Problem `key` */
export async function writeProposalFile(
  { out, settings }: ProposalFilePlan,
  { id, change, summary }: Pick<ChangeFile, 'id' | 'change'> & { readonly summary: string },
): Promise<{ text: string; checksum: string }> {
  const text = renderChangeFile({ id, change, ...settings }, summary);
  if (out !== undefined) await writePrivateFile(out, text);
  return { text, checksum: checksumOf(text) };
}

/** Every entry must be valid: a newcomer needs its floor, and must not get the secrets in its `rpc`. */
async function readNewcomerSettings(home: string): Promise<{ configuration: string; authorities: string }> {
  await loadConfig(home);
  const paths = homePaths(home);
  const shared = withPlainEndpoints(String(asUtf8(await readFile(paths.config))), paths.config);
  return {
    configuration: withoutPassphraseCommand(shared, paths.config),
    authorities: await readPemText(join(paths.tls, 'ca.pem')),
  };
}
