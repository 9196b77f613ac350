/**
 * The guard: packet filter rules that drop connections to the API's port unless they arrive on loopback or on one of Docker's bridges. The
 * private ports also admit the addresses of the cluster, and the labeled ports any private address too.
 *
 * Linux accepts packets for any of its addresses on any interface, so a machine that routes the bridge's address to this host would reach
 * the API. The rules have an nftables table of their own, else a chain in the iptables table `mangle`: a drop there holds whatever the
 * host's firewall accepts, and needs no firewall. They name no address of a bridge, so they can be set before Docker creates its bridge.
 */

import { API_PORT } from '../../../consul/index.js';
import type { DesiredFile, GuardSettings } from '../../../desired/types.js';
import { sha256Hex } from '../../../digest.js';
import { GATEWAY_BRIDGE } from '../../../shell/bridge-rules.js';
import { functionsText, type ProgramValues, programText } from '../../../shell/program.js';
import { commandLine } from '../../../shell/quote.js';
import { SYSTEMD_LIST, unitQuote } from '../../../shell/systemd.js';
import { WEB_PORTS } from '../../../topology/public-ports.js';
import { registrarPaths } from '../../registrar/desired/paths.js';
import GUARD from './guard.sh?raw';
import ADDRESS from './guard-address.sh?raw';
import FILTERS from './guard-filters.sh?raw';
import HOLD from './guard-hold.sh?raw';
import INTERFACES from './guard-interfaces.sh?raw';
import KINDS from './guard-kinds.sh?raw';
import LABELED from './guard-labeled.sh?raw';
import LABELED_RULES from './guard-labeled-rules.sh?raw';
import ORDER from './guard-order.sh?raw';
import PRIVATE_RULES from './guard-private-rules.sh?raw';
import REGISTRAR from './guard-registrar.sh?raw';
import WATCH from './guard-watch.sh?raw';
import {
  PRIVATE_NETWORKS,
  SHARED_NETWORK,
  TUNNEL_PREFIXES,
  WITHOUT_SHARED_NETWORK,
} from './labeled-ports.js';

export const GUARD_SCRIPT = 'consul-api-guard.sh';

/** The service restores the rules within this time. It checks them a second earlier, because setting them takes time too. */
export const WATCH_SECONDS = 5;

/** Raise it when the same settings give other rules. The scripts of releases without the gateway's rules do not have the value. */
export const RULES_VERSION = '3';

export const DHCPV6_CLIENT_PORT = 546;

/** How the kernel and systemd name Ethernet interfaces. The rules always cover these, so an export needs no facts of its host. */
export const ETHERNET_PREFIXES = ['eth', 'eno', 'enp', 'ens', 'enx', 'enP', 'enX'];

export interface GuardLayout {
  /** Name of the API's nftables table, or of its iptables chain. */
  readonly name: string;
  readonly script: string;
  /** Name of the systemd service that runs the script, and the path of its file. */
  readonly unit: string;
  readonly service: string;
  /** systemd's link to the service, which starts it with Docker. */
  readonly link: string;
  /** The pipe through which the registrar names the labeled ports. */
  readonly pipe: string;
}

/** Returns the names and paths of a cluster's guard. */
export function guardLayout(clusterId: string, workdir: string): GuardLayout {
  const id = clusterId.slice(0, 8).replace(/[^A-Za-z0-9]/g, '_');
  const unit = `raftyard-api-guard-${id}.service`;
  return {
    name: `raftyard_api_${id}`,
    script: `${workdir}/${GUARD_SCRIPT}`,
    unit,
    service: `/etc/systemd/system/${unit}`,
    link: `/etc/systemd/system/docker.service.wants/${unit}`,
    pipe: registrarPaths(workdir).guardPipe,
  };
}

/** Returns the commands that remove a guard by hand. */
export const removalCommands = ({ unit, script, service }: GuardLayout): string[] => [
  commandLine(['systemctl', 'disable', '--now', unit]),
  commandLine(['sh', script, '--remove']),
  commandLine(['rm', script, service]),
];

/** Returns the files that preflight has to read to compare the guard. */
export function guardPaths(clusterId: string, workdir: string): readonly string[] {
  const { script, service, link } = guardLayout(clusterId, workdir);
  return [script, service, link];
}

/** Returns the name of the table or chain of the private ports. @param guard see {@link GuardLayout.name} */
export const privateTableOf = (guard: string): string => guard.replace('_api_', '_private_');

/** The variables that hold each list of the private ports. */
export const PRIVATE_LISTS = {
  consul: 'consul_ports',
  ports: 'user_ports',
  admitted: 'admitted',
  bridges: 'named_bridges',
  alsoAt: 'also_at',
} as const;

/** Returns the name of the table or chain of the labeled ports. @param guard see {@link GuardLayout.name} */
export const labeledTableOf = (guard: string): string => guard.replace('_api_', '_labeled_');

/** The variables that hold each list of the labeled ports. */
export const LABELED_LISTS = {
  publicPorts: 'public_ports',
  spared: 'spared_ports',
  admitted: 'labeled_admitted',
  bridges: 'labeled_bridges',
  tunnels: 'labeled_tunnels',
  kept: 'kept_ports',
} as const;

/** Returns the file in which a guard keeps the labeled ports across a reboot. @param guard see {@link GuardLayout.name} */
export const portsFileOf = (guard: string): string =>
  `/var/lib/${guard.replace(/^raftyard_(api_)?/, 'raftyard-ports-')}`;

const labeledValues = (guard: string, rules: GuardSettings['labeled'], pipe: string): ProgramValues => ({
  closes_labeled: rules === undefined ? '' : 'yes',
  labeled: labeledTableOf(guard),
  ports_file: portsFileOf(guard),
  state_file: `/run/${guard}.ports`,
  registrar_pipe: pipe,
  tunnel_prefixes: TUNNEL_PREFIXES.join(' '),
  web_ports: WEB_PORTS.join(' '),
  private_networks: (rules?.hasSharedNetwork ? WITHOUT_SHARED_NETWORK : PRIVATE_NETWORKS).join(' '),
  shared_network: rules?.hasSharedNetwork ? SHARED_NETWORK : '',
  ...Object.fromEntries(
    Object.entries(LABELED_LISTS).map(([key, name]) => [
      name,
      rules?.[key as keyof typeof LABELED_LISTS]?.join(' ') ?? '',
    ]),
  ),
});

/** Each cluster has its own, so that removing the guard of a destroyed one leaves its successor's routes. */
const routeMetricOf = (guard: string): number => 10_000 + Number.parseInt(sha256Hex(guard).slice(0, 4), 16);

const valuesOf = (
  guard: string,
  { bridge, api, private: rules, labeled, local = [] }: GuardSettings,
  pipe: string,
): ProgramValues => ({
  guard,
  bridge,
  gateway_bridge: GATEWAY_BRIDGE,
  api_port: API_PORT,
  lookalikes_file: `/var/lib/${guard.replace(/^raftyard_(api_)?/, 'raftyard-bridges-')}`,
  events_file: `/run/${guard}.events`,
  stamp_file: `/run/${guard}.stamp`,
  dhcpv6_port: DHCPV6_CLIENT_PORT,
  guards_api: api ? 'yes' : '',
  private: privateTableOf(guard),
  ...Object.fromEntries(
    Object.entries(PRIVATE_LISTS).map(([key, name]) => [
      name,
      rules?.[key as keyof typeof PRIVATE_LISTS]?.join(' ') ?? '',
    ]),
  ),
  openings: (rules?.openings ?? [])
    .flatMap(({ port, from }) => from.map((one) => `${port}=${one}`))
    .join(' '),
  dns_address: rules?.dns?.address ?? '',
  ethernet_prefixes: ETHERNET_PREFIXES.join(' '),
  outer_interfaces: rules?.dns?.interfaces.join(' ') ?? '',
  ...labeledValues(guard, labeled, pipe),
  local_addresses: local.join(' '),
  route_metric: routeMetricOf(guard),
});

const FUNCTIONS = [FILTERS, INTERFACES, KINDS, PRIVATE_RULES, LABELED_RULES, LABELED, HOLD, ADDRESS];

/**
 * Returns the functions of the guard's program, for probes and steps.
 * @param guard see {@link GuardLayout.name}
 * @param pipe see {@link GuardLayout.pipe}; only a removal needs it
 */
export const guardFunctions = (guard: string, settings: GuardSettings, pipe = ''): string =>
  functionsText(valuesOf(guard, settings, pipe), ...FUNCTIONS);

const DOCKER = 'docker.service snap.docker.dockerd.service';

function descriptionOf({ api, labeled }: GuardSettings): string {
  if (labeled !== undefined) return 'Keep the internet from the ports of labeled containers';
  return api
    ? "Keep other machines from Consul's HTTP API on Docker's bridge"
    : "Keep Consul's advertise address local behind NAT";
}

/** Not after remote-fs.target, because a container of this host may serve one of those file systems. */
const beforeDocker = (script: string, settings: GuardSettings): string =>
  `Description=${descriptionOf(settings)}
RequiresMountsFor=${unitQuote(script)}
Before=${DOCKER}`;

/** A program of the host can listen on a private port, so these rules precede the network, and the service runs until the very end. */
const BEFORE_NETWORK = `Description=Keep other machines from the private ports of a Consul cluster
DefaultDependencies=no
After=local-fs.target systemd-modules-load.service
Wants=network-pre.target
Before=network-pre.target ${DOCKER}`;

/** Returns the line with which a service sets the rules. */
export const setLine = (script: string): string => `ExecStartPre=/bin/sh ${unitQuote(script)}`;

/**
 * Returns the service. It sets the rules before Docker starts, and then watches them: firewalld flushes iptables when it reloads or stops,
 * and nftables.service every table. Stopping it leaves the rules, because the agent may keep running.
 * It names no firewall, whose own order could close a cycle; `--queue` waits for them instead.
 */
function serviceOf({ script }: GuardLayout, settings: GuardSettings): string {
  const [hasPrivate, hasLabeled] = [settings.private !== undefined, settings.labeled !== undefined];
  const run = `/bin/sh ${unitQuote(script)}`;
  const wait = hasPrivate || hasLabeled ? `\nExecStartPost=${run} --wait` : '';
  return `# Written by Raftyard.
[Unit]
${hasPrivate ? BEFORE_NETWORK : beforeDocker(script, settings)}

[Service]
ExecStartPre=-${run} --queue
${setLine(script)}
ExecStart=${run} --watch${wait}
Restart=always
RestartSec=${WATCH_SECONDS}

[Install]
WantedBy=multi-user.target docker.service
`;
}

/** Returns the script that sets the guard, and the systemd service that runs it before Docker starts. */
export function guardFiles(
  places: GuardLayout,
  settings: GuardSettings,
): readonly [script: DesiredFile, service: DesiredFile] {
  const values = {
    ...valuesOf(places.name, settings, places.pipe),
    rules_version: RULES_VERSION,
    watch_seconds: WATCH_SECONDS - 1,
    unit: places.unit,
  };
  return [
    {
      path: places.script,
      mode: 0o755,
      content: programText(GUARD, values, [...FUNCTIONS, REGISTRAR, WATCH, SYSTEMD_LIST, ORDER]),
    },
    { path: places.service, mode: 0o644, content: serviceOf(places, settings) },
  ];
}
