#!/usr/bin/env node
/**
 * npm run dist: packages the app for this platform into release/. Arguments go to electron-builder
 * (`npm run dist -- --linux deb`, `-- --mac --arm64`, `-- --dir`). docs/development/releasing.md has the whole of it.
 */
import { join } from 'node:path';
import { heading, main, root, Stop } from './lib/run.mjs';
import { setUp } from './lib/setup.mjs';

/** Returns the electron-builder options for the update feed; without one, installed apps do not check for updates. */
function feed() {
  const { RAFTYARD_UPDATE_URL: url, RAFTYARD_UPDATE_GITHUB: github } = process.env;
  if (url && github) throw new Stop('Set either RAFTYARD_UPDATE_URL or RAFTYARD_UPDATE_GITHUB, not both.');
  if (url) {
    if (!/^https:\/\/\S+$/.test(url)) throw new Stop('RAFTYARD_UPDATE_URL must begin with https://');
    return ['-c.publish.provider=generic', `-c.publish.url=${url}`];
  }
  if (github) {
    const [owner, repo, ...rest] = github.split('/');
    if (!owner || !repo || rest.length > 0)
      throw new Stop('RAFTYARD_UPDATE_GITHUB must be owner/repository.');
    return ['-c.publish.provider=github', `-c.publish.owner=${owner}`, `-c.publish.repo=${repo}`];
  }
  return [];
}

await main(async () => {
  const words = process.argv.slice(2);
  const publish = feed();
  heading('1/2  Setup: npm dependencies and build');
  await setUp();
  heading('2/2  Packages');
  if (publish.length === 0) {
    console.log(
      'No update feed is set (RAFTYARD_UPDATE_URL, RAFTYARD_UPDATE_GITHUB); automatic updates are disabled.',
    );
  }
  // Nothing is published unless explicitly requested.
  const upload = words.some((word) => /^(-p|--publish)\b/.test(word)) ? [] : ['--publish', 'never'];
  // With hard links, its default in CI, electron-builder cannot replace the AppImage's launcher with ours.
  process.env.USE_HARD_LINKS = 'false';
  // Imported only now: the setup may have installed them.
  const { build, configureBuildCommand, createYargs } = await import('electron-builder/out/builder.js');
  const { debWithDpkg } = await import('./lib/deb.mjs');
  const options = configureBuildCommand(createYargs()).parseSync([...publish, ...upload, ...words]);
  await build({ ...options, projectDir: root, effectiveOptionComputed: debWithDpkg() });
  console.log(`\nThe packages are in ${join(root, 'release')}.`);
});
