/**
 * The resolver: a CoreDNS container on every host, which containers ask instead of the agent.
 *
 * If no agent answers and there is no last answer, it returns SERVFAIL, because NXDOMAIN would tell an application that the service does not
 * exist.
 *
 * It reloads its settings without a restart. If its container must be replaced, the new one starts before the old one stops, so that lookups
 * keep working.
 */

import { AGENT_DNS_PORT } from '../../../consul/ports.js';
import { COMPANION_HOST_CONFIG } from '../../../desired/companion.js';
import { CONFIG_LABEL } from '../../../desired/labels.js';
import type { CompanionContainer, UpstreamSource } from '../../../desired/types.js';
import { digestOf } from '../../../digest.js';
import { endpoint, isIpAddress, isLoopback, parseImage, runReference } from '../../../values/index.js';
import { ZONE_FILE, ZONE_RELOAD_MS } from '../../registrar/labels/last-answers.js';
import { INNER_ADDRESS } from '../document/inner-address.js';
import { snippet, snippetOf } from './image-options.js';
import { LAST_ANSWER_ADDRESSES } from './last-answers.js';

/** Label whose value is the cluster's ID. The `raftyard.cluster` label would make the resolver look like an agent. */
export const RESOLVER_LABEL = 'raftyard.resolver';

/**
 * Where systemd-resolved asks a resolver that may forward to it. A global server gets every name, whatever its routing domain is, so this port
 * forwards nothing upstream. Docker does not pass a loopback address on to containers.
 */
export const HOST_ENDPOINT = { address: INNER_ADDRESS, port: 8653 } as const;

/** Ends a forwarding loop that a later change of the host's own DNS service creates. */
const LOOP_LIMIT = 'max_concurrent 1000';

export const DNSMASQ_FILES = '/etc/dnsmasq.conf /etc/dnsmasq.d /etc/NetworkManager/dnsmasq.d';

/** Prints the servers to which dnsmasq forwards every name, as `server=ADDRESS`. */
export const DNSMASQ_SERVERS = `grep -rhs '^server=[0-9]' ${DNSMASQ_FILES}`;

/** A name that the resolver answers by itself. It tests only the resolver, whose restart would not help while Consul or an upstream server is down. */
export const RESOLVER_OWN_NAME = 'resolver.raftyard.internal';

export const LOCAL_AGENT = `127.0.0.1:${AGENT_DNS_PORT}`;

/**
 * How a list of agents begins, and what the watchdog writes over that while the host's server stays behind the leader. A full disk has no
 * room for a new file, so both have the same length.
 */
export const AGENT_LIST = {
  withLocal: `forward . ${LOCAL_AGENT} `,
  withoutLocal: `forward . ${' '.repeat(LOCAL_AGENT.length)} `,
} as const;

/** Returns the name of a cluster's resolver container, which is the same on every host. */
export const resolverName = (clusterId: string): string => `raftyard-resolver-${clusterId.slice(0, 8)}`;

/** Returns the paths of a resolver's files. They are outside the working directory, because the resolver can outlive the cluster. */
export function resolverPaths(clusterId: string) {
  const root = `/etc/${resolverName(clusterId)}`;
  return {
    root,
    corefile: `${root}/Corefile`,
    /** Records which image from an archive was verified against the pinned digest. */
    proven: `${root}/image`,
    /** The only folder here that the registrar can write to. */
    lastAnswers: `${root}/last-answers`,
    zone: `${root}/last-answers/${ZONE_FILE}`,
  };
}

/**
 * A new key is also a field of `DesiredResolver`, which index.ts fills, and a setting under `dns` in settings-groups.ts, with
 * `visible: dnsHas('resolver')` and a row in `REQUIRES` of setting-effects.test.ts. `checkResolver` must name it, and the main process's
 * dns/lookup.ts must know it if it changes which names resolve. Without the key, the Corefile must stay the same.
 */
export interface CorefileSettings {
  /** The address of Docker's bridge; undefined while an agent still listens there. */
  readonly bridge: string | undefined;
  /** The addresses that the bridge had before it moved. Docker or a container may still ask there. */
  readonly formerBridges?: readonly string[];
  /** The addresses of the servers that answer when the host's own agent does not. */
  readonly servers: readonly string[];
  /** The DNS servers for names outside `.consul`. */
  readonly upstream: readonly string[];
  /** Whether a single label is answered as a service. */
  readonly shortNames: boolean;
  /** Whether it listens on {@link HOST_ENDPOINT}. */
  readonly hostPort?: boolean | undefined;
  /** An exported script replaces the placeholder. */
  readonly source?: UpstreamSource | '@source@';
  readonly withoutTimeouts?: boolean | undefined;
  /** The folder of the zone file with last answers; absent if it gives none. */
  readonly lastAnswers?: string | undefined;
}

const block = (head: string, lines: readonly string[]): string[] => [
  `${head} {`,
  ...lines.map((line) => `  ${line}`),
  '}',
];

/** Asks the targets in order, and skips one that has stopped answering until it answers again. */
const forward = (targets: readonly string[], more: readonly string[] = []): string[] =>
  block(`forward . ${targets.join(' ')}`, ['policy sequential', 'max_fails 1', ...more]);

/**
 * An agent that has just started answers with SERVFAIL until it has joined, and a server with NXDOMAIN until it has applied its log. The
 * next agent is then asked.
 */
const AGENT_FAILOVER = snippet('failover', 'failover', 'SERVFAIL NXDOMAIN');
const UPSTREAM_FAILOVER = snippet('upstream-failover', 'failover', 'SERVFAIL REFUSED');
/** It allows for a slow server, and leaves time for the next one before Docker gives up after 4 seconds, and the C libraries after 5. */
const UPSTREAM_TIMEOUT = snippet('upstream-timeout', 'read_timeout', '3s');
/** The first pass has to outlast two attempts of the second. */
const PASS_TIMEOUT = snippet('pass-timeout', 'read_timeout', '7s');
const SNIPPETS = [AGENT_FAILOVER, UPSTREAM_FAILOVER, UPSTREAM_TIMEOUT, PASS_TIMEOUT];

/** It precedes the list of agents, which is thus asked as usual for every name without a last answer. */
const KNOWN_NAMES_FIRST = snippetOf(
  'last-answers',
  'read_timeout',
  block(`forward . ${LAST_ANSWER_ADDRESSES.known}:53`, [
    'max_fails 0',
    'read_timeout 4s',
    'next NXDOMAIN SERVFAIL REFUSED',
  ]),
);

/** With their scheme, the watchdog does not take them for servers. */
const ZONE_TARGET = `dns://${LAST_ANSWER_ADDRESSES.zone}:53`;
const AGENTS_TARGET = `dns://${LAST_ANSWER_ADDRESSES.agents}:53`;

/**
 * Returns the blocks that answer a name with a last answer. All agents together get 3 seconds, because Docker gives up after 4.
 *
 *   resolver ─▶ known ─▶ zone: does it have the name?
 *                 │        no:  back to the resolver, which asks the agents and returns their response code
 *                 └──────▶ yes: the agents, each with its usual timeout, and then the zone
 */
function lastAnswerBlocks(folder: string, toAgents: readonly string[]): string[] {
  const known = snippetOf('known-names', 'read_timeout', [
    ...block(`forward . ${ZONE_TARGET}`, ['max_fails 0', 'next NOERROR']),
    ...block(`forward . ${AGENTS_TARGET} ${ZONE_TARGET}`, [
      'policy sequential',
      'max_fails 0',
      'failover SERVFAIL NXDOMAIN',
      'read_timeout 3s',
    ]),
  ]);
  // Unlike `file`, `auto` starts without a valid file, and forgets a zone whose file is gone.
  const zone = block('auto', [`directory ${folder}`, `reload ${ZONE_RELOAD_MS}ms`]);
  return [
    ...known.definition,
    ...block('consul:53', [`bind ${LAST_ANSWER_ADDRESSES.known}`, known.use]),
    ...block('consul:53', [`bind ${LAST_ANSWER_ADDRESSES.agents}`, ...toAgents]),
    ...block('consul:53', [`bind ${LAST_ANSWER_ADDRESSES.zone}`, 'loadbalance', ...zone]),
  ];
}

/** Precedes the upstream servers. The watchdog reads their source here, so that an apply changes both in one write. */
export const SOURCE_COMMENT = '# upstream: ';

const FORMER_COMMENT = '# former address: ';

/** CoreDNS refuses a longer list. */
export const MAX_UPSTREAM = 15;

const AS_SERVICE = '{1}.service.consul.';

/**
 * Returns the resolver's configuration. It has no cache, so a client never gets an old answer while Consul has one. Outside its snippets, it uses only
 * what CoreDNS 1.8 has, which practice hosts without a registry run.
 *
 * Short names are rewritten here, because a search domain would not do. On user-defined networks, Docker sets `ndots:0`, which makes musl
 * ignore search domains. With `ndots:1`, a Consul service would hide a Compose container of the same name.
 */
export function corefile({
  bridge,
  formerBridges = [],
  servers,
  upstream,
  shortNames,
  hostPort,
  source = 'fixed',
  withoutTimeouts,
  lastAnswers,
}: CorefileSettings): string {
  const zone = (name: string, addresses: readonly string[], lines: readonly string[], port = 53): string[] =>
    block(`${name}:${port}`, [
      `bind ${addresses.join(' ')}`,
      ...block('errors', ['consolidate 1m ".*"']),
      ...lines,
    ]);
  const outer = bridge === undefined ? [] : [bridge];
  const all = [INNER_ADDRESS, ...outer];
  const agents = [LOCAL_AGENT, ...servers.map((server) => endpoint(server, AGENT_DNS_PORT))];
  const onlyAgents = forward(agents, [AGENT_FAILOVER.use]);
  const toAgents = [...(lastAnswers ? [KNOWN_NAMES_FIRST.use] : []), ...onlyAgents];
  const asService = block('rewrite stop', [
    String.raw`name regex ^([^.]+)\.$ ${AS_SERVICE}`,
    String.raw`answer name ^([^.]+)\.service\.consul\.$ {1}.`,
  ]);
  // A block has one `forward`, so the rewritten name takes a second pass. Otherwise it would be sent upstream.
  const secondPass = block(`forward . ${INNER_ADDRESS}`, [
    'max_fails 0',
    ...(withoutTimeouts ? [] : [PASS_TIMEOUT.use]),
  ]);
  const toUpstream = forward(upstream, [
    LOOP_LIMIT,
    UPSTREAM_FAILOVER.use,
    ...(withoutTimeouts ? [] : [UPSTREAM_TIMEOUT.use]),
  ]);
  const rewrites = shortNames && bridge !== undefined;
  const { address, port } = HOST_ENDPOINT;
  const forHost = [
    ...zone('consul', [address], toAgents, port),
    // systemd-resolved prefers any positive answer to this one. An error could replace another server's NXDOMAIN.
    ...zone('.', [address], block('template ANY ANY', ['rcode NXDOMAIN']), port),
  ];
  return [
    '# The DNS server for the containers on this host. Written by Raftyard.',
    ...formerBridges.map((former) => FORMER_COMMENT + former),
    ...SNIPPETS.flatMap(({ definition }) => definition),
    ...(lastAnswers ? KNOWN_NAMES_FIRST.definition : []),
    // The single label `consul` belongs to this zone.
    ...zone('consul', all, [...(shortNames ? asService : []), ...toAgents]),
    ...zone(
      RESOLVER_OWN_NAME,
      all,
      block('hosts /dev/null', [`${bridge ?? INNER_ADDRESS} ${RESOLVER_OWN_NAME}`]),
    ),
    ...zone('.', rewrites ? [INNER_ADDRESS] : all, [SOURCE_COMMENT + source, ...toUpstream]),
    ...(rewrites ? zone('.', outer, [...asService, ...secondPass]) : []),
    ...(hostPort ? forHost : []),
    // Last, because the watchdog reads the servers in the first list of agents.
    ...(lastAnswers ? lastAnswerBlocks(lastAnswers, onlyAgents) : []),
    '',
  ].join('\n');
}

/** Returns the upstream servers of a Corefile: the first targets that are not agents. */
export const upstreamIn = (text: string): readonly string[] | undefined =>
  [...text.matchAll(/^ +forward \. (.*) \{$/gm)]
    .map(([, targets = '']) => targets.split(' '))
    .find((targets) => targets.every(isIpAddress));

/** Returns the address at which containers ask a Corefile's resolver; undefined during a handover. */
export const bridgeIn = (text: string): string | undefined =>
  text
    .split('\n')
    .map((line) => line.trim().split(' '))
    .find(
      ([first = '', name]) => name === RESOLVER_OWN_NAME && isIpAddress(first) && !isLoopback(first),
    )?.[0];

export const formerBridgesIn = (text: string): string[] =>
  text
    .split('\n')
    .flatMap((line) => (line.startsWith(FORMER_COMMENT) ? line.slice(FORMER_COMMENT.length) : []))
    .filter(isIpAddress);

/** Returns the source of a Corefile's upstream servers; undefined for that of an earlier release. */
export const sourceIn = (text: string): UpstreamSource | undefined =>
  (['fixed', 'host', 'stub'] as const).find((source) => text.includes(SOURCE_COMMENT + source));

/** Returns whether a Corefile answers a single label as a service. */
export const hasShortNames = (text: string): boolean => text.includes(AS_SERVICE);

/** Returns a Corefile in which the host's own agent is asked before the servers, or after them. */
export const withLocalAgent = (text: string, position: 'first' | 'last'): string =>
  text.replace(/^( +forward \. )(.*127\.0\.0\.1:8600.*)( \{)$/gm, (_, start, targets: string, end) => {
    const servers = targets.split(' ').filter((target) => target !== LOCAL_AGENT);
    const ordered = position === 'first' ? [LOCAL_AGENT, ...servers] : [...servers, LOCAL_AGENT];
    return `${start}${ordered.join(' ')}${end}`;
  });

/** Returns a Corefile as the watchdog leaves it when it has taken the host's server out. */
export const withoutLocalAgent = (text: string): string =>
  text.replaceAll(AGENT_LIST.withLocal, AGENT_LIST.withoutLocal);

export const lacksLocalAgent = (text: string): boolean => text.includes(AGENT_LIST.withoutLocal);

/**
 * Returns the resolver's container. Its configuration label does not depend on the Corefile, which a running resolver can reload.
 * @param image as in the document
 */
export function resolverContainer(clusterId: string, image: string): CompanionContainer {
  const paths = resolverPaths(clusterId);
  const made = {
    image: runReference(image),
    command: ['-conf', paths.corefile],
    binds: [`${paths.root}:${paths.root}:ro`],
    capAdd: ['NET_BIND_SERVICE'],
  };
  const digest = parseImage(image).digest ?? '';
  return {
    name: resolverName(clusterId),
    ...made,
    labels: {
      [RESOLVER_LABEL]: clusterId,
      [CONFIG_LABEL]: digestOf({ ...made, digest, host: COMPANION_HOST_CONFIG }),
    },
  };
}
