/** Measures the cost of background watching, compared with an app that watches nothing. */
import { copyFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { root, Stop } from '../../../scripts/lib/run.mjs';
import { homeFor, withCluster } from './cluster.mjs';
import { electron } from './electron.mjs';
import { row, series, within } from './report.mjs';

const COUNTS = [0, 1, 9];
/** Five rounds include one full check of all hosts, which runs every ten minutes. */
const ROUND_MS = 120_000;
const SETTLE_MS = 60_000;

/** Runs in the page. */
const countHealthy = async () =>
  (await window.raftyard.invoke('cluster-list:list')).value.filter(({ summary }) => summary?.healthy).length;

/** Runs one app per count concurrently, so that shared libraries are accounted for equally. */
function withApps(withApp, homes, work, apps = []) {
  const home = homes[apps.length];
  return home === undefined
    ? work(apps)
    : withApp([root], home, (app) => withApps(withApp, homes, work, [...apps, app]));
}

function watching(hosts, document, count) {
  const home = homeFor(hosts, `background-${count}`);
  const paths = Array.from({ length: count }, (_, index) => join(home, `${index}.raftyard`));
  for (const path of paths) copyFileSync(document, path);
  writeFileSync(
    join(home, 'app', 'yard.json'),
    JSON.stringify(Object.fromEntries(paths.map((path) => [path, []]))),
  );
  return home;
}

async function measure({ inPage, usage }, count, ms) {
  await sleep(SETTLE_MS);
  const before = await usage();
  await sleep(ms);
  const { cpuMs, mb } = await usage();
  if ((await inPage(countHealthy)) !== count) throw new Stop('A watch does not see a healthy cluster.');
  return { count, percent: (100 * (cpuMs - before.cpuMs)) / ms, mb };
}

/** The part `background` of the bench. @param text a document of three servers on the hosts */
export async function backgroundPart(hosts, text, rounds) {
  const { version, withApp } = await electron();
  const ms = rounds * ROUND_MS;
  const rows = await withCluster(hosts, text, (document) => {
    const homes = COUNTS.map((count) => watching(hosts, document, count));
    return withApps(withApp, homes, (apps) =>
      Promise.all(apps.map((app, index) => measure(app, COUNTS[index], ms))),
    );
  });
  const [none, , many] = rows;
  const each = (what) => (many[what] - none[what]) / many.count;
  const verdicts = [
    within(`share of a core for each of ${many.count} clusters`, each('percent'), 1, '%', 2),
    within(`memory for each of ${many.count} clusters`, each('mb'), 15, 'MB', 1),
  ];
  return row('background', 'Background watch', verdicts, {
    result: `${COUNTS.join(' / ')} clusters: ${series(rows, ({ percent }) => percent.toFixed(2))}% of a core, ${series(rows, ({ mb }) => mb.toFixed(0))} MB`,
    method: `Three apps on Electron ${version} watch copies of a three-server document for ${ms / 60_000} minutes. The first cluster also loads the tray icon and the SSH code.`,
  });
}
