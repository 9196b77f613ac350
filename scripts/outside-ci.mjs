#!/usr/bin/env node
/** npm run test:outside-ci: lists the tests that only `npm run test:more` runs. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { root } from './lib/run.mjs';
import { outsideCi } from './lib/test-areas.mjs';

for (const folder of ['tests/story', 'tests/integration', 'tests/e2e', 'tests/packaging'])
  for (const name of readdirSync(join(root, folder), { recursive: true, encoding: 'utf8' }).sort()) {
    const file = join(folder, name);
    const found = name.endsWith('.ts') ? outsideCi(readFileSync(join(root, file), 'utf8')) : [];
    if (found.length > 0) console.log(file);
    for (const { line, text } of found) console.log(`${String(line).padStart(6)}  ${text}`);
  }
