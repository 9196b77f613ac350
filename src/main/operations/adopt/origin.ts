import type { Loss } from '../../../shared/operations/adopt/losses.js';
import { retiredName } from '../../../shared/operations/adopt/steps.js';
import type { OldAgent, Origin } from '../../../shared/plan/adopted/types.js';
import { msg } from '../../../shared/text/index.js';
import { inspectOrNull } from '../../engine/apply/steps/containers.js';
import type { HostConnection } from '../../host/types.js';
import { type AgentContainer, supervisorOf } from '../../probes/agent/containers.js';
import type { RunningAgent } from '../../probes/agent/discovery.js';
import { readUnit } from '../../probes/agent/unit.js';
import { imageOfContainer, unsupportedOptions } from '../../probes/container/run-options.js';
import { impossible, Refusal } from './handover/refusal.js';

interface Found {
  readonly origin: Origin;
  /** Options of its container that the new one does not have. */
  readonly dropped: readonly string[];
  readonly losses: readonly Loss[];
}

const supervised = (name: string): Refusal =>
  new Refusal(
    msg`${name} runs this agent, and would start it again`,
    msg`Run the agent from its own systemd unit or with a plain docker run, then import it again.`,
  );

/** Options whose effect is kept, or that are compared as settings. */
const KEPT =
  /^(-p |--net |--restart |-e CONSUL_(LOCAL_CONFIG|ALLOW_PRIVILEGED_PORTS|(BIND|CLIENT)_INTERFACE)$|-(encrypt|hcl|config-|data-dir|http-port))/;

async function ofContainer(
  connection: HostConnection,
  container: AgentContainer,
  dataDir: string,
  uid = 0,
): Promise<Found> {
  const { id, name, info, temporary, address } = container;
  const docker = await connection.docker();
  const supervisor = await supervisorOf(connection, container);
  if (supervisor !== undefined) throw supervised(supervisor);
  if (temporary) throw impossible(msg`${name} was started with --rm, so stopping it would delete it`);
  if ((await inspectOrNull(docker, retiredName(name))) !== null)
    throw new Refusal(
      msg`the container ${retiredName(name)} already exists`,
      msg`Rename or remove it yourself.`,
    );
  const { Name, MaximumRetryCount = 0 } = info.HostConfig.RestartPolicy ?? {};
  const options = unsupportedOptions(
    info,
    await imageOfContainer(docker, info),
    await docker.info(),
    dataDir,
  );
  return {
    origin: { form: 'container', id, name, uid, restart: { Name: Name || 'no', MaximumRetryCount } },
    dropped: options.filter((option) => !KEPT.test(option)),
    losses:
      address === undefined
        ? []
        : [
            {
              name: 'container-network',
              text: msg`it moves to the host’s network: other containers no longer reach it at ${address} or by name, its checks cannot use their names, and the host’s firewall applies to its ports`,
            },
          ],
  };
}

async function ofUnit(connection: HostConnection, unit: string): Promise<Found> {
  const { UnitFileState } = await readUnit(connection, unit);
  if (UnitFileState === 'transient')
    throw impossible(msg`${unit} is transient, so stopping it would delete it`);
  return {
    origin: { form: 'unit', unit, enabled: UnitFileState === 'enabled' },
    dropped: [],
    losses: [],
  };
}

/** @throws Refusal */
export async function originOf(
  connection: HostConnection,
  { container, process, pid, dataDir = '' }: RunningAgent,
): Promise<Found> {
  if (container !== undefined) return await ofContainer(connection, container, dataDir, process?.user.uid);
  if (process?.unit !== undefined) return await ofUnit(connection, process.unit);
  if (process?.supervisor !== undefined) throw supervised(process.supervisor);
  return {
    origin: { form: 'process', pid },
    dropped: [],
    losses: [
      {
        name: 'process-at-boot',
        text: msg`Raftyard cannot disable a process: remove whatever starts it at boot, or it would start with stale data`,
      },
    ],
  };
}

/** Returns whether a running agent is the recorded one. Its name alone does not tell, because its files may be unreadable or changed. */
export const isOldAgent = (
  {
    nodeName,
    dataDir,
    container,
    process,
  }: Pick<RunningAgent, 'nodeName' | 'dataDir' | 'container' | 'process'>,
  { node, origin, dataDir: oldDataDir }: Pick<OldAgent, 'node' | 'origin' | 'dataDir'>,
): boolean =>
  nodeName === node ||
  (container === undefined && dataDir === oldDataDir) ||
  (origin.form === 'container' && container?.id === origin.id) ||
  (origin.form === 'unit' && process?.unit === origin.unit);

/** Returns whether an old agent and its data directory are still on the host. @throws RaftyardError if that cannot be read */
export async function isStillThere(
  connection: HostConnection,
  origin: Origin,
  dataDir: string,
): Promise<boolean> {
  if ((await connection.exec(['test', '-d', `${dataDir}/serf`], { root: true })).code !== 0) return false;
  if (origin.form === 'container')
    return (await inspectOrNull(await connection.docker(), origin.id)) !== null;
  return origin.form === 'process' || (await readUnit(connection, origin.unit)).LoadState === 'loaded';
}
