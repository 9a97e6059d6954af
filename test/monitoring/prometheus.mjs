// A real Prometheus on loopback, with the rules that are shipped. It takes its targets from a file,
// so they can go away as they do in Kubernetes.

import { spawn } from 'node:child_process';
import { closeSync, mkdtempSync, openSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { freePorts, root } from '../support/cluster.mjs';

const CHART = join(root, 'deploy', 'helm', 'quorumsign');
export const RULES = join(CHART, 'rules.yaml');
/** What the chart and the manual recommend. */
export const SCRAPE_SECONDS = Number(
  /^ {2}interval: (\d+)s$/m.exec(readFileSync(join(CHART, 'values.yaml'), 'utf8'))[1],
);
const ANSWER_MS_MAX = 30_000;

export class Prometheus {
  #directory = mkdtempSync(join(tmpdir(), 'quorumsign-prometheus-'));
  /** @type {Map<string, { port: number, job: string }[]>} */
  #targets = new Map();
  #process;
  #address = '';

  /** @param {string} program */
  async start(program) {
    const file = (name) => join(this.#directory, name);
    // The interval of the rules is left at its default, as most operators leave it.
    const config = {
      global: { scrape_interval: `${SCRAPE_SECONDS}s` },
      rule_files: [RULES],
      scrape_configs: [{ job_name: 'all', file_sd_configs: [{ files: [file('targets.json')] }] }],
    };
    writeFileSync(file('prometheus.yaml'), JSON.stringify(config));
    this.#writeTargets();
    this.#address = `127.0.0.1:${(await freePorts(1))[0]}`;
    const flags = [
      `--config.file=${file('prometheus.yaml')}`,
      `--storage.tsdb.path=${file('data')}`,
      `--web.listen-address=${this.#address}`,
    ];
    const log = openSync(file('log'), 'a');
    this.#process = spawn(program, flags, { stdio: ['ignore', log, log] });
    closeSync(log);
  }

  /**
   * @param {string} group
   * @param {{ port: number, job: string }[]} targets - replace those of the group
   */
  setTargets(group, targets) {
    this.#targets.set(group, targets);
    this.#writeTargets();
  }

  /**
   * @param {string} expression
   * @returns {Promise<Record<string, string>[]>} the labels of each series
   */
  async query(expression) {
    return (await this.#get(`query?${new URLSearchParams({ query: expression })}`)).result.map(({ metric }) => metric);
  }

  /**
   * @param {string} expression
   * @param {number} sinceMs
   * @returns {Promise<{ labels: Record<string, string>, atMs: number }[]>} each time that a series appeared, oldest first
   */
  async beginnings(expression, sinceMs) {
    const [start, end] = [sinceMs, Date.now()].map((ms) => `${Math.ceil(ms / 1000)}`);
    const { result } = await this.#get(
      `query_range?${new URLSearchParams({ query: expression, start, end, step: '1' })}`,
    );
    return result
      .flatMap(({ metric, values }) =>
        values
          .filter(([second], at) => values[at - 1]?.[0] !== second - 1)
          .map(([second]) => ({ labels: metric, atMs: second * 1000 })),
      )
      .sort((one, other) => one.atMs - other.atMs);
  }

  /** @returns {Promise<string[]>} the rules whose last evaluation failed */
  async brokenRules() {
    const rules = (await this.#get('rules')).groups.flatMap((group) => group.rules);
    return rules.filter(({ health }) => health !== 'ok').map(({ name, lastError }) => `${name}: ${lastError}`);
  }

  async stop() {
    const child = this.#process;
    if (child !== undefined && child.exitCode === null && child.signalCode === null)
      await new Promise((resolve) => child.once('exit', resolve).kill('SIGKILL'));
    rmSync(this.#directory, { recursive: true, force: true });
  }

  async #get(path) {
    const answer = await fetch(`http://${this.#address}/api/v1/${path}`, {
      signal: AbortSignal.timeout(ANSWER_MS_MAX),
    });
    const text = await answer.text();
    if (!answer.ok) throw new Error(`Prometheus answers ${path} with ${text}`);
    return JSON.parse(text).data;
  }

  #writeTargets() {
    const groups = [...this.#targets.values()]
      .flat()
      .map(({ port, job }) => ({ targets: [`127.0.0.1:${port}`], labels: { job } }));
    writeFileSync(join(this.#directory, 'next'), JSON.stringify(groups));
    renameSync(join(this.#directory, 'next'), join(this.#directory, 'targets.json'));
  }
}

/**
 * @param {(string | undefined)[]} scrapes - the answers of one cosigner, undefined while it is down
 * @returns the input series for promtool
 */
export function seriesOf(scrapes, target) {
  const samples = scrapes.map((text = '') => {
    const lines = text.matchAll(/^(quorumsign_(?!sign_latency)\w+)(?:\{(.*)\})? (\S+)$/gm);
    return new Map(lines.map(([, name, labels = '', value]) => [`${name}{${target},${labels}}`, value]));
  });
  return [...new Set(samples.flatMap((each) => [...each.keys()]))].map((series) => ({
    series,
    values: samples.map((each) => each.get(series) ?? 'stale').join(' '),
  }));
}
