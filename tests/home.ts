import { temporaryFolder } from './temporary.js';

/** Keeps the journals, snapshots and host keys of a test run out of the developer's own Raftyard home. */
export default function setup(): void {
  process.env['RAFTYARD_HOME'] = temporaryFolder('raftyard-home-');
}
