/** The parts of an agent's container that come from its host's `runtime`. */
import { digestOf } from '../digest.js';
import { type HostRuntime, parseMount } from '../topology/runtime.js';
import { defined } from '../values/defined.js';
import { KEEP_USER } from './discovered.js';
import type { DesiredContainer } from './types.js';

/** Digest of the host's `runtime`, on containers that have one. */
export const RUNTIME_LABEL = 'raftyard.runtime';

type Parts = Pick<DesiredContainer, 'env' | 'mounts' | 'dockerUser' | 'runtime'>;

export function withRuntime<T extends Parts>(container: T, runtime: HostRuntime = {}): T & Parts {
  if (Object.keys(runtime).length === 0) return container;
  const { env = {}, mounts = [], user } = runtime;
  const variables = Object.entries(env).map(([name, value]) => `${name}=${value}`);
  return {
    ...container,
    env: [...new Set([...container.env, ...variables.sort(), ...(user ? [KEEP_USER] : [])])],
    mounts: [
      ...container.mounts,
      ...mounts.map((mount) => ({ type: 'bind', ...parseMount(mount), readOnly: true, shared: true })),
    ],
    ...defined({ dockerUser: container.dockerUser && user && String(user.uid) }),
    runtime,
  };
}

export const runtimeLabel = ({ runtime }: Parts): Readonly<Record<string, string>> =>
  runtime === undefined ? {} : { [RUNTIME_LABEL]: digestOf(runtime) };

/** Returns `uid:gid` of the user who must own the agent's data; undefined for the image's own. */
export const ownerOf = ({ runtime }: Parts): string | undefined =>
  runtime?.user && `${runtime.user.uid}:${runtime.user.gid}`;

/** Returns the container's options that take lists, with their names in `docker run`, Compose and the Engine API. */
export function runtimeLists({ runtime = {}, dockerUser }: Parts) {
  const { user, mounts = [], extraHosts = [], dns = [], dnsSearch = [], dnsOptions = [] } = runtime;
  // With Docker checks, the primary group is that of Docker's socket.
  const groups = [...(user && dockerUser !== undefined ? [user.gid] : []), ...(user?.groups ?? [])];
  // SELinux lets a confined container read only relabeled files, and the host's own programs depend on the present labels.
  const security = mounts.length === 0 ? [] : ['label=disable'];
  return [
    { flag: '--group-add', compose: 'group_add', api: 'GroupAdd', values: groups.map(String) },
    { flag: '--security-opt', compose: 'security_opt', api: 'SecurityOpt', values: security },
    { flag: '--add-host', compose: 'extra_hosts', api: 'ExtraHosts', values: extraHosts },
    { flag: '--dns', compose: 'dns', api: 'Dns', values: dns },
    { flag: '--dns-search', compose: 'dns_search', api: 'DnsSearch', values: dnsSearch },
    { flag: '--dns-option', compose: 'dns_opt', api: 'DnsOptions', values: dnsOptions },
  ].filter(({ values }) => values.length > 0);
}

/** Returns options of `docker run` with their values. The limit of open files is not among them: it depends on the engine. */
export function runtimeArguments(container: Parts): string[][] {
  const owner = ownerOf(container);
  return [
    ...(owner === undefined || container.dockerUser !== undefined ? [] : [['--user', owner]]),
    ...runtimeLists(container).flatMap(({ flag, values }) => values.map((value) => [flag, value])),
  ];
}
