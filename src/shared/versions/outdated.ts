/** Tells when the table of Consul's releases is too old to rely on. */
import { type Message, msg } from '../text/message.js';
import { RELEASES_AS_OF } from './releases.js';

/**
 * Returns the note for a table that was reviewed a year ago or earlier. Only the front ends show it, so that no plan or verdict depends
 * on the date.
 */
export function oldReleasesNote(now: number): Message | undefined {
  const due = new Date(`${RELEASES_AS_OF}-01T00:00:00Z`);
  due.setUTCFullYear(due.getUTCFullYear() + 1);
  return now < due.getTime()
    ? undefined
    : msg`Raftyard’s knowledge of Consul’s releases dates from ${RELEASES_AS_OF}, so a version that it calls supported may no longer receive fixes. Update Raftyard.`;
}
