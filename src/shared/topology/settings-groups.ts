/** The settings that are mappings of simple keys: `dns` and `autopilot`. */
import { type Message, msg } from '../text/message.js';
import { isHostName, isIpAddress, isLoopback, isNotOneHost, isUnspecified } from '../values/index.js';
import { imageReference, type Rule } from './fields.js';
import { type Fields, fields } from './lenient.js';
import { boolean, duration, flag, group, integer, list, string } from './setting-kinds.js';
import { show } from './text.js';

/** Default search domain, as in the tutorial: `web` resolves to `web.service.consul`. */
export const DEFAULT_SEARCH: readonly string[] = ['service.consul'];

/** Maximum number of upstream servers, more than needed: the C library uses only three entries of resolv.conf. */
const MAX_UPSTREAM = 6;

/** Validates a DNS server for all other names, which containers and the agent must be able to reach. */
const upstreamAddress: Rule = (value) => {
  const problem = (code: string, message: Message) => ({ code, message });
  const shown = show(value);
  if (!isIpAddress(value))
    return problem('bad-upstream', msg`"${shown}" is not the IP address of a DNS server`);
  if (isLoopback(value))
    return problem(
      'upstream-loopback',
      msg`"${shown}" is a loopback address: in a container it is the container itself`,
    );
  if (isUnspecified(value) || isNotOneHost(value))
    return problem('upstream-not-single', msg`"${shown}" is not the address of a single server`);
  return undefined;
};

/** Validates a search domain as in resolv.conf: lower-case letters, digits, dashes, dots. */
const searchDomain: Rule = (value) =>
  isHostName(value) && value === value.toLowerCase() && !isIpAddress(value)
    ? undefined
    : { code: 'bad-search', message: msg`"${show(value)}" is not a search domain such as service.consul` };

const hasDns = (document: Fields): boolean => Object.keys(fields(document['dns'])).length > 0;
const dnsHas = (key: string) => (document: Fields) => fields(document['dns'])[key] === true;

export const dnsSetting = group({
  onChange: 'restart',
  section: 'dns',
  description: 'DNS settings that let containers and hosts resolve names such as `web.service.consul`.',
  // The lists have no effect on their own.
  active: ({ containers, hosts, resolver }) => containers || hosts || resolver === true,
  settings: {
    containers: flag({
      onChange: 'restart',
      always: true,
      term: 'dns',
      label: msg`DNS for containers`,
      help: (on) =>
        on === true
          ? msg`Every container on these hosts can resolve services by name, such as web.service.consul. Containers send their queries to port 53 of Docker’s bridge. Docker Engine and its containers are restarted once on each host, one host at a time. Containers that keep running use Consul after their next restart.`
          : msg`Containers use the host’s DNS servers, which cannot resolve .consul names.`,
      description:
        "Let containers resolve Consul's names. When you turn this on, Raftyard restarts Docker Engine on each host.",
    }),
    resolver: flag({
      onChange: 'restart',
      visible: (document) => dnsHas('containers')(document) || dnsHas('resolver')(document),
      label: msg`Resolver in front of the agent`,
      help: (on) =>
        on === true
          ? msg`A CoreDNS container on each host answers the containers. It asks the host’s agent for .consul names, or the servers while that agent is down.`
          : msg`Containers ask both the agent and the host’s DNS servers. Programs in Alpine images then often fail to resolve services.`,
      description:
        "Run a CoreDNS container (the resolver) on each host to answer the containers' queries, so that lookups also work in Alpine images and while the agent restarts. You must also set `dns.containers`. When you change this key, Raftyard restarts Docker Engine on each host.",
    }),
    restartDocker: boolean({
      onChange: 'restart',
      visible: hasDns,
      label: msg`Restart Docker on busy hosts`,
      help: msg`This makes the resolver Docker’s default on every host, and restarts the containers there once. Otherwise, each container on a busy host opts in with its dns option.`,
      description:
        'Allow Raftyard to restart Docker Engine on a host where other containers run. If `false`, containers there opt in to the resolver with `dns:` or `--dns`.',
    }),
    localUpstream: boolean({
      onChange: 'none',
      visible: dnsHas('resolver'),
      label: msg`Ask the host’s local DNS service`,
      help: msg`The resolver asks systemd-resolved or dnsmasq on the host, so that split DNS keeps working. Otherwise, it asks the servers behind that service.`,
      description:
        'Without `dns.upstream`, let the resolver ask a DNS service on loopback, such as systemd-resolved, if the host does.',
    }),
    shortNames: boolean({
      onChange: 'none',
      visible: dnsHas('resolver'),
      placeholder: msg`Yes (default)`,
      label: msg`Answer single names as services`,
      help: msg`The resolver answers web as web.service.consul. It then no longer asks your DNS servers for names without a dot.`,
      description:
        'Let containers look up `web.service.consul` as just `web` through the resolver. This is on unless you set it to `false`.',
    }),
    image: string({
      onChange: 'none',
      rule: imageReference,
      mono: true,
      visible: dnsHas('resolver'),
      placeholder: msg`the official CoreDNS image`,
      label: msg`Image of the resolver`,
      description:
        'Docker image for the resolver, with CoreDNS 1.13 or later. Defaults to the official image.',
    }),
    hosts: flag({
      onChange: 'restart',
      always: true,
      term: 'dns',
      label: msg`DNS for the hosts`,
      help: (on) =>
        on === true
          ? msg`systemd-resolved on every host forwards .consul names to Consul; other names are resolved as before. Requires systemd-resolved.`
          : msg`The hosts themselves cannot resolve .consul.`,
      description: "Let programs on the hosts resolve Consul's names, through systemd-resolved.",
    }),
    upstream: list({
      onChange: 'restart',
      rule: upstreamAddress,
      max: MAX_UPSTREAM,
      default: [],
      always: true,
      visible: hasDns,
      placeholder: msg`each host’s current servers`,
      label: msg`DNS servers for other names`,
      help: msg`IP addresses, one per line. These servers resolve all names outside .consul.`,
      description:
        "IP addresses of the DNS servers that resolve names outside Consul. If the list is empty, each host's own DNS servers are used.",
    }),
    search: list({
      onChange: 'restart',
      rule: searchDomain,
      max: 6,
      default: DEFAULT_SEARCH,
      always: true,
      visible: hasDns,
      label: msg`Search domains`,
      help: msg`With service.consul, a container finds web.service.consul by the short name web.`,
      description: 'DNS search domains that Docker gives to containers.',
    }),
  },
});

/** Shown for an autopilot setting that the document leaves to Consul. */
export const UNCHANGED = msg`Keep Consul’s value`;

/**
 * Beyond these limits, no server counts as healthy or votes within the time that a change waits for it.
 * https://developer.hashicorp.com/consul/api-docs/operator/autopilot#update-configuration
 */
export const autopilotSetting = group({
  onChange: 'none',
  section: 'autopilot',
  description:
    "Settings of Consul's autopilot in every datacenter. If you remove one of these keys, Consul keeps its last value.",
  settings: {
    cleanupDeadServers: boolean({
      onChange: 'none',
      placeholder: UNCHANGED,
      label: msg`Remove dead servers`,
      help: msg`Removes failed servers from Raft.`,
    }),
    lastContactThreshold: duration({
      onChange: 'none',
      min: '200ms',
      max: '1m',
      placeholder: UNCHANGED,
      label: msg`Last contact threshold`,
      help: msg`A server is unhealthy if it has no contact with the leader for longer than this.`,
    }),
    maxTrailingLogs: integer({
      onChange: 'none',
      min: 100,
      max: 1_000_000,
      placeholder: UNCHANGED,
      label: msg`Maximum trailing log entries`,
      help: msg`A server is unhealthy if it trails the leader by more Raft log entries than this.`,
    }),
    serverStabilizationTime: duration({
      onChange: 'none',
      min: '1s',
      max: '30s',
      placeholder: UNCHANGED,
      label: msg`Stabilization time`,
      help: msg`A new server becomes a voter after it has been healthy for this long.`,
    }),
  },
});
