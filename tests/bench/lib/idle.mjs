/** Measures what a quiet host of the default cluster costs, with iptables and with nftables, beside a Swarm manager. */
import { mkdtempSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { initCluster, joinSwarm, leaveSwarm, openSwarmPorts } from './first-deployment.mjs';
import { output } from './hosts.mjs';
import { row, within } from './report.mjs';

const SECONDS_PER_ROUND = 24;
const SETTLE_MS = 20_000;
const MOST_PROCESSES = 100;
const MOST_PERCENT = 0.3;
const NFT_PACKAGES = 'nftables libedit2 libbsd0';
const GUARD = '"$(cd /etc/systemd/system; echo raftyard-api-guard-*.service)"';

/**
 * Prints the last process ID, and the clock ticks of the host and of its guard, before and after a pause. The ticks of a process include
 * those of its children that have ended.
 */
const sampling = (seconds) => `ticks() {
  grep -l "$1" /proc/[0-9]*/cgroup | sed 's/cgroup$/stat/' | xargs -r cat | sed 's/.*) //' |
    awk '{ sum += $12 + $13 + $14 + $15 } END { print sum + 0 }'
} 2>/dev/null
ticks .; ticks raftyard-api-guard; cat /proc/sys/kernel/ns_last_pid
sleep ${seconds}
last=$(cat /proc/sys/kernel/ns_last_pid); ticks .; ticks raftyard-api-guard; echo $last`;

async function costOf(hosts, host, seconds) {
  const numbers = (await hosts.ssh(host, sampling(seconds), { shared: true })).trim().split('\n').map(Number);
  const [all, guard, processes] = [0, 1, 2].map((index) => numbers[index + 3] - numbers[index]);
  // A tick is a hundredth of a second.
  return { processes: (processes * 60) / seconds, all: all / seconds, guard: guard / seconds };
}

async function installNft(hosts, host) {
  const folder = mkdtempSync(join(hosts.folder, 'nft-'));
  await output('sh', ['-c', `cd "$1" && apt-get -qq download ${NFT_PACKAGES}`, 'sh', folder]);
  for (const name of readdirSync(folder))
    await hosts.ssh(host, `cat >/run/${name}`, { input: readFileSync(join(folder, name)) });
  await hosts.ssh(host, 'dpkg --force-depends -i /run/*.deb && rm /run/*.deb');
}

async function defaultCluster(hosts, image, seconds) {
  const compared = hosts.list.slice(0, 2);
  await installNft(hosts, compared[1]);
  try {
    await (await initCluster(hosts, image)).apply();
    await sleep(SETTLE_MS);
    const costs = await Promise.all(compared.map((host) => costOf(hosts, host, seconds)));
    if (costs.some(({ guard }) => guard === 0)) throw new Error('The guard’s processor time cannot be read.');
    return costs;
  } finally {
    for (const host of hosts.list)
      await hosts.ssh(
        host,
        `systemctl disable --now ${GUARD}; sh /opt/consul/consul-api-guard.sh --remove; rm -f /etc/systemd/system/${GUARD}`,
      );
    await hosts.ssh(compared[1], 'dpkg --purge nftables');
    await hosts.wipe();
  }
}

async function swarmManager(hosts, seconds) {
  await openSwarmPorts(hosts);
  try {
    await joinSwarm(hosts);
    await sleep(SETTLE_MS);
    return await costOf(hosts, hosts.list[1], seconds);
  } finally {
    await leaveSwarm(hosts);
  }
}

/** The part `idle` of the bench. */
export async function idlePart(hosts, image, rounds) {
  const seconds = rounds * SECONDS_PER_ROUND;
  const [iptables, nftables] = await defaultCluster(hosts, image, seconds);
  const swarm = await swarmManager(hosts, seconds);
  const verdicts = Object.entries({ iptables, nftables }).flatMap(([filter, { processes, guard }]) => [
    within(`a host with ${filter}`, processes, MOST_PROCESSES, 'processes a minute'),
    within(`the guard with ${filter}`, guard, MOST_PERCENT, '% of a core', 2),
  ]);
  const both = (key, digits) => [iptables, nftables].map((cost) => cost[key].toFixed(digits)).join(' / ');
  return row('idle --consul FILE', 'A quiet host', verdicts, {
    result: `With iptables / nftables, a server starts ${both('processes', 0)} processes and threads a minute, and uses ${both('all', 1)}% of a core, of which the guard uses ${both('guard', 2)}%. A Swarm manager starts ${swarm.processes.toFixed(0)}, and uses ${swarm.all.toFixed(1)}%.`,
    method: `Three hosts with firewalld run the default cluster of Consul ${image.split(':').at(-1)}, and then a Swarm without services. The kernel’s counters for all processes of a host, and for those of the guard, are compared over ${seconds} s.`,
  });
}
