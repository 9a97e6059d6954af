/**
 * Parses YAML that people write, in a time that grows only with its length. The library alone takes
 * minutes for deep nesting or for very many keys.
 */

import { unseenCauses } from '@quorumsign/base';
import { Composer, type CST, type Document, isScalar, Lexer, type LineCounter, Parser, visit } from 'yaml';

const DEPTH_MAX = 64;
/** Words, signs and gaps. A configuration with the most chains has less than half of this. */
const TOKENS_MAX = 80_000;
const KEYS_MAX = 1000;
const ERRORS_MAX = 20;

export interface YamlProblem {
  /** In the text. */
  readonly offset: number;
  readonly message: string;
}

/** @returns the document, which may still have aliases; or its first problems */
export function readYaml(saved: string, lineCounter?: LineCounter): Document.Parsed | YamlProblem[] {
  // YAML ends a line at a lone CR too, but the library does not.
  const text = saved.replace(/\r(?!\n)/g, '\n');
  const parts = parseWithinLimits(text, lineCounter);
  if (!Array.isArray(parts)) return [parts];
  const [document, second] = new Composer({ uniqueKeys: false, merge: false }).compose(parts, true, text.length);
  if (document === undefined) throw new Error('expected a document, also for an empty text');
  const errors = document.errors.map(({ pos, message }) => ({ offset: pos[0], message }));
  if (second !== undefined) errors.push({ offset: second.range[0], message: 'Source contains multiple documents' });
  const problems = errors.length > 0 ? [...unseenCauses(text), ...errors] : checkKeys(document);
  return problems.length === 0 ? document : problems.slice(0, ERRORS_MAX);
}

function parseWithinLimits(text: string, lineCounter: LineCounter | undefined): CST.Token[] | YamlProblem {
  lineCounter?.addNewLine(0);
  const parser = new Parser(lineCounter?.addNewLine);
  const parts: CST.Token[] = [];
  let tokens = 0;
  let strays = 0;
  for (const token of new Lexer().lex(text)) {
    for (const part of parser.next(token)) {
      parts.push(part);
      if (part.type === 'error') strays++;
    }
    const { offset } = parser;
    if (parser.stack.length > DEPTH_MAX) return { offset, message: `it is nested deeper than ${DEPTH_MAX} levels` };
    if (++tokens > TOKENS_MAX) return { offset, message: `it has more than ${TOKENS_MAX} words and signs` };
    if (strays > KEYS_MAX) return { offset, message: `it has more than ${KEYS_MAX} errors` };
  }
  return [...parts, ...parser.end()];
}

function checkKeys(document: Document): YamlProblem[] {
  const problems: YamlProblem[] = [];
  visit(document, {
    Map(_key, { items, range }) {
      if (items.length > KEYS_MAX)
        problems.push({ offset: range?.[0] ?? 0, message: `a map has more than ${KEYS_MAX} keys` });
      const seen = new Set<unknown>();
      for (const { key } of items) {
        if (!isScalar(key)) continue;
        if (seen.has(key.value)) problems.push({ offset: key.range?.[0] ?? 0, message: 'Map keys must be unique' });
        seen.add(key.value);
      }
    },
  });
  return problems;
}
