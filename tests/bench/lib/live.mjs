/** Repeatedly kills the leader, and measures how long the window takes to show it, compared with polling Consul directly. */
import { spawn } from 'node:child_process';
import { Agent, get } from 'node:http';
import { createServer } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { root, Stop } from '../../../scripts/lib/run.mjs';
import { homeFor, withCluster } from './cluster.mjs';
import { electron, painted } from './electron.mjs';
import { row, within } from './report.mjs';

const POLL_MS = 20;
const TARGET_MS = 100;
const GIVE_UP_MS = 90_000;
/** The clock that bench and page share. */
const { now } = Date;

function freePort() {
  return new Promise((resolve, reject) => {
    const server = createServer();
    server.once('error', reject);
    server.listen(0, '127.0.0.1', () => {
      const { port } = server.address();
      server.close(() => resolve(port));
    });
  });
}

function leaderAt(port, agent) {
  return new Promise((resolve) => {
    const request = get({ host: '127.0.0.1', port, path: '/v1/status/leader', agent, timeout: 1000 });
    request.on('error', () => resolve(null));
    request.on('timeout', () => request.destroy());
    request.on('response', (response) => {
      let body = '';
      response.setEncoding('utf8').on('data', (text) => {
        body += text;
      });
      response.on('error', () => resolve(null));
      response.on('end', () => resolve(response.statusCode === 200 ? JSON.parse(body) : null));
    });
  });
}

/** Polls every server over its own ssh connection, every 20 ms. */
class Observer {
  #ways = [];
  #stopped = false;
  #loops = [];
  /** By host: its last response, and when that last changed. */
  said = new Map();

  async open(hosts) {
    for (const host of hosts.list) {
      const port = await freePort();
      const forward = ['-N', '-o', 'ExitOnForwardFailure=yes', '-L', `127.0.0.1:${port}:127.0.0.1:8500`];
      const argv = [...hosts.options(), ...forward, '-p', String(host.sshPort), 'root@127.0.0.1'];
      this.#ways.push({ host, port, child: spawn('ssh', argv, { stdio: 'ignore' }) });
    }
    this.#loops = this.#ways.map((way) => this.#poll(way));
  }

  async #poll({ host, port }) {
    const agent = new Agent({ keepAlive: true, maxSockets: 1 });
    while (!this.#stopped) {
      const asked = now();
      const leader = await leaderAt(port, agent);
      const before = this.said.get(host.name);
      // The change happened between the previous response and this one; the earlier time is the stricter baseline.
      if (before === undefined || before.leader !== leader)
        this.said.set(host.name, { leader, changed: before?.heard ?? asked, heard: now() });
      else before.heard = now();
      await sleep(POLL_MS);
    }
    agent.destroy();
  }

  /** When the first of the other servers no longer named the old leader. */
  async firstChange(old, oldHost) {
    const until = now() + GIVE_UP_MS;
    for (;;) {
      const changes = [...this.said]
        .filter(([name, view]) => name !== oldHost && view.leader !== null && view.leader !== old)
        .map(([, view]) => view.changed);
      if (changes.length > 0) return Math.min(...changes);
      if (now() > until) throw new Stop('No survivor noticed that its leader is gone.');
      await sleep(5);
    }
  }

  async stop() {
    this.#stopped = true;
    await Promise.all(this.#loops);
    for (const { child } of this.#ways) child.kill();
  }
}

async function waitFor(what, condition) {
  const until = now() + GIVE_UP_MS;
  while (!(await condition())) {
    if (now() > until) throw new Stop(`Not within ${GIVE_UP_MS / 1000} s: ${what}.`);
    await sleep(200);
  }
}

const whole = (snapshot) =>
  snapshot?.staleSince === null &&
  snapshot.datacenters.every(
    (dc) => dc.leader !== null && dc.nodes.every((node) => node.status === 'alive' && node.voter),
  );

/** Runs in the page: connects, and keeps the latest live state. */
function connect() {
  window.raftyard.on('live:state', (json) => {
    window.latest = JSON.parse(json);
  });
  document.querySelector('[data-testid=health] + button').click();
}

/** Runs in the page: returns when the leader's loss was received, and when the node was painted without its leader mark. */
function leaderLossTimes(old) {
  const crown = document.querySelector('.react-flow__node .lucide-crown');
  return new Promise((done) => {
    const stop = window.raftyard.on('live:state', async (json) => {
      if (JSON.parse(json).datacenters[0].leader === old) return;
      stop();
      const told = Date.now();
      do await new Promise(requestAnimationFrame);
      while (crown.isConnected);
      setTimeout(() => done({ told, shown: Date.now() }));
    });
  });
}

async function round(hosts, inPage, observer) {
  const latest = () => inPage(() => window.latest);
  await waitFor('a whole cluster', async () => whole(await latest()));
  await waitFor('observers that agree', () => {
    const said = [...observer.said.values()].map((view) => view.leader);
    return said.length === hosts.list.length && said[0] && new Set(said).size === 1;
  });
  await sleep(1000 + Math.random() * 500); // the kill happens at a random point of the polling cycle
  const [datacenter] = (await latest()).datacenters;
  const old = datacenter.nodes.find((node) => node.leader);
  const host = hosts.list.find((entry) => entry.address === old.address);
  const address = observer.said.get(host.name).leader;
  const [{ told, shown }, changed] = await Promise.all([
    inPage(leaderLossTimes, old.name),
    observer.firstChange(address, host.name),
    hosts.ssh(host, 'docker kill $(docker ps -q)', { shared: true }),
  ]);
  await waitFor(
    'a new leader',
    async () => ![null, old.name].includes((await latest()).datacenters[0].leader),
  );
  const result = { told: told - changed, shown: shown - changed };
  console.log(`in the page after ${result.told} ms, painted after ${result.shown} ms`);
  await hosts.ssh(host, 'docker start $(docker ps -aq)', { shared: true });
  return result;
}

export const percentile = (values, part) => {
  const sorted = [...values].sort((a, b) => a - b);
  return sorted[Math.min(sorted.length - 1, Math.ceil(sorted.length * part) - 1)];
};

async function killLeaders(hosts, inPage, kills) {
  await inPage(painted, '.react-flow__node');
  await inPage(connect);
  const observer = new Observer();
  const results = [];
  try {
    await observer.open(hosts);
    while (results.length < kills) results.push(await round(hosts, inPage, observer));
    return results;
  } finally {
    await observer.stop();
  }
}

/** The part `leader` of the bench. @param text a document of three servers on the hosts */
export async function leaderPart(hosts, text, rounds) {
  const { version, withApp } = await electron();
  // Five rounds give enough samples for the 95th percentile to differ from the maximum.
  const kills = 4 * rounds;
  let consul;
  const results = await withCluster(hosts, text, async (document) => {
    consul = await hosts.consulVersion();
    return await withApp([root, document], homeFor(hosts, 'leader'), ({ inPage }) =>
      killLeaders(hosts, inPage, kills),
    );
  });
  const at = (what, part) =>
    percentile(
      results.map((result) => result[what]),
      part,
    );
  const verdicts = [
    within('killed leader on the screen, 95th percentile', at('shown', 0.95), TARGET_MS, 'ms'),
  ];
  return row('leader', 'Showing a lost leader', verdicts, {
    result: `${at('shown', 0.5)} ms, p95 ${at('shown', 0.95)} ms`,
    method: `The Consul ${consul} leader is killed ${kills} times. The time runs from the first server noticing until Electron ${version} draws it. A silent host is not measured.`,
  });
}
