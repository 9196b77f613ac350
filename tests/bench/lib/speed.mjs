/** Measures Raftyard's own time against a baseline in the same round: preflight, apply, second apply, destroy. */
import { mkdirSync, mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parse, stringify } from 'yaml';
import { heading, root, Stop } from '../../../scripts/lib/run.mjs';
import { output } from './hosts.mjs';
import { ansibleIn, baseline } from './methods.mjs';
import { PHASES, phasesOf } from './phases.mjs';
import { atMost, median, row, withRange } from './report.mjs';

/** Last part of the first address that the bench adds to a host. */
const FIRST = 120;
/** As many addresses as fit into the range's network; further hosts have the same ones with a second port of sshd. */
const ADDRESSES = 128;
const SECOND_PORT = 2222;
const PORTS = ['8300/tcp', '8301/tcp', '8301/udp', '8302/tcp', '8302/udp'];

/** Milliseconds that the work takes. */
async function timed(work) {
  const began = performance.now();
  await work();
  return performance.now() - began;
}

/** Returns the hosts' addresses, followed by extra ones assigned round-robin to the hosts. */
function places(hosts, count) {
  const net = hosts.list[0].address.split('.').slice(0, 3).join('.');
  return Array.from({ length: count }, (_, index) => {
    const at = index % ADDRESSES;
    const host = hosts.list[at % hosts.list.length];
    const address = at < hosts.list.length ? host.address : `${net}.${FIRST + at}`;
    const [port, advertise] = index < ADDRESSES ? [22, address] : [SECOND_PORT, `10.255.255.${at + 1}`];
    return { name: `at${index + 1}`, host, address, port, advertise };
  });
}

/** sshd configuration that allows as many concurrent logins as the simulated hosts would. */
const SSHD = '/etc/ssh/sshd_config.d/raftyard-bench.conf';

/** The hosts answer on all addresses until they reboot, and accept unlimited logins until {@link asBefore}. */
async function addAddresses(hosts, all) {
  for (const host of hosts.list) {
    const lines = all
      .filter((place) => place.host === host && place.advertise !== host.address)
      .map(({ advertise }) => `ip addr replace ${advertise}/24 dev eth0\n`);
    const wide = `systemctl start firewalld && firewall-cmd -q --add-port=${SECOND_PORT}/tcp
printf 'MaxStartups 200\\nPort 22\\nPort ${SECOND_PORT}\\n' > ${SSHD} && systemctl reload ssh`;
    await hosts.ssh(host, lines.join('') + wide, { shared: true });
  }
}

async function asBefore(hosts) {
  for (const host of hosts.list)
    await hosts.ssh(host, `rm -f ${SSHD} && systemctl reload ssh`, { shared: true });
}

/** A document whose nodes are at these addresses: three servers, the others clients. */
function documentOf(hosts, all, image) {
  return stringify({
    raftyard: 1,
    id: '5a0c1f66-3d2b-4f0c-9f6e-0b8f5d1c7a14',
    name: `bench-${all.length}`,
    image,
    bootstrap: 'robust',
    api: 'loopback',
    firewall: 'open',
    data: 'volume',
    workdir: '/opt/consul',
    datacenters: [
      {
        name: 'dc1',
        nodes: all.map(({ name }, index) => ({
          name: `n-${name}`,
          host: name,
          role: index < 3 ? 'server' : 'client',
          bootstrap: index === 0,
          container: `consul-${name}`,
        })),
      },
    ],
    hosts: all.map(({ name, host, address, port, advertise }) => ({
      name,
      address,
      advertise,
      ssh: {
        user: 'root',
        port,
        identity: hosts.range.identity,
        agent: false,
        hostKeys: [host.hostKey],
      },
    })),
  });
}

/** Runs `raftyard` and records its peak memory in MiB. */
async function raftyard(folder, argv) {
  const peak = join(folder, 'peak');
  const env = { ...process.env, RAFTYARD_BENCH_PEAK: peak };
  const watch = ['--import', fileURLToPath(new URL('./peak.mjs', import.meta.url))];
  await output(process.execPath, [...watch, join(root, 'bin', 'raftyard.js'), ...argv], { env });
  return Number(readFileSync(peak, 'utf8')) / 1024;
}

/** Ansible's facts of the same addresses; it logs in anew each time, as Raftyard does. */
function factsByAnsible(hosts, all, folder) {
  const place = join(folder, `facts-${all.length}`);
  mkdirSync(place);
  const known = join(place, 'known_hosts');
  writeFileSync(
    known,
    all.map(({ address, host }) => `${address},[${address}]:${SECOND_PORT} ${host.hostKey}\n`).join(''),
  );
  // Long enough for the steps of one run, and gone before what is measured next.
  const ssh = `-o ControlMaster=auto -o ControlPersist=10s -o BatchMode=yes -o StrictHostKeyChecking=yes -o UserKnownHostsFile=${known} -i ${hosts.range.identity}`;
  writeFileSync(
    join(place, 'ansible.cfg'),
    `[defaults]\nforks = 50\ncallbacks_enabled =\n[ssh_connection]\npipelining = True\nssh_args = ${ssh}\n`,
  );
  const lines = all.map(
    ({ name, address, port }) => `${name} ansible_host=${address} ansible_port=${port} ansible_user=root`,
  );
  writeFileSync(
    join(place, 'hosts.ini'),
    `${lines.join('\n')}\n[all:vars]\nansible_python_interpreter=/usr/bin/python3\n`,
  );
  return async () => {
    const control = mkdtempSync(join(folder, 'c'));
    const env = { ...ansibleIn(place), ANSIBLE_SSH_CONTROL_PATH_DIR: control };
    await output('ansible', ['-i', join(place, 'hosts.ini'), 'all', '-m', 'setup', '-f', '50'], { env });
  };
}

/** Runs a preflight for each number of addresses, compared with Ansible. @returns one row each, in milliseconds and MiB */
export async function measurePreflight(hosts, folder, image, sizes, roundsAt) {
  const all = places(hosts, Math.max(...sizes));
  await addAddresses(hosts, all);
  const rows = [];
  for (const size of sizes) {
    const some = all.slice(0, size);
    const document = join(folder, `look-${size}.raftyard`);
    writeFileSync(document, documentOf(hosts, some, image));
    const facts = factsByAnsible(hosts, some, folder);
    const measured = { size, look: [], ansible: [], peak: [] };
    const look = async () => measured.peak.push(await raftyard(folder, ['plan', document, '--json']));
    // One untimed run of each warms the file cache.
    if (rows.length === 0) {
      await raftyard(folder, ['plan', document, '--json']);
      await facts();
    }
    for (let round = 0; round < roundsAt(size); round++) {
      const turns = [
        async () => measured.look.push(await timed(look)),
        async () => measured.ansible.push(await timed(facts)),
      ];
      for (const turn of round % 2 === 0 ? turns : turns.reverse()) await turn();
      const [ours, theirs] = [measured.look, measured.ansible].map((list) => (list.at(-1) / 1000).toFixed(2));
      console.log(`plan of ${size}: ${ours} s, Ansible ${theirs} s, ${measured.peak.at(-1).toFixed(0)} MiB`);
    }
    rows.push(measured);
  }
  await asBefore(hosts);
  return rows;
}

/** Runs a command on all hosts in parallel, over separate connections. */
const everywhere = (hosts, command) => Promise.all(hosts.list.map((host) => hosts.ssh(host, command)));

/** Bare hosts whose firewalld runs; with `open`, the ports of a cluster are open already. */
async function walled(hosts, open) {
  await hosts.bare();
  const ports = PORTS.map((port) => `--add-port=${port}`).join(' ');
  const rest = open ? `firewall-cmd -q ${ports}` : 'true';
  await Promise.all(
    hosts.list.map((host) => hosts.ssh(host, `systemctl restart firewalld && ${rest}`, { shared: true })),
  );
}

/** The journal of applies of a document's cluster. */
async function journalOf(document) {
  const { raftyardHome } = await import(join(root, 'dist', 'main', 'store', 'paths.js'));
  const { id } = parse(readFileSync(document, 'utf8'));
  return readFileSync(join(raftyardHome(), 'journal', `${id}.jsonl`), 'utf8');
}

/** Measures one cluster lifecycle: baseline, apply, second apply, plan, docker stop, destroy. */
async function life(hosts, document, start, folder) {
  await walled(hosts, true);
  await start.prepare();
  const observer = hosts.observe();
  const baselineMs = await timed(() =>
    Promise.all([observer.agreed, start.run()]).finally(() => observer.stop()),
  );
  await walled(hosts, false);
  const run = (...argv) => timed(() => raftyard(folder, argv));
  const began = Date.now();
  const apply = await run('apply', document, '--yes', '--json');
  const phases = phasesOf(await journalOf(document), began, Date.now());
  const consul = await hosts.consulVersion();
  const plan = await run('plan', document, '--json');
  const again = await run('apply', document, '--yes', '--json');
  const stop = await timed(() => everywhere(hosts, 'docker stop $(docker ps -q) >/dev/null'));
  await everywhere(hosts, 'docker start $(docker ps -aq) >/dev/null');
  const back = hosts.observe();
  await back.agreed;
  const destroy = await run('destroy', document, '--yes', '--no-snapshot', '--json');
  return { times: { baseline: baselineMs, apply, plan, again, stop, destroy }, phases, consul };
}

/** The measured operations on a three-server cluster, in order. */
const LIFE = {
  baseline: 'parallel `docker run` over new SSH connections, until a leader',
  apply: '`raftyard apply --yes` until exit',
  plan: '`raftyard plan` of the running cluster',
  again: '`raftyard apply --yes` again, without changes',
  stop: 'parallel `docker stop` over new SSH connections',
  destroy: '`raftyard destroy --yes` until exit',
};

/** The part `deploy` of the bench. @param text a document of three servers, whose ports Raftyard opens in firewalld */
export async function deployPart(hosts, text, rounds) {
  const { folder } = hosts;
  const document = join(folder, 'speed.raftyard');
  writeFileSync(document, text);
  await walled(hosts, false);
  const start = await baseline(hosts, document, { shared: false });
  const lives = [];
  for (let round = 0; round < rounds; round++) {
    const result = await life(hosts, document, start, folder);
    if (Object.values(result.times).some((time) => !(time > 0))) throw new Stop('A time is missing.');
    lives.push(result);
    for (const times of [result.times, result.phases]) {
      const words = Object.entries(times).map(([what, time]) => `${what} ${(time / 1000).toFixed(2)}`);
      console.log(`${words.join(', ')} s`);
    }
  }
  heading('Phases of the first apply, which overlap between hosts');
  for (const [name, { title }] of Object.entries(PHASES))
    console.log(`${withRange(lives.map(({ phases }) => phases[name]))} s  ${title}`);
  const all = (what) => lives.map(({ times }) => times[what]);
  const of = (what) => median(all(what));
  const verdicts = [
    atMost('`apply` until exit ÷ `docker run` over new SSH connections', of('apply'), of('baseline'), 1.25),
    atMost('`apply` again ÷ `plan`', of('again'), of('plan'), 1.2),
    atMost('`destroy` ÷ (`docker stop` + `plan`)', of('destroy'), of('stop') + of('plan'), 1.5),
  ];
  const docker = await hosts.ssh(hosts.list[0], "docker version -f '{{.Server.Version}}'", { shared: true });
  const times = Object.entries(LIFE).map(([what, title]) => `${title}: ${withRange(all(what))} s`);
  return row('deploy', 'Deploying three servers', verdicts, {
    result: times.join('; '),
    method: `The hosts have Docker Engine ${docker.trim()}, firewalld and the image of Consul ${lives[0].consul}. In each of ${rounds} rounds, plain Docker and Raftyard start and stop the same containers. The time of \`apply\` includes opening Consul's ports, which are already open for \`docker run\`.`,
  });
}
