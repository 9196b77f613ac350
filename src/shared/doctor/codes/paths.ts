/** The codes of findings about the path from an application to a service. */
import { msg } from '../../text/index.js';
import { entry, faultOrRisk } from './entry.js';

export const PATH_FAULTS = {
  'dns-disabled': entry(
    msg`DNS queries go to an agent that has DNS turned off`,
    msg`Set ports.dns to 8600 in the agent’s configuration, and restart the agent.`,
  ),
  'dns-domain-differs': entry(
    msg`Queries use a different DNS domain than the agent serves`,
    msg`Use the agent’s domain in the applications and forwarders, or set the agent’s domain or alt_domain to theirs.`,
  ),
  'dns-forward-wrong': entry(
    msg`DNS queries are forwarded to the wrong address or port`,
    msg`Forward Consul’s domain to the address and port on which the agent serves DNS.`,
  ),
  'dns-not-listening': entry(
    msg`Nothing listens at the address of an application’s name server`,
    msg`Run a forwarder on port 53 of that address, or correct the application’s name server.`,
  ),
  'dns-blocked': entry(
    msg`DNS queries do not reach their server`,
    msg`Allow the port for UDP and TCP in the host’s firewall, also from Docker’s networks. Check that the server accepts queries from that interface.`,
  ),
  'dns-not-routed': faultOrRisk(
    msg`A forwarder does not send Consul’s domain to an agent`,
    msg`Forward Consul’s domain to the address and port on which the agent serves DNS.`,
  ),
  'forwarder-failing': entry(
    msg`A forwarder does not pass on the agent’s answers`,
    msg`Check that the forwarder loads the file with this route, and restart it, which also empties its cache. Then read its log.`,
  ),
  'nameserver-order': entry(
    msg`An application also queries a name server that cannot resolve Consul’s names`,
    msg`List only name servers that resolve Consul’s names, and let them forward all other names.`,
  ),
  'dns-bypassed': faultOrRisk(
    msg`An application’s name servers do not lead to Consul`,
    msg`Run a forwarder that sends Consul’s domain to the agent, and make it the only name server.`,
  ),
  'dns-hidden': faultOrRisk(
    msg`ACLs hide a service from DNS`,
    msg`Grant node:read and service:read to the agent’s DNS token or, if it has none, to its default token or the anonymous token.`,
  ),
  'dns-failing': entry(msg`An agent fails DNS queries`, msg`Read the agent’s log.`),
  'dns-alias-unresolved': faultOrRisk(
    msg`DNS answers with a host name that is not resolved`,
    msg`Register the instance with an IP address, or set recursors on the agents to servers that resolve its host name.`,
  ),
  'dns-outdated': entry(
    msg`A name resolves to an address that Consul does not return`,
    msg`Remove the fixed entry, or stop the forwarder from caching Consul’s names and restart it.`,
  ),
  'dns-search': entry(
    msg`A search domain captures Consul’s names`,
    msg`Remove that search domain, lower ndots, or end the name with a dot.`,
  ),
  'name-unanswered': entry(
    msg`A name that is in use has no healthy instance`,
    msg`Check the service, tag and datacenter in the name, and that the service is registered and passes its checks.`,
  ),
  'instance-bound-elsewhere': faultOrRisk(
    msg`A service does not listen on its registered address`,
    msg`Make the application listen on the registered address or on 0.0.0.0, or register the address on which it listens.`,
  ),
  'instance-not-published': faultOrRisk(
    msg`A container does not publish its registered port`,
    msg`Publish the port on the registered address, or register the port that Docker publishes.`,
  ),
  'instance-not-listening': faultOrRisk(
    msg`Consul returns an instance on whose port nothing listens`,
    msg`Start the application, correct the registered address and port, or deregister the instance. Give it a TCP or HTTP check on that address and port.`,
  ),
  'instance-unroutable': faultOrRisk(
    msg`Other hosts cannot reach an instance at its registered address`,
    msg`Register the host’s address, and a port that is published on it.`,
  ),
  'instance-blocked': faultOrRisk(
    msg`Connections to a healthy instance are blocked`,
    msg`If applications on the calling host should reach the instance, allow the port in the firewalls of both hosts and between them, and check the route to the address.`,
  ),
} as const;

export const PATH_RISKS = {
  'dns-without-recursors': entry(
    msg`An application can resolve only Consul’s names`,
    msg`Set recursors on the agent, or put a forwarder in front of it.`,
  ),
  'dns-not-set-up': entry(
    msg`Only some applications can resolve Consul’s names`,
    msg`If they use Consul’s names, give them a name server that forwards to an agent.`,
  ),
  'nameservers-mixed': entry(
    msg`Only some of an application’s name servers know Consul`,
    msg`List only name servers that resolve Consul’s names, and let them forward all other names.`,
  ),
  'instance-unverified': entry(
    msg`An instance has another address than its host, and no check tests it`,
    msg`Try it with raftyard lookup --from. Correct the address if it is outdated, and add a TCP or HTTP check on it.`,
  ),
} as const;

export type PathCode = keyof typeof PATH_FAULTS | keyof typeof PATH_RISKS;
