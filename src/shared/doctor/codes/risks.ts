/** The codes of risks: the cluster works, but can fail or be abused. */
import { msg, offering, suggest } from '../../text/index.js';
import { RPC_ISSUE } from '../../versions/rpc-issue.js';
import { APPLY, entry } from './entry.js';

export const CLUSTER_RISKS = {
  'member-missing': entry(
    msg`A member has failed, and Consul has since forgotten it`,
    msg`If it should be a member, diagnose its host.`,
    'EventMemberReap',
  ),
  'datacenter-missing': entry(
    msg`The servers do not know a datacenter that they should have joined`,
    msg`If it still exists, check its servers and port 8302, then run consul join -wan. Otherwise remove it from retry_join_wan.`,
    'No path to datacenter',
  ),
  'dns-denied': entry(
    msg`ACLs leave DNS answers empty`,
    msg`If applications use DNS, give the agents a default or DNS token that may read nodes and services.`,
    'NXDOMAIN',
  ),
  /** Target: the service ID. */
  'service-id-shared': entry(
    msg`Several instances register under one ID`,
    msg`Give each instance its own ID, for example with its address and port.`,
  ),
  'service-shared': entry(
    msg`Several Compose projects provide one service`,
    msg`Give each project its own SERVICE_NAME.`,
  ),
  /** Target: the session's ID. */
  'lock-without-ttl': entry(
    msg`A lock outlives the program that holds it`,
    msg`If the program has ended, destroy its session. Create sessions with a TTL.`,
  ),
  'remote-script-checks': entry(
    msg`The API can run commands on the host`,
    msg`Replace enable_script_checks with enable_local_script_checks.`,
  ),
  'api-open': entry(
    msg`Anyone on the network can use the API`,
    msg`Enable ACLs with a default policy of deny, or restrict port 8500.`,
  ),
  'port-open': entry(
    msg`The API of Consul or Docker listens on a non-loopback address`,
    msg`Restrict access to that port.`,
  ),
  'service-public': entry(
    msg`A service is open on a public address`,
    offering(
      msg`Add its port to privatePorts, and apply the document${suggest('apply')}. Mute this risk for a service that should be public.`,
      'private-ports',
    ),
  ),
  'quorum-at-risk': entry(msg`The cluster has no fault tolerance`, msg`Run three or five healthy servers.`),
  'certificate-ends': entry(msg`A certificate expires soon`, msg`Renew it.`),
  'certificate-not-loaded': entry(
    msg`An agent has not loaded its renewed certificate`,
    msg`Reload the agent.`,
  ),
  'settings-differ': entry(msg`Settings differ among the servers`, msg`Use the same value on all servers.`),
  'bootstrap-left-on': entry(
    msg`A server would start a second cluster if it lost its data`,
    msg`Replace bootstrap with bootstrap_expect and the number of servers.`,
  ),
  'keyring-differs': entry(
    msg`An agent’s keyring lacks the gossip key in its configuration`,
    msg`Set encrypt in the agent’s configuration to the cluster’s gossip key.`,
    'keyring exists but -encrypt given',
  ),
  'peer-address-old': entry(
    msg`Raft has an old address of a running server`,
    msg`Do not remove the peer. The leader corrects the address by itself. If the leader’s own address is old, the next leader corrects it.`,
  ),
  'former-datacenter': entry(
    msg`The servers list a datacenter that no longer exists`,
    msg`Remove its servers with consul force-leave -wan -prune.`,
    'Remote DC has no server currently reachable',
  ),
  'adoption-unfinished': entry(
    msg`An adoption is not finished`,
    msg`Finish the adoption, or undo it to return to the old agents.`,
  ),
  'run-unfinished': entry(msg`A change is not finished`, msg`Repeat its command, or abandon it.`),
  'udp-filtered': entry(
    msg`A firewall admits only replies on the gossip port`,
    msg`Open 8301/udp between all agents.`,
  ),
  'rpc-streams-dropped': entry(
    msg`Servers of this Consul version close idle RPC streams`,
    msg`Set ${`${RPC_ISSUE.workaround.key} = "${RPC_ISSUE.workaround.value}"`} on the servers, then restart them one at a time. See ${RPC_ISSUE.url}`,
    RPC_ISSUE.serverLog,
    'rpc error making call: EOF',
  ),
  'disk-filling': entry(msg`A disk is nearly full`, msg`Free up space.`),
  'metadata-empty': entry(
    msg`A server cannot start again, because its server_metadata.json is empty`,
    msg`Delete that file.`,
  ),
  'clock-apart': entry(msg`A host’s clock is wrong`, msg`Turn on time synchronization.`),
  'autopilot-unhealthy': entry(msg`A server lags behind`, msg`Check its disk and its network.`),
  'not-a-voter': entry(
    msg`A server does not vote`,
    msg`A new server normally becomes a voter after ten seconds. A read replica never votes.`,
  ),
  'resolver-unreachable': entry(
    msg`Containers on a macvlan or ipvlan network cannot reach the resolver`,
    msg`Give them a DNS server that their network can reach.`,
  ),
  'containers-blocked': entry(
    msg`A firewall keeps containers from a service on their own host`,
    msg`Allow the service’s port from Docker’s bridges.`,
  ),
  'redeploy-stalled': entry(
    msg`A redeploy has been in one stage for ten minutes`,
    msg`If its command has hung, kill that, so that other hosts get their turn.`,
  ),
  'env-file-outdated': entry(msg`An application’s env file is outdated`, APPLY),
  'old-file-changed': entry(
    msg`Someone changed a file that the agent has not read since its adoption`,
    msg`Make the change in the cluster’s document instead.`,
  ),
  'not-restored': entry(
    msg`The data from before a loss is not restored`,
    msg`Restore the snapshot from before the loss, or delete it if you no longer need that data.`,
  ),
  'snapshot-old': entry(msg`The last snapshot is old`, msg`Save a snapshot.`),
  'identity-unknown': entry(
    msg`The cluster cannot be identified`,
    msg`Use a token that may read operator data.`,
  ),
  'version-unsupported': entry(
    msg`The version of Consul is no longer supported`,
    msg`Upgrade to a supported version${suggest('upgrade')}.`,
  ),
} as const;
