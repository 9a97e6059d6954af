/** Reads the texts that a TypeScript file can show: its string and template literals. */

import { parseAst } from 'vitest/node';

/** Stands for a value that is known only when the program runs. */
export const VALUE = '‹›';
/** The most forms of one literal. Each condition inside a template doubles them. */
const FORMS_MAX = 16;

interface Node {
  readonly type: string;
  readonly [key: string]: unknown;
}

/** Pieces that `+` joins are one text. A condition inside a template gives a text for each side. */
export function literalsOf(source: string): string[] {
  const found = new Set<string>();
  const visit = (node: Node): void => {
    if (node.type === 'ImportDeclaration' || node.type === 'TSLiteralType') return;
    if (['Literal', 'TemplateLiteral', 'BinaryExpression'].includes(node.type))
      for (const text of formsOf(node)) found.add(text);
    // Not `Object.values(node).flat()`: over all sources, that takes longer than to parse them.
    for (const key in node) {
      const value = node[key];
      if (isNode(value)) visit(value);
      else if (Array.isArray(value)) for (const child of value) if (isNode(child)) visit(child);
    }
  };
  const program: unknown = parseAst(source, { lang: 'ts' });
  if (isNode(program)) visit(program);
  return [...found].filter((text) => text.replaceAll(VALUE, '') !== '');
}

function formsOf(node: unknown): string[] {
  if (!isNode(node)) return [VALUE];
  if (node.type === 'Literal' && typeof node.value === 'string') return [node.value];
  if (node.type === 'ConditionalExpression') return [...formsOf(node.consequent), ...formsOf(node.alternate)];
  if (node.type === 'BinaryExpression' && node.operator === '+')
    return joined([formsOf(node.left), formsOf(node.right)]);
  const { quasis, expressions } = node;
  if (node.type !== 'TemplateLiteral' || !Array.isArray(quasis) || !Array.isArray(expressions)) return [VALUE];
  return joined(
    quasis.flatMap(({ value, tail }, at) => [[value.cooked ?? value.raw], tail ? [''] : formsOf(expressions[at])]),
  );
}

function joined(parts: readonly string[][]): string[] {
  return parts.reduce(
    (texts, part) => texts.flatMap((text) => part.map((each) => text + each)).slice(0, FORMS_MAX),
    [''],
  );
}

function isNode(value: unknown): value is Node {
  return typeof value === 'object' && value !== null && 'type' in value;
}
