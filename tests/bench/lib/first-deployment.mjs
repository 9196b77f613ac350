/** Measures the first `apply` of the cluster that `init` writes, beside a plain cluster and Docker Swarm on the same hosts. */
import { randomUUID } from 'node:crypto';
import { mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { cpus } from 'node:os';
import { join } from 'node:path';
import { parse, stringify } from 'yaml';
import { raftyard } from './methods.mjs';
import { atMost, median, s, section, withRange } from './report.mjs';

const SWARM_PORTS = ['2377/tcp', '7946/tcp', '7946/udp', '4789/udp'];

/** The keys of a new document that a plain cluster goes without. */
const NOT_PLAIN = ['api', 'secure', 'dns', 'registerContainers', 'privatePorts', 'dailySnapshots'];

/** The values that turn off what a document has by default. */
const OFF = { secure: false, privatePorts: [], dailySnapshots: 0 };

const busyMs = () =>
  cpus().reduce((sum, { times }) => sum + times.user + times.nice + times.sys + times.irq, 0);

/** Returns how long the work takes, and how much processor time the whole computer uses meanwhile. */
async function measure(work) {
  const [began, busy] = [performance.now(), busyMs()];
  await work();
  return { wall: performance.now() - began, busy: busyMs() - busy };
}

/** Writes and plans the default cluster, less some keys and with others. Returns functions that apply it and make a token, and the paths of its files. */
export async function initCluster(hosts, image, withoutKeys = [], furtherKeys = {}) {
  const home = mkdtempSync(join(hosts.folder, 'home-'));
  const env = { ...process.env, RAFTYARD_HOME: home };
  const document = join(home, 'shop.raftyard');
  const passphrase = join(home, 'passphrase');
  writeFileSync(passphrase, randomUUID(), { mode: 0o600 });
  const run = (...argv) => raftyard([...argv, '--accept-new-host-keys'], { env });
  const logins = hosts.list.map(({ address }) => `root@${address}`);
  const written = parse(
    await run(
      'init',
      ...logins,
      '--identity',
      hosts.range.identity,
      '--image',
      image,
      '--name',
      'shop',
      '--service-discovery',
    ),
  );
  for (const key of withoutKeys) written[key] = OFF[key];
  writeFileSync(document, stringify({ ...written, ...furtherKeys }));
  const vault = ['--vault', join(home, 'vault.json'), '--vault-passphrase-file', passphrase];
  // The first plan loads the images of the registrar and the resolver on practice hosts.
  await run('plan', document, ...vault);
  return {
    apply: () => run('apply', document, '--yes', ...vault),
    token: async () => (await run('token', document, '--yes', ...vault)).trim(),
    home,
    document,
    passphrase,
    journal: join(home, 'journal', `${written.id}.jsonl`),
  };
}

async function deploy(hosts, image, withoutKeys) {
  const { apply, journal } = await initCluster(hosts, image, withoutKeys);
  const times = await measure(apply);
  printLongSteps(readFileSync(journal, 'utf8'));
  return times;
}

/** Prints the steps of the first host that took a tenth of a second or more, each with the time at which it ended. */
function printLongSteps(journal) {
  const events = journal
    .trimEnd()
    .split('\n')
    .map((line) => JSON.parse(line));
  const steps = events.filter(({ type }) => type === 'step');
  for (const { host, ms, at, step } of steps)
    if (host === steps[0].host && ms >= 100)
      console.log(`  ${s(ms)} s, until ${s(Date.parse(at) - Date.parse(steps[0].at))} s: ${step}`);
}

const everywhere = (hosts, command) =>
  Promise.all(hosts.list.map((host) => hosts.ssh(host, command, { shared: true })));

export const openSwarmPorts = (hosts) =>
  everywhere(hosts, `firewall-cmd -q ${SWARM_PORTS.map((port) => `--add-port=${port}`).join(' ')}`);

export const leaveSwarm = (hosts) =>
  everywhere(hosts, 'docker swarm leave --force; docker network rm docker_gwbridge; true');

/** Makes every host a manager. */
export async function joinSwarm(hosts) {
  const [first, ...others] = hosts.list;
  const token = await hosts.ssh(
    first,
    `docker swarm init --advertise-addr ${first.address} >/dev/null && docker swarm join-token -q manager`,
  );
  for (const host of others)
    await hosts.ssh(
      host,
      `docker swarm join --advertise-addr ${host.address} --token ${token.trim()} ${first.address}`,
    );
}

async function swarm(hosts) {
  await openSwarmPorts(hosts);
  try {
    return await measure(() => joinSwarm(hosts));
  } finally {
    await leaveSwarm(hosts);
  }
}

/** The part `first-deployment` of the bench. */
export async function firstDeploymentPart(hosts, image, rounds) {
  const methods = [
    { title: '**`raftyard apply` of the default cluster**', run: () => deploy(hosts, image, []) },
    { title: '`raftyard apply` of a plain cluster', run: () => deploy(hosts, image, NOT_PLAIN) },
    { title: '`docker swarm init` and two joins', run: () => swarm(hosts) },
  ].map((method) => ({ ...method, wall: [], busy: [] }));
  for (let round = 0; round < rounds; round++)
    for (const method of methods) {
      await hosts.wipe();
      const { wall, busy } = await method.run();
      method.wall.push(wall);
      method.busy.push(busy);
      console.log(`${s(wall)} s, processor time ${s(busy)} s: ${method.title}`);
    }
  const [full, plain] = methods.map(({ wall }) => median(wall));
  const rows = methods.map(
    ({ title, wall, busy }) => `| ${title} | ${withRange(wall)} | ${s(median(busy) / cpus().length)} |`,
  );
  const body = `The plain cluster has no security, service discovery, private ports or snapshots. The three
hosts run firewalld, and already have Consul ${image.split(':').at(-1)} and the other images. They share the cores, so no order of the same work can be
faster than the last column.

| Whole command, ${rounds} rounds | Time, s | Processor time per core, s |
|---|---|---|
${rows.join('\n')}`;
  const verdicts = [atMost('the default cluster ÷ the plain one', full, plain, 2)];
  return section('first-deployment --consul FILE', 'The first deployment', verdicts, body);
}
