/** Reads a data volume that no container uses. */

import type Docker from 'dockerode';
import type { RunScript } from '../unprompted.js';

const SCRIPT = `if [ ! -r "$1" ] || [ ! -x "$1" ]; then echo file=unreadable; elif [ ! -e "$1/raft" ]; then echo empty; fi
`;

/** Returns whether a volume provably has no Raft data. @throws Docker's errors, and those of the connection */
export async function isVolumeEmpty(run: RunScript, docker: Docker, name: string): Promise<boolean> {
  const { Driver, Options, Mountpoint } = await docker.getVolume(name).inspect();
  // Any other volume is mounted only while a container uses it.
  if (Driver !== 'local' || Object.keys(Options ?? {}).length > 0) return false;
  return (await run(SCRIPT, [Mountpoint])).trim() === 'empty';
}
