/** Preflight checks of a host's Docker Engine and of the image on it. Pure. */
import { imageFamily } from '../../consul/index.js';
import { desiredImage } from '../../desired/index.js';
import { msg, suggest } from '../../text/index.js';
import { registryOf } from '../../values/index.js';
import { dockerHint } from '../host/docker-offer.js';
import { hasImage } from '../host/image.js';
import { snapProblem } from '../host/snap.js';
import { addProblem, type Subject } from './types.js';

const major = (version: string): number => Number.parseInt(version, 10) || 0;

/** Adds the rows for the engine: its kind, and whether it starts at boot. */
export function docker({ facts, desired, adopted, add }: Subject): void {
  const { docker: engine, dockerProblem } = facts;
  if (engine === undefined) {
    const hint = dockerHint(facts);
    if (dockerProblem === undefined) add('docker', 'blocker', msg`Docker cannot be used`);
    else addProblem(add, 'docker', { ...dockerProblem, ...(hint === undefined ? {} : { hint }) });
    return;
  }
  const text = `Docker ${engine.version}, ${engine.storageDriver}`;
  switch (engine.kind) {
    case 'podman':
      add(
        'docker',
        'blocker',
        msg`\`docker\` on this host is Podman, not Docker Engine`,
        msg`Install Docker Engine, or choose another host. Podman’s Docker API cannot change restart policies, which safe upgrades require.`,
      );
      break;
    case 'rootless':
      add(
        'docker',
        'blocker',
        msg`Docker runs in rootless mode: its containers cannot use the real host network`,
        msg`Use a system-wide Docker Engine.`,
      );
      break;
    case 'snap': {
      const problem = desired === undefined || adopted ? null : snapProblem(desired, facts);
      if (problem !== null) add('docker', 'blocker', problem.message, problem.hint);
      else
        add(
          'docker',
          'warning',
          msg`${text}, installed from snap: it can access only parts of the file system`,
        );
      break;
    }
    default:
      add('docker', 'ok', msg`${text}`);
  }
  if (engine.noProgram === true) {
    add(
      'docker',
      'note',
      msg`The \`docker\` CLI is not installed: consul-start.sh needs it, and so does a plan that restarts Docker`,
      msg`To run start scripts, install it: on Debian 13 and later, \`apt-get install docker-cli\`.`,
    );
  }
  if (engine.usernsRemap) {
    add(
      'docker',
      'note',
      msg`Docker maps users (userns-remap); Consul’s container runs with --userns=host, which the host network requires`,
    );
  }
  if (engine.enabledAtBoot === false) {
    add('docker-boot', 'warning', msg`Docker does not start at boot`, msg`${'systemctl enable docker'}`);
  } else if (engine.enabledAtBoot === null) {
    add('docker-boot', 'note', msg`Cannot determine whether Docker starts at boot`);
  } else {
    add('docker-boot', 'ok', msg`Docker starts at boot`);
  }
}

/** Adds the row for the image: whether the host has it, or can get it. */
export function image({ facts, topology, archive, add }: Subject): void {
  const found = facts.image;
  if (facts.docker === undefined || found === undefined) return;
  const wanted = desiredImage(topology);
  if (found.present) {
    const { reference, consulVersion: version } = found;
    if (wanted.digest === undefined)
      add(
        'image',
        'ok',
        version === undefined
          ? msg`${reference} is present`
          : msg`${reference} is present (Consul ${version})`,
      );
    else if (hasImage({ image: wanted }, facts))
      add(
        'image',
        'ok',
        version === undefined
          ? msg`${reference} is present and matches the pinned digest`
          : msg`${reference} is present and matches the pinned digest (Consul ${version})`,
      );
    else
      add(
        'image',
        'note',
        msg`${reference} is present, but cannot be verified as the pinned image; it will be pulled or loaded again`,
      );
    return;
  }
  if (archive) {
    add('image', 'note', msg`${found.reference} is not present and will be sent from this computer`);
    return;
  }
  const old = found.schema1 === true || imageFamily(topology.image).family === 'progrium';
  if (old && major(facts.docker.version) >= 28) {
    add(
      'image',
      'blocker',
      msg`Docker ${facts.docker.version} can no longer pull ${found.reference} (image manifest schema 1)`,
      msg`Use a current image such as hashicorp/consul, or load a saved image${suggest('image-archive')}.`,
    );
  } else if (found.pullable === false) {
    add(
      'image',
      'warning',
      msg`${wanted.from} is not present, and this host cannot pull it: ${found.pullProblem ?? msg`the registry refused the request`}`,
      msg`Check the name and whether the host can reach the registry, or load a saved image${suggest('image-archive')}.`,
    );
  } else {
    add(
      'image',
      'note',
      wanted.from === found.reference
        ? msg`${found.reference} is not present and will be pulled`
        : msg`${found.reference} is not present and will be pulled from ${registryOf(wanted.from)}`,
    );
  }
}
