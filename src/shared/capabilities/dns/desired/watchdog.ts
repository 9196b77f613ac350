/** The files of the watchdog: a systemd unit that revives the resolver and what was stopped with it, and makes it follow the host's DNS servers. */
import { companionRunCommand } from '../../../desired/companion.js';
import { RESTART_HOME } from '../../../desired/engine-restart.js';
import { CLUSTER_LABEL } from '../../../desired/labels.js';
import { lockPath, workPrefix } from '../../../desired/lock-paths.js';
import { resolverPath } from '../../../desired/paths.js';
import type { DesiredFile, DesiredResolver } from '../../../desired/types.js';
import { functionsText, LIBRARY, programText } from '../../../shell/program.js';
import { REGISTRAR_LABEL } from '../../registrar/desired/paths.js';
import { HOST_SERVERS, HOST_SERVERS_VALUES } from './host-servers.js';
import LABELED_AWK from './labeled.awk?raw';
import { queryBytes } from './query-bytes.js';
import RELOAD from './reload.sh?raw';
import { RESOLVER_LABEL, RESOLVER_OWN_NAME, resolverPaths, SOURCE_COMMENT } from './resolver.js';
import STOPPED_TOGETHER from './stopped-together.sh?raw';
import WATCHDOG from './watchdog.sh?raw';
import { watchdogPaths } from './watchdog-control.js';

interface Watched extends Pick<DesiredResolver, 'container' | 'image'> {
  /** Whether a container's environment variables count like its labels. */
  readonly readsVariables: boolean;
}

/** Defines `reload`, with which a run changes the resolver's settings as the watchdog does. */
export const RELOAD_FUNCTION = functionsText({}, LIBRARY, RELOAD);

function script(clusterId: string, { container, image, readsVariables }: Watched): string {
  const { corefile, proven } = resolverPaths(clusterId);
  const { pause, lock, stops, kept } = watchdogPaths(clusterId);
  const values = {
    label: `${RESOLVER_LABEL}=${clusterId}`,
    image: container.image,
    digest: image.digest ?? '',
    proven_file: proven,
    run_command: companionRunCommand(container),
    corefile,
    own_name: RESOLVER_OWN_NAME,
    own_query: queryBytes(RESOLVER_OWN_NAME, 'A'),
    source_comment: SOURCE_COMMENT,
    resolved_file: resolverPath(clusterId),
    pause_file: pause,
    lock_file: lock,
    restart_home: RESTART_HOME,
    agent_label: `${CLUSTER_LABEL}=${clusterId}`,
    registrar_label: `${REGISTRAR_LABEL}=${clusterId}`,
    labeled_awk: LABELED_AWK,
    reads_variables: Number(readsVariables),
    stops_file: stops,
    kept_file: kept,
    run_lock: lockPath(clusterId),
    work_prefix: workPrefix(clusterId),
    ...HOST_SERVERS_VALUES,
  };
  return programText(WATCHDOG, values, [HOST_SERVERS, RELOAD, STOPPED_TOGETHER]);
}

/** It starts after Docker and stops before it, but never starts Docker. */
const service = (path: string): string => `# Written by Raftyard; dns.watchdog: false removes it.
[Unit]
Description=Watchdog of Raftyard's DNS resolver
After=docker.service
PartOf=docker.service
ConditionPathExists=${path}
StartLimitIntervalSec=0

[Service]
ExecStart=/usr/bin/env bash ${path}
SyslogIdentifier=raftyard-resolver
Restart=always
RestartSec=5

[Install]
WantedBy=docker.service
`;

/** Returns the script and the unit. They are the same on every host, because the script takes the rest from the Corefile. */
export function watchdogFiles(clusterId: string, resolver: Watched): readonly DesiredFile[] {
  const paths = watchdogPaths(clusterId);
  return [
    { path: paths.script, mode: 0o644, content: script(clusterId, resolver) },
    { path: paths.service, mode: 0o644, content: service(paths.script) },
  ];
}
