#!/usr/bin/env node
/** npm run reference: writes the generated reference pages. Each module in lib/reference returns its files from `generate()`. */
import { readdirSync, writeFileSync } from 'node:fs';

const modules = new URL('lib/reference/', import.meta.url);

for (const name of readdirSync(modules).filter((file) => file.endsWith('.mjs'))) {
  const { generate } = await import(new URL(name, modules).href);
  for (const [path, text] of Object.entries(await generate())) {
    writeFileSync(new URL(`../${path}`, import.meta.url), text);
    console.log(`Wrote ${path}.`);
  }
}
