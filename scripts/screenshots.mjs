#!/usr/bin/env node
/**
 * npm run screenshots: writes the guide's screenshots to docs/images. Pages select them by file name: `five-plan.zh.png` is the scene
 * `plan` of the story `five` (scripts/lib/screens) in Chinese. `-- five adopt` runs only these stories, and `--consul FILE` after
 * them uses another Consul.
 */
import { mkdirSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { rangeConsul } from './lib/consul-files.mjs';
import { main, must, root, Stop } from './lib/run.mjs';
import { setUp, systemPackages } from './lib/setup.mjs';

const folder = join(root, 'docs', 'images');
const APPEARANCES = ['en', 'zh'].map((language) => ({ theme: 'light', language, width: 1280, height: 800 }));

function picturesOfGuide() {
  const guide = join(root, 'docs', 'guide');
  return readdirSync(guide, { recursive: true, encoding: 'utf8' })
    .filter((file) => file.endsWith('.md'))
    .flatMap((file) => readFileSync(join(guide, file), 'utf8').match(/(?<=images\/)[\w.-]+\.png/g) ?? []);
}

await main(async () => {
  await setUp();
  await systemPackages({ pngquant: 'pngquant' }, 'The pictures');
  const { photograph, STORIES } = await import('./lib/screens/index.mjs');
  const words = process.argv.slice(2);
  const consul = rangeConsul(words);
  const asked = consul.length === 0 ? words : words.slice(0, words.indexOf('--consul'));
  const storyOf = (file) => file.split('-')[0];
  const files = picturesOfGuide().filter((file) => asked.length === 0 || asked.includes(storyOf(file)));
  const stories = Object.keys(STORIES).filter((story) => files.some((file) => storyOf(file) === story));
  if (stories.length === 0) throw new Stop(`The guide has no picture of ${asked.join(', ')}.`);
  const taken = [];
  mkdirSync(folder, { recursive: true });
  const pathOf = (scene, { language }) => {
    const file = `${scene}.${language}.png`;
    if (!files.includes(file)) return undefined;
    taken.push(file);
    return join(folder, file);
  };
  const code = await photograph(stories, APPEARANCES, pathOf, consul);
  if (taken.length === 0) throw new Stop('No picture was taken.');
  // With a palette they are a third of the size.
  await must('pngquant', 'pngquant', ['--force', '--nofs', '--strip', '--ext', '.png', ...taken], {
    cwd: folder,
  });
  const missing = files.filter((file) => !taken.includes(file));
  if (missing.length > 0) throw new Stop(`No scene gave ${missing.join(', ')}.`);
  return code;
});
