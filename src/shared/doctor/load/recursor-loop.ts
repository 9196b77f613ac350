/** Finds recursors that lead back to their agent. The settings show that even while nobody asks for an outside name. */
import { msg } from '../../text/index.js';
import { addressOf, isLoopback, isUnspecified, parseEndpoint, sameAddress } from '../../values/index.js';
import { DNS_PORT, Network } from '../paths/network.js';
import { type Agent, type Case, type Cause, placeOfAgent, quoted, saw } from '../rules/case.js';

/** Returns the agent that receives what another sends to a recursor. Without its host, only its own listeners are known. */
function receiverOf(c: Case, net: Network | undefined, sender: Agent, recursor: string): Agent | undefined {
  const to = { address: addressOf(recursor), port: Number(parseEndpoint(recursor)?.port || DNS_PORT) };
  const own = net?.evidence.agents.find(({ node }) => node === sender.node);
  const host = net?.hosts.find(({ name }) => name === own?.host);
  if (net !== undefined && host !== undefined) {
    const from = { host, space: own?.space };
    const redirect = net.redirect(from, to);
    const server = net.server(redirect ?? from, redirect?.to ?? to);
    const receiver = server?.agent && c.agents.find(({ node }) => node === server.agent?.node);
    // Another program may have the same port on another address.
    return receiver && (redirect || server?.space || listensOn(receiver, to.address)) ? receiver : undefined;
  }
  const { dns, advertise = '' } = sender.settings ?? {};
  const isLocal = isLoopback(to.address) || sameAddress(to.address, advertise);
  return isLocal && dns?.port === to.port && listensOn(sender, to.address) ? sender : undefined;
}

const listensOn = ({ settings }: Agent, address: string): boolean =>
  settings?.dns?.addresses.some((one) => isUnspecified(one) || sameAddress(one, address)) ?? false;

export function recursorLoop(c: Case, agent: Agent): Cause | undefined {
  if (agent.settings?.dns?.recursors === undefined) return undefined;
  const net = c.evidence.paths && new Network(c.evidence.paths);
  const failures = quoted(agent, /recurse failed/);
  const visited = new Set<Agent>();
  // An agent asks its further recursors only after the first has failed.
  const wayBack = (sender: Agent): string | undefined =>
    sender.settings?.dns?.recursors?.slice(0, failures.length > 0 ? undefined : 1).find((recursor) => {
      const receiver = receiverOf(c, net, sender, recursor);
      if (receiver === undefined || visited.has(receiver)) return false;
      visited.add(receiver);
      return receiver.node === agent.node || wayBack(receiver) !== undefined;
    });
  const recursor = wayBack(agent);
  const receiver = recursor === undefined ? undefined : receiverOf(c, net, agent, recursor);
  if (recursor === undefined || receiver === undefined) return undefined;
  return {
    ...placeOfAgent(agent),
    code: 'dns-loop',
    message:
      receiver.node === agent.node
        ? msg`${agent.node} forwards DNS queries in a loop: its recursor ${recursor} is the agent itself`
        : msg`${agent.node} forwards DNS queries in a loop: its recursor ${recursor} is ${receiver.node}, whose recursors lead back to it`,
    evidence: [saw(agent, `recursors = ${agent.settings.dns.recursors.join(', ')}`), ...failures],
  };
}
