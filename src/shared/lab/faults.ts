/** Experiments on network and disk failures while agents are running. */
import { type Message, msg } from '../text/index.js';
import {
  API,
  consul,
  cutOff,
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
import type { Agent, Experiment, LabStep } from './types.js';

/** Shell expression for an agent's data directory on its host, which has no other volume. */
const DATA = 'data=$(echo /var/lib/docker/volumes/raftyard-*/_data)';

const outdated = (agent: Agent): LabStep =>
  consul(agent, msg`${agent.node} still has the old value.`, 'kv get -stale colour', { shows: /^blue$/ });

export const partition: Experiment = {
  title: msg`Partition the network`,
  about: msg`No server dies this time. You cut the network so that the leader is on one side and both followers are on the other. Applications on both sides try to write.`,
  question: msg`Which side accepts writes?`,
  answers: [
    msg`The side of the old leader`,
    msg`Both, and their data diverges`,
    msg`The side with two servers`,
  ],
  right: 2,
  why: msg`At most one side of a partition can have a majority, so there are never two histories to merge. The old leader steps down and can serve only stale reads. When the network recovers, it catches up.`,
  steps: (agents) => {
    const [leader, second, third] = agents;
    const [cut, mend] = cutOff(agents);
    return {
      trial: [
        write(leader, 'blue'),
        cut,
        leads(second, msg`The other two elect a leader.`, second, third),
        write(second, 'green', msg`Writes succeed.`),
        leaderless(leader),
        refuses(leader),
        outdated(leader),
      ],
      repair: [mend, holds(leader, 'green'), ...whole(second)],
    };
  },
};

/** Sends new connections to the proxy, and ends those that were open before it. */
const detour = (
  how: string,
): string => `iptables -t nat ${how} PREROUTING -p tcp --dport 8300 -j REDIRECT --to-ports 18300
iptables ${how} INPUT ! -i lo -p tcp --dport 8300 -j REJECT --reject-with tcp-reset`;

/** A proxy simulates the delay, because some kernels lack `tc netem`. */
export const slowNetwork: Experiment = {
  title: msg`Slow down the network`,
  about: msg`The leader sends every write to both followers. A proxy delays what arrives at a follower’s Raft port by 300 ms, as if it were on another continent. You time writes with one slow follower, then with two.`,
  question: msg`When do writes become slow?`,
  answers: [
    msg`With the first slow follower`,
    msg`Only when both are slow`,
    msg`Never: the leader does not wait`,
  ],
  right: 1,
  why: msg`The leader waits for a majority: itself and the faster follower. One slow server therefore goes unnoticed until another slows down or fails. Keep the servers of a datacenter close together, and use a separate datacenter for each distant site.`,
  // With 1, a leader steps down after 500 ms without an answer.
  cluster: () => ({ raftMultiplier: 4 }),
  steps: ([leader, second, third]) => {
    const timed = (says: Message, expected: Pick<LabStep, 'shows' | 'until'>): LabStep =>
      on(
        leader,
        says,
        `for i in 1 2 3; do\n  curl -s -X PUT -d $i -w ' %{time_total} s\\n' ${API}/kv/count\ndone`,
        expected,
      );
    const fast = timed(msg`Writes take less than 300 ms.`, { until: /^(true\s+0\.[012]\d+ s\s*){3}$/ });
    const slow = (agent: Agent): LabStep =>
      on(
        agent,
        msg`Delay Raft’s traffic to ${agent.node}.`,
        `systemd-run --unit lab-proxy -p Type=forking slow-proxy 18300 8300 0.3\n${detour('-I')}`,
      );
    return {
      trial: [
        fast,
        slow(second),
        fast,
        slow(third),
        timed(msg`Now every write takes 300 ms or more.`, { shows: /^(true\s+(?!0\.[012])[\d.]+ s\s*){3}$/ }),
      ],
      repair: [
        ...[second, third].map((agent) =>
          on(agent, msg`Remove the proxy.`, `${detour('-D')}\nsystemctl stop lab-proxy`),
        ),
        fast,
        ...whole(leader),
      ],
    };
  },
};

export const fullDisk: Experiment = {
  title: msg`Fill a disk`,
  about: msg`A server saves every write to disk before acknowledging it. You move a follower’s data to a 16 MB in-memory disk. Then you fill that disk and keep writing.`,
  question: msg`What happens when the disk is full?`,
  answers: [
    msg`Little is visible: the follower looks alive but falls behind`,
    msg`All writes fail`,
    msg`The follower is reported as failed`,
  ],
  right: 0,
  why: msg`The other two servers are a majority, so writes succeed. Gossip does not need the disk, so the follower stays alive in the member list and serves stale reads with old data. The cluster has lost its failure tolerance, and no application notices. Monitor free disk space on servers, not only their status.`,
  steps: ([leader, follower]) => ({
    trial: [
      kill(follower),
      on(
        follower,
        msg`Move its data to the small disk.`,
        `${DATA}
mkdir /mnt/small
mount -t tmpfs -o size=16m small /mnt/small
cp -a --sparse=always $data/. /mnt/small
mount --bind /mnt/small $data`,
      ),
      start(follower),
      write(leader, 'blue'),
      holds(follower, 'blue'),
      on(follower, msg`Fill the disk.`, 'head -c 17M /dev/zero >/mnt/small/filler', {
        shows: /No space left/,
      }),
      on(
        leader,
        msg`Write 400 kB.`,
        `head -c 400000 /dev/urandom |\n  curl -s -X PUT --data-binary @- ${API}/kv/large`,
        { shows: /^true$/ },
      ),
      write(leader, 'green', msg`Writes succeed.`),
      logs(follower, 'no space left on device'),
      outdated(follower),
      consul(leader, msg`All members are alive.`, 'members', { until: /( alive .*){3}/s }),
    ],
    repair: [
      on(follower, msg`Free the space.`, 'rm /mnt/small/filler'),
      holds(follower, 'green'),
      on(
        follower,
        msg`Move its data back to the large disk.`,
        `${DATA}
docker stop ${follower.container}
umount -l $data
rm -r $data/raft
cp -a /mnt/small/. $data`,
      ),
      start(follower),
      holds(follower, 'green'),
      ...whole(leader),
    ],
  }),
};

export const gossipKey: Experiment = {
  title: msg`A wrong gossip key`,
  about: msg`The agents in this cluster encrypt gossip with a shared key. Each stores it in a keyring in its data directory. You restart a follower with a different key.`,
  question: msg`Is the follower locked out?`,
  answers: [
    msg`Yes, completely`,
    msg`No, it gets the right key from the others`,
    msg`Only from gossip; it still receives all data`,
  ],
  right: 2,
  why: msg`The others cannot decrypt its gossip, so they report it as failed. But the key protects only gossip. By default, Autopilot would soon remove the failed server. Raftyard configures it to keep three, so the leader keeps sending it every write on port 8300, unencrypted. Protecting that port requires TLS.`,
  cluster: ({ secure }) => ({ secure: { ...secure, gossip: true } }),
  steps: ([leader, follower]) => ({
    trial: [
      on(
        follower,
        msg`Restart ${follower.node} with a new key.`,
        `${DATA}
cp $data/serf/local.keyring /root/right.keyring
key=$(docker exec ${follower.container} consul keygen)
echo "[\\"$key\\"]" >$data/serf/local.keyring
docker restart ${follower.container}`,
      ),
      logs(leader, 'installed keys could decrypt'),
      failed(leader, follower),
      on(
        leader,
        msg`Autopilot has run and kept all three servers.`,
        `sleep 12\ndocker exec ${leader.container} consul operator raft list-peers`,
        { shows: /( true .*){3}/s },
      ),
      write(leader, 'secret'),
      holds(follower, 'secret'),
    ],
    repair: [
      on(
        follower,
        msg`Restart it with the right key.`,
        `${DATA}\ncp /root/right.keyring $data/serf/local.keyring\ndocker restart ${follower.container}`,
      ),
      ...whole(leader),
    ],
  }),
};

export const cutWan: Experiment = {
  title: msg`Two datacenters and a WAN outage`,
  about: msg`dc1 has a server and a client, and dc2 has a server. The servers discover each other through WAN gossip and forward requests between the datacenters. You cut the link between them.`,
  question: msg`What still works in dc2?`,
  answers: [
    msg`Nothing: it is the smaller side`,
    msg`Its own keys, but not those of dc1`,
    msg`Everything: it has a copy of dc1`,
  ],
  right: 1,
  why: msg`Each datacenter has its own Raft cluster, leader and keys. Federation forwards requests but does not replicate keys or services. A WAN outage therefore stops only the requests that cross it, and a second datacenter is not a backup of the first.`,
  cluster: ({ datacenters }) => {
    const nodes = datacenters
      .flatMap((datacenter) => datacenter.nodes)
      .map((node, index) =>
        index === 1 ? { ...node, role: 'client' as const } : { ...node, bootstrap: true },
      );
    return {
      datacenters: [
        { name: 'dc1', nodes: nodes.slice(0, 2) },
        { name: 'dc2', nodes: nodes.slice(2) },
      ],
    };
  },
  steps: ([near, client, far]) => {
    const [cut, mend] = cutOff([far, near, client]);
    const across = (says: Message, until: RegExp): LabStep =>
      on(far, says, `curl -sS -m 10 '${API}/kv/colour?raw&dc=dc1'`, { until });
    const reads = msg`dc2 reads the key of dc1.`;
    return {
      trial: [
        write(client, 'blue'),
        across(reads, /^blue$/),
        consul(far, msg`It has no copy of its own.`, 'kv get colour', { shows: /No key exists/ }),
        cut,
        consul(near, msg`WAN gossip has longer timeouts, so it reports the failure late.`, 'members -wan', {
          until: /dc2 .* failed /,
        }),
        across(msg`Requests for dc1 fail.`, /timed out|No path|no server|rpc error/),
        write(far, 'red', msg`dc2 accepts writes.`),
        write(client, 'green', msg`So does dc1.`),
      ],
      repair: [
        mend,
        across(reads, /^green$/),
        consul(near, msg`All members are alive.`, 'members -wan', { until: /alive.*alive/s }),
      ],
    };
  },
};
