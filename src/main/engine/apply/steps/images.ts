import { dirname } from 'node:path/posix';
import type { Readable } from 'node:stream';
import type Docker from 'dockerode';
import { hooks } from '../../../../shared/capabilities/contract/index.js';
import { DESIRED_PARTS } from '../../../../shared/desired/capabilities.js';
import { RaftyardError, toEnvelope } from '../../../../shared/errors.js';
import { english, isMessage, msg, sizeText, suggest, type Text } from '../../../../shared/text/index.js';
import { parseImage, runReference, withoutTag } from '../../../../shared/values/index.js';
import { dockerProgram } from '../../../host/docker/client.js';
import { orNull } from '../../../host/docker/errors.js';
import { manifestDigests, progressOf, pull } from '../../../host/index.js';
import { registryFor } from '../../secrets/registry-login.js';
import type { ArchiveSource } from '../archive-source.js';
import type { Action, StepContext } from '../context.js';
import type { StepResult } from '../scheduler.js';
import { createDirectories } from './files.js';
import { upload } from './upload.js';

function unavailable(context: StepContext, reference: string, reason: Text, cause?: unknown): RaftyardError {
  const { user, name } = context.registry;
  return new RaftyardError('image-unavailable', msg`the image ${reference} is not available: ${reason}`, {
    host: context.connection.host.name,
    hint: context.registry.refused(english(reason))
      ? user === undefined
        ? msg`Check the name; if ${name} requires a login, set pull.user and pull.password in the document.`
        : msg`Check the name and the password for ${user} at ${name}. Raftyard will prompt for it again.`
      : msg`Check the name and whether the host can reach the registry, or load a saved image${suggest('image-archive')}.`,
    retryable: true,
    cause,
  });
}

/** Returns an image's ID; null if the engine has no image of that name. */
async function idOf(docker: Docker, reference: string): Promise<string | null> {
  return (await orNull(docker.getImage(reference).inspect()))?.Id ?? null;
}

/** Tags an image with the name that containers use. */
async function tag(docker: Docker, image: string, reference: string): Promise<void> {
  const { tag = 'latest' } = parseImage(reference);
  await docker.getImage(image).tag({ repo: withoutTag(reference), tag });
}

/** Returns the context with the archive and the registry of a step's image, which is Consul's or a capability's. */
function forImage(context: StepContext, reference: string): StepContext {
  const other = hooks(DESIRED_PARTS, 'image')
    .flatMap((image) => image(context.topology) ?? [])
    .find(({ image }) => runReference(image) === reference);
  if (other === undefined) return context;
  return {
    ...context,
    archive: context.archive?.of(other),
    registry: registryFor(other, context.connector),
  };
}

/** Pulls an image on the host; for a pinned digest the engine itself refuses any other image. */
export async function pullImage(action: Action<'image-pull'>, given: StepContext): Promise<StepResult> {
  const { reference, from = reference, digest } = action;
  const context = forImage(given, reference);
  const docker = await context.connection.docker();
  try {
    await pull(docker, from, {
      signal: context.signal,
      host: context.connection.host.name,
      login: await context.registry.login(context.connection.host),
      onBytes: (current, total) =>
        context.progress(current / total, msg`${sizeText(current)} of ${sizeText(total)}`),
    });
    if (digest !== undefined) {
      if (!manifestDigests(await docker.getImage(from).inspect()).includes(digest))
        throw unavailable(context, from, msg`cannot verify that the pulled image is ${digest}`);
    }
    if (from !== reference) await tag(docker, from, reference);
  } catch (error) {
    if (error instanceof RaftyardError) throw error;
    throw unavailable(context, from, toEnvelope(error).message, error);
  }
  return 'done';
}

/** Time limit for `docker load`. */
const LOADING_MS = 1_800_000;

/** Maximum number of images to inspect for shared layers: a match is usually an earlier version, and recent. */
const MAX_IMAGES = 100;

/** Returns the layers of each image on the host, lowest first; none if its engine needs complete archives. */
async function layersThere(docker: Docker): Promise<string[][]> {
  const info = (await docker.info()) as { readonly DriverStatus?: readonly (readonly string[])[] };
  const containerd = (info.DriverStatus ?? []).some((row) =>
    row.join().includes('io.containerd.snapshotter'),
  );
  if (containerd) return [];
  const listed = await docker.listImages();
  return await Promise.all(
    listed.slice(0, MAX_IMAGES).map(async ({ Id }) => {
      const found = await docker
        .getImage(Id)
        .inspect()
        .catch(() => undefined);
      return found?.RootFS?.Layers ?? [];
    }),
  );
}

/**
 * Loads a file into the engine of a host that has no `docker` program: a lost connection starts it from the beginning.
 * @returns the engine's error if it refused, else null
 */
async function loadThroughApi(from: string, context: StepContext): Promise<string | null> {
  const { connection, signal } = context;
  context.output(
    'the Docker CLI is not installed on this host; sending the archive directly to Docker Engine\n',
  );
  const docker = await connection.docker();
  try {
    const stream = await docker.loadImage(from, { abortSignal: signal });
    for await (const { stream: text } of progressOf(stream as Readable, {
      signal,
      host: connection.host.name,
    }))
      if (text !== undefined) context.output(text);
    return null;
  } catch (error) {
    if (error instanceof RaftyardError) throw error;
    signal.throwIfAborted();
    return english(toEnvelope(error).message).slice(-300);
  }
}

/** Uploads a file and loads it into the engine. @returns the engine's error if it refused, else null */
async function sendAndLoad(from: string, to: string, context: StepContext): Promise<string | null> {
  const { connection, signal } = context;
  const program = await dockerProgram((text) => connection.script(text));
  if (program === null) return await loadThroughApi(from, context);
  let reportedBytes = 0;
  await upload(connection, {
    from,
    to,
    signal,
    onBytes: (sent, size) => {
      // A resumed upload starts slightly behind the last reported progress; never report less than before.
      reportedBytes = Math.max(reportedBytes, sent);
      context.progress(reportedBytes / size, msg`${sizeText(reportedBytes)} of ${sizeText(size)}`);
    },
  });
  const loaded = await connection.exec([program, 'load', '-i', to], {
    root: true,
    signal,
    timeoutMs: LOADING_MS,
    onOutput: (text) => context.output(text),
  });
  return loaded.code === 0 ? null : loaded.stderr.trim().slice(-300);
}

/** Loads the archive without the layers that the host has, or all of it if the engine refuses. @returns its error, else null */
async function transferImage(
  archive: ArchiveSource,
  to: string,
  context: StepContext,
): Promise<string | null> {
  const docker = await context.connection.docker();
  const smaller = await archive.without(await layersThere(docker), context.signal);
  if (smaller.left > 0) {
    context.output(`skipping ${smaller.left} of ${smaller.of} layers that are already on the host\n`);
    if ((await sendAndLoad(smaller.path, to, context)) === null) return null;
    context.output('Docker Engine requires the full archive\n');
  }
  return await sendAndLoad(archive.path, to, context);
}

/** Returns whether the host has the archive's image, under any name. */
async function isLoaded(archive: ArchiveSource, { connection }: StepContext): Promise<boolean> {
  const meant = await archive.image();
  if (isMessage(meant)) return false;
  const docker = await connection.docker();
  const found = await Promise.all([meant.config, ...meant.digests].map((id) => idOf(docker, id)));
  return found.some((id) => id !== null);
}

/**
 * Ensures that the name that containers use refers to the document's image, and tags it if needed. Records the verified digest of a pinned
 * image, since an engine knows digests only of images that it pulled.
 */
async function verifyAndTag(
  action: Action<'image-load'>,
  archive: ArchiveSource,
  context: StepContext,
): Promise<void> {
  const { reference, digest, proven } = action;
  const docker = await context.connection.docker();
  const meant = await archive.image();
  if (isMessage(meant)) {
    // Nothing is pinned, so any image of that name is accepted.
    if (digest === undefined && (await idOf(docker, reference)) !== null) return;
    throw unavailable(context, reference, meant);
  }
  const ids = [meant.config, ...meant.digests];
  const named = await idOf(docker, reference);
  if (named === null || !ids.includes(named)) {
    const loaded = (await Promise.all(ids.map((id) => idOf(docker, id)))).find((id) => id !== null);
    if (loaded === undefined)
      throw unavailable(context, reference, msg`Docker does not have the image after loading the archive`);
    await tag(docker, loaded, reference);
  }
  if (digest === undefined || proven === undefined) return;
  const id = await idOf(docker, reference);
  await context.connection.writeFile(proven, `${digest} ${id}\n`, 0o644, {
    parents: true,
    signal: context.signal,
  });
}

/**
 * Uploads a `docker save` archive to the host and loads it. The upload stays on the host if the connection is lost, so that the next
 * attempt resumes it; it is removed once it is loaded, refused or cancelled.
 */
export async function loadImage(action: Action<'image-load'>, given: StepContext): Promise<StepResult> {
  const context = forImage(given, action.reference);
  const { connection, archive } = context;
  const host = connection.host.name;
  if (archive === undefined)
    throw new RaftyardError('image-unavailable', msg`no image archive was specified`, {
      host,
      hint: msg`Select a \`docker save\` archive${suggest('image-archive')}.`,
    });
  const { reference, upload: to } = action;
  const tidy = (): Promise<unknown> =>
    connection.exec(['rm', '-f', to], { root: true }).catch(() => undefined);
  try {
    await createDirectories(connection, dirname(to));
    // An archive with both images is sent once.
    const loaded = context !== given && (await isLoaded(archive, context));
    const refusal = loaded ? null : await transferImage(archive, to, context);
    if (refusal !== null) throw unavailable(context, reference, refusal);
    await verifyAndTag(action, archive, context);
    await tidy();
    return 'done';
  } catch (error) {
    const lost = error instanceof RaftyardError && error.retryable && error.code !== 'image-unavailable';
    if (!lost) await tidy();
    if (error instanceof RaftyardError) throw error;
    throw unavailable(context, reference, toEnvelope(error).message, error);
  }
}
