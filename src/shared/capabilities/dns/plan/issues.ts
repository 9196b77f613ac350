/** Issues that prevent a host from resolving names through Consul, and the side effects if it does. Pure. */
import { isUbi } from '../../../consul/index.js';
import type { DesiredNode } from '../../../desired/types.js';
import type { DnsFacts, DnsNeed } from '../../../plan/capability-data/dns.js';
import type { ListenerFacts, ReachableFacts } from '../../../plan/facts.js';
import type { IssueCode } from '../../../plan/issue-codes.js';
import type { PlanIssue } from '../../../plan/types.js';
import { type Message, msg } from '../../../text/index.js';
import { dnsChanges, engineFile, factsOf, upstreamOf } from './need.js';

type Block = (code: IssueCode, message: Message, hint: Message) => void;

/** First systemd version whose resolved.conf accepts ports. https://www.freedesktop.org/software/systemd/man/latest/resolved.conf.html */
const RESOLVED_PORTS = 246;

/** Hints on how to make common programs on port 53 release an address. */
const ROOM: Readonly<Record<string, (address: string) => Message>> = {
  dnsmasq: (address) =>
    msg`Set \`bind-interfaces\` and \`except-interface=${address}\` in dnsmasq and restart it, or stop it.`,
  unbound: (address) =>
    msg`List unbound’s addresses with \`interface:\`, excluding that of ${address}, and restart it. Or stop it.`,
  named: (address) =>
    msg`Set \`listen-on\` in named to exclude the address of ${address}, and restart it. Or stop it.`,
  'systemd-resolve': () =>
    msg`Remove DNSStubListenerExtra for this address from resolved.conf, and restart systemd-resolved.`,
};

/** Returns the listener on the address of Consul's DNS; undefined if it is free. */
function holder(node: DesiredNode, facts: ReachableFacts, dns: DnsFacts): ListenerFacts | undefined {
  const { dns: wanted } = node;
  const runs = facts.containers.some(({ running, name }) => running && name === node.container.name);
  return facts.listeners.find(({ port, address, process }) => {
    if (wanted === undefined || port !== wanted.port) return false;
    // Without root the process is unknown; if our agent is running, it is the likely one.
    if (process === 'consul' || (process === undefined && runs)) return false;
    const any = /^(\*|0\.0\.0\.0|::)$/.test(address);
    const own = wanted.at === 'bridge' ? dns.bridge?.address : '127.0.0.1';
    return any || wanted.everywhere || address === own;
  });
}

function portIssue(node: DesiredNode, facts: ReachableFacts, dns: DnsFacts, block: Block): void {
  const found = holder(node, facts, dns);
  if (found === undefined || node.dns === undefined) return;
  const who = found.process ?? msg`another program`;
  const hint =
    ROOM[found.process ?? '']?.(node.dns.bridge) ??
    msg`Configure ${who} not to use that address, or turn dns off in the document.`;
  block(
    'dns-port-taken',
    msg`Consul's DNS needs port ${node.dns.port}, and ${who} uses ${found.address}:${found.port}/${found.protocol}`,
    hint,
  );
}

/** Blocks DNS ports below 1024 with UBI images: their entrypoint does not give Consul the capability to bind them. */
function rightIssue({ dns, container }: DesiredNode, { listeners }: ReachableFacts, block: Block): void {
  const answers = listeners.some(({ port, process }) => port === dns?.port && process === 'consul');
  if (dns === undefined || dns.port >= 1024 || !isUbi(container.image) || answers) return;
  block(
    'dns-ubi',
    msg`Consul's DNS needs port ${dns.port}, but Red Hat (UBI) images do not allow Consul to listen on ports below 1024`,
    msg`Use the same version without ubi in its tag, or turn dns.containers off.`,
  );
}

function engineIssues(facts: ReachableFacts, dns: DnsFacts, block: Block): void {
  const snap = facts.docker?.kind === 'snap';
  if (snap || !facts.systemd) {
    block(
      'dns-engine',
      snap
        ? msg`Docker was installed from snap, which configures and restarts it; daemon.json in /etc has no effect`
        : msg`without systemd, Raftyard cannot restart Docker Engine`,
      msg`Use the distribution’s or Docker’s own package, or turn dns.containers off.`,
    );
    return;
  }
  if (dns.bridge === undefined)
    block(
      'dns-no-bridge',
      msg`Docker has no default bridge with an IPv4 address for containers to reach Consul on`,
      msg`Remove \`"bridge": "none"\` from daemon.json, or turn dns.containers off.`,
    );
  const file = engineFile(dns, facts.workdir.state?.dns);
  const now = factsOf(dns, file);
  if (now.state === 'bad')
    block(
      'dns-engine-file',
      msg`cannot change ${now.path}: ${now.problem ?? msg`it cannot be read`}`,
      msg`Correct the file manually, then plan again; nothing was changed.`,
    );
  // dockerd refuses to start with the same setting in both places.
  if (file === 'daemon-json' && dns.flags.dns.length + dns.flags.search.length > 0)
    block(
      'dns-flags',
      msg`the Docker Engine service sets --dns or --dns-search, and dockerd does not start if daemon.json sets them too`,
      msg`Move these options from the service to daemon.json and restart Docker, then plan again.`,
    );
}

function resolvedIssues(node: DesiredNode, dns: DnsFacts, block: Block): void {
  const { resolved } = dns;
  if (resolved?.active !== true) {
    block(
      'dns-no-resolved',
      msg`systemd-resolved is not running on this host, and it is required to forward a single domain to Consul`,
      msg`Install and start systemd-resolved, or turn dns.hosts off.`,
    );
    return;
  }
  if (!resolved.asked)
    block(
      'dns-resolved-unused',
      msg`programs on this host do not use systemd-resolved: /etc/resolv.conf lists other servers`,
      msg`Link /etc/resolv.conf to /run/systemd/resolve/stub-resolv.conf, or turn dns.hosts off.`,
    );
  if (resolved.global.length > 0)
    block(
      'dns-resolved-global',
      msg`systemd-resolved sends all queries to ${resolved.global}, including those for .consul`,
      msg`Set these servers on the link (netplan, NetworkManager, systemd-networkd) and not in resolved.conf, or turn dns.hosts off.`,
    );
  if (node.dns?.port !== 53 && resolved.version > 0 && resolved.version < RESOLVED_PORTS)
    block(
      'dns-resolved-old',
      msg`systemd ${resolved.version} can query DNS servers on port 53 only, but Consul listens on port ${node.dns?.port ?? 8600}`,
      msg`Turn dns.containers on, which makes Consul listen on port 53, or turn dns.hosts off.`,
    );
}

/** Returns the blockers for a host's `dns` settings. */
export function dnsBlockers(node: DesiredNode, facts: ReachableFacts, adopted: boolean): PlanIssue[] {
  const issues: PlanIssue[] = [];
  const block: Block = (code, message, hint) =>
    issues.push({ severity: 'blocker', code, host: node.host, message, hint });
  const { dns } = facts;
  if (node.dns === undefined) return [];
  if (dns === undefined) {
    // A host without Docker has its own blocker.
    if (facts.docker !== undefined && facts.root !== 'none')
      block('dns-unknown', msg`name resolution on this host was not checked`, msg`Check the hosts again.`);
    return issues;
  }
  if (adopted) {
    block(
      'dns-adopted',
      msg`${node.node} runs in an adopted container, which Raftyard does not change, so its DNS address cannot be set`,
      msg`Turn dns off, or remove the container so that Raftyard creates its own.`,
    );
    return issues;
  }
  if (node.dns.containers) engineIssues(facts, dns, block);
  if (node.dns.hosts) resolvedIssues(node, dns, block);
  portIssue(node, facts, dns, block);
  rightIssue(node, facts, block);
  if (upstreamOf(node.dns.upstream, facts).length === 0)
    block(
      'dns-no-upstream',
      msg`this host has no upstream DNS server for other names: it lists only loopback addresses, or none`,
      msg`Set the servers in dns.upstream.`,
    );
  return issues;
}

/** Returns an issue if the engine is restarted, which affects all containers on the host; empty otherwise. */
export function restartIssue(
  node: DesiredNode,
  facts: ReachableFacts,
  need: DnsNeed | undefined,
): PlanIssue[] {
  if (need?.engine === undefined && need?.engineUndo === undefined) return [];
  return [
    {
      severity: facts.docker?.liveRestore === true ? 'note' : 'confirm',
      code: 'engine-restart',
      host: node.host,
      message: restartText(node, facts),
    },
  ];
}

/** Describes in one sentence how an engine restart affects the host's containers. */
export function restartText(node: DesiredNode, facts: ReachableFacts): Message {
  if (facts.docker?.liveRestore === true)
    return msg`Docker Engine is restarted; live-restore keeps all containers running.`;
  const running = facts.dns?.running ?? [];
  const back = running.filter(({ returns }) => returns).map(({ name }) => name);
  const own = node.container.name;
  const all = [own, ...back];
  const stays = running.filter(({ returns }) => !returns).map(({ name }) => name);
  return stays.length === 0
    ? msg`Docker Engine is restarted, which also restarts ${all}.`
    : msg`Docker Engine is restarted, which also restarts ${all}; the restart policy would leave ${stays} stopped, so Raftyard starts each one again.`;
}

/** Returns the warnings and notes on a host's DNS, whether or not the plan changes it. */
export function dnsNotes(node: DesiredNode, facts: ReachableFacts, need: DnsNeed | undefined): PlanIssue[] {
  const { dns, workdir } = facts;
  const recorded = workdir.state?.dns;
  if (dns === undefined || node.dns === undefined) return [];
  const kept = recorded?.upstream ?? [];
  const moved =
    node.dns.upstream.length === 0 &&
    kept.length > 0 &&
    dns.resolvers.length > 0 &&
    !dns.resolvers.some((server) => kept.includes(server));
  return [
    ...(moved
      ? [
          {
            severity: 'warning' as const,
            code: 'dns-upstream-moved' as const,
            host: node.host,
            message: msg`This host now uses the DNS servers ${dns.resolvers}, while its containers and Consul still use ${kept} for other names`,
            hint: msg`Set the servers in dns.upstream.`,
          },
        ]
      : []),
    ...(dnsChanges(need) && need?.engine !== undefined
      ? [
          {
            severity: 'note' as const,
            code: 'dns-existing' as const,
            host: node.host,
            message: msg`Containers get their DNS settings at startup: running containers use Consul after their next restart.`,
          },
        ]
      : []),
  ];
}
