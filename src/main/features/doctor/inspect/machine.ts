/** Reads a machine, and finds its agents, whether they run or not. */

import { RaftyardError } from '../../../../shared/errors.js';
import { failureOf } from '../../../../shared/live/evidence.js';
import type { HostFacts } from '../../../../shared/live/inspection.js';
import { visibleIn } from '../../../../shared/reading.js';
import { SEARCH_PATH } from '../../../../shared/shell/quote.js';
import { msg } from '../../../../shared/text/index.js';
import { outsideAddress } from '../../../../shared/topology/tunnel.js';
import { isIpAddress, isLoopback, isPublicAddress } from '../../../../shared/values/index.js';
import { attempt } from '../../../consul/reading.js';
import type { NodeLocation } from '../../../engine/agents/servers.js';
import { LINES_FUNCTION, sections } from '../../../host/script-sections.js';
import type { HostConnection } from '../../../host/types.js';
import { inTime } from '../../../lib/wait.js';
import { discoverAgents, type RunningAgent } from '../../../probes/agent/discovery.js';
import {
  agentOfUnit,
  agentUnits,
  stoppedContainers,
  UNITS_SCRIPT,
  type UnitState,
} from '../../../probes/agent/stopped.js';
import { CLOCK_SCRIPT, clockOffset } from '../../../probes/clock.js';
import { DOCKER_SPACE_SCRIPT, isDockerDiskFull } from '../../../probes/disks.js';
import {
  ADDRESSES_SCRIPT,
  LISTENERS_SCRIPT,
  parseAddresses,
  parseListeners,
} from '../../../probes/network.js';
import { PRIVATE_PORTS_SCRIPT, parsePrivatePorts } from '../../../probes/private-ports.js';

const SCRIPT = `${CLOCK_SCRIPT}${SEARCH_PATH}
${LINES_FUNCTION}read -r uptime _ </proc/uptime; echo "uptime=$uptime"
read -r line </proc/1/stat && echo "init=\${line##*) }"
read -r name </proc/sys/kernel/hostname; echo "hostname=$name"
${ADDRESSES_SCRIPT}
(${LISTENERS_SCRIPT})
if grep -qsx firewalld /proc/[0-9]*/comm; then echo firewall=firewalld
elif grep -qsx ENABLED=yes /etc/ufw/ufw.conf; then echo firewall=ufw; fi
for chain in INPUT OUTPUT; do iptables -w 1 -S $chain; done 2>/dev/null | grep -E -- '-j (DROP|REJECT)' | sed -n '1,100s/^/denial=/p'
${PRIVATE_PORTS_SCRIPT}
${DOCKER_SPACE_SCRIPT}
echo "docker-unit=$(systemctl is-active docker 2>/dev/null)"
${UNITS_SCRIPT}
exit 0`;

const DOCKER_MS = 8000;

/**
 * Returns the time from the boot to a process's start, from the fields of its stat file that follow its name; NaN if they are missing.
 * https://man7.org/linux/man-pages/man5/proc_pid_stat.5.html
 */
export const startMs = (stat: string | undefined): number => Number(stat?.split(' ')[19]) * 10;

/** An agent with secrets in its configuration; its PID is 0 if it does not run. */
export interface FoundAgent extends RunningAgent {
  readonly unit?: UnitState | undefined;
}

export interface Machine {
  readonly connection: HostConnection;
  readonly facts: HostFacts;
  /** When it booted, on this computer's clock. */
  readonly bootedAt: number;
  /** When its first process started. A host that is a container shares the kernel's uptime, but has a first process of its own. */
  readonly initAt: number;
  readonly isRoot: boolean;
  /** Those that run come first. */
  readonly agents: readonly FoundAgent[];
}

async function readHost(connection: HostConnection, signal: AbortSignal) {
  let [sent, received] = [Date.now(), 0];
  const { stdout, as } = await connection.script(SCRIPT, [], {
    root: 'if-possible',
    signal,
    moreFollow: true,
    onSend: () => {
      sent = Date.now();
    },
    onOutput: () => {
      received ||= Date.now();
    },
  });
  const all = sections(stdout);
  const clockOffsetMs = clockOffset(all.get('clock')?.[0] ?? '', sent, received);
  if (clockOffsetMs === null)
    throw new RaftyardError('command-failed', msg`the host’s response cannot be read`);
  return { all, clockOffsetMs, received, isRoot: as !== 'none' };
}

async function readDocker(connection: HostConnection) {
  const engine = await inTime(DOCKER_MS, attempt(connection.docker()));
  const docker = engine && visibleIn(engine);
  if (docker) return { stopped: await stoppedContainers(connection, docker) };
  const code = engine === undefined ? 'timeout' : failureOf(engine)?.code;
  if (code === 'timeout') return { stopped: [], docker: 'slow' as const };
  if (code === 'docker-not-installed') return { stopped: [] };
  return { stopped: [], docker: code === 'docker-denied' ? ('denied' as const) : ('stopped' as const) };
}

/** @throws errors of the connection and of Docker */
export async function readMachine(connection: HostConnection, signal: AbortSignal): Promise<Machine> {
  const [{ all, clockOffsetMs, received, isRoot }, { agents: running }, { stopped, docker }] =
    await Promise.all([
      readHost(connection, signal),
      discoverAgents(connection, { withoutVersion: true }),
      readDocker(connection),
    ]);
  const units = agentUnits(all.get('unit') ?? []);
  // The cgroup also names the unit of an agent that a script has started, or that is exiting. One that has exited has none.
  const unitOf = ({ process }: RunningAgent): UnitState | undefined =>
    units.find(({ Id = '' }) => process?.cgroup.includes(`/${Id}`)) ??
    (process?.cgroup === '' && units.length === 1 ? units[0] : undefined);
  const isOfContainer = ({ form, process }: RunningAgent): boolean =>
    form === 'process' &&
    process?.cgroup === '' &&
    [...running, ...stopped].some(({ container }) => container);
  const idle = units.filter((unit) => !running.some((agent) => unitOf(agent) === unit));
  const ofUnits = idle.map(async (unit) => ({
    ...(await agentOfUnit(connection, unit['Id'] ?? '', all.get('hostname')?.[0] ?? '')),
    unit,
  }));
  const { address, unmanaged } = connection.host;
  const onInterfaces = parseAddresses(all).map((one) => one.address);
  // An apply has tested that NAT leads this address to the host.
  const outside = outsideAddress(connection.host);
  const isBehindNat =
    unmanaged === undefined && isPublicAddress(outside) && ![address, ...onInterfaces].includes(outside);
  const firewall = all.get('firewall')?.[0];
  // While systemd tries to start Docker again and again, its socket accepts requests that nobody answers.
  const keepsFailing = ['activating', 'failed'].includes(all.get('docker-unit')?.[0] ?? '');
  const privatePorts = parsePrivatePorts(all) ?? [];
  const bootedAt = received - Number(all.get('uptime')?.[0] ?? 0) * 1000;
  return {
    connection,
    isRoot,
    bootedAt,
    initAt: Math.round(bootedAt + (startMs(all.get('init')?.[0]) || 0)),
    facts: {
      addresses: [
        ...onInterfaces,
        ...(isIpAddress(address) && !isLoopback(address) ? [address] : []),
        ...(isBehindNat ? [outside] : []),
      ],
      clockOffsetMs,
      firewall: firewall === 'firewalld' || firewall === 'ufw' ? firewall : undefined,
      denials: all.get('denial')?.map((text) => ({ text })),
      ...(privatePorts.length > 0 && { privatePorts }),
      listeners: parseListeners(all).map(({ port, process = '' }) => ({ port, program: process })),
      docker: docker === 'slow' && keepsFailing ? 'stopped' : docker,
      ...(isDockerDiskFull(all) && { dockerDiskFull: true as const }),
    },
    agents: [
      ...running.filter((agent) => !isOfContainer(agent)).map((agent) => ({ ...agent, unit: unitOf(agent) })),
      ...stopped,
      ...(await Promise.all(ofUnits)),
    ],
  };
}

/** Returns the agent of a document's node. Of a plain process that has ended, nothing is known but its form. */
export function agentOfNode(
  { agents, connection }: Machine,
  node: Pick<NodeLocation, 'name' | 'container'>,
  cluster: string,
): FoundAgent | undefined {
  const { form = 'container', unit, container = node.container } = connection.host.unmanaged ?? {};
  const ofForm = agents.filter((agent) => agent.form === form);
  const found =
    ofForm.find((agent) =>
      form === 'container'
        ? agent.container?.name === container
        : unit !== undefined && (agent.unit?.['Id'] ?? agent.process?.unit) === unit,
    ) ?? ofForm.find((agent) => agent.nodeName === node.name && (agent.cluster ?? cluster) === cluster);
  if (found !== undefined || form !== 'process') return found;
  const unknown = { argv: [], options: [], env: {}, files: [], config: {}, cwd: '/' };
  return ofForm.length === 1
    ? ofForm[0]
    : { ...unknown, form, pid: 0, nodeName: node.name, unread: [node.name] };
}
