// The part of the target `rpc` that alters answers of the Cosmos SDK's modules. Their reader must not
// throw, and whatever it reports must fit the status.

import assert from 'node:assert/strict';
import { ValidatorReader } from '@quorumsign/daemon';
import * as sdk from '../../packages/daemon/dist/cosmos-sdk/gen/cosmos-sdk/modules.js';
import { validator } from '../../packages/daemon/dist/status/status-schema.js';
import { mutateBytes } from './mutate.mjs';
import { mutateJson } from './mutate-json.mjs';

const CALLS_MAX = 7;
const SIGHT = {
  endpoints: [{ state: 'live', height: 9n }],
  blockMs: 1000,
  blocks: [6n, 7n, 8n].map((height) => ({ height, inclusion: /** @type {const} */ ('missed') })),
  isActive: true,
};

export async function readAlteredModules(random, key) {
  const altered = random.below(CALLS_MAX);
  let calls = 0;
  const request = async (_, params) => {
    assert(calls < CALLS_MAX, 'the reader of SDK modules does not stop asking');
    const code = params.path.includes('ccvconsumer') ? 6 : 0;
    const resultWith = (bytes) => ({ response: { code, height: '9', value: Buffer.from(bytes).toString('base64') } });
    const value = Buffer.from(honestValue(params, key, random.chance(0.5)));
    if (calls++ !== altered) return { result: resultWith(value) };
    return {
      result: random.chance(0.3) ? mutateJson(random, resultWith(value)) : resultWith(mutateBytes(random, value)),
    };
  };
  const reader = new ValidatorReader(request, { nowMs: () => 0 });
  await reader.read([key], SIGHT);
  const report = reader.report([key], SIGHT);
  if (report === undefined) return;
  assert.deepEqual(validator.parse(report), report);
  assert.doesNotMatch(`${report.moniker}${report.valcons}${report.upgrade?.name}`, /\p{Cc}/u);
}

function honestValue({ path, data }, key, jailed) {
  if (path.endsWith('/Params'))
    return sdk.QueryParamsResponse.encode({
      params: { signedBlocksWindow: 100n, minSignedPerWindow: `${10n ** 17n}` },
    }).finish();
  if (path.endsWith('/CurrentPlan'))
    return sdk.QueryCurrentPlanResponse.encode({ plan: { name: 'v2', height: 50n } }).finish();
  if (data.startsWith('21'))
    return sdk.Validator.encode({
      operatorAddress: 'cosmosvaloper1x',
      consensusPubkey: { value: { key } },
      jailed,
      status: 3,
      description: { moniker: 'ours' },
    }).finish();
  if (data.startsWith('01'))
    return sdk.ValidatorSigningInfo.encode({
      address: 'cosmosvalcons1x',
      startHeight: 1n,
      indexOffset: 7n,
      jailedUntil: { seconds: 1_700_000_000n, nanos: 1 },
      tombstoned: false,
      missedBlocksCounter: 3n,
    }).finish();
  return Buffer.alloc(20, 1);
}
