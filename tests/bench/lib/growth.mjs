/** Measures how preflight scales with the number of hosts, compared with Ansible. */
import { atMost, median, row, s, series, within } from './report.mjs';
import { measurePreflight } from './speed.mjs';

const SIZES = [1, 4, 16, 64, 256];
/** Rounds with more hosts are slow, and vary less. */
const REPEATED = 64;

/** The part `host-checks` of the bench. */
export async function hostsPart(hosts, image, rounds) {
  await hosts.bare();
  const rows = await measurePreflight(hosts, hosts.folder, image, SIZES, (size) =>
    size <= REPEATED ? rounds : 1,
  );
  const most = rows.at(-1);
  const verdicts = [
    ...rows.map(({ size, look, ansible }) =>
      atMost(
        `plan of ${size} addresses ÷ Ansible’s setup`,
        median(look),
        median(ansible),
        size === 64 ? 0.25 : 1,
      ),
    ),
    within(
      'peak memory of the smaller plans',
      Math.max(...rows.slice(0, -1).flatMap(({ peak }) => peak)),
      200,
      'MiB',
    ),
    within(`peak memory for ${most.size} addresses`, Math.max(...most.peak) * 1.024 ** 2, 300, 'MB'),
  ];
  const times = (what) => series(rows, (one) => s(median(one[what])));
  return row('host-checks', 'Checking many hosts', verdicts, {
    result: `${SIZES.join(' / ')} hosts: \`plan\` ${times('look')} s, in at most ${Math.max(...most.peak).toFixed(0)} MiB; \`ansible -m setup -f 50\` ${times('ansible')} s`,
    method:
      'Extra addresses of three hosts count as hosts, and Raftyard checks 64 at a time. The largest size runs once.',
  });
}
