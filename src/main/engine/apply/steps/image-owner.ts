/** Finds the user that runs Consul in an image. */
import type Docker from 'dockerode';
import { fileIn } from '../../../probes/container/file-in.js';

/** Returns `uid:gid` of the user that runs Consul in an image. Its entrypoint changes the owner of the data directory, but not of the files. */
export async function ownerIn(docker: Docker, image: string): Promise<string> {
  const [user = '', group] = ((await docker.getImage(image).inspect()).Config?.User ?? '').split(':');
  if (Number(user) > 0) return `${user}:${Number(group) || 0}`;
  const name = ['', '0', 'root'].includes(user) ? 'consul' : user;
  // Never started.
  const container = await docker.createContainer({ Image: image, Cmd: ['version'], NetworkDisabled: true });
  try {
    const users = await fileIn(docker, {
      id: container.id,
      path: '/etc/passwd',
      limit: 1 << 20,
      timeoutMs: 60_000,
    });
    const line = (users ?? '')
      .toString()
      .split('\n')
      .find((one) => one.startsWith(`${name}:`));
    return /^[^:]*:[^:]*:(\d+:\d+):/.exec(line ?? '')?.[1] ?? '0:0';
  } finally {
    await container.remove({ force: true, v: true });
  }
}
