/** Explains a name for which the catalog has no instance. */
import { asNode, type Message, msg } from '../../text/index.js';
import type { HostSetup, Target } from './evidence.js';
import { type Network, type Problem, problemAt } from './network.js';

type Instead = NonNullable<Target['instead']>;

/** Returns the part of a name before its service. */
export const tagIn = (name: string, service = ''): string | undefined =>
  name.slice(0, Math.max(0, name.lastIndexOf(`${service.toLowerCase()}.`) - 1)) || undefined;

function wordsFor({ name: asked, service = '' }: Target, instead: Instead): readonly [Message, Message] {
  const { name, nodes, tags } = instead;
  const tag = tagIn(asked, service) ?? '';
  switch (instead.kind) {
    case 'dotted':
      return [
        msg`the service ${name} on ${asNode(nodes)} has a dot in its name, so DNS looks for a service ${service} with the tag ${tag}`,
        msg`Register the service under a name of letters, digits and hyphens, and use that name.`,
      ];
    case 'tag':
      return [
        tags.length === 0
          ? msg`${name} is registered on ${asNode(nodes)}, but no instance has the tag ${tag}`
          : msg`${name} is registered on ${asNode(nodes)}, but no instance has the tag ${tag}, only ${tags}`,
        msg`Give an instance that tag, or correct the name that the application uses.`,
      ];
    case 'similar':
      return [
        msg`no service ${service} is registered, but ${name} is, on ${asNode(nodes)}`,
        msg`Correct the name in the application or in the registration. If ${name} is another service, start and register ${service}.`,
      ];
    case 'absent':
      return [
        msg`no service ${name} is registered in that datacenter`,
        msg`Start and register the service, or correct its name. For a service in another datacenter, add that datacenter to the name.`,
      ];
    case 'datacenter':
      return [
        msg`the servers know no datacenter ${name}`,
        msg`Correct the datacenter in the name, or join its servers over the WAN.`,
      ];
  }
}

export function unansweredName(net: Network, from: HostSetup, target: Target): Problem {
  const { name, instead } = target;
  // ACLs may hide instances from this computer's token too.
  const likely = instead?.kind !== 'dotted' && net.evidence.agents.some(({ hasAcls }) => hasAcls);
  if (instead === undefined)
    return problemAt(
      from,
      'name-unanswered',
      msg`no registered instance matches the service, tag and datacenter of ${name}`,
      { likely },
    );
  const [message, next] = wordsFor(target, instead);
  const home = net.hosts.find((host) => net.agentsOn(host).some(({ node }) => node === instead.nodes[0]));
  return problemAt((instead.kind !== 'similar' && home) || from, 'name-unanswered', message, {
    next,
    likely,
  });
}
