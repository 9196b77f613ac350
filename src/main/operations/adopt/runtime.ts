/** Reads what only a running agent knows: where it listens, and the checks that applications registered. */

import { posix } from 'node:path';
import { z } from 'zod';
import { RaftyardError } from '../../../shared/errors.js';
import { msg } from '../../../shared/text/index.js';
import { type Listen, PROTOCOLS, type Protocol, portOf } from '../../../shared/topology/listen.js';
import { endpoint, isUnspecified, reaches } from '../../../shared/values/index.js';
import type { ConsulApi } from '../../consul/client.js';
import type { HostConnection } from '../../host/types.js';
import type { RunningAgent } from '../../probes/agent/discovery.js';
import { valuesOf } from '../../probes/agent/options.js';
import { type EffectiveSettings, effectiveSettings } from './handover/effective-settings.js';

const addresses = z.array(z.string()).nullable();
const debugConfig = z.object({
  ServerMode: z.boolean(),
  HTTPAddrs: addresses,
  HTTPSAddrs: addresses,
  DNSAddrs: addresses,
  GRPCAddrs: addresses.optional(),
  GRPCTLSAddrs: addresses.optional(),
  BindAddr: z.string(),
  LeaveOnTerm: z.boolean().optional(),
  SerfPortWAN: z.number().optional(),
});

export interface Runtime {
  /** As the agent sees them, so inside its container. */
  readonly listen: Listen;
  readonly sockets: readonly string[];
  readonly leaves: boolean;
  readonly wanPort: number;
  readonly settings: EffectiveSettings;
}

/** @throws RaftyardError consul-api, and connection errors */
export async function readRuntime(api: ConsulApi): Promise<Runtime> {
  const whole = await api.debugConfig();
  const { data: config, error } = debugConfig.safeParse(whole);
  if (config === undefined)
    throw new RaftyardError(
      'consul-api',
      msg`cannot read ${'DebugConfig'} from the agent: ${error.issues[0]?.path.join('.') ?? ''}`,
    );
  // What a new agent would open by itself, and does not need.
  const unasked = ['dns', ...(config.ServerMode && config.GRPCTLSAddrs !== undefined ? ['grpcTls'] : [])];
  const urls: Record<Protocol, readonly string[]> = {
    http: config.HTTPAddrs ?? [],
    https: config.HTTPSAddrs ?? [],
    dns: config.DNSAddrs ?? [],
    grpc: config.GRPCAddrs ?? [],
    grpcTls: config.GRPCTLSAddrs ?? [],
  };
  return {
    listen: {
      ...(isUnspecified(config.BindAddr) ? {} : { bind: config.BindAddr }),
      ...Object.fromEntries(
        PROTOCOLS.flatMap((protocol) => {
          const places = urls[protocol].flatMap((url) => /^tcp:\/\/(.+)/.exec(url)?.[1] ?? []);
          return places.length > 0 || unasked.includes(protocol) ? [[protocol, places]] : [];
        }),
      ),
    },
    sockets: Object.values(urls).flatMap((some) => some.filter((url) => url.startsWith('unix:'))),
    leaves: config.LeaveOnTerm !== false,
    wanPort: config.SerfPortWAN ?? 8302,
    settings: effectiveSettings(whole),
  };
}

const COMMAND_CHECKS = `grep -hs '"ScriptArgs":\\["' -- "$1"/checks/* | sed 's/"CheckID":"/\\n@/' | sed -n 's/^@\\([^"]*\\).*/\\1/p' | sort`;

/** Returns the IDs of the checks with a command that were registered through the API, which does not report the type of every check. */
export async function registeredCommands(connection: HostConnection, dataDir: string): Promise<string[]> {
  const { stdout } = await connection.script(COMMAND_CHECKS, [dataDir], { root: true });
  return stdout.split('\n').filter((id) => id !== '');
}

/** Arguments: a process, and paths as it sees them. The start time is rounded down twice, hence the two seconds. */
const CHANGED_SINCE_START = `pid=$1; shift
ticks=$(sed 's/.*) //' "/proc/$pid/stat" | cut -d ' ' -f 20)
start=$(($(sed -n 's/^btime //p' /proc/stat) + ticks / 100 + 2))
for path; do [ "$(stat -Lc %Z -- "/proc/$pid/root$path")" -gt "$start" ] && printf '%s\\n' "$path"; done`;

/**
 * Returns the files and directories that the agent may have reloaded without reporting it: before 1.15, `DebugConfig` stays as it was at
 * the start. What cannot be examined is not returned, so that its settings are still compared.
 */
export async function changedFiles(
  connection: HostConnection,
  { pid, files, options, cwd }: RunningAgent,
  version: string,
): Promise<string[]> {
  if (reaches(version, '1.15.0') === true) return [];
  const paths = [
    ...files.flatMap(({ name }) => (name.startsWith('/') ? name : [])),
    ...valuesOf(options, 'config-dir').map((path) => posix.resolve(cwd, path)),
  ];
  const { stdout } = await connection.script(CHANGED_SINCE_START, [String(pid), ...paths], { root: true });
  return stdout.split('\n').filter((path) => path !== '');
}

type Published = Readonly<
  Record<string, readonly { readonly HostIp: string; readonly HostPort: string }[] | null>
>;

/**
 * Returns where the host publishes the listeners of a container with its own network.
 * @returns also the places that are `lost`, because Consul has one port for each protocol
 */
export function publishedListeners(inner: Listen, ports: Published): { listen: Listen; lost: string[] } {
  const lost: string[] = [];
  const entries = PROTOCOLS.flatMap((protocol) => {
    const port = portOf(inner[protocol]?.[0] ?? '');
    const all = [...(ports[`${port}/udp`] ?? []), ...(ports[`${port}/tcp`] ?? [])].map(
      ({ HostIp, HostPort }) =>
        endpoint(HostIp === '' || isUnspecified(HostIp) ? '0.0.0.0' : HostIp, Number(HostPort)),
    );
    if (inner[protocol]?.length === 0) return [[protocol, []]];
    const [first] = all;
    // What was not published must not become reachable.
    if (first === undefined)
      return Number.isNaN(port) || protocol === 'http' ? [] : [[protocol, [endpoint('127.0.0.1', port)]]];
    const places = [...new Set(all)];
    lost.push(...places.filter((place) => portOf(place) !== portOf(first)));
    return [[protocol, places.filter((place) => portOf(place) === portOf(first))]];
  });
  return { listen: Object.fromEntries(entries), lost };
}
