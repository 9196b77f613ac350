/** Test set-up; independent steps run in parallel. */
import { hasDisplay } from './display.mjs';
import { electronRuntime } from './electron.mjs';
import { installElectronPackages, installTogether } from './electron-packages.mjs';
import { Stop } from './run.mjs';
import { alone, checkNode, dependencies, isDebian, setUp, systemPackages } from './setup.mjs';
import { OPTIONAL_PROGRAMS } from './test-platform.mjs';

/** Like Promise.all, but waits for all work to settle before it rejects. */
export async function together(...work) {
  const results = await Promise.allSettled(work);
  const failed = results.find((result) => result.status === 'rejected');
  if (failed !== undefined) throw failed.reason;
}

async function installSystemPackages({ hosts, window, programs }) {
  const display = !hasDisplay();
  if (hosts && window) return await installTogether(programs, { display, fonts: true });
  const canInstall = isDebian() && process.getuid?.() === 0;
  const required = Object.entries(programs).filter(
    ([name]) => canInstall || !OPTIONAL_PROGRAMS.includes(name),
  );
  await systemPackages(Object.fromEntries(required), 'The tests');
  if (window) await installElectronPackages({ display });
}

export async function downloadElectron() {
  try {
    await electronRuntime();
  } catch (error) {
    if (!(error instanceof Stop) || error.message === 'Cancelled.') throw error;
    // Only the window tests need Electron; they fail with their own error.
    console.log(error.message);
  }
}

/**
 * Installs npm packages and builds, in parallel with the system packages. Steps that the run does not need are skipped.
 * @param {ReturnType<typeof import('./test-parts.mjs').needsOf>} needs
 */
export async function setUpTests(needs) {
  checkNode();
  await together(needs.build ? setUp() : alone(dependencies), installSystemPackages(needs));
}
