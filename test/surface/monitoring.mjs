// What scrapers, probes and scripts ask a running cosigner: metrics, routes, and the alerts on them.

import { readFileSync } from 'node:fs';
import { fleetStatus } from '../support/fleet-status.mjs';

/** @param {import('./checkout.mjs').Checkout} checkout @returns {Promise<string[]>} */
export async function monitoringLines(checkout) {
  /** @param {string | undefined} text @param {RegExp} pattern */
  const found = (text, pattern) => [...(text ?? '').matchAll(pattern)].map((match) => match.slice(1).join(' '));
  const admin = [
    ...found(checkout.read('packages/daemon/src/admin/admin-server.ts'), /method === '(\w+)' && url === '(\/[^']*)'/g),
    // Further routes are the keys of objects.
    ...['packages/daemon/src/admin', 'packages/daemon/src/rotation']
      .flatMap((folder) => checkout.sources(folder))
      .flatMap((file) => found(readFileSync(file, 'utf8'), /^ +'(\/[a-z/-]+)': /gm).map((path) => `POST ${path}`)),
  ];
  const http = found(checkout.read('packages/daemon/src/status/http-server.ts'), /case '(\/[^']*)':/g);
  const alerts = found(checkout.read('deploy/helm/quorumsign/rules.yaml'), /- alert: (\w+)/g);
  return [
    ...admin.map((route) => `route admin ${route}`),
    ...http.map((path) => `route http GET ${path}`),
    ...alerts.map((name) => `alert ${name}`),
    ...(await metricLines(checkout)),
  ];
}

/** A scrape shows only the series that have a value. The registry knows all. @param {import('./checkout.mjs').Checkout} checkout */
async function metricLines(checkout) {
  const { prototype } = checkout.library(checkout.path('packages/daemon'), '@prometheus-io/client').Registry;
  const { registerMetric } = prototype;
  /** @type {{ name: string, type: string, labelNames: string[], upperBounds?: number[] }[]} */
  const metrics = [];
  prototype.registerMetric = (/** @type {(typeof metrics)[number]} */ metric) => metrics.push(metric);
  let created;
  try {
    const { createMetrics } = await checkout.load(checkout.path('packages/daemon/dist/status/metrics.js'));
    // The metrics of the process are the library's, and depend on the platform.
    created = createMetrics({ processMetrics: false });
  } finally {
    prototype.registerMetric = registerMetric;
  }
  if (!metrics.some(({ type }) => type === 'histogram')) metrics.push(await scrapedHistogram(created));
  return metrics.flatMap(({ name, type, labelNames, upperBounds = [] }) => [
    `metric ${name} ${type}`,
    ...labelNames.map((label) => `metric ${name} label ${label}`),
    ...upperBounds.map((bound) => `metric ${name} bucket ${bound}`),
  ]);
}

/** The histogram of latency is in no registry. @param {import('@quorumsign/daemon/status').Metrics} metrics */
async function scrapedHistogram(metrics) {
  const text = await metrics.render(fleetStatus(1));
  const name = /^# TYPE (\S+) histogram$/m.exec(text)?.[1] ?? '';
  const labels = new RegExp(`^${name}_count{(.*)}`, 'm').exec(text)?.[1] ?? '';
  return {
    name,
    type: 'histogram',
    labelNames: [...labels.matchAll(/(\w+)="/g)].map(([, label]) => label),
    upperBounds: [...new Set([...text.matchAll(/_bucket\{le="([0-9.]+)"/g)].map(([, bound]) => Number(bound)))],
  };
}
