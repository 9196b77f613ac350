/** The state and the figures of each host, as the Overview lists them. Pure. */
import { oncePer } from '../memo.js';
import { visibleIn } from '../reading.js';
import { type Message, msg, namesOr, plural } from '../text/index.js';
import { defined } from '../values/defined.js';
import { isLostHost } from './problems.js';
import type { HostHealth, Survey } from './survey.js';
import type { HostFigures, LiveNode, LiveProblem, LiveProblemCode, LiveState } from './types.js';

function freeDiskKibOf({ disks, vitals }: HostHealth): number | undefined {
  const withData = (visibleIn(disks) ?? []).filter(({ unit, holds }) => unit === 'k' && holds !== 'workdir');
  if (withData.length > 0) return Math.max(0, Math.min(...withData.map(({ free }) => free)));
  // Here, 0 also stands for an answer that could not be parsed.
  return vitals.diskFreeBytes > 0 ? vitals.diskFreeBytes / 1024 : undefined;
}

/** Returns the figures of the hosts that the last survey could read. */
export const figuresIn = oncePer((hosts: Survey['hosts']): readonly HostFigures[] =>
  hosts.flatMap(({ host, health: reading }) => {
    const health = visibleIn(reading);
    return health ? { host, ...health.usage, ...defined({ freeDiskKib: freeDiskKibOf(health) }) } : [];
  }),
);

/**
 * `unreachable`: neither this computer nor the other members reach it. `out-of-sight`: this computer reaches neither it nor a server that
 * could tell, so its containers may still run. `no-ssh`: nothing shows that more than the login fails. `silent-docker`: Docker does not
 * answer, but the agent in it does.
 */
export type HostState = keyof typeof HOST_WORDS;

const hostProblemsIn = oncePer(
  (problems: LiveState['problems']) =>
    new Map(problems.map(({ host, code, severity }) => [`${host} ${code}`, severity])),
);

/** The member list of a datacenter without an answering server is outdated, and proves nothing. */
const membersIn = oncePer(
  (datacenters: LiveState['datacenters']) =>
    new Map<string, LiveNode>(
      datacenters.flatMap(({ nodes, staleSince }) =>
        staleSince === null ? nodes.map((node) => [node.name, node] as const) : [],
      ),
    ),
);

/** Their hosts' Docker answers, which takes no server. */
const inDockerIn = oncePer(
  (datacenters: LiveState['datacenters']) =>
    new Set(
      datacenters.flatMap(({ nodes }) => nodes.flatMap(({ name, container }) => (container ? name : []))),
    ),
);

export function hostStateOf(
  { problems, datacenters }: Pick<LiveState, 'problems' | 'datacenters'>,
  { host, node }: { readonly host: string; readonly node: string },
): HostState {
  const severityOf = (code: LiveProblemCode) => hostProblemsIn(problems).get(`${host} ${code}`);
  const has = (code: LiveProblemCode): boolean => severityOf(code) !== undefined;
  const member = membersIn(datacenters).get(node);
  const { status = 'none' } = member ?? {};
  const isMissed =
    status === 'failed' || status === 'left' || status === 'leaving' || status === 'unreachable';
  if (has('host-unreachable') && member === undefined) return 'out-of-sight';
  if (has('host-unreachable')) return isMissed ? 'unreachable' : 'no-ssh';
  if (has('docker-unavailable'))
    return severityOf('docker-unavailable') === 'error' ? 'no-docker' : 'silent-docker';
  if (inDockerIn(datacenters).has(node) || status === 'alive') return 'up';
  return has('node-muted') ? 'muted' : 'unknown';
}

export function unreachableText(hosts: readonly string[]): Message {
  const names = namesOr(hosts, msg`${hosts.length} hosts`);
  return plural(hosts.length, msg`${names} is unreachable`, msg`${names} are unreachable`);
}

/** The one word and color that the window has for each state of a host. */
export const HOST_WORDS = {
  up: { tone: 'good', text: msg`Up{#host}` },
  unreachable: { tone: 'bad', text: msg`Unreachable` },
  'out-of-sight': { tone: 'bad', text: msg`Unreachable` },
  'no-ssh': { tone: 'warn', text: msg`No SSH` },
  'no-docker': { tone: 'bad', text: msg`Docker is down` },
  'silent-docker': { tone: 'warn', text: msg`Docker is silent` },
  muted: { tone: 'muted', text: msg`Muted` },
  unknown: { tone: 'muted', text: msg`Unknown` },
} as const;

/** Names the hosts that are down, for a title that would otherwise lead with their symptoms. */
export function lostHostsTitle(problems: readonly LiveProblem[]): Message | undefined {
  const hosts = problems.flatMap((one) =>
    isLostHost(one) && one.code === 'host-unreachable' ? (one.host ?? []) : [],
  );
  return hosts.length === 0 ? undefined : unreachableText(hosts);
}
