/** What a plan says about the effects of DNS on the user's containers. Pure. */
import { isUbi } from '../../../consul/index.js';
import type { DesiredNode } from '../../../desired/types.js';
import { groupBy } from '../../../group-by.js';
import type { DnsNeed } from '../../../plan/capability-data/dns.js';
import { type Draft, nodeWorkOf } from '../../../plan/draft.js';
import type { ReachableFacts } from '../../../plan/facts.js';
import type { NodeWork } from '../../../plan/host/work.js';
import type { PlanIssue } from '../../../plan/types.js';
import { commandLine } from '../../../shell/quote.js';
import { type Message, msg, nameList, offering } from '../../../text/index.js';
import { endpoint, isLoopback } from '../../../values/index.js';
import { CONSUL_NAME } from './resolver-steps.js';
import { upstreamOf } from './upstream.js';

export const publishElsewhere = ({ advertise }: DesiredNode): Message =>
  msg`Publish the port on the host’s own address only: \`-p ${endpoint(advertise, 53)}:53 -p ${endpoint(advertise, 53)}:53/udp\`.`;

/** Returns the warnings about the names that containers can no longer resolve after the plan. */
function endingNames(
  { host, dns: wanted }: DesiredNode,
  { dns }: ReachableFacts,
  need: DnsNeed,
): PlanIssue[] {
  const { engine, withoutRestart } = need;
  const domains =
    engine?.now.search.filter((one) => !engine.search.includes(one) && !dns?.search.includes(one)) ?? [];
  const messages: Message[] = [];
  if (dns?.surroundings?.shortNames && wanted?.resolver?.shortNames === false)
    messages.push(msg`The resolver stops answering names without a dot, such as web, as Consul services`);
  if (domains.length > 0)
    messages.push(
      withoutRestart
        ? msg`Containers lose these search domains when Docker next restarts, for example at a reboot: ${domains}`
        : msg`Containers lose these search domains: ${domains}`,
    );
  const hint = offering(
    msg`Change the applications to full names first, such as web.service.consul. To keep short names, set dns.shortNames and dns.search.`,
    'dns-short-names',
  );
  return messages.map((message) => ({ severity: 'confirm', code: 'dns-names-end', host, message, hint }));
}

/** Returns the issues about containers that lose names, their DNS server or their port. */
export function containerIssues(
  node: DesiredNode,
  facts: ReachableFacts,
  need: DnsNeed | undefined,
): PlanIssue[] {
  if (need === undefined || facts.dns === undefined || node.dns === undefined) return [];
  const { host } = node;
  const { surroundings: { cutOff = [], onDnsPort = [] } = {}, resolvers, running } = facts.dns;
  const issues = endingNames(node, facts, need);
  if (
    node.dns.resolver !== undefined &&
    need.engine !== undefined &&
    need.engine.now.dns.join() !== need.engine.dns.join() &&
    cutOff.length > 0
  ) {
    const [server = 'ADDRESS'] = [...upstreamOf(node.dns, facts), ...resolvers].filter(
      (one) => !isLoopback(one),
    );
    issues.push({
      severity: 'confirm',
      code: 'dns-cut-off',
      scope: cutOff,
      host,
      message: msg`These containers cannot reach the resolver from their macvlan or ipvlan network, and will resolve no names: ${nameList(cutOff)}`,
      hint: msg`First give each one a DNS server of its own: \`dns: ${server}\` in Compose, or \`--dns ${server}\`.`,
    });
  }
  const stopped = onDnsPort.filter((name) => !running.some((one) => one.name === name));
  if (need.resolver?.cause === 'missing' && stopped.length > 0)
    issues.push({
      severity: 'confirm',
      code: 'dns-port-wanted',
      scope: stopped,
      host,
      message: msg`These stopped containers publish port 53, and cannot start once the resolver listens there: ${nameList(stopped)}`,
      hint: publishElsewhere(node),
    });
  return issues;
}

/** Returns a command that resolves a service with an image that the host has. */
function exampleOn({ container: { image } }: DesiredNode, address: string): string {
  const [program, option] = isUbi(image) ? ['getent', 'hosts'] : ['nslookup', '-type=a'];
  return commandLine([
    'docker',
    'run',
    '--rm',
    '--dns',
    address,
    '--entrypoint',
    program,
    image,
    option,
    CONSUL_NAME,
  ]);
}

function optInNote(address: string, works: readonly NodeWork[], all: readonly NodeWork[]): PlanIssue[] {
  const node = works[0]?.node;
  if (node?.dns === undefined) return [];
  const hosts = nameList(works.map(({ facts }) => facts.host));
  const hints = [
    msg`To resolve services there, a container needs \`dns: ${address}\` in Compose, or --dns, as in \`${exampleOn(node, address)}\`.`,
  ];
  if (node.dns.containers)
    hints.push(
      offering(
        msg`With dns.restartDocker: true, every container resolves them, after one restart of Docker and its containers.`,
        'dns-restart',
      ),
    );
  if (node.dns.hosts) hints.push(msg`Because of dns.hosts, only containers on the default bridge need this.`);
  else if (works.some(usesResolved))
    hints.push(
      all.every(usesResolved)
        ? offering(
            msg`With dns.hosts: true, all containers except those on the default bridge resolve them through systemd-resolved, without a restart.`,
            'dns-hosts-on',
          )
        : msg`If every host used systemd-resolved, dns.hosts: true would serve all containers except those on the default bridge, without a restart.`,
    );
  return [
    {
      severity: 'note',
      code: 'dns-opt-in',
      message: node.dns.containers
        ? msg`Docker is already in use on ${hosts}, so it keeps its DNS settings and is not restarted`
        : msg`Docker on ${hosts} does not give the resolver to containers by default`,
      hint: hints.reduce((first, next) => msg`${first} ${next}`),
    },
  ];
}

const usesResolved = ({ facts }: NodeWork): boolean =>
  facts.dns?.resolved?.active === true && facts.dns.resolved.asked;

/** Returns one note for each bridge address of the hosts on which containers have to opt in from now on. */
export function optInNotes(draft: Draft): PlanIssue[] {
  const all = nodeWorkOf(draft);
  const starting = all.filter(({ names, facts, need: agent }) => {
    const { optIn, resolver, engineUndo, record } = names?.need ?? {};
    const isRecorded = record?.optIn === facts.workdir.state?.dns?.optIn;
    return (
      optIn && (agent === 'run' || resolver?.cause === 'missing' || engineUndo !== undefined || !isRecorded)
    );
  });
  return [...groupBy(starting, ({ facts }) => facts.dns?.bridge?.address ?? '')].flatMap(([address, works]) =>
    optInNote(address, works, all),
  );
}
