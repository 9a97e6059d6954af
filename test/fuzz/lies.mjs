// Messages that a lying cosigner makes up from their schema. Random values would fail the first check.
// So most are values that the liar has received in a field of the same name, or close to those.
//
// No invented text is HOST:PORT, so that a cosigner under test never dials an invented member.

import { mutateFields } from './mutate.mjs';
import { fieldsOf, valuesOf } from './schema.mjs';

const FAR = [0n, 2n ** 31n, 2n ** 32n - 1n, 2n ** 53n, 2n ** 62n, 2n ** 63n - 1n, 2n ** 63n, 2n ** 64n - 1n];
const LENGTHS = [0, 1, 8, 16, 31, 32, 32, 32, 33, 64, 64, 100];
const TEXTS = ['', 'alpha', 'beta', 'gamma', 'sign-bytes', 'another', '__proto__', '\u{1f512}\0', 'x'.repeat(600)];
const HEARD_MAX = 8;
/** No message is nested this deep, unless its type is recursive. */
const DEPTH_MAX = 10;

export class Liar {
  #chainId;
  /** The last values that were received, by the name of their field. */
  #heard = new Map();

  constructor(chainId) {
    this.#chainId = chainId;
  }

  /** @param value - a decoded message */
  hear(value, name = '') {
    if (value === undefined) return;
    if (Array.isArray(value)) for (const each of value) this.hear(each, name);
    else if (typeof value === 'object' && !(value instanceof Uint8Array))
      for (const [key, each] of Object.entries(value)) this.hear(each, key);
    else this.#heard.set(name, [...(this.#heard.get(name) ?? []), value].slice(-HEARD_MAX));
  }

  /** A message of the right types. It has few fields, because the first bad one ends its reading. */
  invent(random, message) {
    return Array.from({ length: 1 + random.below(2) }, () => this.#field(random, random.pick(fieldsOf(message)), 0));
  }

  /** The same, but now and then a field breaks the schema. */
  lie(random, message) {
    const fields = this.invent(random, message);
    return random.chance(0.2) ? mutateFields(random, fields) : fields;
  }

  #field(random, { name, number: field, type, typeName }, depth) {
    const heard = random.chance(0.7) ? random.pick(this.#heard.get(name) ?? []) : undefined;
    switch (type) {
      case 'TYPE_MESSAGE':
        return { field, fields: depth < DEPTH_MAX ? this.#message(random, typeName, depth + 1) : [] };
      case 'TYPE_STRING':
        return {
          field,
          bytes: Buffer.from(
            /^(chainId|cluster)/.test(name) && random.chance(0.9) ? this.#chainId : random.pick(TEXTS),
          ),
        };
      case 'TYPE_BYTES':
        return { field, bytes: heard instanceof Uint8Array ? Buffer.from(heard) : random.bytes(random.pick(LENGTHS)) };
      case 'TYPE_BOOL':
        return { field, varint: BigInt(random.below(2)) };
      case 'TYPE_ENUM':
        return { field, varint: BigInt(random.pick([...valuesOf(typeName), 99])) };
      default:
        if (!/^TYPE_U?INT/.test(type)) throw new Error(`the fuzzer cannot invent ${name}, which is of ${type}`);
        return { field, varint: numberNear(random, heard) };
    }
  }

  #message(random, message, depth) {
    return fieldsOf(message).flatMap((each) => {
      const length = each.label === 'LABEL_REPEATED' ? random.below(4) : Number(random.chance(0.8));
      return Array.from({ length }, () => this.#field(random, each, depth));
    });
  }
}

function numberNear(random, heard) {
  if (random.chance(0.07)) return random.pick(FAR);
  if (typeof heard !== 'bigint' && typeof heard !== 'number') return BigInt(random.below(4));
  return BigInt(heard) + random.pick([-1n, 0n, 0n, 0n, 0n, 1n, 2n]);
}
