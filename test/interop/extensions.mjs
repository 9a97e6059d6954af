// The options of a row whose chain has vote extensions.

import { equal, ok } from 'node:assert/strict';

const ENABLED_FROM = '2';

/** Without the check, a chain that never asked for an extension would pass. */
export const EMPTY_EXTENSIONS = {
  genesis({ consensus_params: parameters }) {
    sectionOf(parameters).vote_extensions_enable_height = ENABLED_FROM;
  },
  async check(net, height) {
    // A node may not have the parameters of the newest height yet. It then answers with an internal error.
    const { consensus_params: parameters } = await net.rpc(`consensus_params?height=${height}`);
    equal(sectionOf(parameters).vote_extensions_enable_height, ENABLED_FROM);
  },
};

/** The application's proposer checks the signatures of the extensions, and puts their sum into each block. */
export const filledExtensions = (version) => ({
  ...EMPTY_EXTENSIONS,
  needs: { appProgram: `e2e application ${version}` },
  async check(net, height) {
    const { txs } = (await net.rpc(`block?height=${height}`)).block.data;
    const hasSum = txs.some((tx) => Buffer.from(tx, 'base64').toString('latin1').startsWith('extensionSum'));
    ok(hasSum, `expected a sum of extensions in block ${height}, found none`);
    await EMPTY_EXTENSIONS.check(net, height);
  },
});

/** CometBFT 1.0 has moved the setting. */
const sectionOf = ({ feature, abci }) => feature ?? abci;
