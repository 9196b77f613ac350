/** Finds out whether practice hosts can work on this computer, before they are offered. It starts and installs nothing. */
import type Docker from 'dockerode';
import { RaftyardError, toEnvelope } from '../../shared/errors.js';
import type { RangeAvailability } from '../../shared/ipc/range.js';
import { msg } from '../../shared/text/index.js';
import { takesBinaries } from './consul-images.js';
import { findRunningEngine, ownEngineProblem, requireLinuxEngine } from './engine.js';
import { BASE_IMAGE, hasHostImage, hasImage, registryHas } from './images.js';
import { canProvide, IMAGE_NEEDS } from './packages.js';

/** Nothing else can provide the image, so the answer is worth a longer wait. */
const SLOW_REGISTRY_MS = 15_000;

async function requireImageSource(docker: Docker): Promise<void> {
  if ((await hasHostImage(docker)) || (await hasImage(docker, BASE_IMAGE))) return;
  // The engine's check may not use its mirrors, although a pull does.
  const { RegistryConfig } = (await docker.info()) as { RegistryConfig?: { Mirrors?: string[] | null } };
  if ((RegistryConfig?.Mirrors ?? []).length > 0) return;
  if (await registryHas(docker, BASE_IMAGE, SLOW_REGISTRY_MS)) return;
  throw new RaftyardError(
    'image-unavailable',
    msg`Docker Engine is running, but cannot pull ${BASE_IMAGE}, from which practice hosts are built`,
    { hint: msg`Check its network and proxy settings, or add a registry mirror to them.`, retryable: true },
  );
}

/** Returns whether `range up` can work here, and the reason if not. */
export async function rangeAvailability(): Promise<RangeAvailability> {
  const builds = await canProvide(IMAGE_NEEDS);
  try {
    const engine = await findRunningEngine();
    if (engine === null) {
      const problem = await ownEngineProblem();
      if (problem !== null) throw problem;
    } else {
      await requireLinuxEngine(engine.docker);
      if (!builds) await requireImageSource(engine.docker);
    }
    return { available: true, binaries: await takesBinaries() };
  } catch (error) {
    return { available: false, problem: toEnvelope(error) };
  }
}
