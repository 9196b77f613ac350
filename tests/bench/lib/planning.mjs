/** Measures how the time and memory of a plan grow with the number of hosts. Needs no hosts. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { runnerImport } from 'vite';
import { root, Stop } from '../../../scripts/lib/run.mjs';
import { output } from './hosts.mjs';
import { atMost, median, row, s, series, within } from './report.mjs';

const { fleet, fleetFacts, NETWORKS } = (await runnerImport(join(root, 'tests/unit/plan/fleet.ts'))).module;

const ONCE = fileURLToPath(new URL('./plan-once.mjs', import.meta.url));
const SIZES = [40, 200, 1000, 5000];
/** The size that the goals are for, and the limit for rules for each host. */
const GOAL = 1000;
const WAYS = {
  networks: { name: 'networks', change: { networks: NETWORKS }, most: Number.POSITIVE_INFINITY },
  peers: { name: 'rules for each host', change: {}, most: GOAL },
};

async function measure(folder, size, change, rounds) {
  const topology = fleet(size, { ...change, secure: { gossip: true, tls: true, acl: true } });
  const file = join(folder, 'planning.json');
  writeFileSync(file, JSON.stringify({ topology, facts: fleetFacts(topology) }));
  const runs = [];
  for (let round = 0; round < rounds; round++)
    runs.push(JSON.parse(await output(process.execPath, [ONCE, file])));
  if (runs.some(({ steps }) => steps < size)) throw new Stop('The plan leaves hosts out.');
  return Object.fromEntries(['ms', 'cpu', 'mb'].map((what) => [what, median(runs.map((run) => run[what]))]));
}

function judge(rows) {
  const at = (way, size) => rows.find((one) => one.way === way && one.size === size);
  const [small, large, peers] = [at('networks', GOAL), at('networks', 5 * GOAL), at('peers', GOAL)];
  if ([small, large, peers].includes(undefined)) return [];
  return [
    within('time for 1,000 hosts with `networks`', small.ms / 1000, 2, 's', 2),
    within('memory for 1,000 hosts with `networks`', small.mb, 300, 'MB'),
    atMost('time for 5,000 hosts ÷ 1,000 hosts', large.ms, small.ms, 6),
    atMost('memory for 5,000 hosts ÷ 1,000 hosts', large.mb, small.mb, 6),
    within('memory for 1,000 hosts with rules for each host', peers.mb, 1000, 'MB'),
  ];
}

/** The part `planning` of the bench. */
export async function planningPart(folder, rounds, sizes = SIZES) {
  const rows = [];
  for (const [way, { name, change, most }] of Object.entries(WAYS))
    for (const size of sizes.filter((one) => one <= most)) {
      console.log(`${size} hosts, ${name}`);
      rows.push({ way, name, size, ...(await measure(folder, size, change, rounds)) });
    }
  for (const { name, size, cpu } of rows) console.log(`${name}, ${size} hosts: ${s(cpu)} s of CPU time`);
  const figures = (way) => {
    const own = rows.filter((one) => one.way === way);
    return `${series(own, ({ size }) => size)} hosts: ${series(own, ({ ms }) => s(ms))} s, ${series(own, ({ mb }) => mb.toFixed(0))} MB`;
  };
  return row('planning', 'Computing a large plan', judge(rows), {
    result: `with \`networks\`, ${figures('networks')}; without, ${figures('peers')}`,
    method:
      'A new process plans a secured cluster on made-up hosts. Without `networks`, each firewall needs rules for every other host.',
  });
}
