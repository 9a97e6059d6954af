// What each package exports, from its declarations: names, and the members of classes and types.
// Of a package that is not private, also what a caller must pass and which words a type allows.

import { ModifierFlags } from 'typescript/unstable/ast';
import { SignatureKind, SymbolFlags } from 'typescript/unstable/sync';
import { needsLine } from './needs.mjs';
import { alternativesOf, entriesOf, hasMembers } from './types.mjs';

/**
 * @typedef {import('./types.mjs').Project} Project
 * @typedef {import('./types.mjs').Type} Type
 * @typedef {import('typescript/unstable/sync').Symbol} Named
 */

/** The inside of the command. What callers may use of it, `quorumsign` exports. */
const INSIDE = [
  '@quorumsign/home',
  '@quorumsign/daemon',
  '@quorumsign/cosmos-sdk',
  '@quorumsign/notify',
  '@quorumsign/cluster-file',
  '@quorumsign/relay',
];

/** @param {import('./checkout.mjs').Checkout} checkout @param {Project} project @returns {string[]} */
export function exportLines(checkout, project) {
  const { program, checker } = project;
  const offered = checkout.packages.filter(({ manifest }) => !INSIDE.includes(manifest.name));
  return offered.flatMap((each) =>
    entriesOf(each).flatMap(({ name, file }) => {
      // What the packages share only with each other may change in any release.
      if (name.endsWith('/internal')) return [];
      const isPublic = each.manifest.private !== true;
      const prefix = `${isPublic ? 'export' : 'private'} ${name}`;
      const exported = checker
        .getExportsOfModule(checker.getSymbolAtLocation(program.getSourceFile(file)))
        .map((alias) => ({
          name: alias.name,
          symbol: alias.flags & SymbolFlags.Alias ? checker.getAliasedSymbol(alias) : alias,
        }));
      const lines = exported.flatMap(({ name, symbol }) => symbolLines(project, `${prefix} ${name}`, symbol, isPublic));
      return isPublic ? [...lines, ...inputLines(project, prefix, exported, each.folder)] : lines;
    }),
  );
}

/** @param {Project} project @param {string} subject @param {Named} symbol @param {boolean} isPublic */
function symbolLines(project, subject, symbol, isPublic) {
  const { checker } = project;
  const lines = [subject];
  const types = [];
  if (symbol.flags & SymbolFlags.Type) types.push(checker.getDeclaredTypeOfSymbol(symbol));
  if (symbol.flags & SymbolFlags.Value) types.push(checker.getTypeOfSymbol(symbol));
  for (const type of types) {
    if (isPublic) lines.push(...useLines(project, subject, type));
    for (const member of alternativesOf(type).flatMap((each) => ownMembers(project, each))) {
      const name = `${subject}.${member.name.replace(/^__@(\w+).*/, '[$1]')}`;
      lines.push(name, ...(isPublic ? useLines(project, name, checker.getTypeOfSymbol(member)) : []));
    }
  }
  return lines;
}

/** Without what arrays, errors and libraries bring along. @param {Project} project @param {Type} type @returns {Named[]} */
function ownMembers({ checker }, type) {
  if (!hasMembers(type) || checker.isArrayLikeType(type)) return [];
  return checker.getPropertiesOfType(type).filter(({ name, declarations: [declaration] }) => {
    if (name === 'prototype' || name.includes('#') || declaration?.path.includes('/node_modules/')) return false;
    const node = declaration?.resolve();
    return !(node !== undefined && 'modifierFlags' in node && Number(node.modifierFlags) & ModifierFlags.Private);
  });
}

/** The words that a type allows, and how many arguments a call may have. @param {Project} project @param {string} subject @param {Type} type */
function useLines(project, subject, type) {
  return alternativesOf(type).flatMap((each) => {
    // A constant such as `VERSION` has one word, and that may change.
    if (each.isStringLiteralType()) return / [A-Z_]+$/.test(subject) ? [] : [`${subject} = ${each.value}`];
    return signaturesOf(project, each).flatMap((signature) => {
      const optional = signature.getParameters().map(({ valueDeclaration }) => {
        const node = valueDeclaration?.resolve();
        return node !== undefined && 'questionToken' in node && node.questionToken !== undefined;
      });
      const counts = [...optional.keys()].filter((count) => optional[count]);
      return [...counts, optional.length].map((count) => `${subject}(${Array(count).fill('_').join(', ')})`);
    });
  });
}

/** @param {Project} project @param {Type} type */
function signaturesOf({ checker }, type) {
  if (!hasMembers(type)) return [];
  return [SignatureKind.Call, SignatureKind.Construct].flatMap((kind) => checker.getSignaturesOfType(type, kind));
}

/**
 * The members that a caller must give, for each named type that flows into the package. The
 * direction turns at each parameter: the argument of a caller's callback comes from the package.
 *
 * @param {Project} project
 * @param {string} prefix
 * @param {readonly { symbol: Named }[]} exported
 * @param {string} folder - of the package
 */
function inputLines(project, prefix, exported, folder) {
  const { checker } = project;
  const lines = [];
  const seen = new Set();
  /** @param {Type} type @param {boolean} isInput */
  const visit = (type, isInput) => {
    if (seen.has(`${type.id} ${isInput}`)) return;
    seen.add(`${type.id} ${isInput}`);
    if (type.isUnionType()) for (const each of type.getTypes()) visit(each, isInput);
    if (!hasMembers(type)) return;
    if (type.isTypeReference()) for (const each of checker.getTypeArguments(type)) visit(each, isInput);
    const named = type.getAliasSymbol() ?? type.getSymbol();
    if (!named?.declarations[0]?.path.toLowerCase().startsWith(`${folder.toLowerCase()}/`)) return;
    const members = ownMembers(project, type);
    const needed = members.filter(({ flags }) => (flags & SymbolFlags.Optional) === 0).map(({ name }) => name);
    if (isInput && members.length > 0 && !named.name.startsWith('__'))
      lines.push(needsLine(`${prefix} ${named.name}`, needed));
    for (const each of checker.getTypeOfSymbol(members)) visit(each, isInput);
    for (const signature of signaturesOf(project, type)) {
      for (const each of checker.getTypeOfSymbol(signature.getParameters())) visit(each, !isInput);
      visit(checker.getReturnTypeOfSignature(signature), isInput);
    }
  };
  for (const { symbol } of exported)
    if (symbol.flags & SymbolFlags.Value) visit(checker.getTypeOfSymbol(symbol), false);
  return lines;
}
