/** Determines the version of a Consul: runs `consul version` in a container without a network. */
import type Docker from 'dockerode';
import { msg, type Text } from '../../shared/text/index.js';
import { parseImage, withoutDigest } from '../../shared/values/index.js';
import { pollUntil } from '../lib/wait.js';
import { homeId } from './paths.js';
import { HOME_LABEL, RANGE_LABEL } from './types.js';

const RUN_MS = 60_000;

export interface VersionQuery {
  /** Range that owns the container: one left by a crash is removed with the range. */
  readonly range: string;
  /** An image in the engine. */
  readonly image: string;
  readonly argv: readonly string[];
  readonly path?: string;
  /** Copies files into the container before it starts. */
  readonly fill?: (container: Docker.Container) => Promise<void>;
  readonly signal?: AbortSignal | undefined;
}

/** Returns the version in the output of `consul version`, with its suffix: `1.8.7+dfsg1`; null if it is not Consul's output. */
export function parseConsulVersion(printed: string): string | null {
  return /^Consul v?(\d+\.\d+\.\d+[\w.+-]*)\s*$/m.exec(printed)?.[1] ?? null;
}

/** Returns a version as an image tag, which cannot contain `+`: HashiCorp tags its own images this way, too. */
export const tagOf = (version: string): string => version.replaceAll('+', '-');

/** Whether a tag is a full version, which always refers to the same image. */
const isFull = (tag: string | undefined): boolean => /^v?\d+\.\d+\.\d+/.test(tag ?? '');

/** Returns the image name for the hosts: unchanged if its tag is a full version, else with the version that its Consul reports. */
export function versionedName(reference: string, version: string): string {
  const { tag, digest } = parseImage(reference);
  if (digest === undefined && isFull(tag)) return reference;
  const named = withoutDigest(reference);
  return `${tag === undefined ? named : named.slice(0, -tag.length - 1)}:${tagOf(version)}`;
}

/** Returns the exit code; null if the container does not exit. */
async function ended(container: Docker.Container, signal: AbortSignal | undefined): Promise<number | null> {
  const { State } = await pollUntil(
    { everyMs: 100, withinMs: RUN_MS, signal },
    () => container.inspect(),
    (info) => !info.State.Running,
  );
  return State.Running ? null : State.ExitCode;
}

/**
 * Runs a program without a network and without privileges, so that an untrusted file can do no harm.
 * @param use gets the container after it exits, and its output; `code` is null if it did not start or exit
 * @throws RaftyardError cancelled, and errors of `fill` and `use`
 */
export async function inEmptyContainer<T>(
  docker: Docker,
  asked: VersionQuery,
  use: (container: Docker.Container, ran: { code: number | null; printed: Text }) => Promise<T>,
): Promise<T> {
  const container = await docker.createContainer({
    Image: asked.image,
    Entrypoint: [...asked.argv.slice(0, 1)],
    Cmd: [...asked.argv.slice(1)],
    Env: asked.path === undefined ? [] : [`PATH=${asked.path}`],
    Labels: { [RANGE_LABEL]: asked.range, [HOME_LABEL]: homeId() },
    // Raw text in the logs, without Docker's frames.
    Tty: true,
    HostConfig: {
      NetworkMode: 'none',
      CapDrop: ['ALL'],
      CapAdd: ['SYS_CHROOT'],
      SecurityOpt: ['no-new-privileges'],
    },
  });
  try {
    await asked.fill?.(container);
    let failure = '';
    await container.start().catch((error: Error) => {
      failure = error.message; // the program is missing or not executable
    });
    if (failure !== '') return await use(container, { code: null, printed: failure });
    const code = await ended(container, asked.signal);
    const logs = (await container.logs({ stdout: true, stderr: true })).toString();
    const printed = logs.replaceAll(/[^\x20-\x7e\n]/g, '').trim();
    return await use(container, { code, printed: code === null ? msg`it did not finish` : printed });
  } finally {
    await container.remove({ force: true, v: true }).catch(() => undefined);
  }
}

/**
 * Returns the version that a Consul reports.
 * @param asked `argv` with `version` as its last argument
 * @returns the version, or null if the program is not Consul; with the end of its output
 * @throws RaftyardError cancelled
 */
export async function consulVersion(
  docker: Docker,
  asked: VersionQuery,
): Promise<{ version: string | null; printed: Text }> {
  return await inEmptyContainer(docker, asked, async (_container, { printed }) =>
    typeof printed === 'string'
      ? {
          version: parseConsulVersion(printed),
          printed: printed.split('\n').slice(-3).join('\n').slice(-300),
        }
      : { version: null, printed },
  );
}
