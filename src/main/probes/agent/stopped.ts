/** Finds the agents of a host that do not run: stopped containers, and systemd services without a process. Changes nothing. */
import type Docker from 'dockerode';
import { parseAgentCommand } from '../../../shared/consul/index.js';
import { dockerStatus } from '../../host/docker/errors.js';
import type { HostConnection } from '../../host/types.js';
import { configOfProcess } from './agent-config.js';
import { agentContainer, isAgent } from './containers.js';
import { containerAgent, identityOf, type RunningAgent } from './discovery.js';
import { variablesOf } from './processes.js';
import { unitCommand } from './unit-command.js';

/** Docker lists the newest first. */
const MAX_CONTAINERS = 8;

/** Prints systemd's properties of each service that mentions Consul in its command, as the section `unit`. */
export const UNITS_SCRIPT = `names=$({
  grep -lsE '^ExecStart=.*consul' /etc/systemd/system/*.service /run/systemd/system/*.service /usr/lib/systemd/system/*.service /lib/systemd/system/*.service
} | sed -e 's|.*/||' -e '/@[.]service$/d' | sort -u)
[ ! -d /run/systemd/system ] || systemctl show -p Id -p ExecStart -p ActiveState -p SubState -p Result -p MainPID -p User -p ExecMainCode \\
  -p Type -p UnitFileState -p TimeoutStartUSec -p ExecMainStatus -p ExecMainStartTimestampMonotonic -p ExecMainExitTimestampMonotonic \\
  -- '*consul*.service' $names 2>/dev/null </dev/null | sed 's/^/unit=/'`;

/** A service's properties, by systemd's names. */
export type UnitState = Readonly<Record<string, string>>;

/** Returns the services that start an agent, directly or by a script. @param lines the section of {@link UNITS_SCRIPT} */
export function agentUnits(lines: readonly string[]): UnitState[] {
  const units = lines
    .join('\n')
    .split('\n\n')
    .map((block) => variablesOf(block.split('\n')))
    .filter(({ Id = '', ExecStart = '' }) =>
      /docker|podman|raftyard/.test(ExecStart.split(';')[0] ?? '') || ExecStart.includes('raftyard')
        ? false
        : /consul\S* agent\b/.test(ExecStart) ||
          (/^consul(-(server|client|agent))?\./.test(Id) && ExecStart !== ''),
    );
  return [...new Map(units.map((unit) => [unit['Id'], unit])).values()];
}

/** Returns the agent that a service would start, with PID 0. Its settings are unknown if a script starts it. */
export async function agentOfUnit(
  connection: HostConnection,
  unit: string,
  hostname: string,
): Promise<RunningAgent> {
  const command = await unitCommand(connection, unit).catch(() => undefined);
  const { argv = [], env = {}, cwd = '/' } = command ?? {};
  const options = parseAgentCommand(argv.slice(2));
  const configuration = command
    ? await configOfProcess(connection, options, cwd)
    : { files: [], config: {}, unread: [unit] };
  return {
    form: 'systemd',
    pid: 0,
    argv,
    options,
    env,
    ...configuration,
    ...identityOf(configuration, options, { cwd, hostname }),
  };
}

/** Returns the agents of stopped containers, the newest first, with PID 0. @throws Docker's errors */
export async function stoppedContainers(connection: HostConnection, docker: Docker): Promise<RunningAgent[]> {
  const listed = await docker.listContainers({
    all: true,
    filters: { status: ['created', 'exited', 'dead'] },
  });
  const found = listed
    .filter(({ Image, Command, Names }) => /consul| agent\b/.test([Image, Command, ...Names].join(' ')))
    .slice(0, MAX_CONTAINERS)
    .map(async ({ Id }) => {
      try {
        const info = await docker.getContainer(Id).inspect();
        return isAgent(info)
          ? [await containerAgent(connection, agentContainer(info), undefined, { withoutVersion: true })]
          : [];
      } catch (error) {
        if (dockerStatus(error) === 404) return [];
        throw error;
      }
    });
  return (await Promise.all(found)).flat();
}
