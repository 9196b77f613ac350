/** Notices changes that other programs make to the open document's file. */
import { msg } from '../../shared/text/index.js';
import type { Host } from '../../shared/topology/index.js';
import { fileName, useDocument } from '../stores/document.js';
import { checkFile, useReloads } from '../stores/file.js';
import { useLive } from '../stores/live.js';
import { isInView } from '../stores/tabs.js';
import { useUi } from '../stores/ui.js';
import { notify } from './notify.js';

/** Polling follows renames, links and replaced directories, and works on network drives; file system events do not. */
const POLL_MS = 1000;

/** A form or a confirmation refers to the text that it was opened on. */
const hasDialog = (): boolean =>
  useUi.getState().dialog !== null || document.querySelector('[aria-modal="true"]') !== null;

const loginOf = ({ address, ssh }: Host): string => JSON.stringify([address, ssh]);

/** Checks the file while the tab is in view, and announces reloads. */
export function followFile(): void {
  const poll = async (): Promise<void> => {
    // Saving and planning check again, and report errors.
    if (isInView()) await checkFile({ quick: true, keep: hasDialog() }).catch(() => undefined);
    setTimeout(poll, POLL_MS);
  };
  setTimeout(poll, POLL_MS);
  useReloads.subscribe(() =>
    notify(msg`${fileName(useDocument.getState())} changed on disk and was reloaded.`),
  );
  // Like opening a file, reloading it logs in nowhere by itself: the live view stops if it would need a new login.
  useDocument.subscribe(({ key, text, savedText, valid }, before) => {
    if (key !== before.key || text === before.text || savedText === before.savedText) return;
    const known = new Set(before.valid?.topology.hosts.map(loginOf));
    if (valid?.topology.hosts.some((host) => !known.has(loginOf(host)))) void useLive.getState().stop();
  });
}
