import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { checkNode } from '../../../scripts/lib/setup.mjs';

const WORDS = 'Node 20.19 or a later 20.x, or Node 22.12 or later';
const enginesOf = (file: string): string =>
  (JSON.parse(readFileSync(file, 'utf8')) as { engines: { node: string } }).engines.node;

it('setup requires the Node version that Vite needs, and every page states it', () => {
  expect(enginesOf('node_modules/vite/package.json').replaceAll('.0 ', ' ').replace(/\.0$/, '')).toBe(
    enginesOf('package.json'),
  );
  for (const good of ['20.19.0', '20.20.1', '22.12.0', '23.0.0', '24.1.0'])
    expect(() => checkNode(good), good).not.toThrow();
  for (const bad of ['18.20.0', '20.18.3', '21.7.0', '22.0.0', '22.11.0'])
    expect(() => checkNode(bad), bad).toThrow(`Raftyard needs ${WORDS}; this is ${bad}`);
  expect(readFileSync('docs/install.md', 'utf8')).toContain('20.19 or a later 20.x, or Node 22.12 or later');
  // A line of the README may end between the words.
  expect(readFileSync('README.md', 'utf8').replace(/\s+/g, ' ')).toContain('Node 20.19+ or 22.12+');
});
