/**
 * The histogram of signing latency, in Prometheus's text format. With 256 chains it has 11,000 lines.
 * Prometheus's client library writes them in one piece, and no vote is signed meanwhile.
 */

const NAME = 'quorumsign_sign_latency_seconds';

interface Series {
  readonly labels: string;
  /** Of each bucket alone. The last has no upper bound. */
  readonly counts: number[];
  sum: number;
}

export class LatencyHistogram {
  readonly #name: string;
  readonly #bounds: readonly number[];
  /** By chain and step. */
  readonly #chains = new Map<string, Map<string, Series>>();

  constructor(bounds: readonly number[], name: string = NAME) {
    this.#name = name;
    this.#bounds = bounds;
  }

  /** Makes the series appear, at 0. */
  begin(chain: string, step: string): void {
    this.#seriesOf(chain, step);
  }

  observe(chain: string, step: string, seconds: number): void {
    const series = this.#seriesOf(chain, step);
    const found = this.#bounds.findIndex((bound) => seconds <= bound);
    const at = found < 0 ? this.#bounds.length : found;
    series.counts[at] = (series.counts[at] ?? 0) + 1;
    series.sum += seconds;
  }

  remove(chain: string): void {
    this.#chains.delete(chain);
  }

  /** The head, and then the lines of one chain at a time. */
  *render(): Generator<string> {
    yield `# HELP ${this.#name} Time from the arrival of a request to its signature\n# TYPE ${this.#name} histogram\n`;
    for (const steps of [...this.#chains.values()]) yield [...steps.values()].map((each) => this.#text(each)).join('');
  }

  #text({ labels, counts, sum }: Series): string {
    let count = 0;
    const buckets = counts.map((each, at) => {
      count += each;
      return `${this.#name}_bucket{le="${this.#bounds[at] ?? '+Inf'}",${labels}} ${count}\n`;
    });
    return `${buckets.join('')}${this.#name}_sum{${labels}} ${sum}\n${this.#name}_count{${labels}} ${count}\n`;
  }

  #seriesOf(chain: string, step: string): Series {
    const known = this.#chains.get(chain)?.get(step);
    if (known !== undefined) return known;
    const labels = `chain="${escapeLabel(chain)}",step="${escapeLabel(step)}"`;
    const series = { labels, counts: [...this.#bounds.map(() => 0), 0], sum: 0 };
    this.#chains.getOrInsert(chain, new Map()).set(step, series);
    return series;
  }
}

export function escapeLabel(text: string): string {
  return text.replace(/["\\]/g, '\\$&').replaceAll('\n', '\\n');
}
