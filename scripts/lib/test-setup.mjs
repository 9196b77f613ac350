/** Test set-up; independent steps run in parallel. */
import { hasDisplay } from './display.mjs';
import { electronRuntime } from './electron.mjs';
import { installTogether } from './electron-packages.mjs';
import { Stop } from './run.mjs';
import { setUp } from './setup.mjs';

/** Like Promise.all, but waits for all work to settle before it rejects. */
async function together(...work) {
  const results = await Promise.allSettled(work);
  const failed = results.find(({ status }) => status === 'rejected');
  if (failed !== undefined) throw failed.reason;
  return results.map(({ value }) => value);
}

/**
 * Installs npm packages and builds in parallel with the system packages; then starts the practice range in parallel with the Electron
 * download.
 * @template T
 * @param {Record<string, string>} programs program → Debian package
 * @param {() => Promise<T>} range starts the practice range; called once dist is built
 * @returns {Promise<T>} the result of `range`
 */
export async function setUpTests(programs, range) {
  await together(setUp(), installTogether(programs, { display: !hasDisplay(), fonts: true }));
  const runtime = electronRuntime().catch((error) => {
    if (!(error instanceof Stop) || error.message === 'Cancelled.') throw error;
    // Only the window tests need Electron; they fail with their own error.
    console.log(error.message);
  });
  const [raised] = await together(range(), runtime);
  return raised;
}
