/** Experiments on leader election, quorum and server state. Source: https://developer.hashicorp.com/consul/docs/concept/consensus */
import { msg } from '../text/index.js';
import {
  API,
  consul,
  failed,
  holds,
  kill,
  leaderless,
  leads,
  logs,
  on,
  refuses,
  start,
  whole,
  write,
} from './steps.js';
import type { Agent, Experiment } from './types.js';

export const killLeader: Experiment = {
  title: msg`Kill the leader`,
  about: msg`One of the three servers is the leader, and every write goes through it. The two followers expect regular heartbeats from it. You kill it without warning.`,
  question: msg`What happens to writes?`,
  answers: [
    msg`They fail until it is back`,
    msg`They pause, then resume, and nothing is lost`,
    msg`They continue, but the last one is lost`,
  ],
  right: 1,
  why: msg`A follower that misses the heartbeats asks for votes, and two of three are a majority. A write is confirmed only when a majority has stored it, and only a server that has all confirmed writes can win. Until the third server is back, no other one may fail.`,
  steps: ([leader, second, third]) => ({
    trial: [
      write(leader, 'blue'),
      kill(leader),
      leads(second, msg`The other two elect a leader.`, second, third),
      consul(second, msg`The key is there.`, 'kv get colour', { until: /^blue$/ }),
      write(second, 'green', msg`Writes succeed.`),
      failed(second, leader),
    ],
    repair: [start(leader), holds(leader, 'green'), ...whole(second)],
  }),
};

export const killMajority: Experiment = {
  title: msg`Kill a majority`,
  about: msg`Three servers need two for a quorum. You kill both followers and leave the leader alone, with all its data. Then you bring one follower back.`,
  question: msg`What does the leader do alone?`,
  answers: [
    msg`It steps down and refuses writes`,
    msg`It continues as a single-server cluster`,
    msg`It accepts writes and delivers them later`,
  ],
  right: 0,
  why: msg`The leader cannot distinguish failed followers from a network partition in which they could elect another leader, so it steps down. It cannot remove them either, because that is also a write. One server returning with its data restores quorum. If two are permanently lost, raftyard recover rebuilds the cluster from the third.`,
  steps: ([leader, second, third]) => ({
    trial: [
      write(leader, 'blue'),
      kill(second),
      kill(third),
      leaderless(leader),
      refuses(leader),
      start(second),
      consul(
        leader,
        msg`Two servers form a quorum again, and the rejected value was not stored.`,
        'kv get colour',
        {
          until: /^blue$/,
        },
      ),
      write(leader, 'green', msg`Writes succeed.`),
    ],
    repair: [start(third), holds(third, 'green'), ...whole(leader)],
  }),
};

const server = ({ node, container, address }: Agent, image: string, flags: string): string =>
  `docker run -d --net=host -h ${node} --name ${container} \\\n  ${image} agent -server \\\n  -advertise ${address} ${flags}`;

export const bootstrapTwice: Experiment = {
  title: msg`-bootstrap twice`,
  about: msg`The flag -bootstrap lets a server elect itself, which is handy for a single server. A copied start script puts it on a second one. You start both, and join them.`,
  question: msg`How many leaders are there after the join?`,
  answers: [msg`None`, msg`One: the older server wins`, msg`Two, each with its own data`],
  right: 2,
  why: msg`A join connects only gossip, so the member list looks healthy. Each server has already formed its own Raft cluster, and two Raft logs cannot be merged. One side must discard its data. -bootstrap-expect avoids this: the servers discover each other first, then form one cluster.`,
  cluster: ({ datacenters, hosts }) => ({
    datacenters: datacenters.map((datacenter) => ({ ...datacenter, nodes: datacenter.nodes.slice(0, 2) })),
    hosts: hosts.slice(0, 2),
  }),
  bare: true,
  steps: ([first, second], image) => ({
    trial: [
      ...[first, second].map((agent) =>
        on(agent, msg`Start ${agent.node} with -bootstrap.`, server(agent, image, '-bootstrap')),
      ),
      write(first, 'blue'),
      write(second, 'red', msg`Write another value.`),
      consul(second, msg`Join them.`, `join ${first.address}`),
      consul(first, msg`All members are alive.`, 'members', { until: /alive.*alive/s }),
      logs(first, 'bootstrap mode'),
      ...[first, second].map((agent) =>
        leads(agent, msg`${agent.node} reports itself as the leader.`, agent),
      ),
      consul(first, msg`Here the key is blue.`, 'kv get colour', { shows: /^blue$/ }),
      consul(second, msg`Here it is red.`, 'kv get colour', { shows: /^red$/ }),
    ],
    repair: [
      on(second, msg`Remove ${second.node} with its data.`, `docker rm -f -v ${second.container}`),
      failed(first, second),
      consul(first, msg`Free its name.`, `force-leave -prune ${second.node}`),
      on(second, msg`Start it without -bootstrap.`, server(second, image, `-retry-join ${first.address}`)),
      holds(second, 'blue'),
      ...whole(first, 2),
    ],
  }),
};

export const staleRead: Experiment = {
  title: msg`Read without a leader`,
  about: msg`Every server has a copy of all keys. Reads have three consistency modes: consistent, default and stale. You kill the leader and a follower, then query the last server in each mode.`,
  question: msg`Which reads get the value?`,
  answers: [msg`All three`, msg`Only the stale one`, msg`The stale and the default one`],
  right: 1,
  why: msg`The leader serves default reads. Before a consistent read, it also confirms with a majority that it is still the leader. Any server can serve a stale read from its own copy. The response headers show how fresh it is: whether a leader is known, and the milliseconds since the last contact. DNS uses stale reads, so names still resolve.`,
  steps: ([leader, second, last]) => ({
    trial: [
      write(leader, 'blue'),
      holds(last, 'blue'),
      kill(leader),
      kill(second),
      leaderless(last),
      on(last, msg`A consistent read fails.`, `curl -s '${API}/kv/colour?raw&consistent'`, {
        shows: /No cluster leader/,
      }),
      on(last, msg`A default read fails.`, `curl -s '${API}/kv/colour?raw'`, { shows: /No cluster leader/ }),
      on(last, msg`A stale read gets the value, and its age.`, `curl -si '${API}/kv/colour?raw&stale'`, {
        shows: /KnownLeader: false.*LastContact: \d{4}.*blue$/is,
      }),
      on(
        last,
        msg`DNS answers.`,
        `docker exec ${last.container} nslookup -type=a ${last.node}.node.consul 127.0.0.1:8600`,
        { shows: /^Name:/m },
      ),
    ],
    repair: [start(leader), start(second), ...whole(last)],
  }),
};

export const snapshot: Experiment = {
  title: msg`Snapshot, loss and restore`,
  about: msg`Three copies protect against a broken server, but not against a wrong command. You save a snapshot, delete all keys by mistake, and write a new key. Then you restore the snapshot.`,
  question: msg`Which keys are there in the end?`,
  answers: [msg`Only the old one`, msg`Only the new one`, msg`The old and the new one`],
  right: 0,
  why: msg`Raft replicates a deletion as reliably as any other write. A restore does not merge: it replaces the entire state on all servers, and everything written since the snapshot is lost. Save snapshots often, and save one more before you restore.`,
  steps: ([leader, follower]) => ({
    trial: [
      write(leader, 'blue'),
      holds(follower, 'blue'),
      consul(leader, msg`Save a snapshot.`, 'snapshot save /tmp/lab.snap'),
      consul(leader, msg`Delete all keys.`, 'kv delete -recurse /'),
      consul(follower, msg`The copy on ${follower.node} is gone too.`, 'kv get -stale colour', {
        until: /No key exists/,
      }),
      consul(leader, msg`Write a new key.`, 'kv put shape round'),
      consul(leader, msg`Restore the snapshot.`, 'snapshot restore /tmp/lab.snap'),
      consul(follower, msg`The old key is back, and the new one is gone.`, 'kv get -stale -recurse', {
        until: /^colour:blue$/,
      }),
    ],
    repair: [
      consul(leader, msg`Write the new key again.`, 'kv put shape round', { until: /^Success/ }),
      ...whole(leader),
    ],
  }),
};
