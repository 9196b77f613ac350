/** Measures a real apply by the number of hosts, beside the exported playbook, and the cost of one more client. */
import { mkdtempSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { plot } from '../plot.mjs';
import { output } from './hosts.mjs';
import { ansibleIn, raftyard } from './methods.mjs';
import { atMost, median, s, section, spread } from './report.mjs';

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

async function timed(work) {
  const began = performance.now();
  await work();
  return performance.now() - began;
}

async function reset(hosts, count) {
  await hosts.bare();
  await Promise.all(hosts.list.slice(0, count).map((host) => hosts.ssh(host, WALLED, { shared: true })));
}

/** Exports the playbook, and returns the function that runs it. */
async function playbookOf(hosts, document) {
  const place = mkdtempSync(join(hosts.folder, 'playbook-'));
  await raftyard(['export', document, '--format', 'ansible', '--out', place]);
  const argv = ['-i', join(place, 'inventory.yaml'), join(place, 'playbook.yaml'), '-f', String(FORKS)];
  return () => output('ansible-playbook', argv, { env: ansibleIn(place) });
}

/**
 * The part `fleet` of the bench.
 * @param textOf returns a document with the given number of clients
 */
export async function fleetPart(hosts, rounds, textOf, sizes) {
  const network = hosts.list[0].address.replace(/\d+$/, '0/24');
  const documentOf = (size) => {
    const file = join(hosts.folder, `fleet-${size}.raftyard`);
    writeFileSync(file, `${textOf(size - SERVERS)}networks: [${network}]\n`);
    return file;
  };
  const apply = (size) => timed(() => raftyard(['apply', documentOf(size), '--yes', '--json']));
  const most = Math.max(...sizes);
  const rows = sizes.map((size) => ({ size, times: [] }));
  const [playbook, plans, adds] = [[], [], []];
  for (let round = 1; round <= rounds; round++) {
    for (const { size, times } of rows) {
      await reset(hosts, size);
      times.push(await apply(size));
      console.log(`round ${round}: apply on ${size} hosts ${s(times.at(-1))} s`);
    }
    await reset(hosts, most);
    await apply(most - 1);
    plans.push(await timed(() => raftyard(['plan', documentOf(most - 1), '--json'])));
    adds.push(await apply(most));
    console.log(`round ${round}: plan ${s(plans.at(-1))} s, one more client ${s(adds.at(-1))} s`);
    // It takes longer than all the rest.
    if (round > 1) continue;
    await reset(hosts, most);
    playbook.push(await timed(await playbookOf(hosts, documentOf(most))));
    console.log(`playbook on ${most} hosts ${s(playbook[0])} s`);
  }
  await reset(hosts, most);
  const [first, last] = [rows[0], rows.at(-1)];
  const perHost = ({ size, times }) => median(times) / size;
  const verdicts = [
    atMost(`time per host at ${last.size} ÷ at ${first.size}`, perHost(last), perHost(first), 1.25),
    atMost(`\`apply\` on ${most} hosts ÷ the exported playbook`, median(last.times), playbook[0], 0.5),
    atMost(`adding a client to ${most - 1} nodes ÷ their \`plan\``, median(adds), median(plans), 1.5),
  ];
  const row = (title, size, times) => `| ${title} | ${size} | ${s(median(times))} | ${spread(times)} |`;
  const title = 'Time to deploy a cluster';
  const body = `Three servers and clients, not secured, with \`networks\`, on hosts that run firewalld and have the image; ${rounds} rounds, and one of the
playbook. All agents share this computer's cores.

| Command | Hosts | Time, s | Range |
|---|---|---|---|
${[
  ...rows.map(({ size, times }) => row('**`raftyard apply`**', size, times)),
  row(`the exported playbook, ${FORKS} forks`, most, playbook),
  row('`raftyard plan` of the running cluster', most - 1, plans),
  row('**`raftyard apply`** that adds a client', most, adds),
].join('\n')}

![${title}](${PICTURE})`;
  const series = [
    { name: 'raftyard apply', points: rows.map(({ size, times }) => [size, median(times) / 1000]) },
    { name: 'exported playbook', points: [[most, playbook[0] / 1000]] },
  ];
  return {
    ...section('fleet', 'Deploying up to 48 hosts', verdicts, body),
    pictures: { [PICTURE]: plot({ title, x: 'practice hosts', y: 'seconds', series }) },
  };
}
