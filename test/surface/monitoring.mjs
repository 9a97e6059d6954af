// What scrapers, probes and scripts ask a running cosigner: metrics, routes, and the alerts on them.

import { mock } from 'node:test';
import { Registry } from '@prometheus-io/client';
import { createMetrics } from '@quorumsign/daemon/status';
import { fleetStatus } from '../support/fleet-status.mjs';
import { matchesIn } from './checkout.mjs';

const DAEMON = 'packages/daemon/src';

export async function monitoringLines() {
  const admin = [
    ...matchesIn(`${DAEMON}/admin/admin-server.ts`, /method === '(\w+)' && url === '(\/[^']*)'/g),
    // Further routes are the keys of objects.
    ...matchesIn(`${DAEMON}/{admin,rotation}/**/*.ts`, /^ +'(\/[a-z/-]+)': /gm).map((path) => `POST ${path}`),
  ];
  return [
    ...admin.map((route) => `route admin ${route}`),
    ...matchesIn(`${DAEMON}/status/http-server.ts`, /case '(\/[^']*)':/g).map((path) => `route http GET ${path}`),
    ...matchesIn('deploy/helm/quorumsign/rules.yaml', /- alert: (\w+)/g).map((name) => `alert ${name}`),
    ...(await metricLines()),
  ];
}

/** A scrape shows only the series that have a value. The registry knows all. */
async function metricLines() {
  const register = mock.method(Registry.prototype, 'registerMetric');
  // The metrics of the process are the library's, and depend on the platform.
  const created = createMetrics({ processMetrics: false });
  const metrics = [...register.mock.calls.map((call) => call.arguments[0]), await scrapedHistogram(created)];
  return metrics.flatMap(({ name, type, labelNames, upperBounds = [] }) => [
    `metric ${name} ${type}`,
    ...labelNames.map((label) => `metric ${name} label ${label}`),
    ...upperBounds.map((bound) => `metric ${name} bucket ${bound}`),
  ]);
}

/** The histogram of latency is in no registry. */
async function scrapedHistogram(metrics) {
  const text = await metrics.render(fleetStatus(1));
  const [, name] = /^# TYPE (\S+) histogram$/m.exec(text);
  const [, labels] = new RegExp(`^${name}_count{(.*)}`, 'm').exec(text);
  return {
    name,
    type: 'histogram',
    labelNames: labels.match(/\w+(?==")/g),
    upperBounds: text.match(/(?<=_bucket\{le=")[0-9.]+(?=")/g).map(Number),
  };
}
