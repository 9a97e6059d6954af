/**
 * Reads the slashing, staking and upgrade modules, and checks the range of every value.
 *
 * The validator is read by its keys in the modules' stores. The gRPC queries would need the chain's
 * address prefix, and a search through all validators. These keys are the same from SDK 0.45 to 0.55.
 * Every function throws Problem `QUERY_UNUSABLE` or `QUERY_LAGGING`.
 */

import { createHash } from 'node:crypto';
import { Problem } from '@quorumsign/base';
import { bech32 } from '@scure/base';
import { type Downtime, type DowntimeRule, downtimeRule, ONE } from './downtime.js';
import {
  QueryCurrentPlanResponse,
  QueryParamsResponse,
  type Timestamp,
  Validator,
  ValidatorSigningInfo,
} from './gen/cosmos-sdk/modules.js';
import { type Answer, decode, malformed, query, type Request } from './query.js';

const SIGNING_INFO = { store: 'slashing', prefix: 0x01 };
const VALIDATOR = { store: 'staking', prefix: 0x21 };
const OPERATOR_BY_ADDRESS = { store: 'staking', prefix: 0x22 };
const BONDED = 3;
const ADDRESS_BYTES_MAX = 255;
const BLOCKS_MAX = 2n ** 32n;
/** The end of the year 9999, which is the SDK's "for ever". */
const SECONDS_MAX = 253_402_300_799n;
/** The SDK's limit for a moniker. */
const NAME_CHARACTERS_MAX = 70;

/** What the state of one height has. A `value` of undefined: it has no such record. */
export interface Fact<T> {
  readonly height: bigint;
  readonly value: T | undefined;
}

export interface Staking {
  readonly operator: Uint8Array;
  readonly valcons: string | undefined;
  readonly moniker: string;
  readonly isJailed: boolean;
  readonly isBonded: boolean;
}

export interface SigningInfo extends Downtime {
  readonly valcons: string | undefined;
  readonly isTombstoned: boolean;
  readonly jailedUntil: string | undefined;
}

export interface Plan {
  readonly name: string;
  readonly height: bigint;
}

/** Where to ask. An answer below `heightMin` is refused. */
export interface Source {
  readonly request: Request;
  readonly heightMin: bigint;
}

/** @returns undefined for a chain without the slashing module */
export async function readRule(request: Request): Promise<DowntimeRule | undefined> {
  const answer = await query(request, '/cosmos.slashing.v1beta1.Query/Params');
  if (answer === undefined || answer.value.length === 0) return undefined;
  const what = 'the slashing parameters';
  const { params } = decode(QueryParamsResponse, answer, what);
  if (params === undefined || !/^[0-9]{1,19}$/.test(params.minSignedPerWindow)) throw malformed(what);
  const [window, fraction] = [params.signedBlocksWindow, BigInt(params.minSignedPerWindow)];
  if (window < 1n || window > BLOCKS_MAX || fraction > ONE) throw malformed(what);
  return downtimeRule(window, fraction);
}

/** @param lastOperator - saves a request, if that operator still has the key */
export async function readStaking(source: Source, key: Uint8Array, lastOperator?: Uint8Array): Promise<Fact<Staking>> {
  const { value: operator, height } = lastOperator
    ? { value: lastOperator, height: 0n }
    : await readStore(source, OPERATOR_BY_ADDRESS, addressOf(key));
  if (operator.length === 0) return { height, value: undefined };
  if (operator.length > ADDRESS_BYTES_MAX) throw malformed('the operator');
  const answer = await readStore(source, VALIDATOR, operator);
  const { consensusPubkey, operatorAddress, description, jailed, status } = decode(Validator, answer, 'the validator');
  if (!Buffer.from(consensusPubkey?.value?.key ?? []).equals(key)) {
    if (lastOperator === undefined) throw malformed('the validator');
    return await readStaking(source, key);
  }
  if (status < 1 || status > BONDED) throw malformed('the validator');
  const chainPrefix = /^(.+)valoper$/.exec(prefixOf(operatorAddress) ?? '')?.[1];
  const value = {
    operator: Uint8Array.from(operator),
    valcons: chainPrefix && valconsOf(`${chainPrefix}valcons`, key),
    moniker: oneLine(description?.moniker ?? ''),
    isJailed: jailed,
    isBonded: status === BONDED,
  };
  return { height: answer.height, value };
}

/** A key that has never been in the active set has none. */
export async function readSigningInfo(source: Source, key: Uint8Array): Promise<Fact<SigningInfo>> {
  const answer = await readStore(source, SIGNING_INFO, addressOf(key));
  const { height } = answer;
  if (answer.value.length === 0) return { height, value: undefined };
  const what = 'the signing info';
  const found = decode(ValidatorSigningInfo, answer, what);
  // The SDK always writes the time, so a record without it is something else.
  if (found.jailedUntil === undefined) throw malformed(what);
  if (found.missedBlocksCounter < 0n || found.missedBlocksCounter > BLOCKS_MAX) throw malformed(what);
  const prefix = prefixOf(found.address);
  const info = {
    height,
    missed: Number(found.missedBlocksCounter),
    startHeight: found.startHeight,
    counted: found.indexOffset,
    valcons: prefix && valconsOf(prefix, key),
    isTombstoned: found.tombstoned,
    jailedUntil: timeOf(found.jailedUntil),
  };
  return { height, value: info };
}

/** @returns undefined if the chain lacks the module */
export async function readPlan({ request, heightMin }: Source): Promise<Fact<Plan> | undefined> {
  const answer = await query(request, '/cosmos.upgrade.v1beta1.Query/CurrentPlan');
  if (answer === undefined) return undefined;
  const { plan } = decode(QueryCurrentPlanResponse, recent(answer, heightMin), 'the upgrade plan');
  const value = plan === undefined || plan.height < 1n ? undefined : { name: oneLine(plan.name), height: plan.height };
  return { height: answer.height, value };
}

async function readStore(source: Source, { store, prefix }: typeof VALIDATOR, address: Uint8Array): Promise<Answer> {
  const answer = await query(source.request, `/store/${store}/key`, Uint8Array.of(prefix, address.length, ...address));
  if (answer === undefined) throw new Problem('QUERY_UNUSABLE', `the node does not show the store of ${store}`);
  return recent(answer, source.heightMin);
}

function recent(answer: Answer, heightMin: bigint): Answer {
  if (answer.height >= heightMin) return answer;
  throw new Problem('QUERY_LAGGING', 'the node that answers is behind the chain');
}

function addressOf(key: Uint8Array): Uint8Array {
  return createHash('sha256').update(key).digest().subarray(0, 20);
}

/** BIP 173 allows any printable ASCII before the last `1`, such as Lava's `@`. Addresses are in lower case. */
function prefixOf(address: string): string | undefined {
  return /^([!-@[-~]{1,40})1[^1]*$/.exec(address)?.[1];
}

/** Only the prefix is the endpoint's word, so the address is always that of our key. */
function valconsOf(prefix: string, key: Uint8Array): string {
  return bech32.encode(prefix, bech32.toWords(addressOf(key)));
}

/** Rounds up, so that unjailing works at the second that is shown. */
function timeOf({ seconds, nanos }: Timestamp): string | undefined {
  if (seconds < 1n || seconds >= SECONDS_MAX) return undefined;
  return new Date((Number(seconds) + Number(nanos > 0)) * 1000).toISOString();
}

/** Strangers write these names. They must not steer a terminal, or begin a line of their own. */
function oneLine(name: string): string {
  const characters = [...name.slice(0, 2 * NAME_CHARACTERS_MAX)].slice(0, NAME_CHARACTERS_MAX);
  return characters.join('').replace(/[\p{Cc}\p{Zl}\p{Zp}\p{Bidi_Control}]/gu, ' ');
}
