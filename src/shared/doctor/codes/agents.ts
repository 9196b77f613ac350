/** The codes of faults of agents and servers. */
import { keepCase, msg } from '../../text/index.js';
import { APPLY, entry, faultOrRisk } from './entry.js';

/** Why an agent does not run. */
export const START_CODES = {
  'disk-full': entry(
    msg`The disk with the data is full`,
    msg`Free up space. Start the agent only if it is still down afterwards.`,
    'no space left on device',
  ),
  'disk-read-only': entry(
    msg`The data directory is read-only`,
    msg`Check the disk and its mount options, make it writable, then restart the agent.`,
    'read-only file system',
  ),
  /** Target: the file, if Consul names it. */
  'config-invalid': entry(
    msg`The configuration is not valid`,
    msg`Correct it, check it with consul validate, then start the agent.`,
    'invalid config key',
    'failed to parse',
    'flag provided but not defined',
    'encrypt has invalid key',
  ),
  /** Target: the address, if Consul names it. */
  'bind-address': entry(
    msg`The agent cannot choose or bind its address`,
    msg`Set bind_addr and advertise_addr to the host’s own address, then start the agent.`,
    'Multiple private IPv4 addresses found',
    'No private IPv4 address found',
    'cannot assign requested address',
  ),
  /** Target: `address:port`. */
  'port-in-use': entry(
    msg`Another program uses one of the agent’s ports`,
    msg`Stop that program, or give Consul another port.`,
    'bind: address already in use',
    'port is already allocated',
  ),
  /** Target: the path as the agent sees it, or `address:port`. */
  'permission-denied': entry(
    msg`The agent may not use a file or port`,
    msg`Give the agent’s user access, then start the agent.`,
    'permission denied',
  ),
  /** Target: the file below the data directory, if it is known. */
  'data-corrupt': entry(
    msg`A file in the data directory is damaged`,
    msg`Move the file aside, then start the agent. Move a server’s Raft data only while the others have a leader.`,
    'Failed to start Raft: invalid database',
    'Failed to setup node ID',
    'unexpected end of JSON input',
  ),
  'offline-too-long': entry(
    msg`A server was stopped for too long`,
    msg`Move server_metadata.json out of its data directory, then start it.`,
    'refusing to rejoin cluster because server has been offline for more than the configured server_rejoin_age_max',
  ),
  'certificate-unreadable': entry(
    msg`A certificate or its key cannot be loaded`,
    msg`Correct ca_file, cert_file and key_file, then start the agent.`,
    'Failed to load cert/key pair',
    'private key does not match public key',
  ),
  'out-of-memory': entry(
    msg`The agent ran out of memory`,
    msg`Raise its memory limit or add memory, then start it.`,
    'out of memory',
  ),
  'agent-crashed': entry(
    msg`The agent exits with an error`,
    msg`Correct the error in its log, then start it.`,
    'Error starting agent',
  ),
  'start-timeout': entry(
    keepCase(msg`systemd stops an agent that never reports its start`),
    msg`Set Type=simple in its unit. With Type=notify, Consul reports its start only after it has joined another agent.`,
    'start operation timed out. Terminating',
    'Job for consul.service failed because a timeout was exceeded',
  ),
  'docker-unavailable': entry(
    msg`Docker does not run or respond`,
    msg`Start Docker. If it does not keep running, journalctl -u docker -n 20 shows why.`,
    'Cannot connect to the Docker daemon',
  ),
  'agent-paused': entry(msg`The agent is paused`, msg`Resume it.`),
  'agent-stopped': entry(
    msg`The agent is stopped`,
    msg`Start it.`,
    'dial tcp 127.0.0.1:8500: connect: connection refused',
  ),
  'host-unreachable': entry(msg`A host cannot be reached`, msg`Check its power, its network and sshd.`),
  'no-agent': faultOrRisk(
    msg`A host has no Consul agent`,
    msg`Start its agent, or leave this host out of the diagnosis.`,
  ),
  'address-unreachable': entry(
    msg`The address does not answer`,
    msg`Check the address, its scheme, and client_addr of the agent, or diagnose the hosts over SSH.`,
    'Error querying agent',
  ),
  'file-limit': entry(
    msg`The agent has too many open files`,
    msg`Raise its limit (LimitNOFILE, or --ulimit nofile), then restart it.`,
    'too many open files',
  ),
} as const;

/** Why agents do not talk to each other. */
export const JOIN_CODES = {
  'clock-wrong': entry(
    msg`A wrong clock makes certificates invalid`,
    msg`Set the clock, and turn on time synchronization.`,
    'x509: certificate has expired or is not yet valid',
  ),
  'certificate-expired': entry(
    msg`A certificate has expired`,
    msg`Install a valid certificate, and reload or restart the agent.`,
    'x509: certificate has expired or is not yet valid',
  ),
  'certificate-not-yet-valid': entry(
    msg`A certificate is not valid yet`,
    msg`Check the clock of the machine that issued it, and issue it again.`,
    'x509: certificate has expired or is not yet valid',
  ),
  'certificate-untrusted': entry(
    msg`Agents have certificates of different CAs`,
    msg`Give the agent the cluster’s CA file and a certificate from that CA, then restart it.`,
    'x509: certificate signed by unknown authority',
    'remote error: tls: bad certificate',
  ),
  /** Target: the name that it needs. */
  'certificate-name': entry(
    msg`A certificate does not fit the agent’s role`,
    msg`Issue it again with consul tls cert create -server and the right -dc, then restart the agent.`,
    'x509: certificate is valid for',
    'x509: certificate specifies an incompatible key usage',
  ),
  'tls-mismatch': entry(
    msg`An agent lacks the TLS settings that others require`,
    msg`Give it the CA file, a certificate or auto_encrypt, and verify_outgoing, then restart it.`,
    'Non-TLS connection attempted with VerifyIncoming set',
    "tls: client didn't provide a certificate",
  ),
  'auto-encrypt-failed': entry(
    msg`A client gets no certificate from the servers`,
    msg`Set auto_encrypt.allow_tls on the servers, and give the client their CA file and an agent token.`,
    'AutoEncrypt.Sign RPC failed',
  ),
  /** Target: a node that has the cluster's key, if one is known. */
  'dev-mode': faultOrRisk(
    msg`An agent runs in development mode`,
    msg`Start the agent without -dev. Consul’s image uses -dev unless you give the container a command.`,
  ),
  'gossip-key-mismatch': entry(
    msg`An agent has another gossip key, or none`,
    msg`Set the cluster’s key in encrypt, move serf/*.keyring out of its data directory, then restart it.`,
    'No installed keys could decrypt the message',
    'Encryption is configured but remote state is not encrypted',
    'Remote state is encrypted and encryption is not configured',
  ),
  /** Target: the datacenter of the others. */
  'datacenter-mismatch': entry(
    msg`An agent joins a cluster of another datacenter`,
    msg`Correct datacenter or retry_join, then restart it.`,
    'part of wrong datacenter',
  ),
  'node-id-duplicate': entry(
    msg`Two agents have the same node ID`,
    msg`Stop the agent that was cloned from the other, move node-id out of its data directory, then start it.`,
    'has conflicting node ID',
  ),
  'node-name-duplicate': entry(
    msg`Two agents have the same name`,
    msg`Give one of them another node_name, then restart it.`,
    'Node name conflicts with another node',
    'Conflicting address for',
  ),
  /** Target: an address of its host that the others can reach, if one is known. */
  'tunnel-down': entry(msg`A host’s tunnel is not running`, APPLY),
  'tunnel-silent': entry(
    msg`No traffic passes the tunnel`,
    msg`Admit the tunnel’s UDP port in the security groups.`,
  ),
  'advertise-unreachable': entry(
    msg`An agent advertises an address that the others cannot reach`,
    msg`Set advertise_addr to the host’s address in the cluster’s network, then restart it.`,
    'Suspect node has failed, no acks received',
    'Refuting a suspect message',
  ),
  /** Targets of this and the next three: `port/protocol`. */
  'gossip-blocked': entry(
    msg`The gossip port is blocked`,
    msg`Open 8301 (TCP and UDP) between all agents, in the hosts’ firewalls and any security group.`,
    'Failed to join',
    'no route to host',
    'i/o timeout',
  ),
  'rpc-blocked': entry(
    msg`The RPC port of a server is blocked`,
    msg`Open 8300/tcp from all agents to the servers, in the hosts’ firewalls and any security group.`,
    'rpc error getting client: failed to get conn',
    'failed to make requestVote RPC',
  ),
  'udp-blocked': entry(
    msg`Gossip over UDP is blocked`,
    msg`Open 8301/udp between all agents. Docker publishes it only with -p 8301:8301/udp.`,
    'Was able to connect to node over TCP but UDP probes failed',
    'but other probes failed, network may be misconfigured',
  ),
  'wan-blocked': entry(
    msg`Datacenters cannot reach each other`,
    msg`Open 8302 (TCP and UDP) and 8300/tcp between their servers, and check retry_join_wan and advertise_addr_wan.`,
    'No path to datacenter',
    'Remote DC has no server currently reachable',
  ),
  'forwarding-blocked': entry(
    msg`The FORWARD policy of iptables cuts off a host’s containers`,
    msg`Accept Docker’s bridges in that chain.`,
  ),
  'network-overlap': entry(
    msg`A Docker network covers the address of another member`,
    msg`Give that network another subnet.`,
  ),
  /** Targets: addresses of servers that it could join. */
  'not-joining': entry(
    msg`An agent has no working address to join`,
    msg`List the servers’ addresses in retry_join, then restart it.`,
    'No known Consul servers',
    'Join cluster failed, will retry',
    'Failed to resolve',
  ),
  'no-servers': entry(
    msg`The cluster has no server`,
    msg`In a new cluster, set server = true and bootstrap_expect on the agents that should be servers.`,
    'No known Consul servers',
  ),
} as const;

/** Why servers have no leader, or several. */
export const RAFT_CODES = {
  'split-servers': entry(
    msg`The servers form separate clusters`,
    msg`Back up each side, and decide which to keep. Only one server may have bootstrap, or bootstrap_expect = 1.`,
    'are both in bootstrap mode. Only one node should be in bootstrap mode',
  ),
  'servers-disagree': entry(
    msg`A server has another catalog than the leader`,
    msg`Save a snapshot of each, and restore the one that you want all servers to have.`,
  ),
  returned: entry(msg`A former server still runs`, msg`Stop it, and remove its data.`),
  'bootstrap-missing': entry(
    msg`No server may start the first election`,
    msg`In a new cluster, set bootstrap_expect to the number of servers on each of them, then restart them.`,
    'no known peers, aborting election',
    'No cluster leader',
  ),
  'bootstrap-mismatch': entry(
    msg`The servers expect different numbers of servers`,
    msg`In a new cluster, set bootstrap_expect to the number of servers on each of them, then restart them.`,
    'Member has a conflicting expect value',
  ),
  'bootstrap-unmet': entry(
    msg`Fewer servers have joined than bootstrap_expect`,
    msg`Start the missing servers, and list them in retry_join. Lower bootstrap_expect only in a new cluster that is meant to have fewer servers.`,
    'No cluster leader',
  ),
  /** Targets of this and the next three: `address:port` of the peers. */
  'peer-address-changed': entry(
    msg`Raft has the old addresses of servers`,
    msg`Give the servers their old addresses, or recover them with peers.json.`,
    'not part of stable configuration, aborting election',
    'unable to get address for server, using fallback address',
  ),
  'server-data-lost': entry(
    msg`Too many servers have lost their Raft data`,
    msg`Restore their data directories, or recover from the server that still has its data with peers.json.`,
    'Existing Raft peers reported by server, disabling bootstrap mode',
  ),
  'servers-down': entry(
    msg`Too many servers are down`,
    msg`Start them. Only if they are permanently lost, recover the others with peers.json.`,
    'No cluster leader',
    'Election timeout reached, restarting election',
  ),
  'stale-peer': entry(
    msg`Raft has a server that no longer exists`,
    msg`If it is permanently gone, remove the peer. Without a leader, that takes a recovery with peers.json.`,
    'No cluster leader',
    'failed to make requestVote RPC',
  ),
  'server-missing': faultOrRisk(
    msg`A datacenter has fewer servers than it had`,
    msg`Diagnose the missing server’s host over SSH, or add another server. If you removed it on purpose, run consul force-leave -prune with its name.`,
  ),
} as const;
