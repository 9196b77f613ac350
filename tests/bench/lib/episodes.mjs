/** Measures `doctor` on an agent whose log file has 1 GB, beside the same agent with a small one. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { root } from '../../../scripts/lib/run.mjs';
import { output } from './hosts.mjs';
import { atMost, median, row, s, series, within } from './report.mjs';

const FOLDER = '/opt/consul';
const SIZES = [
  ['100 kB', 1e5],
  ['1 GB', 1e9],
];

const startAgent = (image) => `set -e; mkdir -p ${FOLDER}; cd ${FOLDER}
id=$(docker create ${image}); docker cp -L "$id:/bin/consul" consul; docker rm -v "$id"
setsid ./consul agent -server -bootstrap -bind=127.0.0.1 -data-dir=data -hcl='disable_update_check = true' >consul.log 2>&1 </dev/null &
echo $! >pid
for _ in $(seq 120); do ./consul kv put ready yes 2>/dev/null && exit; sleep 0.5; done; exit 1`;

/** Writes the previous rotation of the log: errors only, which no filter drops, spread over the last 23 hours. */
const writeLog = (bytes) => `python3 - <<'END'
import time
line = '%s.%03dZ [ERROR] agent.server.raft: failed to heartbeat to: peer=10.0.0.2:8300 error="read tcp 10.0.0.1:%d: i/o timeout"\\n'
start = time.time() - 23 * 3600
block = ''.join(line % ('TIME', index, 40000 + index) for index in range(1000))
with open('${FOLDER}/consul.log.1', 'w') as file:
    while file.tell() < ${bytes}:
        at = start + 22.9 * 3600 * file.tell() / ${bytes}
        file.write(block.replace('TIME', time.strftime('%Y-%m-%dT%H:%M:%S', time.gmtime(at))))
END
touch ${FOLDER}/consul.log`;

/** The part `episodes` of the bench. */
export async function episodesPart(hosts, rounds) {
  const [host] = hosts.list;
  const run = (script) => hosts.ssh(host, 'sh -s', { input: script });
  const peak = join(hosts.folder, 'episodes-peak');
  const env = {
    ...process.env,
    RAFTYARD_HOME: join(hosts.folder, 'episodes-home'),
    RAFTYARD_BENCH_PEAK: peak,
  };
  const doctor = [
    ...['--import', fileURLToPath(new URL('./peak.mjs', import.meta.url)), join(root, 'bin', 'raftyard.js')],
    ...[
      'doctor',
      '--host',
      `root@127.0.0.1:${host.sshPort}`,
      '--identity',
      hosts.range.identity,
      '--accept-new-host-keys',
      '--json',
    ],
  ];
  const measure = async (...options) => {
    const runs = [];
    for (let round = 0; round < rounds; round++) {
      const started = performance.now();
      const { history } = JSON.parse(await output(process.execPath, [...doctor, ...options], { env }));
      runs.push({
        ms: performance.now() - started,
        mib: Number(readFileSync(peak, 'utf8')) / 1024,
        skipped: history.logs[0].skippedBytes ?? 0,
      });
    }
    return Object.fromEntries(
      ['ms', 'mib', 'skipped'].map((key) => [key, median(runs.map((one) => one[key]))]),
    );
  };
  await hosts.bare();
  const rows = [];
  try {
    await run(startAgent(hosts.range.images[0]));
    for (const [size, bytes] of SIZES) {
      await run(writeLog(bytes));
      rows.push({ size, plain: await measure(), day: await measure('--since', '24h') });
    }
  } finally {
    await run(`kill -9 "$(cat ${FOLDER}/pid)"; rm -rf ${FOLDER}`);
  }
  const [small, large] = rows;
  const verdicts = [
    within('`doctor --since 24h` with 1 GB', large.day.ms / 1000, 20, 's', 1),
    atMost('its peak memory, 1 GB ÷ 100 kB', large.day.mib, small.day.mib, 1.5),
    atMost('plain `doctor`, 1 GB ÷ 100 kB', large.plain.ms, small.plain.ms, 1.5),
  ];
  return row('episodes', 'Reading a large log', verdicts, {
    result: `${series(rows, ({ size }) => size)}: \`doctor\` ${series(rows, ({ plain }) => s(plain.ms))} s; with \`--since 24h\` ${series(rows, ({ day }) => s(day.ms))} s and ${series(rows, ({ day }) => day.mib.toFixed(0))} MiB`,
    method: `The log has only errors, so the host filters nothing out. Reading stops at a time or size limit, and reports ${(large.day.skipped / 1e6).toFixed(0)} MB as skipped.`,
  });
}
