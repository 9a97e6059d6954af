/** What the script `probe` answers. */

import { z } from 'zod';

const word = z.string().regex(/^[\w-]{1,32}$/);

const fitnessSchema = z.object({
  /** Its version; 0: the machine does not run it. */
  systemd: z.int(),
  /** As `uname -m` prints it. */
  cpu: word,
  /** Free in /opt. Null if `df` has failed. */
  megabytes: z.int().nullable(),
  /** Programs that the scripts use, and libraries that Node needs. */
  lacks: z.array(word).max(16),
  /** False if the file has a `keys.passphraseCommand` whose program is not there. */
  fetches: z.boolean(),
  /**
   * `opens`: with the TPM. `no-tpm`, `tpm-unused`: with the disk alone, on a machine without or with a TPM.
   * `pcr7`: it opens until Secure Boot changes. `only-in-use`: it does not open, but the running service has
   * the passphrase. `other`: the unit does not use the encrypted credential at its usual path.
   */
  credential: z.enum(['opens', 'no-tpm', 'tpm-unused', 'pcr7', 'only-in-use', 'lost', 'other']),
});

export const probeSchema = z.object({
  id: z.string().max(64),
  /** The release that the next start runs. */
  linked: z.string().max(255),
  /** The machine's Unix time, read before its report. */
  seconds: z.int().min(0),
  has: z.object({ program: z.boolean(), release: z.boolean(), user: z.boolean(), files: z.boolean() }),
  /** The `authorized_keys` of the login. */
  logins: z.base64().optional(),
  fitness: fitnessSchema.optional(),
});

export type Probe = Readonly<z.infer<typeof probeSchema>>;
