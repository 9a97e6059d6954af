/**
 * What the cosigner asks of the rest of the process. The parts that answer are built from the
 * cosigner, so they are connected after it is created. It asks nothing before it starts.
 */

import { systemClock } from '@quorumsign/base';
import type { Acts } from '../acts/acts.js';
import { refreshWaitsFor } from '../backup/refresh-waits.js';
import type { OpenWatch } from '../chain-watch/open-watch.js';
import type { CosignerDeps } from '../cosigner/cosigner-interface.js';
import { readBlock } from '../explain/block-question.js';
import { answerOther } from '../peer-questions/others.js';
import type { Evidence } from '../readings/evidence.js';
import type { Reporting, Reports } from '../status/reports.js';

interface Answering extends Pick<Reporting, 'cosigner' | 'rotation' | 'notify' | 'now'> {
  readonly acts: Acts;
  readonly watch: OpenWatch;
  readonly evidence: Evidence;
  readonly reports: Reports;
  readonly historyDirectory: string;
}

export class CosignerHooks {
  #connected: Answering | undefined;

  readonly deps: Pick<CosignerDeps, 'answer' | 'beforeNodes' | 'lookBack' | 'switchLookout' | 'refreshWaitsFor'> = {
    answer: async (question, peer) => answer(question, peer, this.#parts),
    beforeNodes: () => this.#parts.evidence.lookBeforeSigning(this.#parts.cosigner.status()),
    lookBack: (chainId, height) => this.#parts.evidence.lookBack(chainId, height),
    switchLookout: {
      tip: (chainId) => this.#parts.rotation.finder.tip(chainId),
      voting: (chainId, height) => this.#parts.rotation.finder.voting(chainId, height),
      look: (chainId, height) => this.#parts.rotation.finder.look(chainId, height),
    },
    refreshWaitsFor: () => refreshWaitsFor(this.#parts.reports.quickStatus(), this.#parts.reports.lastAnswers()),
  };

  connect(parts: Answering): void {
    this.#connected = parts;
  }

  get #parts(): Answering {
    if (this.#connected === undefined) throw new Error('the cosigner has asked something before its start');
    return this.#connected;
  }
}

function answer(question: Uint8Array, peer: string, parts: Answering): Promise<Uint8Array> | Uint8Array {
  const { watch, rotation, historyDirectory: history, now } = parts;
  const { quickStatus: status } = parts.reports;
  const blockDeps = { watch, status, clock: systemClock };
  return answerOther(question, {
    status,
    history,
    now,
    notify: () => parts.notify.report(),
    block: (asked) => readBlock(asked, blockDeps),
    nextKeys: (asked) => rotation.heights.answer(asked),
    act: (asked) => parts.acts.hear(peer, asked),
  });
}
