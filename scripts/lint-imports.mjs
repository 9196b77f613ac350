#!/usr/bin/env node
/**
 * npm run lint:imports: checks the import rules of .dependency-cruiser.cjs, and prints how much it checked. An unresolved import cannot be
 * checked, so it is an error.
 */
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { cruise } from 'dependency-cruiser';
import extractTSConfig from 'dependency-cruiser/config-utl/extract-ts-config';
import { root } from './lib/run.mjs';

process.chdir(root);
const { options, ...ruleSet } = createRequire(import.meta.url)(join(root, '.dependency-cruiser.cjs'));
const { output } = await cruise(
  ['src'],
  { ...options, ruleSet, validate: true },
  options.enhancedResolveOptions,
  { tsConfig: extractTSConfig(options.tsConfig.fileName) },
);
const { modules, summary } = /** @type {import('dependency-cruiser').ICruiseResult} */ (output);
const files = modules.filter(({ source }) => source.startsWith('src/')).length;
const imports = modules.flatMap(({ dependencies }) => dependencies);
const unresolved = imports.filter(({ couldNotResolve }) => couldNotResolve).length;
for (const { rule, from, to } of summary.violations) console.error(`${rule.name}: ${from} → ${to}`);
console.log(`${files} files, ${imports.length} imports, ${unresolved} unresolved`);
process.exitCode = summary.error > 0 || unresolved > 0 ? 1 : 0;
