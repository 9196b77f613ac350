/** Tells the containers of applications from others by their labels. Pure. */
import { OWN_LABELS } from './own-containers.js';

/** Returns false for Raftyard's own containers, and for those of `docker compose run`. */
export function mayBeWorker(labels: Readonly<Record<string, string>> | undefined): boolean {
  const isOwn = Object.keys(labels ?? {}).some((key) => OWN_LABELS.includes(key));
  const isOneOff = labels?.['com.docker.compose.oneoff']?.toLowerCase() === 'true';
  return !isOwn && !isOneOff;
}
