/** Explains one height from what the cosigners and the chain report of it. */

import { homePaths } from '@quorumsign/home';
import type { Span } from '@quorumsign/home/history';
import { findOwn, type Height, type HeightReport, spanOf } from '../history/questions.js';
import type { BlockReport } from './block-question.js';
import { byKeyOfThen, type Conclusion, concludeHeight } from './conclusion.js';
import { caseOf } from './requests.js';
import { storyOf } from './story.js';

export interface HeightReports {
  readonly told: readonly HeightReport[];
  readonly block?: BlockReport | undefined;
}

export interface Explanation {
  readonly facts: Height & {
    readonly verdicts: readonly string[];
    readonly told: readonly HeightReport[];
    readonly onChain?: Conclusion & Pick<BlockReport, 'inclusion'> & { readonly round: number | null };
  };
  readonly text: string;
}

/** The text begins with the conclusion if there is one, and ends with the events. */
export function explanationOf({ chain, height }: Height, reports: HeightReports, now: Date): Explanation {
  const { told } = reports;
  const known = caseOf({ chainId: chain, height: BigInt(height), reports: told, block: reports.block, now });
  const block = reports.block && byKeyOfThen(known, reports.block);
  const { verdicts, lines } = storyOf({ ...known, block });
  const onChain = block && {
    inclusion: block.inclusion,
    round: block.round ?? null,
    ...concludeHeight({ ...known, block }),
  };
  const ofChain = onChain === undefined ? [] : [`On the chain: ${onChain.text}`];
  const details = verdicts.filter((each) => !onChain?.text.includes(each)).map((each) => `- ${each}`);
  const summary = (block?.inclusion ?? block?.haltedAt) ? [...ofChain, ...details] : [...details, ...ofChain];
  return {
    facts: { chain, height, verdicts, told, ...(onChain === undefined ? {} : { onChain }) },
    text: [`${chain}, height ${height}`, ...summary, '', ...lines].join('\n').trimEnd(),
  };
}

export interface StoppedQuestion {
  readonly home: string;
  readonly cosigner: string;
  readonly hasRpc: boolean;
  readonly question: Height;
}

/** A cosigner that does not run can ask nobody, so only its own history is read. */
export async function reportsOfStopped({ home, cosigner, hasRpc, question }: StoppedQuestion): Promise<HeightReports> {
  const find = (span: Span | undefined) => findOwn(homePaths(home).history, question, span, true);
  const told = [
    { cosigner, ...(await find(spanOf((await find(undefined)).entries, question.height))) },
    { cosigner: 'the others', entries: [], problem: `${cosigner} does not run, so nobody could ask them` },
  ];
  return hasRpc
    ? { told, block: { inclusion: null, problem: `${cosigner} does not run, so none was asked` } }
    : { told };
}
