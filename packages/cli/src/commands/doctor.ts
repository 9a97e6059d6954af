/**
 * `doctor`: runs every check of the home, and adds the findings of its cosigner if that runs. It works
 * before the first start too.
 */

import { isProblem, messageOf } from '@quorumsign/base';
import { CHECKS, type Cluster, checkHome, homeFacts } from '@quorumsign/daemon';
import { type Finding, findingText, hiderAmong, sentences, viewCluster } from '@quorumsign/daemon/status';
import { loadUsableConfig } from '@quorumsign/home';
import type { CommandAnswer } from '../answer.js';
import type { CommandContext, GlobalOptions } from '../context.js';
import { checkFailed } from '../errors.js';
import { readCluster } from './status.js';

export const GRADES = { fine: 'ok', slow: 'WARNING', bad: 'ERROR' } as const;

interface Row {
  readonly grade: keyof typeof GRADES;
  readonly what: string;
  readonly text: string;
  /** Absent where nothing is wrong. */
  readonly code?: string;
}

/** Fails if something is bad. @throws Problem `FILE`, `CONFIG` if there is nothing to check */
export async function doctor(_input: object, options: GlobalOptions, context: CommandContext): Promise<CommandAnswer> {
  const cluster = await readCluster(options).catch((error: unknown) => {
    // A cosigner that refuses is a finding. A directory that is no home is not.
    if (isProblem(error, 'command') && error.code !== 'REFUSED') throw error;
    if (isProblem(error, 'ADMIN_UNREACHABLE')) return undefined;
    return `how the cosigner is doing is not known: ${messageOf(error)}`;
  });
  const ofHome = await homeRows(options.home, cluster, context);
  const findings = [...runningRows(cluster, ofHome), ...ofHome];
  const width = Math.max(...findings.map(({ what }) => what.length));
  const bad = findings.filter(({ grade }) => grade === 'bad').length;
  const lines = findings.map(
    ({ grade, what, text, code }) =>
      `${GRADES[grade].padEnd(7)}  ${what.padEnd(width)}  ${text.replace(/\s*\n\s*/g, ' ')}${code ? ` [${code}]` : ''}`,
  );
  return { json: { ok: bad === 0, findings }, text: lines.join('\n'), problem: checkFailed(bad) };
}

/** The status, or why a cosigner that runs gave none. Undefined: none runs. */
type Asked = Cluster | string | undefined;

async function homeRows(home: string, cluster: Asked, context: CommandContext): Promise<Row[]> {
  const isRunning = cluster !== undefined;
  const loaded = await loadUsableConfig(home).catch((error: unknown) => {
    // A cosigner goes on with the configuration that it has, and so do its checks.
    if (isRunning && isProblem(error, 'command')) return error.message;
    throw error;
  });
  if (typeof loaded === 'string') return [{ grade: 'bad', what: 'quorumsign.yaml', text: loaded, code: 'config' }];
  const peers = typeof cluster === 'object' ? cluster.peers : [];
  const facts = homeFacts(
    { home, config: loaded.config, isRunning, peers, badEntries: async () => loaded.bad.all },
    context,
  );
  return (await checkHome(facts, 'doctor')).map(rowOf);
}

function runningRows(cluster: Asked, ofHome: readonly Row[]): Row[] {
  if (cluster === undefined) return [];
  if (typeof cluster === 'string') return [{ grade: 'bad', what: 'cluster', text: cluster, code: 'check-failed' }];
  const { others, ...own } = cluster;
  const { headline, judged, cosigners, chains } = viewCluster(own, others);
  const { findings } = judged;
  const hiderOf = hiderAmong(findings);
  const rows = findings.map((finding): Row => {
    const hider = hiderOf(finding);
    const row = rowOf(finding);
    if (hider === undefined) return row;
    // The detail may guess at what the chain's own finding knows.
    const text = sentences(
      finding.cause,
      hider.chainId ? undefined : finding.detail,
      `Its cause is in the line that ends with [${hider.code}], so fix that first`,
    );
    return { ...row, text, grade: row.grade === 'bad' ? rowOf(hider).grade : row.grade };
  });
  const fine = [...cosigners, ...chains.flatMap(({ nodes }) => nodes)].filter(({ isFine }) => isFine);
  const grade = judged.worst ? rowOf(judged.worst).grade : headline.isFine ? 'fine' : 'slow';
  return [
    { grade, what: 'cluster', text: headline.words },
    ...rows.filter(
      ({ code, what }) => code === undefined || !ofHome.some((each) => each.code === code && each.what === what),
    ),
    ...fine.map(({ name, words }): Row => ({ grade: 'fine', what: name, text: words })),
  ];
}

function rowOf(finding: Finding): Row {
  const { code, severity, subject, chainId, cause } = finding;
  const check = CHECKS.find((each) => each.code === code);
  const what = subject ?? chainId ?? check?.what ?? 'cluster';
  if (severity === 'note') return { grade: 'fine', what, text: cause };
  return {
    grade: severity === 'critical' || check?.failsDoctor ? 'bad' : 'slow',
    what,
    text: findingText(finding),
    code,
  };
}
