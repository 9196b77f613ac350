/** Measures how preflight scales with the number of hosts, compared with Ansible. */
import { plot } from '../plot.mjs';
import { atMost, median, preflightTable, section, within } from './report.mjs';
import { measurePreflight, SIZES as REPORTED } from './speed.mjs';

const SIZES = [1, 4, 16, 64, 256];
/** Rounds with more hosts are slow, and vary less. */
const REPEATED = 4;
const PICTURE = 'images/growth-by-hosts.svg';

/** The part `hosts` of the bench. */
export async function hostsPart(hosts, image, rounds) {
  await hosts.bare();
  const rows = await measurePreflight(hosts, hosts.folder, image, SIZES, (size) =>
    size <= REPEATED ? rounds : 1,
  );
  const most = rows.at(-1);
  const verdicts = [
    atMost(`plan of ${most.size} addresses ÷ Ansible’s setup`, median(most.look), median(most.ansible), 1),
    within(`peak memory for ${most.size} addresses`, Math.max(...most.peak) * 1.024 ** 2, 300, 'MB'),
  ];
  const line = (name, what) => ({ name, points: rows.map((row) => [row.size, median(row[what]) / 1000]) });
  const title = 'Time to check and plan all hosts';
  const series = [line('raftyard plan', 'look'), line('ansible -m setup', 'ansible')];
  const body = `This benchmark compares how long \`raftyard plan\` and \`ansible -m setup\` take to inspect many hosts. To simulate many hosts, it gives a few test hosts
extra IP addresses, and both programs treat each address as a separate host. Rows with up to ${REPEATED} addresses are measured ${rounds} times, and the others
once. Raftyard checks 64 hosts at a time.

${preflightTable(rows.filter(({ size }) => !REPORTED.includes(size)))}

![${title}](${PICTURE})`;
  const pictures = {
    [PICTURE]: plot({ title, x: 'hosts (addresses on three practice hosts)', y: 'seconds', series }),
  };
  return { ...section('host-checks', 'Planning up to 256 hosts', verdicts, body), pictures };
}
