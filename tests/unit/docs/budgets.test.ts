/** Keeps the English manual from growing unnoticed. To make room, merge what is said twice; do not compress sentences. */
import { readdirSync, readFileSync } from 'node:fs';
import { expect, it } from 'vitest';

/** A page belongs to the first part that matches its path. */
const PARTS = [
  {
    name: 'the path of a newcomer',
    budget: 6_660,
    paths:
      /^(README|docs\/install|docs\/guide\/en\/(first-cluster|grow|containers|concepts|production))\.md$/,
  },
  { name: 'the tasks', budget: 13_825, paths: /^docs\/guide\// },
  {
    name: 'the generated reference',
    budget: 18_850,
    paths: /^docs\/reference\/(cli|codes|consul-versions|document|licences)\.md$/,
  },
  { name: 'the evidence', budget: 2_800, paths: /^docs\/(benchmarks|compatibility)\.md$/ },
  { name: 'the changelog', budget: 540, paths: /^CHANGELOG\.md$/ },
  { name: 'the page on updating', budget: 1_790, paths: /^docs\/updating\.md$/ },
  {
    name: 'the pages for contributors',
    budget: 11_110,
    paths: /^(CONTRIBUTING\.md$|docs\/(design|development)\/)/,
  },
  { name: 'the written reference', budget: 34_425, paths: /./ },
];

const pages = [
  ...readdirSync('.'),
  ...readdirSync('docs', { recursive: true, encoding: 'utf8' }).map(
    (path) => `docs/${path.replaceAll('\\', '/')}`,
  ),
].filter((path) => path.endsWith('.md') && !/\/zh\/|\.zh\.md$/.test(path));

/** Counts everything between white space, including code and the bars of tables. */
const wordsIn = (page: string): number => readFileSync(page, 'utf8').match(/\S+/g)?.length ?? 0;

it.each(PARTS)('keeps $name within $budget words', (part) => {
  const own = pages.filter((page) => PARTS.find(({ paths }) => paths.test(page)) === part);
  expect(own).not.toEqual([]);
  expect(own.reduce((sum, page) => sum + wordsIn(page), 0)).toBeLessThanOrEqual(part.budget);
});

it('gives the whole manual at most 90,000 words', () => {
  expect(PARTS.reduce((sum, { budget }) => sum + budget, 0)).toBeLessThanOrEqual(90_000);
});
