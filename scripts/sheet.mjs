#!/usr/bin/env node
/**
 * npm run sheet: renders every scene of the app in every appearance on one page, sheet/index.html. `-- --story five,one` runs only these
 * stories; `--scene plan` and `--look dark-zh,en-1024` filter by part of the name. Screenshots of earlier runs are kept, unless it runs
 * without options.
 */
import { mkdirSync, readdirSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { main, root, Stop } from './lib/run.mjs';
import { setUp } from './lib/setup.mjs';

const folder = join(root, 'sheet');
const SIZES = [
  { width: 1024, height: 700 },
  { width: 2560, height: 1440 },
];
const APPEARANCES = SIZES.flatMap((size) =>
  ['light', 'dark'].flatMap((theme) =>
    ['en', 'zh'].map((language) => ({
      name: `${theme}-${language}-${size.width}`,
      theme,
      language,
      ...size,
    })),
  ),
);

/** Returns the page: a row for each scene, in the order in which they were taken. */
function page() {
  const taken = (file) => statSync(join(folder, file)).mtimeMs;
  const files = readdirSync(folder)
    .filter((file) => file.endsWith('.png'))
    .sort((a, b) => taken(a) - taken(b));
  const rows = [...new Set(files.map((file) => file.split('.')[0]))].map((scene) => {
    const cells = APPEARANCES.map(({ name }) => {
      const file = `${scene}.${name}.png`;
      return files.includes(file)
        ? `<a href="${file}"><img loading="lazy" src="${file}" alt="">${name}</a>`
        : '';
    });
    return `<h2 id="${scene}">${scene}</h2><div>${cells.join('')}</div>`;
  });
  return `<!doctype html><html lang="en"><meta charset="utf-8"><title>Raftyard: all screens</title>
<style>
  body { margin: 24px; background: #888; font: 14px system-ui }
  div { display: grid; grid-template-columns: repeat(4, 1fr); gap: 12px }
  a { color: inherit } img { display: block; width: 100% }
</style>
${rows.join('\n')}
`;
}

await main(async () => {
  const list = /** @type {const} */ ({ type: 'string' });
  const { values } = parseArgs({ options: { story: list, scene: list, look: list } });
  const wanted = (kind, name) => values[kind]?.split(',').some((part) => name.includes(part)) ?? true;
  await setUp();
  const { photograph, STORIES } = await import('./lib/screens/index.mjs');
  const stories = Object.keys(STORIES).filter((name) => wanted('story', name));
  const looks = APPEARANCES.filter(({ name }) => wanted('look', name));
  if (stories.length === 0) throw new Stop(`The stories are ${Object.keys(STORIES).join(', ')}.`);
  if (looks.length === 0) throw new Stop(`The looks are ${APPEARANCES.map(({ name }) => name).join(', ')}.`);
  if (Object.keys(values).length === 0) rmSync(folder, { recursive: true, force: true });
  mkdirSync(folder, { recursive: true });
  const code = await photograph(stories, looks, (scene, { name }) =>
    wanted('scene', scene) ? join(folder, `${scene}.${name}.png`) : undefined,
  );
  writeFileSync(join(folder, 'index.html'), page());
  console.log(`\nOpen ${join(folder, 'index.html')}.`);
  return code;
});
