#!/usr/bin/env node
/** npm run json-schema: writes the schema of what `--json` prints. */
import { writeFileSync } from 'node:fs';
import { outputSchema } from './lib/json-schema.mjs';

writeFileSync('docs/command-line.schema.json', `${JSON.stringify(outputSchema(), null, 2)}\n`);
console.log('Wrote docs/command-line.schema.json.');
