#!/usr/bin/env node
/**
 * npm run lint:sources: checks what the linter and compiler do not. Every message has a Chinese translation, and the catalog has no unused
 * entries; every IPC channel and event has both a sender and a receiver; only the runner confirms a change and records it; a diagnosis
 * advises an apply only with its action.
 */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import ts from 'typescript';
import { untaggedAdviceIn } from './lib/advice.mjs';
import { hasWords, messagesIn, valuesOf } from './lib/messages.mjs';
import { root } from './lib/run.mjs';

const CATALOG = 'src/shared/text/zh.json';
const RUNNER = 'src/main/engine/runner/';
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

const messages = new Map();
// Biome reports duplicate keys.
const chinese = new Map(Object.entries(JSON.parse(readFileSync(join(root, CATALOG), 'utf8'))));

/** Callee and first argument of each call: `call app:info`, `send question`. */
const called = new Set();

/** The calls that ask for a production cluster's name, or write a run to the journal. The import rules protect the locks. */
const RUNNER_ONLY = /(?<!#)\bconfirmName$|[jJ]ournal(\(.*\))?\.(run|progress)$/s;

const calleeOf = ({ expression }) => expression.name ?? expression;

function collectCalls(source) {
  const visit = (node) => {
    if (
      ts.isCallExpression(node) &&
      !source.fileName.startsWith(RUNNER) &&
      RUNNER_ONLY.test(node.expression.getText())
    )
      report(source, node, 'only the runner may confirm or record a change');
    if (ts.isCallExpression(node) && node.arguments[0] !== undefined && ts.isStringLiteral(node.arguments[0]))
      called.add(`${calleeOf(node).getText()} ${node.arguments[0].text}`);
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
      for (const channel of /** @type {ts.ObjectLiteralExpression} */ (node.initializer).properties.filter(
        ts.isPropertyAssignment,
      ))
        check(channel, 'call');
    if (ts.isInterfaceDeclaration(node) && node.name.text === 'Events')
      for (const event of node.members) check(event, 'send', 'listen');
    ts.forEachChild(node, visit);
  };
  visit(source);
}

for (const { source } of files) {
  collectCalls(source);
  for (const { node } of untaggedAdviceIn(source))
    report(
      source,
      node,
      "advice to apply needs suggest('apply'); list any other use of the word in scripts/lib/advice.mjs",
    );
  for (const { template, node } of messagesIn(source)) messages.set(template, { source, node });
}
for (const { name, source } of files) if (name.startsWith(CONTRACT)) deadChannels(source);
for (const [template, { source, node }] of messages)
  if (hasWords(template) && !chinese.has(template))
    report(source, node, `has no Chinese in ${CATALOG}: ${template}`);
for (const [template, words] of chinese) {
  if (!messages.has(template)) problems.push(`${CATALOG}: unused entry: ${template}`);
  if (valuesOf(template).join() !== valuesOf(words).join())
    problems.push(`${CATALOG}: the placeholders differ from the English ones: ${template}`);
}

for (const problem of problems) console.error(problem);
console.log(
  `${files.length} source files, ${messages.size} messages, ${problems.length === 0 ? 'no problem' : `${problems.length} problems`}`,
);
process.exitCode = problems.length === 0 ? 0 : 1;
