import type { KnownCluster } from '../../shared/live/index.js';
import { msg } from '../../shared/text/index.js';
import { call } from '../lib/ipc.js';
import { notify } from './notify.js';

/** Turns the background watch of a document on or off. Only that watch sends notifications. */
export async function setWatched(
  { path, name }: Pick<KnownCluster, 'path' | 'name'>,
  on: boolean,
): Promise<void> {
  await call('cluster-list:watch', { path, on });
  if (on)
    notify(
      msg`${name} is watched in the background until you quit Raftyard, even when the window is closed.`,
    );
}
