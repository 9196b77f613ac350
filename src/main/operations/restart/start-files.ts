/** Describes the program and the TLS files that an agent opens when it starts, so that a replaced one is noticed. */
import { posix } from 'node:path';
import type { HostConnection } from '../../host/types.js';
import { statIn } from '../../probes/agent/container-changes.js';
import { containerArgv, nextStartInContainer } from '../../probes/agent/next-start.js';
import { variablesOf } from '../../probes/agent/processes.js';
import { tlsFiles } from '../../probes/agent/validation-script.js';
import type { Inspected } from './inspect.js';

/** Arguments: the program, then files and directories. It leaves out the change time, which a unit's own `chown` sets at every start. */
const DESCRIBE = `program=$(command -v -- "$1") || exit
shift
find -L "$program" "$@" -type f -exec stat -L -c '%n %i %s %y' {} +`;

/** Asks Docker, because a running container still sees the old content of a mounted file that was replaced. */
async function inContainer(connection: HostConnection, name: string): Promise<string[]> {
  const container = (await connection.docker()).getContainer(name);
  const info = await container.inspect();
  const { configuration, cwd } = await nextStartInContainer(connection, info);
  const [program = 'consul'] = containerArgv(info) ?? [];
  const { PATH = '/usr/local/bin:/usr/bin:/bin' } = variablesOf(info.Config.Env ?? []);
  const programs = program.includes('/') ? [program] : PATH.split(':').map((one) => `${one}/${program}`);
  const described: string[] = [];
  for (const path of [...programs, ...tlsFiles(configuration.config)]) {
    const link = await statIn(container, posix.resolve(cwd, path));
    const file = link?.linkTarget ? await statIn(container, link.linkTarget) : link;
    described.push(JSON.stringify([path, link?.linkTarget, file?.size, file?.mtime]));
  }
  return described;
}

/** Returns a line for each file; undefined if the files cannot be read. @throws Docker's errors, and errors of the connection */
export async function startFiles(
  connection: HostConnection,
  { target, next, command }: Pick<Inspected, 'target' | 'next' | 'command'>,
): Promise<string[] | undefined> {
  if (command === undefined) return await inContainer(connection, target.name);
  const { program, cwd } = command;
  const paths = tlsFiles(next?.config ?? {}).map((path) => posix.resolve('/', cwd, path));
  const { code, stdout } = await connection.script(DESCRIBE, [program, ...paths], { root: 'if-possible' });
  return code === 0 ? stdout.split('\n').sort() : undefined;
}
