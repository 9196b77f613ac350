/** Explanations of Consul terms: what each means, and how Raftyard uses it. */
import { msg } from '../../../../shared/text/index.js';

export const GLOSSARY = {
  agent: {
    title: msg`Agent`,
    text: msg`The Consul process that runs on every machine in the cluster. It serves DNS and HTTP for local services, runs their health checks, and acts as a server or a client.`,
    here: msg`Each node on the canvas is one agent, in one container on its host.`,
  },
  server: {
    title: msg`Server`,
    text: msg`An agent that stores the cluster’s state and votes in Raft. Servers handle requests, communicate with other datacenters, and elect a leader among themselves. A datacenter usually has three or five.`,
    here: msg`A rounded square on the canvas. Three servers tolerate the loss of one.`,
  },
  client: {
    title: msg`Client`,
    text: msg`A stateless agent that takes part in LAN gossip, checks local services, and forwards requests to a server. Clients need few resources, and you can run any number of them.`,
    here: msg`A circle on the canvas. Losing a client does not affect quorum.`,
  },
  'lan-gossip': {
    title: msg`LAN gossip`,
    text: msg`All agents of a datacenter exchange the list of members, in small messages passed from one agent to the next (port 8301, TCP and UDP). This detects failed agents, and no agent needs a complete list of servers.`,
    here: msg`The thin lines between servers, with their round-trip times. If UDP is blocked, agents fail and return about every 30 seconds.`,
  },
  'wan-gossip': {
    title: msg`WAN gossip`,
    text: msg`The servers of all datacenters form a second pool (port 8302). A request can go to any server in another datacenter, which forwards it to its own leader.`,
    here: msg`The thick dashed lines between datacenters. Two datacenters in one topology are joined this way.`,
  },
  raft: {
    title: msg`Raft`,
    text: msg`The protocol by which the servers agree on the state. They elect a leader; every write goes through it, and is committed once more than half of the voters have it in their log.`,
    here: msg`The crown marks the leader. Log index and applied index show how up to date each server is.`,
  },
  'bootstrap-expect': {
    title: msg`bootstrap-expect`,
    text: msg`The number of servers that must join before the first election. It prevents parts of a new cluster from each electing a leader. It is ignored once the cluster has state.`,
    here: msg`By default, every server has the same number. In the classic style, only the server with the flag has one.`,
  },
  'retry-join': {
    title: msg`retry-join`,
    text: msg`Addresses that an agent tries until one of them lets it join the gossip pool. One member is enough: the agent learns about the others through gossip.`,
    here: msg`Every node lists servers other than itself, because joining itself would count as success and end the attempts.`,
  },
  advertise: {
    title: msg`Advertise address`,
    text: msg`The IP address that other agents use to reach an agent. On a machine with several networks, it must be reachable by the other members.`,
    here: msg`Taken from the host’s address if that is an IP address; otherwise you set it.`,
  },
  quorum: {
    title: msg`Quorum`,
    text: msg`More than half of the voters: 2 of 3, 3 of 5. With fewer there is no leader, and writes are rejected; reads in stale mode still work.`,
    here: msg`Each datacenter shows how many servers can fail before quorum is lost.`,
  },
  voter: {
    title: msg`Voter`,
    text: msg`A server that counts toward elections and the majority for writes. A new server first catches up as a non-voter, and is promoted after it has been stable for about ten seconds.`,
    here: msg`Shown live on each card. Consul 0.5.2 does not report it.`,
  },
  'raft-multiplier': {
    title: msg`Raft multiplier`,
    text: msg`Scales the timeouts that servers use to detect a failed leader. 1 is the fastest and is recommended for production, 5 is Consul’s default for small machines, and 10 is the slowest.`,
    here: msg`Written to each server’s configuration. A value that is too low causes unnecessary elections on slow hosts.`,
  },
  datacenter: {
    title: msg`Datacenter`,
    text: msg`A group of agents on one fast network, with its own servers, leader and state. Datacenters are connected by WAN gossip and do not replicate each other’s data.`,
    here: msg`An area on the canvas. Drop nodes into it.`,
  },
  'data-volume': {
    title: msg`Data volume`,
    text: msg`Where a server stores its Raft log, its snapshots and its node ID. A server that loses it returns as a new member, and the old one stays in the list as failed.`,
    here: msg`A named Docker volume for each node, kept when its container is recreated.`,
  },
  dns: {
    title: msg`DNS`,
    text: msg`Every agent serves DNS: web.service.consul resolves to the healthy instances of the service web, and node1.node.consul to a node. Programs need no client library.`,
    here: msg`By default, it listens on port 8600 of each host’s loopback address, which programs do not query. With DNS enabled, containers and hosts send their queries to it.`,
  },
  acl: {
    title: msg`ACLs`,
    text: msg`Rules that determine who may do what. Every request carries a token, and a token has policies; without one almost nothing is allowed. The first token, which has all permissions, is created once when ACLs are turned on.`,
    here: msg`This management token stays in your keyring or vault. The live view and the Consul UI use a read-only token, and every agent has its own.`,
  },
  tls: {
    title: msg`TLS between agents`,
    text: msg`Requests from agents to servers, and Raft traffic between servers, use TLS. Certificates from the cluster’s own CA prove which machine is a server of which datacenter; without one, no machine can connect or pose as a server.`,
    here: msg`CA and certificates are created on this computer; the CA’s key never leaves your keyring or vault. An apply renews certificates without a restart.`,
  },
  'gossip-encryption': {
    title: msg`Gossip encryption`,
    text: msg`Every gossip message is encrypted and authenticated with one key (AES-256). Without the key, no one can read the list of members or join. All agents of all datacenters have the same key.`,
    here: msg`The key is created on this computer and kept in your keyring or vault. On the hosts, only root can read it.`,
  },
};
