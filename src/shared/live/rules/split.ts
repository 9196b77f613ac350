/** Rules on servers that run outside the cluster: a second set, former ones, and those that were declared lost. */
import { oncePer } from '../../memo.js';
import { hasReturned, WIPE_HINT } from '../../plan/cluster/gone.js';
import { pendingGone } from '../../plan/cluster/peer-lists.js';
import { visibleIn } from '../../reading.js';
import { asName, type Message, msg, suggest } from '../../text/index.js';
import { answers, type Evidence } from '../evidence.js';
import { bestReading, mergedMembers } from '../merge.js';
import { problem } from '../problems.js';
import { elsewhereProblem, splitProblem } from '../server-sets.js';
import { type Cluster, eachDatacenter, eachHost, hostsWithRole, rule, wholeCluster } from './rule.js';

/** Returns the servers that a recovery has excluded, by node ID. A client's host cannot declare one lost. */
export const goneServers = oncePer((evidence: Evidence) => {
  const { hosts, survey } = evidence;
  const clients = hostsWithRole(evidence, 'client');
  const containers = new Map(hosts.map(({ name, container }) => [name, visibleIn(container)]));
  const traces = survey.hosts.map(({ host, health }) => ({
    gone: clients.has(host) ? [] : (visibleIn(health)?.gone ?? []),
    hasList: containers.get(host)?.hasPeerList === true,
    runs: containers.get(host)?.state === 'running',
  }));
  const servers = new Map(traces.flatMap(({ gone }) => gone).map((server) => [server.id, server]));
  for (const { id } of pendingGone(traces)) servers.delete(id);
  return servers;
});

/** Returns the advice for a server that was declared lost, unless a newer agent is known under its name. */
export function lostServerHint({ evidence }: Cluster, datacenter: string, name: string): Message | undefined {
  const seen = evidence.datacenters.find((one) => one.name === datacenter);
  const gone = [...goneServers(evidence).values()].findLast(({ node }) => node === name);
  const members = gone && seen && mergedMembers(seen);
  if (!members || members.some((one) => one.name === name && one.id !== gone.id)) return undefined;
  return msg`${asName(name)} was declared permanently lost in the recovery of ${gone.since}, and must not start with the data from before it. Move it to another host in the document.`;
}

const setsIn = ({ evidence }: Cluster) => visibleIn(evidence.survey.serverSets) ?? [];

export const SPLIT_RULES = [
  rule({
    subject: msg`former servers`,
    codes: ['split-servers', 'returned'],
    over: wholeCluster,
    needs: (_, { evidence }) => ({ found: evidence.survey.serverSets }),
    acceptsPartial: true,
    check: ({ found }) =>
      found.map(({ datacenter, sets }) =>
        sets.length > 1
          ? splitProblem(datacenter, sets)
          : elsewhereProblem(datacenter, sets[0]?.servers ?? []),
      ),
  }),
  rule({
    subject: msg`former servers`,
    codes: ['split-servers', 'returned'],
    over: eachDatacenter,
    needs: ({ seen }) => ({ leader: bestReading(seen, ({ leader }) => leader) }),
    check: (_, { seen, live, place }, cluster) => {
      const leaders = live.nodes.flatMap(({ leader, name }) => (leader ? name : []));
      const members = mergedMembers(seen) ?? [];
      const returned = seen.servers.flatMap((view) => {
        const { node, self } = view;
        // A returned server may reject every token, but it gossips its ID.
        const id =
          (answers(view) ? visibleIn(self)?.id : undefined) ??
          members.find(({ name, status }) => name === node && status === 'alive')?.id;
        const gone = goneServers(cluster.evidence).get(id ?? '');
        return gone === undefined
          ? []
          : problem('returned', { ...place, node }, hasReturned(gone), WIPE_HINT);
      });
      if (
        leaders.length < 2 ||
        returned.length > 0 ||
        setsIn(cluster).some(({ datacenter }) => datacenter === live.name)
      )
        return returned;
      return [
        problem(
          'split-servers',
          place,
          msg`${live.name} is split into ${leaders.length} clusters with different data: those of ${leaders}`,
          msg`Their data is not merged. Back up each side, and decide which to keep. Only one server may have bootstrap, or bootstrap_expect = 1.`,
        ),
      ];
    },
  }),
  rule({
    subject: msg`former servers`,
    codes: ['returned'],
    over: eachHost,
    needs: ({ formerServers }) => formerServers && { formerServers },
    check: ({ formerServers }, { host, place }, cluster) =>
      formerServers.map(({ node, id, member }) => {
        const gone = goneServers(cluster.evidence).get(id ?? '');
        if (gone !== undefined)
          return problem('returned', place, msg`${host}: ${hasReturned(gone)}`, WIPE_HINT);
        const isInSet = setsIn(cluster).some(({ sets }) =>
          sets.some(({ servers }) => servers.some((one) => one.host === host)),
        );
        return (
          !member &&
          !isInSet &&
          problem(
            'returned',
            place,
            msg`the former server ${node} is still running on ${host}, outside the cluster: applications that reach it get stale data`,
            msg`Apply the document to remove the former server from this host${suggest('apply')}.`,
          )
        );
      }),
  }),
];
