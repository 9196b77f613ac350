/** Measures a real apply by the number of hosts, beside the exported playbook, and the cost of one more client. */
import { mkdtempSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { output } from './hosts.mjs';
import { ansibleIn, raftyard } from './methods.mjs';
import { atMost, row, s, series } from './report.mjs';

export const FLEET_SIZES = [8, 16, 48];
const SERVERS = 3;
const FORKS = 50;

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
  return row('fleet', 'Deploying many hosts', verdicts, {
    result: `${series(applies, ({ size }) => size)} hosts: ${series(applies, ({ time }) => s(time))} s; the exported playbook on ${most}: ${s(playbook)} s; \`plan\` of ${most - 1}: ${s(plan)} s; one more client: ${s(add)} s`,
    method: `Each runs once, with firewalld, \`networks\` and no security, while all ${most} hosts share the cores. Ansible has ${FORKS} forks.`,
  });
}
