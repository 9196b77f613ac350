/** The command-line reference matches the source. */
import { readdirSync, readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { expect, it } from 'vitest';
import { ENVIRONMENT, referenceOf } from '../../../scripts/lib/reference/cli.mjs';

it('is current: npm run reference', async () => {
  const path = 'docs/reference/cli.md';
  expect(await referenceOf((module) => import(resolve(`src/${module}.ts`)))).toEqual({
    [path]: readFileSync(path, 'utf8'),
  });
});

it('lists exactly the environment variables that the command line and the app read', () => {
  const files = readdirSync('src/main', { recursive: true, encoding: 'utf8' }).filter((name) =>
    name.endsWith('.ts'),
  );
  const source = ['bin/raftyard.js', ...files.map((name) => `src/main/${name}`)]
    .map((file) => readFileSync(file, 'utf8'))
    .join('\n');
  // `env['NAME']`, `env.NAME`, and `const { NAME } = process.env`.
  const reads = source.match(/\benv(\['|\.)[A-Z][A-Z_]+\b|const \{[^}]*\} = [\w.]*\benv\b/g) ?? [];
  const read = new Set(reads.flatMap((text) => text.match(/\b[A-Z][A-Z_]+\b/g) ?? []));
  // Connections by address get the whole environment. The variables that they only warn of are not listed.
  const connection = readFileSync('src/shared/features/connect/settings.ts', 'utf8');
  for (const [name] of connection.replace(/^const UNSUPPORTED .*/m, '').matchAll(/\bCONSUL_[A-Z_]+/g))
    read.add(name);
  expect(ENVIRONMENT.flatMap(([names]) => names.split(' ')).sort()).toEqual([...read].sort());
});
