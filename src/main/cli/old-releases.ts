/** The note on an outdated table of Consul's releases, for the commands that judge a version. */
import { oldReleasesNote } from '../../shared/versions/index.js';
import type { App } from './app.js';

/** Adds the note to standard error. It concerns this computer, so it changes neither a result nor an exit code. */
export function noteOldReleases(app: App): void {
  const note = oldReleasesNote(app.io.now());
  if (note !== undefined && !app.json) app.noteLast(note);
}
