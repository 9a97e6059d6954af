/**
 * A check has one sentence about signers, a level that says how much nodes depend on it, and a
 * function that tries it.
 */

import type { Scene } from './scene.js';

/**
 * How much nodes depend on a check.
 *
 * - `must`: a correct node of some version misbehaves without it.
 * - `should`: it keeps a validator signing without help from its operator, and protects the signer
 *   from input that only a broken or hostile node sends. The reference signer of CometBFT 0.38
 *   fails some of these checks.
 * - `may`: only information. It never makes the whole suite fail.
 */
export type Level = 'must' | 'should' | 'may';

export interface Check {
  readonly title: string;
  readonly level: Level;
  /** Whether the check runs only over tcp. Unix sockets have no handshake. */
  readonly tcpOnly?: boolean;
  /**
   * Resolves if the title is true for the signer. The result is a text for the table, if there is
   * one.
   *
   * @throws Unmet, or any other error, if the title is not true
   */
  run(scene: Scene): Promise<string | undefined>;
}

/** The title of the check is not true for the signer. */
export class Unmet extends Error {
  override readonly name = 'Unmet';

  constructor(expected: string, found: string) {
    super(`expected ${expected}, found ${found}`);
  }
}

export function expectThat(holds: boolean, expected: string, found: string): void {
  if (!holds) throw new Unmet(expected, found);
}
