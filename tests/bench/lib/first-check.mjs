/** Measures how long a container that is ready waits to be resolved, compared with registrator or a plain registration. */
import { connect } from 'node:net';
import { join } from 'node:path';
import { heading, root, Stop } from '../../../scripts/lib/run.mjs';
import { AGENT, applyRegisteringCluster, REGISTRAR_FOLDER, waitFor } from './registering.mjs';
import { client, contenders, p95 } from './registrar.mjs';
import { atMost, median, s, section, within, withRange } from './report.mjs';

const SAMPLES_PER_ROUND = 4;
const INTERVAL_SECONDS = 10;
const POLL_MS = 20;
const FIRST_PORT = 21_000;
const GIVE_UP_MS = 120_000;
/** The wait includes starting the containers, which takes seconds each on a busy computer. */
const START_MS = 10_000;

/** Returns the ports of a service in the DNS of the first host's agent. */
async function portResolver(hosts) {
  const { askDns } = await import(join(root, 'dist', 'main', 'consul', 'dns.js'));
  const [host] = hosts.list;
  const port = await hosts.forward(host, 8600);
  const connection = { host, forward: async (address, to) => connect(to, address).setNoDelay() };
  return async (name) => {
    const { answers } = await askDns(
      connection,
      { address: '127.0.0.1', port },
      `${name}.service.consul`,
      'SRV',
    );
    return answers.map(({ data }) => Number(data.split(' ')[2]));
  };
}

/** Returns a command that registers a container through the agent's API, with the check that its labels would define. */
function plainRegistration(name, address, port) {
  const Check = { HTTP: `http://${address}:${port}/passwd`, Interval: `${INTERVAL_SECONDS}s` };
  const body = JSON.stringify({ ID: `${name}-${port}`, Name: name, Address: address, Port: port, Check });
  return `curl -fsS -X PUT -H "X-Consul-Token: $token" -d '${body}' 127.0.0.1:8500/v1/agent/service/register`;
}

/** Returns a script that starts a web server on each port. Their start-up times are spread evenly over one interval of the check. */
function startScript(hosts, name, ports, isPlain) {
  const labels = `-l SERVICE_80_NAME=${name} -l SERVICE_CHECK_HTTP=/passwd -l SERVICE_CHECK_INTERVAL=${INTERVAL_SECONDS}s`;
  const lines = ports.flatMap((port, index) => {
    const delay = (2 + (index / ports.length) * INTERVAL_SECONDS).toFixed(2);
    // httpd returns as soon as it listens, and continues in the background.
    const program = `sleep ${delay}; httpd -p 80 -h /etc; echo ready; exec sleep 3600`;
    return [
      `docker run -d --name ${name}-${port} -p ${port}:80 ${isPlain ? '' : labels} --entrypoint sh ${hosts.range.images[0]} -c '${program}'`,
      ...(isPlain ? [plainRegistration(name, hosts.list[1].address, port)] : []),
    ];
  });
  const token = `token=$(sed -n 's/.*"token": *"\\([^"]*\\)".*/\\1/p' ${REGISTRAR_FOLDER}/config/settings.json)`;
  return [token, ...lines].join('\n');
}

/** Starts the containers, and returns for each the milliseconds from its port answering until DNS returned it. */
async function measure(hosts, resolve, name, count, isPlain) {
  const ports = Array.from({ length: count }, (_, index) => FIRST_PORT + index);
  const resolvedAt = new Map();
  const allResolved = async () => {
    const found = await resolve(name);
    if ([...resolvedAt.keys()].some((port) => !found.includes(port)))
      throw new Stop(`An instance of ${name} left the DNS answers.`);
    for (const port of found) if (!resolvedAt.has(port)) resolvedAt.set(port, Date.now());
    return resolvedAt.size === count;
  };
  await Promise.all([
    waitFor(`all instances of ${name} resolve`, GIVE_UP_MS + count * START_MS, allResolved, POLL_MS),
    client(hosts, startScript(hosts, name, ports, isPlain)),
  ]);
  const containers = ports.map((port) => `${name}-${port}`).join(' ');
  const logs = await client(
    hosts,
    `for one in ${containers}; do docker logs -t $one; done; docker rm -f ${containers} >/dev/null`,
  );
  // The hosts share this computer's clock.
  const readyAt = logs
    .trim()
    .split('\n')
    .map((line) => Date.parse(line.split(' ')[0]));
  return ports.map((port, index) => resolvedAt.get(port) - readyAt[index]);
}

function report([registrar, other], version) {
  const verdicts = [
    within('port answering until another host resolves it, p95', p95(registrar.times) / 1000, 2, 's', 2),
    atMost(`the same ÷ that of ${other.title}`, p95(registrar.times), p95(other.times), 0.2),
  ];
  const line = ({ title, times }) =>
    `| ${title} | ${[median(times), p95(times), Math.max(...times)].map(s).join(' | ')} |`;
  const body = `The time begins when a new container's port answers, and ends when the agent on another host, asked every ${POLL_MS} ms, returns it in DNS.
Each row covers ${registrar.times.length} containers in a secured Consul ${version} cluster. They open their ports after 2 to ${2 + INTERVAL_SECONDS} s, and have an HTTP check
every ${INTERVAL_SECONDS} s. With \`--registrator FILE\`, the second row measures gliderlabs/registrator.

| Registered by | Median, s | p95 | Maximum |
|---|---|---|---|
${[registrar, other].map(line).join('\n')}`;
  return section('first-check --consul FILE', 'From ready to resolved', verdicts, body);
}

export async function firstCheckPart(hosts, rounds, rangeTopology, registrator) {
  try {
    await applyRegisteringCluster(hosts, rangeTopology);
    const version = /Consul v(\S+)/.exec(await client(hosts, `docker exec ${AGENT} consul version`))?.[1];
    const resolve = await portResolver(hosts);
    const [registrar, other] = await contenders(hosts, registrator);
    const sample = async (title, name, isPlain) => {
      heading(`From ready to resolved: ${name}`);
      const times = await measure(hosts, resolve, name, rounds * SAMPLES_PER_ROUND, isPlain);
      console.log(`${withRange(times)} s`);
      return { title, times };
    };
    const own = await sample(registrar.title, 'registrar', false);
    await registrar.off();
    await other?.on();
    const compared = await (other === undefined
      ? sample('a plain registration through the agent’s API', 'plain', true)
      : sample(other.title, 'registrator', false).finally(other.off));
    return report([own, compared], version);
  } finally {
    await hosts.bare();
  }
}
