/**
 * Parses YAML that people write, in a time that grows only with its length. The library alone takes
 * minutes for deep nesting or for very many keys.
 */

import { unseenCauses } from '@quorumsign/base';
import { type Document, isScalar, Lexer, type LineCounter, Parser, parseDocument, visit } from 'yaml';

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
  const tooLarge = checkSize(text, lineCounter);
  if (tooLarge !== undefined) return [tooLarge];
  const document = parseDocument(text, { prettyErrors: false, uniqueKeys: false, merge: false });
  const errors = document.errors.map(({ pos, message }) => ({ offset: pos[0], message }));
  const problems = errors.length > 0 ? [...unseenCauses(text), ...errors] : checkKeys(document);
  return problems.length === 0 ? document : problems.slice(0, ERRORS_MAX);
}

function checkSize(text: string, lineCounter: LineCounter | undefined): YamlProblem | undefined {
  lineCounter?.addNewLine(0);
  const parser = new Parser(lineCounter?.addNewLine);
  let tokens = 0;
  let strays = 0;
  for (const token of new Lexer().lex(text)) {
    for (const { type } of parser.next(token)) if (type === 'error') strays++;
    const { offset } = parser;
    if (parser.stack.length > DEPTH_MAX) return { offset, message: `it is nested deeper than ${DEPTH_MAX} levels` };
    if (++tokens > TOKENS_MAX) return { offset, message: `it has more than ${TOKENS_MAX} words and signs` };
    if (strays > KEYS_MAX) return { offset, message: `it has more than ${KEYS_MAX} errors` };
  }
  return undefined;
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
