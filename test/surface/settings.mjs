// The settings of quorumsign.yaml, cluster.yaml, relay.yaml and the Helm chart, from their JSON schemas.

import { needsLine } from './needs.mjs';

const CHART = 'deploy/helm/quorumsign';
/** Each has its word in the snapshot, a module, and the schema's name there. 0.2.0 has only the first. */
const FILES = [
  ['setting ', 'packages/cli/dist/index.js', 'configSchema'],
  ['cluster.yaml ', 'packages/cli/dist/cluster-file/file/schema.js', 'clusterSchema'],
  ['relay.yaml ', 'packages/relay/dist/config.js', 'relayConfigSchema'],
];

/** @param {import('./checkout.mjs').Checkout} checkout @returns {Promise<string[]>} */
export async function settingLines(checkout) {
  const lines = [];
  for (const [word, module, name] of FILES) {
    if (checkout.read(module) === undefined) continue;
    const { [name]: schema } = await checkout.load(checkout.path(module));
    lines.push(...schemaLines(word, schema.toJSONSchema({ io: 'input', unrepresentable: 'any' })));
  }
  const values = checkout.read(`${CHART}/values.schema.json`);
  if (values === undefined) return lines;
  // The schema does not describe every value that has a default.
  const defaults = checkout.library(checkout.path('packages/cli'), 'yaml').parse(checkout.read(`${CHART}/values.yaml`));
  return [...lines, ...schemaLines('helm ', JSON.parse(values)), ...keyLines('helm ', defaults)];
}

/**
 * @typedef {{ properties?: Record<string, Schema>, required?: string[], items?: Schema, anyOf?: Schema[],
 *   oneOf?: Schema[], allOf?: Schema[], additionalProperties?: Schema | boolean, enum?: unknown[],
 *   const?: unknown }} Schema
 * @param {string} path
 * @param {Schema} schema
 * @param {boolean} [isAlternative] - what one alternative demands is not demanded of everybody
 * @returns {string[]}
 */
function schemaLines(path, schema, isAlternative = false) {
  const { properties, items, additionalProperties: others } = schema;
  const choices = schema.enum ?? (schema.const === undefined ? [] : [schema.const]);
  const alternatives = [...(schema.anyOf ?? []), ...(schema.oneOf ?? []), ...(schema.allOf ?? [])];
  return [
    ...choices.map((choice) => `${path} = ${choice}`),
    ...alternatives.flatMap((each) => schemaLines(path, each, true)),
    ...(items === undefined ? [] : schemaLines(`${path}[]`, items)),
    ...(typeof others === 'object' ? schemaLines(`${path}.*`, others) : []),
    ...(properties === undefined || isAlternative ? [] : [needsLine(path.trimEnd(), schema.required ?? [])]),
    ...Object.entries(properties ?? {}).flatMap(([key, inner]) => [
      `${path}.${key}`,
      ...schemaLines(`${path}.${key}`, inner),
    ]),
  ];
}

/** @param {string} path @param {unknown} value @returns {string[]} */
function keyLines(path, value) {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) return [];
  return Object.entries(value).flatMap(([key, inner]) => [`${path}.${key}`, ...keyLines(`${path}.${key}`, inner)]);
}
