/** The guide is held to the app: its bold words are texts of the window, its commands exist, and both languages have the same pages. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { textsFor } from '../../../src/main/app/texts.js';
import { en } from '../../../src/renderer/i18n/en/index.js';
import { zh } from '../../../src/renderer/i18n/zh/index.js';
import { zh as catalogue } from '../../../src/shared/text/zh/index.js';
import { guideExamples } from '../../compatibility/applications/guide.js';
import { raftyard } from '../cli/fake-io.js';

const LANGUAGES = ['en', 'zh'] as const;
const PAGES = readdirSync('docs/guide/en');
const read = (language: string, page: string): string =>
  readFileSync(join('docs/guide', language, page), 'utf8');
const all = (text: string, pattern: RegExp): string[] =>
  [...text.matchAll(pattern)].map(([, found = '']) => found);
const pictures = (text: string): string[] => all(text, /images\/([\w.-]+\.png)/g);
const texts = (value: object | string): string[] =>
  typeof value === 'string' ? [value] : Object.values(value).flatMap(texts);
/** The texts that the window has as messages, in both languages. */
const WINDOW = readdirSync('src/renderer', { recursive: true, encoding: 'utf8' })
  .filter((file) => /\.tsx?$/.test(file))
  .flatMap((file) => all(readFileSync(join('src/renderer', file), 'utf8'), /msg`([^`]+)`/g));
const MESSAGES = { en: WINDOW, zh: catalogue.flatMap(([key, text]) => (WINDOW.includes(key) ? text : [])) };
const anchor = (heading: string): string =>
  heading
    .toLowerCase()
    .replace(/[^\p{L}\p{N} -]/gu, '')
    .replaceAll(' ', '-');

describe.each(LANGUAGES)('the guide in %s', (language) => {
  const whole = PAGES.map((page) => read(language, page)).join('\n');

  it('has in bold only what the app says', () => {
    const said = texts([{ en, zh }[language], textsFor(language, ''), MESSAGES[language]]).map((text) =>
      text.replace(/^\+ | ?…$/g, ''),
    );
    const bold = all(whole.replaceAll(/\s+/g, ' '), /\*\*(.+?)\*\*/g);
    expect(bold.length).toBeGreaterThan(100);
    expect(bold.filter((name) => !said.includes(name))).toEqual([]);
  });

  it('names only commands and options that exist', async () => {
    const lines = new Set(all(whole, /(?:^|`)raftyard ([^`#\n]+)/gm));
    expect(lines.size).toBeGreaterThan(30);
    for (const line of lines) {
      const command = /^[a-z-]+( [a-z-]+(?<! -.*)(?= |$))?/.exec(line)?.[0] ?? line;
      const { stdout } = await raftyard([...command.split(' '), '--help']);
      expect(stdout, line).toContain(`Usage: raftyard ${command.replace(/^lab .*/, 'lab')} `);
      for (const option of all(line, / (--[a-z-]+)/g)) expect(stdout, line).toContain(` ${option} `);
    }
  });

  it('links only to headings that exist, and from its index to every page', () => {
    for (const page of PAGES) {
      expect(read(language, 'README.md')).toContain(`${page})`);
      for (const [link, target, heading] of read(language, page).matchAll(/\]\(([\w./-]*)#([^)]+)\)/g))
        expect(all(read(language, target || page), /^#+ (.*)/gm).map(anchor), `${page}: ${link}`).toContain(
          heading,
        );
    }
  });
});

it.each(PAGES)('%s has the same sections and pictures in both languages', (page) => {
  const shape = (language: string): string[] =>
    all(read(language, page), new RegExp(`(^#+ |[\\w-]+(?=\\.${language}\\.png))`, 'gm'));
  expect(shape('zh')).toEqual(shape('en'));
  expect(pictures(read('en', page))).not.toEqual([]);
});

it('has the examples that the compatibility stories run in both languages', () => {
  expect(guideExamples('en').size).toBeGreaterThan(10);
  expect(guideExamples('zh')).toEqual(guideExamples('en'));
});

it('keeps no picture that it does not show', () => {
  const shown = LANGUAGES.flatMap((language) => PAGES.flatMap((page) => pictures(read(language, page))));
  expect(readdirSync('docs/images').filter((file) => file.endsWith('.png') && !shown.includes(file))).toEqual(
    [],
  );
});
