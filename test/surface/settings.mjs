// The settings of quorumsign.yaml, cluster.yaml, relay.yaml and the Helm chart, from their JSON schemas.

import { parse } from 'yaml';
import { clusterSchema } from '../../packages/cli/dist/cluster-file/file/schema.js';
import { configSchema } from '../../packages/cli/dist/index.js';
import { relayConfigSchema } from '../../packages/relay/dist/config.js';
import { read } from './checkout.mjs';
import { needsLine } from './needs.mjs';

const CHART = 'deploy/helm/quorumsign';

export function settingLines() {
  const asJson = (schema) => schema.toJSONSchema({ io: 'input', unrepresentable: 'any' });
  return [
    ...schemaLines('setting ', asJson(configSchema)),
    ...schemaLines('cluster.yaml ', asJson(clusterSchema)),
    ...schemaLines('relay.yaml ', asJson(relayConfigSchema)),
    ...schemaLines('helm ', JSON.parse(read(`${CHART}/values.schema.json`))),
    // The schema does not describe every value that has a default.
    ...keyLines('helm ', parse(read(`${CHART}/values.yaml`))),
  ];
}

/** @param isAlternative - what one alternative demands is not demanded of everybody */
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
