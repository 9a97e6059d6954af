/** Asks the members of a signer set for their shares. This cosigner may be one of them. */

import type { RawShareRequest, ShareRequest } from '../../gen/cosigner/cosigner.js';
import type { ShareAnswers } from '../signer/share-answers.js';
import type { Connection, CoreMember } from '../types.js';
import type { Outbox } from '../wire/outbox.js';
import type { SigningSession } from './signing-task.js';

export interface ShareRequestsDeps {
  /** The connection that this cosigner uses to ask itself. */
  readonly own: Connection;
  readonly answers: ShareAnswers;
  readonly outbox: Outbox;
  isConnected(peer: string): boolean;
}

export class ShareRequests {
  readonly #deps: ShareRequestsDeps;

  constructor(deps: ShareRequestsDeps) {
    this.#deps = deps;
  }

  ask({ name }: CoreMember, request: ShareRequest, session: SigningSession): void {
    const { own, answers, outbox } = this.#deps;
    if (name === own.peer) answers.asked(own, request, boundOf(session));
    else if (this.#deps.isConnected(name)) outbox.urgentFrame(name).shareRequests.push(request);
  }

  /** The same for raw bytes, which have no entry and no mark. */
  askRaw({ name }: CoreMember, request: RawShareRequest, session: SigningSession): void {
    const { own, answers, outbox } = this.#deps;
    if (name === own.peer) answers.askedRaw(own, request, boundOf(session)[0]);
    else if (this.#deps.isConnected(name)) outbox.urgentFrame(name).rawShareRequests.push(request);
  }
}

function boundOf({ messages }: SigningSession) {
  return messages.map(({ bound }) => bound);
}
