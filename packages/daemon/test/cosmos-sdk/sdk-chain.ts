/** The modules of a chain in memory, and a reader of them whose clock the test moves. */

import { createHash } from 'node:crypto';
import type { Block, ChainView } from '../../src/chain-watch/chain-watch.js';
import {
  QueryCurrentPlanResponse,
  QueryParamsResponse,
  Validator,
  ValidatorSigningInfo,
} from '../../src/cosmos-sdk/gen/cosmos-sdk/modules.js';
import type { Request } from '../../src/cosmos-sdk/query.js';
import type { ValidatorReport } from '../../src/cosmos-sdk/report.js';
import { ValidatorReader } from '../../src/cosmos-sdk/validator-reader.js';

export const keyOf = (index: number): Buffer => createHash('sha256').update(`${index}`).digest();
const addressOf = (key: Uint8Array): Buffer => createHash('sha256').update(key).digest().subarray(0, 20);
const INCLUSIONS = { s: 'signed', n: 'nil', m: 'missed', o: 'outside' } as const;

export class SdkChain {
  height = 1000n;
  /** How far the answering node is behind. */
  lag = 0n;
  isActive: boolean | undefined = true;
  /** A letter for each of the last blocks. */
  strip = 's';
  keys = [keyOf(0)];
  params = { signedBlocksWindow: 100n, minSignedPerWindow: '500000000000000000' };
  plan: QueryCurrentPlanResponse['plan'];
  stores = ['staking', 'slashing'];
  requests = 0;
  instead: (path: string) => Awaited<ReturnType<Request>> | undefined = () => undefined;
  readonly values = new Map<string, Uint8Array>();
  #nowMs = 0;
  readonly #reader = new ValidatorReader(
    async (_, { path = '', data = '' }) => {
      this.requests++;
      return this.instead(path) ?? { result: { response: this.#answer(path, data) } };
    },
    { nowMs: () => this.#nowMs },
  );

  set(staking: Partial<Validator> = {}, info: Partial<ValidatorSigningInfo> = {}, index = 0, key = keyOf(index)): this {
    const operator = keyOf(index).subarray(0, 20);
    const address = addressOf(key).toString('hex');
    const validator = {
      operatorAddress: 'osmovaloper1x',
      consensusPubkey: { value: { key } },
      jailed: false,
      status: 3,
      description: { moniker: `number ${index}` },
    };
    const signing = {
      address: 'osmovalcons1x',
      startHeight: 0n,
      indexOffset: 999n,
      jailedUntil: { seconds: 0n, nanos: 0 },
      tombstoned: false,
      missedBlocksCounter: 0n,
    };
    this.values.set(`staking 2214${address}`, operator);
    this.values.set(`staking 2114${operator.toString('hex')}`, Validator.encode({ ...validator, ...staking }).finish());
    this.values.set(`slashing 0114${address}`, ValidatorSigningInfo.encode({ ...signing, ...info }).finish());
    return this;
  }

  /** @param blocksEachSecond - by default, the chain keeps its height */
  async after(seconds: number, blocksEachSecond = 0n): Promise<ValidatorReport | undefined> {
    for (let second = 0; second < seconds; second++) {
      this.#nowMs += 1000;
      this.height += blocksEachSecond;
      if (this.#reader.isDue(this.keys, this.#sight())) await this.#reader.read(this.keys, this.#sight());
    }
    return this.#reader.report(this.keys, this.#sight());
  }

  #sight(): ChainView {
    const blocks = [...this.strip].map(
      (letter, at): Block => ({
        height: this.height - BigInt(this.strip.length - at),
        inclusion: INCLUSIONS[letter as 's'],
      }),
    );
    const endpoint = { name: 'rpc', state: 'live', height: this.height, ageMs: 0, problem: undefined } as const;
    return { chainId: 'sdk-1', endpoints: [endpoint], blockMs: 1000, blocks, isActive: this.isActive };
  }

  #answer(path: string, data: string): object {
    const found = (value?: Uint8Array) => ({
      code: 0,
      value: value ? Buffer.from(value).toString('base64') : null,
      height: `${this.height - this.lag}`,
    });
    if (path.endsWith('/Params')) return found(QueryParamsResponse.encode(this).finish());
    if (path.endsWith('/CurrentPlan')) return found(QueryCurrentPlanResponse.encode(this).finish());
    const store = path.split('/')[2] ?? '';
    return this.stores.includes(store) ? found(this.values.get(`${store} ${data}`)) : { code: 4, codespace: 'store' };
  }
}
