#!/usr/bin/env node
/** Embeds the `.sh` and `.awk` files in the compiler's output, as Vite does in the bundles. Node cannot import `./name.sh?raw`. */
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { root } from './lib/run.mjs';

const RAW_IMPORT = /^import (\w+) from '(\.[^']+)\?raw';$/gm;

const sources = readdirSync(join(root, 'src'), { recursive: true, encoding: 'utf8' });
const modules = sources.filter((name) => /^(main|shared)\b.*(?<!\.d)\.ts$/.test(name));
for (const name of modules) {
  const file = join(root, 'dist', name.replace(/ts$/, 'js'));
  const compiled = readFileSync(file, 'utf8');
  const embedded = compiled.replace(RAW_IMPORT, (_, variable, path) => {
    const text = readFileSync(join(root, 'src', dirname(name), path), 'utf8');
    return `const ${variable} = ${JSON.stringify(text)};`;
  });
  if (embedded !== compiled) writeFileSync(file, embedded);
}
