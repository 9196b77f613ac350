#!/usr/bin/env node
/**
 * npm run lint:sources: checks what the linter and compiler do not. Every exported function and class of the domain, host layer, use cases
 * and stores is documented; every message has a Chinese translation, and the catalogue has no unused entries; every IPC channel and event
 * has both a sender and a receiver.
 */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import ts from 'typescript';
import { hasWords, messagesIn, valuesOf } from './lib/messages.mjs';
import { root } from './lib/run.mjs';

const DOCUMENTED = /^src\/(shared|main\/(host|consul|cluster|store|features)|renderer\/stores)\//;
const CATALOGUE = 'src/shared/text/zh/';
const CONTRACT = 'src/shared/ipc/';

const files = readdirSync(join(root, 'src'), { recursive: true, encoding: 'utf8' })
  .map((name) => `src/${name.replaceAll('\\', '/')}`)
  .filter((name) => /\.tsx?$/.test(name) && !name.endsWith('.d.ts'))
  .map((name) => ({
    name,
    source: ts.createSourceFile(name, readFileSync(join(root, name), 'utf8'), ts.ScriptTarget.Latest, true),
  }));

const problems = [];
const report = (source, node, words) => {
  const { line, character } = source.getLineAndCharacterOfPosition(node.getStart());
  problems.push(`${source.fileName}:${line + 1}:${character + 1} ${words}`);
};

const isExported = (node) =>
  ts.canHaveModifiers(node) &&
  (ts.getModifiers(node) ?? []).some(({ kind }) => kind === ts.SyntaxKind.ExportKeyword);
const isFunction = (node) =>
  node !== undefined && (ts.isArrowFunction(node) || ts.isFunctionExpression(node));

/** Exported functions and classes without a comment of their own; an overload is described by its first declaration. */
function undocumented(source) {
  const described = new Set();
  for (const statement of source.statements) {
    if (!isExported(statement)) continue;
    const declarations = ts.isVariableStatement(statement)
      ? statement.declarationList.declarations.filter(({ initializer }) => isFunction(initializer))
      : ts.isFunctionDeclaration(statement) || ts.isClassDeclaration(statement)
        ? [statement]
        : [];
    for (const { name } of declarations) {
      const text = name?.getText() ?? 'default';
      if (ts.getJSDocCommentsAndTags(statement).length > 0) described.add(text);
      if (!described.has(text)) report(source, statement, `${text} has no comment that says what it does`);
    }
  }
}

const messages = new Map();
const chinese = new Map();

function collect(source) {
  for (const { template, node } of messagesIn(source)) messages.set(template, { source, node });
  if (!source.fileName.startsWith(CATALOGUE)) return;
  const visit = (node) => {
    if (ts.isArrayLiteralExpression(node) && node.elements.length === 2) {
      const [english, words] = node.elements;
      if (ts.isStringLiteralLike(english) && ts.isStringLiteralLike(words)) {
        if (chinese.has(english.text)) report(source, node, 'is in the catalogue twice');
        chinese.set(english.text, { source, node, words: words.text });
      }
    }
    ts.forEachChild(node, visit);
  };
  visit(source);
}

/** Callee and first argument of each call: `call app:info`, `send question`. */
const called = new Set();

function collectCalls(source) {
  const visit = (node) => {
    if (ts.isCallExpression(node) && node.arguments[0] !== undefined && ts.isStringLiteral(node.arguments[0]))
      called.add(`${(node.expression.name ?? node.expression).getText()} ${node.arguments[0].text}`);
    ts.forEachChild(node, visit);
  };
  visit(source);
}

/**
 * Reports channels that the window never calls, and events without a sender or listener. The type checker ensures that channels have
 * handlers.
 */
function deadChannels(source) {
  const check = (node, ...ends) => {
    for (const end of ends)
      if (!called.has(`${end} ${node.name.text}`))
        report(source, node, `${node.name.text}: no ${end}() names it`);
  };
  const visit = (node) => {
    if (ts.isVariableDeclaration(node) && /^channels$|Channels$/.test(node.name.getText()))
      for (const channel of node.initializer.properties.filter(ts.isPropertyAssignment))
        check(channel, 'call');
    if (ts.isInterfaceDeclaration(node) && node.name.text === 'Events')
      for (const event of node.members) check(event, 'send', 'listen');
    ts.forEachChild(node, visit);
  };
  visit(source);
}

for (const { name, source } of files) {
  collectCalls(source);
  if (DOCUMENTED.test(name)) undocumented(source);
  collect(source);
}
for (const { name, source } of files) if (name.startsWith(CONTRACT)) deadChannels(source);
for (const [template, { source, node }] of messages)
  if (hasWords(template) && !chinese.has(template))
    report(source, node, `has no Chinese in ${CATALOGUE}: ${template}`);
for (const [template, { source, node, words }] of chinese) {
  if (!messages.has(template)) report(source, node, `is said by nobody: ${template}`);
  if (valuesOf(template).join() !== valuesOf(words).join())
    report(source, node, `has other values than its English: ${template}`);
}

for (const problem of problems) console.error(problem);
console.log(
  `${files.length} source files, ${messages.size} messages, ${problems.length === 0 ? 'no problem' : `${problems.length} problems`}`,
);
process.exitCode = problems.length === 0 ? 0 : 1;
