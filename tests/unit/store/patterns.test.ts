import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join, sep } from 'node:path';
import { expect, it } from 'vitest';
import { filesMatching } from '../../../src/main/store/patterns.js';
import { temporaryFolder } from '../../support/temporary.js';

const folder = temporaryFolder('raftyard-patterns-').replaceAll(sep, '/');
for (const name of [
  'd (x)/a',
  '{a,b}/a',
  'a+/a',
  '.ssh/B',
  '.ssh/a',
  '.ssh/.hidden',
  '.ssh/deep/a',
  '主机/a',
]) {
  mkdirSync(dirname(join(folder, name)), { recursive: true });
  writeFileSync(join(folder, name), '');
}
symlinkSync(join(folder, '主机'), join(folder, 'link'), 'junction');

it.each([
  ['d (x)/*', ['d (x)/a']],
  ['{a,b}/a', ['{a,b}/a']],
  ['a+/?', ['a+/a']],
  ['主机/*', ['主机/a']],
  ['link/*', ['link/a']],
  ['.ssh/*', ['.ssh/B', '.ssh/a']],
  ['.ssh/**', ['.ssh/B', '.ssh/a']],
  ['.ssh/.h*', ['.ssh/.hidden']],
  ['.ssh/[!a]', ['.ssh/B']],
  ['.ssh/[[:upper:]]', ['.ssh/B']],
  ['.ssh/[z-a]', []],
  ['missing/*', []],
])('matches %s as glob(7) does', (pattern, names) => {
  expect(filesMatching(`${folder}/${pattern}`)).toEqual(names.map((name) => `${folder}/${name}`));
});
