/** Practice hosts without Docker, for trying its installation. */
import { createReadStream } from 'node:fs';
import type Docker from 'dockerode';
import { RaftyardError } from '../../shared/errors.js';
import { msg } from '../../shared/text/index.js';
import type { ConsulArchive } from './consul-images.js';
import { execInHost, execInHostOrThrow } from './exec.js';
import { type BuildOptions, hasImage } from './images.js';
import { homeId } from './paths.js';
import type { RangeStateHost } from './state.js';
import { HOME_LABEL, RANGE_LABEL } from './types.js';

const WAITING = '/var/cache/raftyard-range';

/**
 * Removes Docker. Practice hosts may have no registry, so the engine that is installed later loads the range's Consul images at its first
 * start. Docker's images forbid starting services during an installation, which a real host does not.
 */
const REMOVE_DOCKER = `set -eu
installed=$(dpkg-query -W -f '\${db:Status-Abbrev} \${Package}\\n' | sed -nE 's/^ii +(docker[.]io|docker-cli|containerd|runc)$/\\1/p')
DEBIAN_FRONTEND=noninteractive dpkg --purge $installed
rm -f /usr/sbin/policy-rc.d
mkdir -p ${WAITING} /etc/systemd/system/docker.service.d
cat >/etc/systemd/system/docker.service.d/raftyard-range.conf <<'CONF'
[Service]
ExecStartPost=-/bin/sh -c '[ ! -f ${WAITING}/images.sh ] || sh ${WAITING}/images.sh'
CONF`;

/** Returns the reference of the hosts' image without Docker; derives it in a few seconds if it is missing. @throws RaftyardError docker-failed */
export async function ensureBareImage(
  docker: Docker,
  range: string,
  hostImage: string,
  { onDetail }: BuildOptions,
): Promise<string> {
  const reference = `${hostImage}-bare`;
  if (await hasImage(docker, reference)) return reference;
  onDetail(msg`removing Docker from the hosts’ image`);
  const container = await docker.createContainer({
    Image: hostImage,
    Cmd: ['/bin/sh', '-c', REMOVE_DOCKER],
    Env: ['PATH=/usr/sbin:/usr/bin:/sbin:/bin'],
    Labels: { [RANGE_LABEL]: range, [HOME_LABEL]: homeId() },
    Tty: true,
    HostConfig: { NetworkMode: 'none' },
  });
  try {
    await container.start();
    const { StatusCode } = (await container.wait()) as { StatusCode: number };
    if (StatusCode !== 0) {
      const log = (await container.logs({ stdout: true, stderr: true, tail: 5 })).toString().trim();
      throw new RaftyardError('docker-failed', msg`cannot remove Docker from the hosts’ image: ${log}`);
    }
    const [repo, tag] = reference.split(':');
    await container.commit({ repo, tag });
    return reference;
  } finally {
    await container.remove({ force: true, v: true }).catch(() => undefined);
  }
}

/** Returns whether Docker has been installed on a running host. */
export async function hasDocker(docker: Docker, host: RangeStateHost): Promise<boolean> {
  const { code } = await execInHost(docker.getContainer(host.container), ['sh', '-c', 'command -v dockerd']);
  return code === 0;
}

/** Copies the Consul images to a host without Docker, whose engine loads them when it first starts. @throws RaftyardError command-failed */
export async function leaveImages(
  docker: Docker,
  host: RangeStateHost,
  archives: readonly ConsulArchive[],
): Promise<void> {
  const container = docker.getContainer(host.container);
  const write = (name: string, content: Parameters<typeof execInHostOrThrow>[4]) =>
    execInHostOrThrow(
      host.name,
      msg`loading the Consul images`,
      container,
      ['sh', '-c', 'cat >"$1"', 'sh', `${WAITING}/${name}`],
      content,
    );
  // The first archives are loaded last: they win if two contain the same name.
  const files = archives.toReversed().map(({ file }, index) => ({ file, name: `${index}.tar` }));
  for (const { file, name } of files) await write(name, createReadStream(file));
  const loads = files.map(({ name }) => `docker load -q -i ${WAITING}/${name}\n`);
  await write('images.sh', `${loads.join('')}rm -f ${WAITING}/*\n`);
}
