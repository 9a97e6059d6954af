// The fields of every JSON answer, from the type of what a command prints. Types have the fields
// that a run would show only on a bad day. An answer belongs to each command whose handler reaches it.

import { globSync, mkdtempDisposableSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { SyntaxKind } from 'typescript/ast';
import { API, TypeFlags } from 'typescript/sync';
import { path as pathOf, TOOLS } from './checkout.mjs';

/**
 * @typedef {import('typescript/sync').Project} Project
 * @typedef {import('typescript/sync').Type} Type
 * @typedef {import('typescript/ast').Node} Node
 */

const STATUS = pathOf('packages/daemon/dist/status/status-schema.d.ts');
/** No answer is nested this deep, unless its type is recursive. */
const DEPTH_MAX = 12;
const KINDS = Object.entries({
  string: TypeFlags.StringLike,
  number: TypeFlags.NumberLike,
  boolean: TypeFlags.BooleanLike,
});

export function jsonLines() {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'quorumsign-surface-'));
  const config = join(folder.path, 'tsconfig.json');
  const files = [STATUS, pathOf('packages/cli/src/bin.ts'), ...TOOLS.map(({ source }) => source)];
  const compilerOptions = { composite: false, types: ['node'], typeRoots: [pathOf('node_modules/@types')] };
  writeFileSync(config, JSON.stringify({ extends: pathOf('tsconfig.base.json'), compilerOptions, files }));
  const api = new API({ cwd: pathOf('.') });
  try {
    return linesOf(api.createSnapshot({ openProjects: [config] }).getConfiguredProject(config));
  } finally {
    api.close();
  }
}

/** @param {Project} project @returns {string[]} */
function linesOf(project) {
  const { program, checker } = project;
  const handlers = globSync(pathOf('packages/cli/src/command-table/**/*.ts'))
    .flatMap((file) => nodesIn(program.getSourceFile(file)).filter(isRow))
    .flatMap((row) => handlersOf(project, row));
  for (const { command, source } of TOOLS) handlers.push({ command, node: program.getSourceFile(source) });
  const answersFrom = answerFinder(project);
  const monitored = checker.getSymbolAtLocation(program.getSourceFile(STATUS));
  const status = checker.getMemberInModuleExports(monitored, 'StatusJson');
  /** @param {string} subject */
  const statusLines = (subject) => fieldLines(project, subject, checker.getDeclaredTypeOfSymbol(status));
  const lines = handlers.flatMap(({ command, node }) =>
    answersFrom(node).flatMap((type) => fieldLines(project, `json ${command} `, type)),
  );
  // A `status` that passes on whatever it gets has every field of the route.
  const passesOn = lines.includes('json quorumsign status .* anything');
  return [
    ...lines.filter((line) => !line.endsWith('.* anything')),
    ...statusLines('json GET /status '),
    ...(passesOn ? statusLines('json quorumsign status ') : []),
  ];
}

/** `command({ … })` or `operation({ … })`. @param {Node} node */
function isRow(node) {
  return (
    node.kind === SyntaxKind.CallExpression &&
    ['command', 'operation'].some((word) => isWord(childrenOf(node)[0], word))
  );
}

/** Its own, and that of `withFile`. @param {Project} project @param {Node} row */
function handlersOf(project, row) {
  const [, name] = /\bname: '([^']+)'/.exec(row.getText());
  // `handler: async () => (await import(…)).NAME`
  const loaded = nodesIn(row)
    .filter((node) => node.parent?.kind === SyntaxKind.PropertyAssignment && isWord(node, 'handler'))
    .map((key) => childrenOf(childrenOf(key.parent).at(-1)).at(-1));
  return functionsOf(project, loaded).map((node) => ({ command: `quorumsign ${name}`, node }));
}

/** By its type, a function is also found behind `await import`. @param {Project} project @param {Node[]} names */
function functionsOf({ checker }, names) {
  return checker
    .getTypeAtLocation(names)
    .flatMap((type) => type?.getSymbol()?.declarations ?? [])
    .filter(({ kind, path }) => kind === SyntaxKind.FunctionDeclaration && !path.endsWith('.d.ts'))
    .map((each) => each.resolve());
}

/** @param {Project} project @returns {(handler: Node) => Type[]} */
function answerFinder(project) {
  /** @type {Map<Node, ReturnType<typeof readFunction>>} */
  const known = new Map();
  return (handler) => {
    const reached = new Set([handler]);
    for (const node of reached) {
      if (!known.has(node)) known.set(node, readFunction(project, node));
      for (const called of known.get(node).calls) reached.add(called);
    }
    return [...reached].flatMap((node) => known.get(node).answers);
  };
}

/** @param {Project} project @param {Node} body @returns {{ answers: Type[], calls: Node[] }} */
function readFunction(project, body) {
  const nodes = nodesIn(body);
  const calls = nodes.filter((node) => node.kind === SyntaxKind.CallExpression).map(childrenOf);
  // `{ json: VALUE }`, or `JSON.stringify(VALUE)` in a function that asks for the form.
  const printed = nodes
    .filter((node) => node.parent?.kind === SyntaxKind.PropertyAssignment && isWord(node, 'json'))
    .map((name) => childrenOf(name.parent).at(-1));
  if (body.kind === SyntaxKind.FunctionDeclaration && body.getText().includes("output === 'json'"))
    printed.push(...calls.filter(([callee]) => callee.getText() === 'JSON.stringify').map(([, value]) => value));
  // `completion` builds the whole tree, and runs no other command.
  const callees = calls
    .map(([callee]) => callee)
    .filter((callee) => callee.kind === SyntaxKind.Identifier && !isWord(callee, 'build'));
  return { answers: project.checker.getTypeAtLocation(printed), calls: functionsOf(project, callees) };
}

/** @param {Project} project @param {string} path @param {Type} type @returns {string[]} */
function fieldLines(project, path, type, depth = 0) {
  if (depth > DEPTH_MAX) throw new Error(`The type of ${path} has no end.`);
  const { checker } = project;
  /** @param {string} step @param {Type} inner */
  const below = (step, inner) => fieldLines(project, `${path}${step}`, inner, depth + 1);
  return (type.isUnionType() ? type.getTypes() : [type]).flatMap((each) => {
    const kind = KINDS.find(([, flags]) => (each.flags & flags) !== 0)?.[0];
    if (kind !== undefined) return depth === 0 ? [] : [`${path} ${kind}`];
    if (each.isTypeReference() && checker.isArrayLikeType(each))
      return checker.getTypeArguments(each).flatMap((element) => below('[]', element));
    if (each.flags & TypeFlags.Unknown) return depth === 0 ? [] : [`${path} anything`];
    if (!hasMembers(each)) return [];
    if (checker.getPropertyOfType(each, 'toJSON') !== undefined) return [`${path} string`];
    const fields = checker.getPropertiesOfType(each);
    return [
      ...checker.getTypeOfSymbol(fields).flatMap((inner, index) => below(`.${fields[index].name}`, inner)),
      ...checker.getIndexInfosOfType(each).flatMap(({ valueType }) => below('.*', valueType)),
    ];
  });
}

/** @param {Type} type */
function hasMembers(type) {
  return type.isIntersectionType() ? type.getTypes().every(hasMembers) : (type.flags & TypeFlags.Object) !== 0;
}

/** @param {Node} node @param {string} word */
function isWord(node, word) {
  return node.kind === SyntaxKind.Identifier && node.getText() === word;
}

/** @param {Node} node @returns {Node[]} */
function childrenOf(node) {
  const children = [];
  node.forEachChild((child) => void children.push(child));
  return children;
}

/** @param {Node} node @returns {Node[]} */
function nodesIn(node) {
  return [node, ...childrenOf(node).flatMap(nodesIn)];
}
