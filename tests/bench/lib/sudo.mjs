/** Measures the daily commands through sudo beside root, on distant hosts with applications. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse, stringify } from 'yaml';
import { initCluster } from './first-deployment.mjs';
import { timed } from './fleet.mjs';
import { raftyard } from './methods.mjs';
import { waitFor, webServer } from './registering.mjs';
import { Relay } from './relay.mjs';
import { atMost, median, row, s, series, total, within } from './report.mjs';

const ROUND_TRIP_MS = 100;
const CONTAINERS_PER_HOST = 8;
const MOST_RATIO = 1.5;
const USERS = ['root', 'op'];
const COMMANDS = { status: [], containers: [], plan: [], doctor: [], lookup: ['app1'] };

const SSHD_SETTINGS = '/etc/ssh/sshd_config.d/00-raftyard-bench.conf';
const RESTART_SSH = 'systemctl reset-failed ssh; systemctl restart ssh';
/** Makes `op` like the login of a cloud image, and lets sshd log each session. */
const SET_UP = `gpasswd -d op docker; echo LogLevel VERBOSE >${SSHD_SETTINGS}; ${RESTART_SSH}`;
const CLEAN_UP = `gpasswd -a op docker; rm -f ${SSHD_SETTINGS}; ${RESTART_SSH}`;

const onEach = (hosts, command) =>
  Promise.all(hosts.list.map((host) => hosts.ssh(host, command, { shared: true })));

const startApplications = (hosts) => `for n in $(seq ${CONTAINERS_PER_HOST}); do
  docker run -d --name app$n -p $((8080 + n)):80 -l SERVICE_NAME=app$n -l SERVICE_CHECK_TCP=true ${webServer(hosts)} || exit
done`;

/** Returns how many sessions the hosts have started and refused so far. The benchmark's own connections are older than their logging. */
async function sessionsSoFar(hosts) {
  const logs = await onEach(hosts, 'journalctl -q -o cat -t sshd -t sshd-session');
  const count = (pattern) => total(logs.map((log) => log.match(pattern)?.length ?? 0));
  return { started: count(/Starting session/g), refused: count(/no more sessions/g) };
}

/** Writes a copy of the document for each user, which leads through the relay. */
async function documentsThrough(relay, hosts, { home, document }) {
  const ports = await Promise.all(hosts.list.map(({ sshPort }) => relay.to(sshPort)));
  const written = parse(readFileSync(document, 'utf8'));
  return USERS.map((user) => {
    const relayed = written.hosts.map((host, index) => ({
      ...host,
      address: '127.0.0.1',
      advertise: host.address,
      ssh: { ...host.ssh, user, port: ports[index] },
    }));
    const path = join(home, `${user}.raftyard`);
    writeFileSync(path, stringify({ ...written, hosts: relayed }));
    return path;
  });
}

/** Returns, for each command, the runs of each user. They take turns, after one round that does not count. */
export async function measureLogins(hosts, cluster, rounds) {
  const relay = new Relay();
  const env = { ...process.env, RAFTYARD_HOME: cluster.home };
  const options = [
    '--vault',
    join(cluster.home, 'vault.json'),
    '--vault-passphrase-file',
    cluster.passphrase,
  ];
  const run = (command, document) =>
    raftyard([command, document, ...COMMANDS[command], ...options, '--accept-new-host-keys'], { env });
  const measure = async (command, document) => {
    const [before, depth] = [await sessionsSoFar(hosts), relay.depth];
    const ms = await timed(() => run(command, document));
    const after = await sessionsSoFar(hosts);
    const [sessions, refused] = [after.started - before.started, after.refused - before.refused];
    return { ms, trips: relay.depth - depth, sessions: sessions / hosts.list.length, refused };
  };
  try {
    const documents = await documentsThrough(relay, hosts, cluster);
    const isHealthy = () => run('doctor', documents[0]).then(Boolean, () => false);
    await waitFor('a healthy cluster', 120_000, isHealthy);
    relay.roundTripMs = ROUND_TRIP_MS;
    const results = Object.keys(COMMANDS).map((command) => ({ command, runs: USERS.map(() => []) }));
    for (let round = 0; round <= rounds; round++)
      for (const { command, runs } of results)
        for (const [index, document] of documents.entries()) {
          const result = await measure(command, document);
          console.log(
            `${command} as ${USERS[index]}: ${s(result.ms)} s, ${result.trips} round trips, ${result.sessions.toFixed(0)} sessions a host`,
          );
          if (round > 0) runs[index].push(result);
        }
    return results;
  } finally {
    relay.close();
  }
}

/** The part `sudo` of the bench. */
export async function sudoPart(hosts, image, rounds) {
  await onEach(hosts, SET_UP);
  try {
    const cluster = await initCluster(hosts, image);
    await cluster.apply();
    await onEach(hosts, startApplications(hosts));
    return report(await measureLogins(hosts, cluster, rounds), hosts, image);
  } finally {
    await onEach(hosts, CLEAN_UP);
    await hosts.wipe();
  }
}

function report(results, hosts, image) {
  const medians = (runs, key) => runs.map((ofUser) => median(ofUser.map((run) => run[key])));
  const refused = total(results.flatMap(({ runs }) => runs.flat().map((run) => run.refused)));
  const verdicts = results.map(({ command, runs }) => {
    const [root, sudo] = medians(runs, 'ms');
    return atMost(`\`${command}\` through sudo ÷ as root`, sudo, root, MOST_RATIO);
  });
  const cells = results.map(({ command, runs }, index) => {
    const counts = (key) => series(medians(runs, key), Math.round);
    return `\`${command}\` ${series(medians(runs, 'ms'), s)} s (${verdicts[index].ratio} times), ${counts('trips')} round trips, ${counts('sessions')} sessions a host`;
  });
  return row(
    'sudo --consul FILE',
    'Through sudo',
    [...verdicts, within('sshd', refused, 0, 'refused sessions')],
    {
      result: `As root / through sudo: ${cells.join('; ')}. sshd refused ${refused} sessions.`,
      method: `Three hosts run the default cluster of Consul ${image.split(':').at(-1)}, and ${hosts.list.length * CONTAINERS_PER_HOST} labeled containers in all. A relay adds ${ROUND_TRIP_MS} ms to each round trip of SSH, and counts the longest chain of them. The second login has sudo without a password, and is not in the group \`docker\`.`,
    },
  );
}
