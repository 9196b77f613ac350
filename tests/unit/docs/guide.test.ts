/** Checks the docs and hints against the app: commands exist, the guide's bold words are labels, and both languages have the same pages. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { zh as catalogue } from '../../../src/shared/text/chinese.js';
import { guideExamples, guideScript, internetExamples } from '../../compatibility/applications/guide.js';
import { commandsIn, hints, manualPages, unknownIn } from './mentions.js';

const LANGUAGES = ['en', 'zh'] as const;
const PAGES = readdirSync('docs/guide/en');
/** No screen of the app would explain these pages. */
const WITHOUT_PICTURES = ['internet.md', 'production.md', 'recipes.md', 'team.md'];
const read = (language: string, page: string): string =>
  readFileSync(join('docs/guide', language, page), 'utf8');
const all = (text: string, pattern: RegExp): string[] =>
  [...text.matchAll(pattern)].map(([, found = '']) => found);
const pictures = (text: string): string[] => all(text, /images\/([\w.-]+\.png)/g);
/** The message templates of the app: its pages, its menus, and the labels of settings and of health. */
const TEMPLATES = new Set(
  ['src/renderer', 'src/main/app', 'src/shared/topology']
    .flatMap((folder) =>
      readdirSync(folder, { recursive: true, encoding: 'utf8' }).map((file) => join(folder, file)),
    )
    .filter((file) => /\.tsx?$/.test(file))
    .concat('src/shared/live/service-health.ts')
    .flatMap((file) => all(readFileSync(file, 'utf8'), /msg`([^`]+)`/g)),
);
const CHINESE = new Map(catalogue);
const TEXTS = {
  en: [...TEMPLATES],
  // A template without a translation, such as “S3”, is shown unchanged.
  zh: [...TEMPLATES].map((template) => CHINESE.get(template) ?? template),
};

describe.each(LANGUAGES)('the guide in %s', (language) => {
  const whole = PAGES.map((page) => read(language, page)).join('\n');

  it('uses bold only for labels of the app', () => {
    const labels = TEXTS[language].map((text) => text.replace(/\{#\w+\}$/, '').replace(/^\+ | ?…$/g, ''));
    const bold = all(whole.replaceAll(/\s+/g, ' '), /\*\*(.+?)\*\*/g);
    expect(bold.length).toBeGreaterThan(100);
    expect(bold.filter((name) => !labels.includes(name))).toEqual([]);
  });

  it('links from its index to every page', () => {
    for (const page of PAGES) expect(read(language, 'README.md')).toContain(`${page})`);
  });
});

it.each(PAGES)('%s has the same sections and pictures in both languages', (page) => {
  const shape = (language: string): string[] =>
    all(read(language, page), new RegExp(`(^#+ |[\\w-]+(?=\\.${language}\\.png))`, 'gm'));
  expect(shape('zh')).toEqual(shape('en'));
  expect(pictures(read('en', page)).length > 0).toBe(!WITHOUT_PICTURES.includes(page));
});

it('has the examples that the tests run in both languages', () => {
  expect(guideExamples('en').size).toBeGreaterThan(10);
  expect(guideExamples('zh')).toEqual(guideExamples('en'));
  expect(internetExamples('en').size).toBe(4);
  expect(internetExamples('zh')).toEqual(internetExamples('en'));
  for (const page of ['containers', 'restart'] as const)
    expect(guideScript(page, 'zh')).toBe(guideScript(page));
});

it('gives every container of a Compose file a restart policy and a limited log', () => {
  const files = [...guideExamples(), ...internetExamples()].filter(([name]) =>
    name.endsWith('/compose.yaml'),
  );
  expect(files.length).toBeGreaterThan(10);
  for (const [name, text] of files)
    for (const service of Object.values(parse(text).services))
      expect(service, name).toMatchObject({ restart: 'unless-stopped', logging: { driver: 'local' } });
});

it('keeps no picture that it does not show', () => {
  const shown = LANGUAGES.flatMap((language) => PAGES.flatMap((page) => pictures(read(language, page))));
  expect(readdirSync('docs/images').filter((file) => file.endsWith('.png') && !shown.includes(file))).toEqual(
    [],
  );
});

describe('commands and options', () => {
  it('exist wherever a page names them', () => {
    const pages = manualPages();
    expect(pages.flatMap(({ text }) => commandsIn(text)).length).toBeGreaterThan(300);
    expect(pages.flatMap(unknownIn)).toEqual([]);
  });

  it('exist wherever a hint or its translation names them', () => {
    const texts = hints();
    expect(texts.flatMap(({ text }) => commandsIn(text)).length).toBeGreaterThan(100);
    expect(texts.flatMap(unknownIn)).toEqual([]);
  });

  it.each([
    'use apply --min-quorum instead',
    'Run raftyard snapshot take FILE.',
    'raftyard deploy',
    'raftyard status FILE --finish',
    'Add --no-such-option.',
  ])('are found to be wrong in %j', (text) => {
    expect(unknownIn({ file: 'example', text })).toHaveLength(1);
  });
});
