// The messages between cosigners, read from proto/. So a new field is fuzzed without a change here.

import { fileURLToPath } from 'node:url';
import { loadSync } from '@grpc/proto-loader';

const FILES = ['cosigner/cosigner.proto', 'cosigner/key-generation.proto', 'peer/peer.proto'];
const definitions = loadSync(FILES.map((file) => fileURLToPath(new URL(`../../proto/${file}`, import.meta.url))));
const types = new Map(
  Object.values(definitions)
    .flatMap(({ type }) => (type === undefined ? [] : [type, ...(type.enumType ?? [])]))
    .map((type) => [type.name, type]),
);

/** @returns {{ name: string, number: number, label: string, type: string, typeName: string }[]} */
export function fieldsOf(message) {
  return types.get(message.split('.').at(-1)).field;
}

/** @returns {number[]} */
export function valuesOf(enumeration) {
  return types.get(enumeration.split('.').at(-1)).value.map(({ number }) => number);
}
