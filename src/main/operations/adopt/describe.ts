/** Describes a running agent for its adoption, and names everything that its container would not keep. Changes nothing. */

import { posix } from 'node:path';
import { imageFamily, isEnterprise } from '../../../shared/consul/index.js';
import { readsWal } from '../../../shared/desired/log-store.js';
import { statePath } from '../../../shared/desired/paths.js';
import { RaftyardError } from '../../../shared/errors.js';
import { lossIssue, subjectsOf } from '../../../shared/operations/adopt/losses.js';
import type { OldAgent } from '../../../shared/plan/adopted/types.js';
import type { PlanIssue } from '../../../shared/plan/types.js';
import { isDiskFull } from '../../../shared/probes/disk.js';
import { type Message, msg } from '../../../shared/text/index.js';
import { type Node, SECURE_PARTS, SETTINGS, type Topology } from '../../../shared/topology/index.js';
import { show } from '../../../shared/topology/text.js';
import { RPC_PORT, reaches, sameAddress } from '../../../shared/values/index.js';
import type { ConsulApi, Self, Setup } from '../../consul/client.js';
import { sections } from '../../host/script-sections.js';
import type { HostConnection } from '../../host/types.js';
import type { RunningAgent } from '../../probes/agent/discovery.js';
import { pathOnHost } from '../../probes/container/mounts.js';
import { parseSpace, printSpace } from '../../probes/disks.js';
import { DATA_ENTRIES } from './handover/host/steps.js';
import { logStoreOf, refuseSplitData } from './handover/log-store.js';
import { impossible, Refusal } from './handover/refusal.js';
import { originOf } from './origin.js';
import {
  changedFiles,
  publishedListeners,
  type Runtime,
  readRuntime,
  registeredCommands,
} from './runtime.js';
import { compareSettings, listenerLoss } from './settings.js';
import { surroundingsOf } from './surroundings.js';

/** The first version that reports its listeners, and takes `-hcl`. */
const OLDEST = '1.0.0';

/** For clusters whose usual working directory is the user's: Consul's packages keep their data in /opt/consul. */
const OTHER_WORKDIR = '/opt/raftyard';

/** Arguments: data directory, working directory, state file, and Docker's data directory. The size is in KiB. */
const DISK = `[ -e "$3" ] || [ ! -e "$2" ] || echo taken=
[ -e "$3" ] && grep -qF "$2/config/" "$3" || [ -z "$(ls -A -- "$2/config" 2>/dev/null)" ] || echo configured=
cd -- "$1" && [ -d serf ] || exit 0
echo "size=$(du -skLc ${DATA_ENTRIES} 2>/dev/null | tail -n 1)"
${printSpace('space', '. "$4"')}`;

export interface Inspected {
  readonly node: Node;
  readonly connection: HostConnection;
  readonly api: ConsulApi;
  readonly agent: RunningAgent;
}

function refuseVersion({ container, config, env }: RunningAgent, version: string | undefined): void {
  if (imageFamily(container?.image ?? '').family === 'progrium' || reaches(version, OLDEST) === false)
    throw new Refusal(
      msg`adoption needs Consul ${OLDEST} or later, in an image other than progrium/consul`,
      msg`Create a new cluster on other hosts, and copy the keys with consul kv export and consul kv import, using a current consul program. Consul 0.5 has no snapshots.`,
    );
  const licensed =
    config['license_path'] !== undefined ||
    Object.keys(env).some((name) => name.startsWith('CONSUL_LICENSE'));
  if (licensed || isEnterprise(container?.image ?? '', version))
    throw new Refusal(
      msg`it has a Consul Enterprise license, which Raftyard cannot pass to a container`,
      msg`You can still watch this cluster and save its snapshots.`,
    );
}

function refuseNetwork({ container }: RunningAgent, self: Self, setup: Setup, { wanPort }: Runtime): void {
  if (container?.address !== undefined && sameAddress(container.address, setup.advertise))
    throw impossible(msg`it advertises ${setup.advertise}, an address in a Docker network`);
  const ports = [
    ...(setup.gossipPort === 8301 ? [] : [setup.gossipPort]),
    ...(!self.server || setup.serverPort === RPC_PORT ? [] : [setup.serverPort]),
    ...(!self.server || wanPort === 8302 || wanPort <= 0 ? [] : [wanPort]),
  ];
  if (ports.length > 0)
    throw impossible(
      msg`it uses ${ports.map(String)} for RPC or gossip, and Raftyard’s agents use 8300 to 8302`,
    );
}

/** Checks that the data can be copied there and back. @returns whether the working directory is the user's */
async function checkDisk(
  { connection }: Inspected,
  { workdir }: Topology,
  dataDir: string,
): Promise<boolean> {
  // Docker may not be installed yet.
  const root: string = await connection.docker().then(
    async (docker) => (await docker.info()).DockerRootDir,
    () => '/var/lib',
  );
  const { stdout } = await connection.script(DISK, [dataDir, workdir, statePath(workdir), root], {
    root: true,
  });
  const all = sections(stdout);
  const needed = Math.ceil((Number.parseInt(all.get('size')?.[0] ?? '', 10) * 2) / 1024);
  if (Number.isNaN(needed)) throw impossible(msg`its data is not in ${dataDir} on the host`);
  const disks = parseSpace(all.get('space'), 'agent');
  if (disks.length < 2)
    throw new RaftyardError('command-failed', msg`cannot read the free space in ${[dataDir, root]}`, {
      host: connection.host.name,
    });
  if (disks.some((disk) => isDiskFull(disk) || (disk.free ?? 0) / 1024 < needed))
    throw new Refusal(
      msg`copying its data needs ${needed} MiB of free space in ${[dataDir, root]}`,
      msg`Free up space or inodes there.`,
    );
  const moves = all.has('taken') && workdir === SETTINGS.workdir.default;
  if (!moves && all.has('configured'))
    throw new Refusal(
      msg`${`${workdir}/config`} already exists and was not created by Raftyard`,
      msg`Move it elsewhere, or choose another working directory in the document.`,
    );
  return moves;
}

/** @throws Refusal; RaftyardError if the agent cannot be queried */
export async function describeAgent(
  topology: Topology,
  inspected: Inspected,
): Promise<{ readonly agent: OldAgent; readonly issues: readonly PlanIssue[] } & Pick<Runtime, 'settings'>> {
  const { node, connection, api, agent } = inspected;
  const { container } = agent;
  refuseVersion(agent, agent.version);
  const self = await api.self();
  refuseVersion(agent, self.version);
  const [setup, runtime] = await Promise.all([api.setup(), readRuntime(api)]);
  refuseNetwork(agent, self, setup, runtime);
  // The agent knows best: its files may have changed since it started.
  const own =
    setup.dataDir === '' || agent.dataDir === undefined ? undefined : posix.resolve(agent.cwd, setup.dataDir);
  const dataDir =
    container === undefined || own === undefined
      ? own
      : await pathOnHost(await connection.docker(), container.info, own);
  if (own === undefined || dataDir === undefined)
    throw impossible(msg`its data is in memory, or in storage that Raftyard cannot copy`);
  const { Mounts, HostConfig } = container?.info ?? {};
  refuseSplitData(
    [...(Mounts ?? []).map(({ Destination }) => Destination), ...Object.keys(HostConfig?.Tmpfs ?? {})],
    own,
  );
  const found = await originOf(connection, agent);
  const moves = await checkDisk(inspected, topology, dataDir);
  const store =
    self.server && (await logStoreOf(connection, { config: agent.config, version: self.version, dataDir }));
  const log = store === 'wal' && !readsWal(self.version, undefined) ? { wal: true as const } : {};
  const { dropped, changed, announced, losses, clusterKeys, ...kept } = compareSettings(
    topology,
    node,
    agent,
    {
      ...runtime,
      ...log,
      commands: await registeredCommands(connection, dataDir),
      checks: await api.agentChecks(),
    },
  );
  const edited = await changedFiles(connection, agent, self.version);
  const { listen, lost } =
    container?.address === undefined
      ? { listen: runtime.listen, lost: [] }
      : publishedListeners(runtime.listen, container.info.NetworkSettings.Ports);
  const confirm = (text: Message): PlanIssue => ({
    severity: 'confirm',
    code: 'adoption-settings',
    host: node.host,
    node: node.name,
    message: msg`${node.name}: ${text}`,
  });
  const isOn = { gossip: self.gossip?.encrypted, tls: self.tls?.configured, acl: self.acl?.enabled };
  const described: OldAgent = {
    node: self.nodeName,
    nodeId: self.tags['id'] ?? '',
    datacenter: self.datacenter,
    server: self.server,
    advertise: setup.advertise,
    version: self.version,
    secured: SECURE_PARTS.filter((part) => isOn[part] === true),
    origin: found.origin,
    dataDir,
    ...log,
    leaves: runtime.leaves,
    listen,
    clusterKeys: { ...clusterKeys, ...(moves ? { workdir: OTHER_WORKDIR } : {}) },
    ...kept,
    keepsCheckNames: true,
    announced: edited.length === 0 ? announced : [...announced, 'files:changed'],
  };
  const around = await surroundingsOf(topology, inspected, described);
  const settings = [...dropped, ...found.dropped].filter((name) => !around.kept?.includes(name));
  return {
    settings: runtime.settings,
    agent: {
      ...described,
      ...around.record,
    },
    issues: [
      ...(around.issues ?? []),
      ...[...losses, ...found.losses, ...(around.losses ?? []), ...lost.map(listenerLoss)].map((loss) =>
        lossIssue(node, loss),
      ),
      ...[
        ...(settings.length === 0 ? [] : [msg`these settings are not kept: ${settings}`]),
        ...(listen.http === undefined
          ? [msg`it will also serve plain HTTP on the host’s loopback address, which Raftyard needs`]
          : []),
        ...(edited.length === 0
          ? []
          : [
              msg`${edited.map(show)} changed after it started, and its Consul does not report what it has reloaded: services, checks and reloadable settings are taken from the files without a comparison`,
            ]),
      ].map(confirm),
      ...(changed.length === 0
        ? []
        : [
            {
              ...confirm(msg`the document adds or changes ${changed.map(show)}`),
              affects: { checks: subjectsOf(changed, 'check') },
            },
          ]),
    ],
  };
}
