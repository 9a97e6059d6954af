// Installs the chart beside a chain, and plays the events. After each, the chain's blocks show which votes
// of our validator are missing. `kubernetes.mjs` starts this inside the machine.

import { ok, rejects } from 'node:assert/strict';
import { Net } from '../support/chain/net.mjs';
import { faultsOf, isVoting, judge } from '../support/chain/outcome.mjs';
import { excuseByLoad } from '../support/excuse.mjs';
import { stopAtEnd } from '../support/fixture.mjs';
import { isBusy } from '../support/patience.mjs';
import { checkNone, pass, suite } from '../support/suite.mjs';
import { EVENTS } from './events.mjs';
import { EVENTS_FROM_ONE_FILE } from './from-one-file.mjs';
import { CHART, describeFailure, install } from './installation.mjs';
import { apply, helm, NAMESPACE, startKubernetes, until, validate } from './kube.mjs';
import { SIDECAR_EVENTS } from './sidecar.mjs';

const { IMAGE, COMETBFT } = process.env;
const LOOK_MS = 1000;
const WARM_UP_MS_MAX = 120_000;
const HEIGHT_MS_MAX = 5000;
/** Heights that are checked after each event. */
const AFTER = 5;

const events = [...EVENTS, ...EVENTS_FROM_ONE_FILE, ...SIDECAR_EVENTS];
const { chosen } = suite({ parts: ['no event', ...events.map(({ what }) => what)] });
const net = stopAtEnd(Net.create({ program: COMETBFT, commit: '1s', ports: await Net.freePorts() }));
try {
  await startKubernetes();
  await install(net);
  pass('the chart is installed on three nodes, and all cosigners are ready');
  await checkChart();
  await net.untilHeight(5, WARM_UP_MS_MAX);
  // The chain has begun without the sentries. A vote that they miss while they catch up is no event's fault.
  await until('votes in the blocks', () => isVoting(net), WARM_UP_MS_MAX);
  for (const event of events.filter(({ what }) => chosen.includes(what))) await play(event);
} catch (error) {
  // CI shows the end of a long output, so the error comes last.
  await describeFailure();
  throw error;
}

/** What Kubernetes and Helm say about the chart itself. */
async function checkChart() {
  const render = (values) => helm('template', 'signer', ...CHART, '--set', values);
  await helm('lint', '--strict', ...CHART);
  await validate(await render('rollout.enabled=false,networkPolicy.enabled=true'));
  const alerts = await render('prometheusRule.enabled=true');
  ok(alerts.includes(`quorumsign_ready{namespace="${NAMESPACE}", }`), 'expected alerts for this namespace');
  await rejects(render('config.treshold=2'), /ended with \d+: .*treshold/s);
  const spec = { hostNetwork: true, containers: [{ name: 'root', image: IMAGE }] };
  const pod = JSON.stringify({ apiVersion: 'v1', kind: 'Pod', metadata: { name: 'root' }, spec });
  await rejects(apply(pod), /violates PodSecurity "restricted/);
  pass('the chart is valid, a wrong key is refused, and its pods are restricted ones');
}

/** Does something, and reads from the chain what it cost. */
async function play({ what, happens, mayMiss = false }) {
  const from = (await net.height()) + 1;
  let wasBusy = false;
  const looking = setInterval(() => {
    wasBusy ||= isBusy();
  }, LOOK_MS);
  await happens(net);
  const last = (await net.height()) + AFTER;
  await net.untilHeight(last + 1, AFTER * HEIGHT_MS_MAX);
  clearInterval(looking);
  const outcome = await judge(net, from, last);
  const late = [
    ...outcome.failedByOurs.map((round) => `failed round ${round} at our turn`),
    ...outcome.missed.map((height) => `missed height ${height}`),
  ];
  const isExcused = wasBusy && !mayMiss && late.length > 0;
  if (isExcused) excuseByLoad(`the votes during "${what}" (${late.join(', ')})`);
  const problems = [...faultsOf({ ...outcome, failedByOurs: [] }, net), ...(mayMiss || wasBusy ? [] : late)];
  const cost = `${outcome.missed.length} of ${last - from + 1} heights missed, longest gap ${outcome.longestGapMs} ms`;
  if (problems.length > 0 || !isExcused) checkNone(`${what}: ${cost}`, problems);
}
