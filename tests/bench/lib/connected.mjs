/** An app that connects to an address from its first screen. */
import { mkdtempSync } from 'node:fs';
import { join } from 'node:path';
import { root } from '../../../scripts/lib/run.mjs';

/** Less than a user takes to enter an address. The app is still starting before. */
const TYPING_MS = 2000;

/** Runs in the page. Returns the milliseconds from Connect until the Overview is painted with the count of all services. */
async function connect(url, services, typingMs) {
  const part = async (id, isReady = () => true) => {
    for (;;) {
      const found = document.querySelector(`[data-testid="${id}"]`);
      if (found !== null && isReady(found)) return found;
      await new Promise(requestAnimationFrame);
    }
  };
  (await part('welcome-connect')).click();
  const address = await part('connect-address', ({ value }) => value !== '');
  address.focus();
  address.select();
  document.execCommand('insertText', false, url);
  await part('connect-address', ({ value }) => value === url);
  await new Promise((done) => setTimeout(done, typingMs));
  const began = performance.now();
  (await part('connect-go')).click();
  await part('overview-nodes');
  await part(
    'overview-services',
    (card) => card.querySelector('h2 + span')?.textContent === String(services),
  );
  await new Promise((done) => setTimeout(done));
  return performance.now() - began;
}

/** Runs `work` in a new app that shows the Overview; it receives `inPage`, and the milliseconds that connecting took. */
export const withConnected = (withApp, folder, url, services, work) =>
  withApp([root], mkdtempSync(join(folder, 'home-')), async ({ inPage, exit }) => {
    try {
      return await work(inPage, await inPage(connect, url, services, TYPING_MS));
    } finally {
      // A regular quit would ask about the unsaved document.
      await exit();
    }
  });
