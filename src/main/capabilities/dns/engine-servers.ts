/** Finds the name servers that the running Docker gives to containers. Its API does not show them, and its file may have changed since it started. */
import type Docker from 'dockerode';
import { EXPORT_FOLDER } from '../../../shared/capabilities/dns/desired/export-marks.js';
import { OWN_LABELS } from '../../../shared/desired/own-containers.js';
import { EMBEDDED_DNS } from '../../../shared/doctor/paths/network.js';
import { DOCKER_OPTS_PATH } from '../../../shared/shell/engine-file.js';
import type { Sections } from '../../host/script-sections.js';
import type { HostConnection } from '../../host/types.js';
import { throughDocker } from '../../probes/container/mounted-files.js';
import { parseResolver } from '../../probes/resolv-conf.js';
import { PID_FILE } from './engine-config.js';

type Inspected = Docker.ContainerInspectInfo;

const RESOLV_CONF = '/etc/resolv.conf';
/** An application may rewrite its resolv.conf, so more than one is read. */
const APPLICATIONS = 3;

/**
 * Shell code for {@link engineHistory}. It needs `config` and `workdir`. The copy of the file that Raftyard or an exported script wrote
 * exists only from that write until its undo, whereas the host state already records a change that is still to come.
 */
export const ENGINE_HISTORY = `if [ -e "$workdir/.raftyard/engine.ours" ] || [ -e "$workdir/${EXPORT_FOLDER}/written" ]; then echo made-default=yes; fi
stat -c engine-start=%Y ${PID_FILE} 2>/dev/null
stat -L -c edited=%Z -- "$config" "\${config%/*}" ${DOCKER_OPTS_PATH} 2>/dev/null`;

export interface EngineHistory {
  /** Raftyard has put its DNS server into Docker's file, and has not taken it out. */
  readonly wasMadeDefault: boolean;
  /** In milliseconds; NaN if unknown. */
  readonly engineStart: number;
  /** Docker's files have not changed since it started. */
  readonly hasReadFiles: boolean;
}

export function engineHistory(all: Sections): EngineHistory {
  const start = Number.parseInt(all.get('engine-start')?.[0] ?? '', 10);
  const edits = all.get('edited') ?? [];
  return {
    wasMadeDefault: all.has('made-default'),
    engineStart: start * 1000,
    hasReadFiles: edits.length > 0 && edits.every((time) => Number(time) <= start),
  };
}

export const isOwn = ({ Config }: Inspected): boolean => OWN_LABELS.some((label) => Config.Labels?.[label]);

/** Returns whether a container's resolv.conf is what this run of Docker gives by default. With live-restore, an older one is not. */
const showsDefaults = ({ HostConfig, State, Mounts }: Inspected, engineStart: number): boolean =>
  !HostConfig.Dns?.length &&
  !/^(none$|container:)/.test(HostConfig.NetworkMode ?? '') &&
  Date.parse(State.StartedAt) >= engineStart &&
  !Mounts?.some(({ Destination }) => RESOLV_CONF.startsWith(Destination));

/** On a user-defined network, only newer versions of Docker say which servers are behind their own. */
function serversIn(file: Buffer): readonly string[] {
  const { nameservers, external = [] } = parseResolver(file.toString('utf8').split('\n'));
  return nameservers[0] === EMBEDDED_DNS ? external.map(({ address }) => address) : nameservers;
}

/** They stay the same until Docker restarts, so a watch reads them once. */
const known = new WeakMap<HostConnection, { readonly engineStart: number; readonly servers: string[] }>();

interface Question extends EngineHistory {
  /** The address that Docker should give. */
  readonly address: string;
  /** The name servers in Docker's files. */
  readonly inFile: readonly string[];
  containers(): Promise<readonly Inspected[]>;
}

/**
 * Needs no root, and makes no request if Docker has started with the right file.
 * @returns undefined if nothing shows them
 * @throws Docker's errors
 */
export async function readEngineServers(
  connection: HostConnection,
  { address, inFile, engineStart, hasReadFiles, containers }: Question,
): Promise<readonly string[] | undefined> {
  if (hasReadFiles && inFile.includes(address)) return inFile;
  const last = known.get(connection);
  if (last?.engineStart === engineStart) return last.servers;
  const witnesses = (await containers()).filter((info) => showsDefaults(info, engineStart));
  const own = witnesses.find(isOwn);
  const files = await Promise.all(
    (own ? [own] : witnesses.slice(0, APPLICATIONS)).map(({ Id }) =>
      throughDocker(connection)(Id, RESOLV_CONF),
    ),
  );
  const servers = files.flatMap((file) => (Buffer.isBuffer(file) ? serversIn(file) : []));
  if (servers.length === 0) return hasReadFiles ? inFile : undefined;
  if (own !== undefined) known.set(connection, { engineStart, servers });
  return servers;
}
