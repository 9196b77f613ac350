/** dockerode over the host's SSH connection; three different errors for three different causes. */
import type { Duplex } from 'node:stream';
import type Docker from 'dockerode';
import { RaftyardError } from '../../../shared/errors.js';
import { SEARCH_PATH } from '../../../shared/shell/quote.js';
import { keepCase, msg } from '../../../shared/text/index.js';
import { inTime } from '../../lib/wait.js';
import { isNoAnswer } from '../no-answer.js';
import type { SessionUse } from '../ssh/session-budget.js';
import type { ExecResult } from '../types.js';
import { DockerAgent, type SharedSessions, StdioAgent } from './agents.js';
import { explainFailures, isRefusal } from './failures.js';

const PING_MS = 8000;
/** Channels that are opened together with the first: host checks begin with so many requests. */
const FIRST_REQUESTS = 5;

export const DOCKER_SOCKET = '/var/run/docker.sock';

export interface DockerTransports {
  readonly host: string;
  readonly user: string;
  /** direct-streamlocal channel to the Engine's socket. */
  readonly openSocket: () => Promise<Duplex>;
  /** `docker system dial-stdio`, with sudo if `root` is true. */
  readonly openStdio: (program: string, root: boolean, use: SessionUse) => Promise<Duplex>;
  /** Announces that requests will need sessions, and returns their budget. */
  readonly expectSessions: () => SharedSessions;
  readonly script: (text: string) => Promise<ExecResult>;
  /** Whether this user can become root; rejects if the host does not answer, or if the password cannot be read. */
  readonly canRoot: () => Promise<boolean>;
}

const overSocket = new WeakSet<Docker>();

/** Returns whether a client reaches the engine's socket through forwarding, which takes none of sshd's sessions. */
export const isOverSocket = (docker: Docker): boolean => overSocket.has(docker);

async function client(agent: DockerAgent): Promise<Docker> {
  // The agent makes the connection; host and port only satisfy the library.
  return new (await import('dockerode')).default({
    agent,
    host: 'docker',
    port: 80,
    protocol: 'http',
  } as never);
}

/** Returns whether the engine answers; undefined if a time limit passes first. */
function works(docker: Docker, withinMs = PING_MS): Promise<boolean | undefined> {
  const pinged = docker.ping().then(
    () => true,
    (error: unknown) => (isNoAnswer(error) ? undefined : false),
  );
  return inTime(withinMs, pinged);
}

/** Prints the path of the `docker` program, and `needs-root` if the user may not open the socket and has set up no other engine. */
const FIND_PROGRAM = `${SEARCH_PATH}
command -v docker
[ -w ${DOCKER_SOCKET} ] || [ -n "$DOCKER_HOST$DOCKER_CONTEXT$DOCKER_CONFIG" ] || [ -d ~/.docker/contexts ] || echo needs-root`;

const programIn = (output: string): string | null => /^\/.+$/m.exec(output)?.[0] ?? null;

/** Returns the path of a host's `docker` program; null if it has none. An engine works without it. */
export const dockerProgram = async (script: DockerTransports['script']): Promise<string | null> =>
  programIn((await script(FIND_PROGRAM)).stdout);

/** CentOS 7 names its engine dockerd-current. */
const DIAGNOSE = `${SEARCH_PATH}
command -v docker >/dev/null 2>&1 && echo cli
[ -S ${DOCKER_SOCKET} ] && echo socket
{ [ -r ${DOCKER_SOCKET} ] && [ -w ${DOCKER_SOCKET} ]; } && echo permitted
for name in dockerd dockerd-current; do
  { pgrep -x $name || pidof $name; } >/dev/null 2>&1 && echo running
done
case $(docker --version 2>/dev/null) in
  'Docker version 1.'* | 'Docker version 17.'* | 'Docker version 18.0'[1-6]*) echo no-dial-stdio ;;
esac
exit 0`;

/** OpenSSH 7.4 forwards no socket for root: https://github.com/rancher-archives/rke/issues/136 */
const socketNotForwarded = ({ host, user }: DockerTransports): RaftyardError =>
  new RaftyardError(
    'docker-denied',
    keepCase(
      msg`sshd does not forward Docker’s socket for ${user}, and the host has no \`docker\` program of version 18.09 or later to use instead`,
    ),
    {
      host,
      hint: msg`Install Docker 18.09 or later. Otherwise, allow AllowTcpForwarding and AllowStreamLocalForwarding in sshd_config, and log in as a user who can open ${DOCKER_SOCKET}. OpenSSH 7.4, as on CentOS 7, always refuses root.`,
    },
  );

/** How the attempts to reach the engine have failed. */
interface Failures {
  /** sshd opened no channel to the socket. */
  socketRefused?: boolean;
  /** The ping through sudo reached its time limit, so nothing shows that the user lacks a permission. */
  rootTimedOut?: boolean;
}

async function diagnose(
  transports: DockerTransports,
  { socketRefused, rootTimedOut }: Failures = {},
): Promise<RaftyardError> {
  const output = new Set((await transports.script(DIAGNOSE)).stdout.trim().split('\n'));
  const { host } = transports;
  if (!output.has('cli') && !output.has('socket'))
    return new RaftyardError('docker-not-installed', msg`Docker is not installed`, {
      host,
      hint: msg`Install Docker Engine on the host (https://docs.docker.com/engine/install/).`,
    });
  const noFallback = output.has('no-dial-stdio') || (!output.has('cli') && output.has('permitted'));
  if (socketRefused && noFallback && output.has('running') && output.has('socket'))
    return socketNotForwarded(transports);
  if (output.has('running') && output.has('socket') && !output.has('permitted') && !rootTimedOut)
    return new RaftyardError(
      'docker-denied',
      msg`${transports.user} has no permission to use Docker (${DOCKER_SOCKET})`,
      {
        host,
        hint: msg`Allow ${transports.user} to use sudo, or run \`usermod -aG docker ${transports.user}\` as root and log in again.`,
      },
    );
  if (output.has('running') && output.has('socket'))
    return new RaftyardError('docker-not-running', msg`Docker Engine has started, but does not respond`, {
      host,
      hint: msg`The host may be overloaded. Try again, or see \`journalctl -u docker\`.`,
      retryable: true,
    });
  return new RaftyardError('docker-not-running', msg`Docker Engine is not running`, {
    host,
    hint: msg`Start Docker on ${host} with \`systemctl enable --now docker\`; if it does not keep running, see \`journalctl -u docker\`.`,
    retryable: true,
  });
}

/** Returns a client that reports why a request failed, instead of its transport's error. */
async function diagnosing(agent: DockerAgent, transports: DockerTransports): Promise<Docker> {
  const docker = await client(agent);
  const cause = async (): Promise<RaftyardError | undefined> =>
    (await works(await client(agent))) ? undefined : await diagnose(transports);
  explainFailures(docker, transports.host, async () => {
    const found = await inTime(PING_MS, cause()).catch(() => undefined);
    return found?.code === 'docker-not-running' ? found : undefined;
  });
  return docker;
}

/**
 * Connects to the Engine API in the first way that works: the socket through SSH, or `docker system dial-stdio` as the user or as root.
 * @throws RaftyardError docker-not-installed, docker-not-running, docker-denied
 */
export async function openDocker(transports: DockerTransports, pingMs = PING_MS): Promise<Docker> {
  const failures: Failures = {};
  const through = async (agent: DockerAgent, withinMs = pingMs, root = false): Promise<Docker | null> => {
    const answers = await works(await client(agent), withinMs);
    if (root && answers === undefined) failures.rootTimedOut = true;
    return answers ? diagnosing(agent, transports) : null;
  };
  const openSocket = (): Promise<Duplex> =>
    transports.openSocket().catch((error: unknown) => {
      failures.socketRefused = error instanceof Error && isRefusal(error);
      throw error;
    });
  const socket = new DockerAgent(openSocket, transports.host);
  socket.prepare(FIRST_REQUESTS);
  const direct = await through(socket);
  if (direct !== null) {
    overSocket.add(direct);
    return direct;
  }
  const sessions = transports.expectSessions();
  const { stdout } = await transports.script(FIND_PROGRAM);
  const program = programIn(stdout);
  if (program !== null) {
    const overStdio = (root: boolean) => {
      const agent = new StdioAgent(
        (use) => transports.openStdio(program, root, use),
        transports.host,
        sessions,
      );
      // The ping must also wait for a session, and for its programs to start.
      return through(agent, 2 * pingMs, root);
    };
    const asUser = () => overStdio(false);
    const asRoot = async () => ((await transports.canRoot()) ? await overStdio(true) : null);
    const [likely, other] = /^needs-root$/m.test(stdout) ? [asRoot, asUser] : [asUser, asRoot];
    const stdio = (await likely()) ?? (await other());
    if (stdio !== null) return stdio;
  }
  throw await diagnose(transports, failures);
}
