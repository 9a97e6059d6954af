// Random outages and restarts for promtool. Misses that add up must raise an alert, and a healthy validator none.

import { createMetrics } from '@quorumsign/daemon/status';
import { createCluster, drawPattern, isOwed, NAMES, SECONDS } from '../support/outage-patterns.mjs';
import { RULES, SCRAPE_SECONDS, seriesOf } from './prometheus.mjs';

const OF_BLOCKS = 'Quorumsign(MissingBlocks|MissRate|MissesAddUp|NoVotes|CannotSign|AllCosignersDown)';
/** The other metrics have no part in these alerts, and promtool is slow. */
const NEEDED = /^quorumsign_(ready|checked|silence|finding|hidden|rpc_live|paused|blocks_)/;

/**
 * Each pattern is a cluster with a job and a chain of its own, because promtool takes most of its time for each test.
 *
 * @returns the content of a file for `promtool test rules`
 */
export async function patternCases(firstSeed, count) {
  const metrics = createMetrics({ processMetrics: false });
  const [input_series, exp_samples] = [[], []];
  for (let seed = firstSeed; seed < firstSeed + count; seed++) {
    const isHealthy = seed % 20 === 0;
    const moments = drawPattern(seed, { isHealthy });
    if (!isHealthy && !isOwed(moments)) continue;
    const statusAt = createCluster(moments);
    for (const [at, name] of NAMES.entries()) {
      const scrapes = [];
      for (let second = 0; second < SECONDS; second += 5) {
        const status = moments[second].startedAt[name] && statusAt(name, second);
        if (second % SCRAPE_SECONDS === 5 * at) scrapes.push(status && (await metrics.render(status)));
      }
      const own = scrapes.map((text) => text?.replaceAll(/chain="[^"]+"/g, `chain="${seed}"`));
      input_series.push(
        ...seriesOf(own, `job="${seed}",instance="${name}"`).filter(({ series }) => NEEDED.test(series)),
      );
    }
    if (!isHealthy) exp_samples.push({ labels: `{job="${seed}"}`, value: 1 });
  }
  const ever = `count_over_time(ALERTS{alertstate="firing", alertname=~"${OF_BLOCKS}"}[1h])`;
  const expr = `group by (job) (label_replace(${ever}, "job", "$1", "chain", "(.+)"))`;
  const promql_expr_test = [{ expr, exp_samples, eval_time: `${SECONDS - SCRAPE_SECONDS}s` }];
  const tests = [{ interval: `${SCRAPE_SECONDS}s`, input_series, promql_expr_test }];
  return JSON.stringify({ rule_files: [RULES], evaluation_interval: '5s', tests });
}
