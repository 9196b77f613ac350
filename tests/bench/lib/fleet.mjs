/** Measures a real apply by the number of hosts, beside the exported playbook, and the cost of one more client. */
import { mkdtempSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { plot } from '../plot.mjs';
import { output } from './hosts.mjs';
import { ansibleIn, raftyard } from './methods.mjs';
import { atMost, s, section } from './report.mjs';

export const FLEET_SIZES = [8, 16, 48];
const SERVERS = 3;
const FORKS = 50;
const PICTURE = 'images/apply-by-hosts.svg';

/** Leaves firewalld running, without the rules of an earlier round. */
const WALLED = `systemctl start firewalld
firewall-cmd --permanent --list-rich-rules | while read -r rule; do
  [ -z "$rule" ] || firewall-cmd -q --permanent --remove-rich-rule="$rule"
done
systemctl reset-failed firewalld; systemctl restart firewalld`;

export async function timed(work) {
  const began = performance.now();
  await work();
  return performance.now() - began;
}

export async function reset(hosts, count) {
  await hosts.bare();
  await Promise.all(hosts.list.slice(0, count).map((host) => hosts.ssh(host, WALLED, { shared: true })));
}

/** Exports the playbook, and returns the function that runs it. */
export async function playbookOf(hosts, document) {
  const place = mkdtempSync(join(hosts.folder, 'playbook-'));
  await raftyard(['export', document, '--format', 'ansible', '--out', place]);
  const argv = ['-i', join(place, 'inventory.yaml'), join(place, 'playbook.yaml'), '-f', String(FORKS)];
  return () => output('ansible-playbook', argv, { env: ansibleIn(place) });
}

/**
 * Measures once: a round takes about ten minutes on two cores.
 * @param textOf returns a document with the given number of clients
 * @returns milliseconds
 */
export async function measureFleet(hosts, textOf, sizes) {
  const network = hosts.list[0].address.replace(/\d+$/, '0/24');
  const documentOf = (size) => {
    const file = join(hosts.folder, `fleet-${size}.raftyard`);
    writeFileSync(file, `${textOf(size - SERVERS)}networks: [${network}]\n`);
    return file;
  };
  const apply = (size) => timed(() => raftyard(['apply', documentOf(size), '--yes', '--json']));
  const most = Math.max(...sizes);
  const applies = [];
  for (const size of sizes) {
    await reset(hosts, size);
    applies.push({ size, time: await apply(size) });
    console.log(`apply on ${size} hosts ${s(applies.at(-1).time)} s`);
  }
  await reset(hosts, most);
  await apply(most - 1);
  const plan = await timed(() => raftyard(['plan', documentOf(most - 1), '--json']));
  const add = await apply(most);
  console.log(`plan ${s(plan)} s, one more client ${s(add)} s`);
  await reset(hosts, most);
  const playbook = await timed(await playbookOf(hosts, documentOf(most)));
  console.log(`playbook on ${most} hosts ${s(playbook)} s`);
  await reset(hosts, most);
  return { applies, plan, add, playbook };
}

/** The part `fleet` of the bench, from the result of {@link measureFleet}. */
export function fleetPart({ applies, plan, add, playbook }) {
  const [first, last] = [applies[0], applies.at(-1)];
  const most = last.size;
  const perHost = ({ size, time }) => time / size;
  const verdicts = [
    atMost(`time per host at ${most} ÷ at ${first.size}`, perHost(last), perHost(first), 1.25),
    atMost(`\`apply\` on ${most} hosts ÷ the exported playbook`, last.time, playbook, 0.5),
    atMost(`adding a client to ${most - 1} nodes ÷ their \`plan\``, add, plan, 1.5),
  ];
  const row = (title, size, time) => `| ${title} | ${size} | ${s(time)} |`;
  const title = 'Time to deploy a cluster';
  const body = `This benchmark deploys clusters without gossip encryption, TLS or ACLs. In each cluster, three hosts run servers and the others run clients. The hosts
run firewalld and already have the Consul image. The document lists the hosts' subnet under \`networks\`, so each firewall allows that subnet instead of
each host. For comparison, Ansible deploys the largest cluster with the playbook that \`raftyard export\` writes.

Each command is measured once. The ${most} test hosts are containers on the computer that runs the command, so they compete with it for CPU time. All of
them keep running even while the benchmark deploys a smaller cluster.

| Command | Hosts | Time, s |
|---|---|---|
${[
  ...applies.map(({ size, time }) => row('**`raftyard apply`**', size, time)),
  row(`the exported playbook, ${FORKS} forks`, most, playbook),
  row('`raftyard plan` of the running cluster', most - 1, plan),
  row('**`raftyard apply`** that adds a client', most, add),
].join('\n')}

![${title}](${PICTURE})`;
  const series = [
    { name: 'raftyard apply', points: applies.map(({ size, time }) => [size, time / 1000]) },
    { name: 'exported playbook', points: [[most, playbook / 1000]] },
  ];
  return {
    ...section('fleet', 'Deploying up to 48 hosts', verdicts, body),
    pictures: { [PICTURE]: plot({ title, x: 'practice hosts', y: 'seconds', series }) },
  };
}
