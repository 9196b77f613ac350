/** Reads an agent's process, data directory and certificate files on its host. */

import { posix } from 'node:path';
import { z } from 'zod';
import { API_PORT } from '../../../../shared/consul/index.js';
import type { AgentData, AgentRuntime, AgentSettings } from '../../../../shared/live/inspection.js';
import { sections } from '../../../host/script-sections.js';
import { jsonAs } from '../../../lib/json.js';
import { imageFolder, settingOf } from '../../../probes/agent/agent-config.js';
import { configPaths } from '../../../probes/agent/options.js';
import { CERTIFICATES_FUNCTION } from '../../../probes/certificates/pem.js';
import { hostPathIn } from '../../../probes/container/mounts.js';
import { parseNodeId } from '../../../probes/data-directory/raft-data.js';
import { parseSpace, printSpace } from '../../../probes/disks.js';
import { decoded } from '../../../probes/host-files.js';
import { type FoundAgent, type Machine, startMs } from './machine.js';

/** Arguments: the PID, the data directory, the CA file or directory, the certificate file, the HTTP port as the kernel writes it, and the configuration. Prints no private key. */
const SCRIPT = `encoded() { [ ! -f "$2" ] || echo "$1=$(head -c 65536 -- "$2" | base64 | tr -d '\\n')"; }
${CERTIFICATES_FUNCTION}exec 2>/dev/null
if read -r line <"/proc/$1/stat"; then
  echo "stat=\${line##*) }"
  [ ! -r "/proc/$1/fd" ] || echo "open=$(ls "/proc/$1/fd" | wc -l)"
  sed -n 's/^Max open files *\\([0-9]*\\).*/limit=\\1/p' "/proc/$1/limits"
  cat "/proc/$1/net/tcp" "/proc/$1/net/tcp6" | sed -n "s/^ *[0-9]*: [0-9A-F]*:$5 \\([0-9A-F]*\\):.... 0[18] .*/\\1/p" |
    sort | uniq -c | sort -rn | sed -n '1s/^ *\\([0-9]*\\).*/connections=\\1/p'
fi
if [ -d "$2" ] && [ -x "$2" ]; then
  echo data=yes
  [ -w "$2" ] || echo unwritable=yes
  ${printSpace('space', '"$2"')}
  [ -e "$2/raft" ] && [ ! -x "$2/raft" ] || echo stores=listed
  [ ! -e "$2/raft/raft.db" ] || echo boltdb=yes
  [ ! -e "$2/raft/wal" ] || echo wal=yes
  encoded id "$2/node-id"
  encoded keyring "$2/serf/local.keyring"
  encoded tokens "$2/acl-tokens.json"
fi
certificates ca "$3"
certificates cert "$4"
shift 5
[ $# -eq 0 ] || stat -c changed=%Z -- "$@"
exit 0`;

/** Consul's default. */
const CONNECTIONS_PER_CLIENT = 200;

/** Contains secrets. */
export interface AgentFiles {
  readonly runtime: AgentRuntime;
  /** Absent if the data directory cannot be read. */
  readonly data?: Omit<AgentData, 'gossipKeys' | 'configuredKey'> & {
    readonly keyring: readonly string[];
    /** The tokens that were set through the API. */
    readonly tokens: Readonly<Record<string, string | undefined>>;
  };
  /** PEM */
  readonly ca: string;
  readonly certificate: string;
}

/** Returns the host's path of an agent's file; undefined if only its container has it. */
function onHost({ container, cwd }: FoundAgent, path: string): string | undefined {
  const absolute = posix.resolve('/', cwd, path);
  return container === undefined ? absolute : hostPathIn(container.info.Mounts, absolute);
}

/** Returns the directory whose files override all others; undefined if a single file is given after it. */
function lastFolder(found: FoundAgent): AgentRuntime['configDir'] {
  const last = found.options.findLast(({ name }) => /^config-(dir|file)$/.test(name));
  const folder = last === undefined ? found.container && imageFolder(found.container)[0] : last.value;
  if (folder === undefined) return undefined;
  const name = posix.resolve('/', found.cwd, folder);
  // Either flag takes a file or a directory.
  const isFolder = last?.name !== 'config-file' && !found.files.some((file) => file.name === name);
  return isFolder ? { name, path: onHost(found, name) } : undefined;
}

function stateOf({ container, unit, pid }: FoundAgent, letter: string | undefined): AgentRuntime['state'] {
  const { Paused, Restarting } = container?.info.State ?? {};
  if (Paused || letter === 'T') return 'paused';
  if (Restarting || unit?.['SubState']?.startsWith('auto-restart')) return 'restarting';
  // Its process has ended since it was found.
  if (pid > 0 && letter === undefined && container === undefined) return unit ? 'restarting' : 'stopped';
  return pid > 0 ? 'running' : 'stopped';
}

/** Returns a time that Docker recorded, or else one since the boot, on this computer's clock. */
function timeOn(machine: Machine, ofDocker: string | undefined, sinceBootMs: number): number | undefined {
  const at = Date.parse(ofDocker ?? '');
  if (at > 0) return at - machine.facts.clockOffsetMs;
  return sinceBootMs > 0 ? Math.round(machine.bootedAt + sinceBootMs) : undefined;
}

/** systemd reports an exit with the code 1, and a signal with 2 or 3. */
function exitOf({ container, unit }: FoundAgent, machine: Machine): AgentRuntime['exit'] {
  const state = container?.info.State;
  const at = timeOn(machine, state?.FinishedAt, Number(unit?.['ExecMainExitTimestampMonotonic']) / 1000);
  if (state) return { code: state.ExitCode, outOfMemory: state.OOMKilled, at };
  const how = Number(unit?.['ExecMainCode'] ?? 0);
  const code = Number(unit?.['ExecMainStatus']) + (how > 1 ? 128 : 0);
  return how === 0 ? undefined : { code, outOfMemory: unit?.['Result'] === 'oom-kill', at };
}

const awaitsSystemdNotify = ({ unit = {} }: FoundAgent): boolean =>
  unit['Type'] === 'notify' &&
  unit['TimeoutStartUSec'] !== 'infinity' &&
  (unit['SubState'] === 'start' || unit['Result'] === 'timeout');

function startOf(
  { container, unit }: FoundAgent,
  machine: Machine,
  stat: string | undefined,
): number | undefined {
  const sinceBoot = startMs(stat) || Number(unit?.['ExecMainStartTimestampMonotonic']) / 1000;
  return timeOn(machine, container?.info.State.StartedAt, sinceBoot);
}

/** The process also has the variables that a container's entrypoint has set. */
function proxyOf(found: FoundAgent): AgentRuntime['proxy'] {
  const ofAgent = { ...found.env, ...found.process?.env };
  const variables = ['HTTP_PROXY', 'HTTPS_PROXY', 'http_proxy', 'https_proxy'].filter(
    (name) => ofAgent[name],
  );
  // Anything but a name, an address or a network matches nothing, and may be a misplaced login.
  const exempt = (ofAgent['NO_PROXY'] || ofAgent['no_proxy'] || '')
    .split(/[\s,]+/)
    .filter((one) => /^[\w.*:/[\]-]{1,253}$/.test(one));
  return variables.length === 0 ? undefined : { variables, exempt };
}

/** @throws errors of the connection */
export async function readFiles(
  machine: Machine,
  found: FoundAgent,
  { tls }: AgentSettings,
  signal: AbortSignal,
): Promise<AgentFiles> {
  const { pid, container, process, unit, dataDir = '' } = found;
  // The process's own view also shows a mount that is read-only only for it.
  const reach = (path: string): string =>
    path && pid > 0 && machine.isRoot
      ? `/proc/${pid}/root${posix.resolve('/', found.cwd, path)}`
      : ((path && onHost(found, path)) ?? '');
  const files = [...found.files, ...found.unread.map((name) => ({ name, config: {} }))].map(
    ({ name, config }) => ({
      name,
      path: name.startsWith('/') ? onHost(found, name) : undefined,
      keys: Object.keys(config),
    }),
  );
  const watched = [
    ...files.flatMap(({ path }) => (path ? [path, posix.dirname(path)] : [])),
    ...[...configPaths(found.options), tls.caFile, tls.certFile].flatMap(
      (path) => (path && onHost(found, path)) || [],
    ),
  ];
  const httpPort = Number(settingOf(found, 'ports.http') ?? API_PORT);
  const perClient = Number(settingOf(found, 'limits.http_max_conns_per_client') ?? CONNECTIONS_PER_CLIENT);
  const { stdout } = await machine.connection.script(
    SCRIPT,
    [
      String(pid),
      reach(dataDir),
      reach(tls.caFile),
      reach(tls.certFile),
      httpPort.toString(16).toUpperCase().padStart(4, '0'),
      ...new Set(watched),
    ],
    { root: 'if-possible', signal },
  );
  const all = sections(stdout);
  const first = (name: string): string | undefined => all.get(name)?.[0];
  const stat = first('stat')?.split(' ') ?? [];
  const [space] = parseSpace(all.get('space'), 'agent');
  const [count, limit] = [Number(first('open')), Number(first('limit'))];
  const changed = Math.max(0, ...(all.get('changed') ?? []).map(Number));
  const state = stateOf(found, stat[0]);
  return {
    runtime: {
      form: unit ? 'systemd' : found.form,
      unit: unit?.['Id'] ?? process?.unit,
      container: container?.name,
      managed: found.cluster !== undefined,
      state,
      pid: pid || undefined,
      startedAt: startOf(found, machine, first('stat')),
      exit: state === 'stopped' || state === 'restarting' ? exitOf(found, machine) : undefined,
      isAwaited: awaitsSystemdNotify(found) || undefined,
      isDisabled: /^(disabled|masked)/.test(unit?.['UnitFileState'] ?? '') || undefined,
      changedAt: changed > 0 ? changed * 1000 - machine.facts.clockOffsetMs : undefined,
      user: process ? String(process.user.uid) : unit && (unit['User'] || 'root'),
      openFiles: process && count > 0 && limit > 0 ? { count, limit } : undefined,
      apiConnections:
        all.has('connections') && perClient > 0
          ? { count: Number(first('connections')), limit: perClient }
          : undefined,
      containerAddress: container?.address,
      published:
        container && container.info.HostConfig.NetworkMode !== 'host'
          ? Object.keys(container.info.HostConfig.PortBindings ?? {})
          : undefined,
      dataDir: dataDir ? onHost(found, dataDir) : undefined,
      files,
      flags: [...new Set(found.options.map(({ name }) => name))],
      configDir: lastFolder(found),
      temporary: container?.temporary,
      proxy: proxyOf(found),
    },
    ...(all.has('data') && {
      data: {
        nodeId: parseNodeId(decoded(first('id'))),
        keyring: jsonAs(z.array(z.string()), decoded(first('keyring'))) ?? [],
        tokens: jsonAs(z.record(z.string(), z.string()), decoded(first('tokens'))) ?? {},
        raftStores: all.has('stores')
          ? (['boltdb', 'wal'] as const).filter((one) => all.has(one))
          : undefined,
        readOnly: machine.isRoot && all.has('unwritable'),
        free: space?.free,
        freeInodes: space?.freeInodes,
      },
    }),
    ca: all.get('ca')?.join('\n') ?? '',
    certificate: all.get('cert')?.join('\n') ?? '',
  };
}
