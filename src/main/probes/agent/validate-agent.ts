/** Checks whether an agent would start with its program, flags and files as they are now. It need not run, and none of its files change. */
import { posix } from 'node:path';
import type Docker from 'dockerode';
import { parseAgentCommand } from '../../../shared/consul/index.js';
import { KEEP_USER } from '../../../shared/desired/index.js';
import { quote } from '../../../shared/shell/quote.js';
import { msg } from '../../../shared/text/index.js';
import { dockerError, dockerStatus } from '../../host/docker/errors.js';
import { tarOf } from '../../host/docker/tar.js';
import type { HostConnection } from '../../host/types.js';
import { pollUntil } from '../../lib/wait.js';
import { logOf } from '../container/log.js';
import { configOfContainer, configOfProcess } from './agent-config.js';
import { copyChanges } from './container-changes.js';
import { agentContainer } from './containers.js';
import { containerArgv, isOfficial } from './next-start.js';
import { configPaths } from './options.js';
import { type AgentValidation, tlsFiles, validationOf, validationScript } from './validation-script.js';

/** How an agent starts directly on its host. `argv` and `env` may contain secrets. */
export interface HostCommand {
  /** Consul itself, never a wrapper script, which could start the agent. */
  readonly program: string;
  /** As in /proc: the program's name, `agent`, and the flags. */
  readonly argv: readonly string[];
  readonly env: Readonly<Record<string, string>>;
  /** Names or numbers. `gid` defaults to the user's own group, and `groups` adds to those that it is a member of. */
  readonly user: {
    readonly uid: number | string;
    readonly gid?: number | string | undefined;
    readonly groups?: readonly (number | string)[];
  };
  readonly cwd: string;
}

interface ContainerCommand {
  /** Name or ID. */
  readonly container: string;
  /** Of the agent's process, which has the flags that an entrypoint adds. Absent: derived from the container's command. */
  readonly argv?: readonly string[] | undefined;
}

const TIMEOUT_MS = 120_000;

/** $1 user, $2 group, $3 more groups. The script arrives on standard input, since every user can read argument lists. */
const AS_USER = `group=\${2:-$(id -g -- "$1")}
groups=$(echo "$group" $(id -G -- "$1" 2>/dev/null) $3 | tr ' ' ,)
exec env -i PATH=/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin chroot --userspec="$1:$group" --groups="$groups" / /bin/sh`;

async function validateOnHost(
  connection: HostConnection,
  { program, argv, env, user, cwd }: HostCommand,
): Promise<AgentValidation> {
  const flags = argv.slice(2);
  const { config } = await configOfProcess(connection, parseAgentCommand(flags), cwd);
  const stdin = [
    ...Object.entries(env).flatMap(([name, value]) =>
      /^[a-z_]\w*$/i.test(name) ? `command export ${name}=${quote(value)}` : [],
    ),
    // A process may have inherited a directory that its user cannot enter.
    `cd -- ${quote(cwd || '/')}`,
    validationScript(program, flags, tlsFiles(config)),
  ].join('\n');
  const ids = [user.uid, user.gid ?? '', user.groups?.join(' ') ?? ''].map(String);
  const { stdout, stderr } = await connection.exec(['sh', '-c', AS_USER, 'sh', ...ids], {
    root: true,
    stdin,
    timeoutMs: TIMEOUT_MS,
  });
  return validationOf(program, `${stderr}\n${stdout}`);
}

const SCRIPT = 'raftyard-validate.sh';

function temporaryOptions(info: Docker.ContainerInspectInfo): Docker.ContainerCreateOptions {
  const { Id, Image, Config, HostConfig, State } = info;
  const dropsRoot = isOfficial(info) && !(Config.Env ?? []).includes(KEEP_USER);
  const joins = State.Running && !State.Restarting && HostConfig.NetworkMode !== 'host';
  return {
    Image,
    Entrypoint: ['sh'],
    Cmd: [`/${SCRIPT}`],
    Env: Config.Env ?? [],
    User: Config.User || (dropsRoot ? 'consul' : ''),
    WorkingDir: Config.WorkingDir,
    HostConfig: {
      VolumesFrom: [`${Id}:ro`],
      NetworkMode: joins ? `container:${Id}` : HostConfig.NetworkMode,
      UsernsMode: HostConfig.UsernsMode,
      GroupAdd: HostConfig.GroupAdd,
      // SELinux labels the volumes for their own container.
      SecurityOpt: ['label=disable'],
      LogConfig: { Type: 'json-file', Config: {} },
    },
  };
}

/** Uses a temporary container: a running one still sees the old content of a mounted file that an editor has replaced. */
async function validateInContainer(
  connection: HostConnection,
  { container, argv: known }: ContainerCommand,
): Promise<AgentValidation> {
  const docker = await connection.docker();
  const original = docker.getContainer(container);
  const info = await original.inspect();
  const [program, , ...flags] = known ?? containerArgv(info) ?? [];
  if (program === undefined)
    return { state: 'unknown', reason: msg`a script starts the agent, so its flags are not known` };
  const [options, cwd] = [parseAgentCommand(flags), info.Config.WorkingDir || '/'];
  const files = tlsFiles((await configOfContainer(docker, agentContainer(info), options, cwd)).config);
  const name = `raftyard-validate-${info.Id.slice(0, 12)}`;
  const remove = (): Promise<unknown> =>
    docker
      .getContainer(name)
      .remove({ force: true })
      .catch(() => undefined);
  // A run that was killed may have left one.
  await remove();
  try {
    const temporary = await docker.createContainer({ ...temporaryOptions(info), name });
    const paths = [...configPaths(options), ...files].map((path) => posix.resolve(cwd, path));
    const reason = await copyChanges(connection, { from: original, to: temporary }, info, paths);
    if (reason !== undefined) return { state: 'unknown', reason };
    await temporary.putArchive(await tarOf([[SCRIPT, validationScript(program, flags, files)]]), {
      path: '/',
    });
    await temporary.start();
    const hasEnded = async (): Promise<boolean> => !(await temporary.inspect()).State.Running;
    await pollUntil({ everyMs: 100, withinMs: TIMEOUT_MS }, hasEnded, Boolean);
    return validationOf(program, await logOf(temporary, 500));
  } finally {
    await remove();
  }
}

/** Returns whether an agent would start, and with which version. @throws errors of the connection */
export async function validateAgent(
  connection: HostConnection,
  command: HostCommand | ContainerCommand,
): Promise<AgentValidation> {
  if (!('container' in command)) return await validateOnHost(connection, command);
  try {
    return await validateInContainer(connection, command);
  } catch (error) {
    const failure = dockerError(
      connection.host.name,
      msg`cannot run consul validate in ${command.container}`,
      error,
    );
    if (dockerStatus(error) === undefined) throw failure;
    return { state: 'unknown', reason: msg`${failure.text}` };
  }
}
