/** Explanations of Consul terms: what each means, and how Raftyard uses it. */
import { msg } from '../../../../shared/text/index.js';

export const GLOSSARY = {
  agent: {
    title: msg`Agent`,
    text: msg`The Consul process that runs on every machine of the cluster. It answers DNS and HTTP for the services beside it, runs their health checks, and works as a server or as a client.`,
    here: msg`Each node of the picture is one agent, in one container on its host.`,
  },
  server: {
    title: msg`Server`,
    text: msg`An agent that keeps the cluster’s state and votes in Raft. Servers answer requests, speak with other datacenters, and elect one leader among themselves. Three or five in each datacenter are usual.`,
    here: msg`A rounded square on the canvas. Three survive the loss of one.`,
  },
  client: {
    title: msg`Client`,
    text: msg`An agent without state of its own: it takes part in LAN gossip, checks what runs beside it, and passes every request on to a server. It needs few resources, and there may be any number.`,
    here: msg`A circle on the canvas. Its loss costs no votes.`,
  },
  'lan-gossip': {
    title: msg`LAN gossip`,
    text: msg`All agents of a datacenter exchange the list of members, in small messages passed from one agent to the next (port 8301, TCP and UDP). This detects failed agents, and no agent needs a complete list of servers.`,
    here: msg`The thin lines between servers, with their round-trip time. UDP that is blocked shows as agents that fail and come back every half minute.`,
  },
  'wan-gossip': {
    title: msg`WAN gossip`,
    text: msg`The servers of all datacenters form a second pool (port 8302). Through it a request can go to any server of another datacenter, which hands it to its own leader.`,
    here: msg`The thick dashed lines between datacenters. Two datacenters in one topology are joined this way.`,
  },
  raft: {
    title: msg`Raft`,
    text: msg`The protocol by which the servers agree on the state. They elect a leader; every write goes through it, and is committed once more than half of the voters have it in their log.`,
    here: msg`The crown marks the leader. Log index and applied index show how up to date each server is.`,
  },
  'bootstrap-expect': {
    title: msg`bootstrap-expect`,
    text: msg`How many servers must have joined before the first election. It prevents the parts of a new cluster from each electing a leader. Once there is state, it is ignored.`,
    here: msg`The flag. In the robust style every server carries the same number; in the classic style only the flagged one does.`,
  },
  'retry-join': {
    title: msg`retry-join`,
    text: msg`Addresses that an agent tries until one of them lets it join the gossip pool. One member is enough: the agent learns about the others through gossip.`,
    here: msg`Every node lists servers other than itself, because joining itself would count as success and end the attempts.`,
  },
  advertise: {
    title: msg`Advertise address`,
    text: msg`The IP address at which the others reach an agent. On a machine with several networks it must be one that the other members can reach.`,
    here: msg`Taken from the host’s address if that is an IP address; otherwise you set it.`,
  },
  quorum: {
    title: msg`Quorum`,
    text: msg`More than half of the voters: 2 of 3, 3 of 5. With fewer there is no leader, and writes are rejected; reads in stale mode still work.`,
    here: msg`The datacenter says how many servers may fail before that happens.`,
  },
  voter: {
    title: msg`Voter`,
    text: msg`A server that counts in elections and in the majority for writes. A new server first catches up as a non-voter and is promoted after some ten seconds of being stable.`,
    here: msg`Shown live on each card. Consul 0.5.2 does not report it.`,
  },
  'raft-multiplier': {
    title: msg`Raft multiplier`,
    text: msg`Multiplies the timeouts after which servers notice that the leader has failed. 1 is the fastest and meant for production, 5 is Consul’s default for small machines, 10 the slowest.`,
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
    here: msg`A named Docker volume for each node, kept when its container is re-created.`,
  },
  dns: {
    title: msg`DNS`,
    text: msg`Every agent answers DNS: web.service.consul gives the addresses of the healthy instances of the service web, node1.node.consul that of a node. Programs need no library for it.`,
    here: msg`By default it answers on port 8600 of each host’s loopback address, where no program looks for it. If DNS is turned on, containers and hosts send their queries to it.`,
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
