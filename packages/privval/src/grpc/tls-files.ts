/**
 * The server's TLS files. They are read together and checked against each other. When one of them
 * changes, all are read again, so a renewal needs no restart. If the new files do not fit, that is
 * logged once, and the old ones stay in use.
 *
 * The files are checked for changes every second. A file watcher would lose a file that is replaced
 * by a rename, or behind a symbolic link, as in Kubernetes.
 */

import { stat } from 'node:fs/promises';
import { asUtf8, type Clock, type Logger, messageOf, Problem, readInput } from '@quorumsign/base';
import { type AllowedNodes, checkKeyPermissions, checkNodeServerFiles } from '@quorumsign/net/pki';

const LOOK_MS = 1000;
/** Far larger than any chain of certificates. */
const FILE_BYTES_MAX = 1024 * 1024;
/** The warning that a certificate expires soon is repeated after this time. */
const WARN_AGAIN_MS = 86_400_000;

/**
 * TLS 1.3 only. The files are PEM. The server reads them again when they change, and live
 * connections stay.
 */
export type NodeServerTls =
  /**
   * Plain text: anyone who can reach the port gets signatures. The server logs a warning at start,
   * unless the address is a loopback one.
   */
  | { readonly mode: 'none' }
  /** The node checks the signer's certificate. */
  | { readonly mode: 'one-way'; readonly certificateFile: string; readonly keyFile: string }
  /**
   * The signer checks the node too. The node's certificate must come from the CA in `clientCaFile`.
   * If `allowed` is given, it must match that as well.
   */
  | {
      readonly mode: 'mutual';
      readonly certificateFile: string;
      readonly keyFile: string;
      readonly clientCaFile: string;
      readonly allowed?: AllowedNodes;
    };

export type SecuredTls = Exclude<NodeServerTls, { mode: 'none' }>;

export interface LoadedTls {
  readonly certificatePem: string;
  readonly keyPem: string;
  /** Undefined if nodes are not asked for a certificate. */
  readonly clientCaPem: string | undefined;
  readonly notAfter: Date;
}

export interface NodeServerDeps {
  readonly clock: Clock;
  readonly logger: Logger;
  /** The wall clock, for certificates. */
  readonly date: () => Date;
}

export class TlsFiles {
  readonly #tls: SecuredTls;
  readonly #deps: NodeServerDeps;
  #stamp = '';
  #said = '';
  #checkedMs = Number.NEGATIVE_INFINITY;
  #cancel: (() => void) | undefined;
  #stopped = false;

  constructor(tls: SecuredTls, deps: NodeServerDeps) {
    this.#tls = tls;
    this.#deps = deps;
  }

  /** @throws Problem `TLS_FILES` */
  async load(): Promise<LoadedTls> {
    this.#stamp = await this.#stampNow();
    try {
      return await this.#read();
    } catch (cause) {
      throw new Problem('TLS_FILES', messageOf(cause), { cause });
    }
  }

  /** Checks the files for changes until `stop`. */
  watch(changed: (loaded: LoadedTls) => void): void {
    if (this.#stopped) return;
    this.#cancel = this.#deps.clock.setTimer(LOOK_MS, () => {
      this.#look(changed).finally(() => this.watch(changed));
    });
  }

  stop(): void {
    this.#stopped = true;
    this.#cancel?.();
  }

  async #look(changed: (loaded: LoadedTls) => void): Promise<void> {
    const stamp = await this.#stampNow();
    const { clock, logger } = this.#deps;
    const warnDue = clock.nowMs() - this.#checkedMs >= WARN_AGAIN_MS;
    if ((stamp === this.#stamp && !warnDue) || this.#stopped) return;
    try {
      const loaded = await this.#read();
      // A file changed while it was read. The next check reads it again.
      if ((await this.#stampNow()) !== stamp || this.#stopped) return;
      const news = stamp !== this.#stamp;
      this.#stamp = stamp;
      this.#said = '';
      if (!news) return;
      changed(loaded);
      logger.info({ notAfter: loaded.notAfter.toISOString() }, 'certificates for nodes read again');
    } catch (error) {
      const problem = messageOf(error);
      if (problem === this.#said) return;
      this.#said = problem;
      logger.error(
        { reason: problem },
        'cannot use the certificate files for nodes; the certificates loaded before stay in use',
      );
    }
  }

  async #read(): Promise<LoadedTls> {
    const { certificateFile, keyFile } = this.#tls;
    const clientCaFile = this.#tls.mode === 'mutual' ? this.#tls.clientCaFile : undefined;
    await checkKeyPermissions(keyFile);
    const named = async (what: string) => ({ what, text: await readText(what) });
    const files = {
      certificate: await named(certificateFile),
      key: await named(keyFile),
      clientCa: clientCaFile === undefined ? undefined : await named(clientCaFile),
    };
    const checked = checkNodeServerFiles(files, this.#deps.date());
    for (const warning of checked.warnings) this.#deps.logger.warn({}, warning);
    this.#checkedMs = this.#deps.clock.nowMs();
    return {
      certificatePem: checked.chain.map((each) => each.toString()).join(''),
      keyPem: files.key.text,
      clientCaPem: files.clientCa?.text,
      notAfter: checked.notAfter,
    };
  }

  /** A text that changes when any of the files does. A missing file is part of it too. */
  async #stampNow(): Promise<string> {
    const { certificateFile, keyFile } = this.#tls;
    const files = [certificateFile, keyFile, ...(this.#tls.mode === 'mutual' ? [this.#tls.clientCaFile] : [])];
    const stamps = await Promise.all(
      files.map(async (file) => {
        try {
          const { ino, size, mtimeMs, ctimeMs } = await stat(file);
          return `${ino}/${size}/${mtimeMs}/${ctimeMs}`;
        } catch (error) {
          return messageOf(error);
        }
      }),
    );
    return stamps.join(' ');
  }
}

async function readText(file: string): Promise<string> {
  const bytes = await readInput(file, FILE_BYTES_MAX);
  if (bytes.length > FILE_BYTES_MAX) throw new Error(`${file}: expected at most ${FILE_BYTES_MAX} bytes, found more`);
  return asUtf8(bytes).toString('utf8');
}
