/** Measures the pauses of the window while the services of a large cluster are filtered. */
import { loadavg } from 'node:os';
import { withConnected } from './connected.mjs';
import { electron, painted } from './electron.mjs';
import { INSTANCES_PER_SERVICE, largeCluster, RECORDED } from './large-cluster.mjs';
import { addPauseMeter } from './pauses.mjs';
import { median, section, within } from './report.mjs';

const NODES = 1000;
const INSTANCES = 10_000;
const SERVICES = INSTANCES / INSTANCES_PER_SERVICE;
/** With the number of services that each one finds. */
const SEARCHES = [
  ['web client', SERVICES],
  [`web-${INSTANCES - 1}`, 1],
  ['missing', 0],
];

/** Runs in the page. Types searches one key at a time, and returns the longest pauses. */
async function filterServices(searches) {
  const input = document.querySelector('[data-testid="services-search"]');
  const rowCount = () =>
    Number(document.querySelector('[data-testid="services-table"]')?.ariaRowCount ?? 1) - 1;
  const all = rowCount();
  const stop = window.meterPauses();
  const press = (command, text) => {
    document.execCommand(command, false, text);
    return new Promise((done) => setTimeout(done, 120));
  };
  const untilRows = async (count) => {
    for (const began = performance.now(); rowCount() !== count; await new Promise(requestAnimationFrame))
      if (performance.now() - began > 10_000) throw new Error(`${rowCount()} rows instead of ${count}`);
  };
  input.focus();
  for (const [search, count] of searches) {
    for (const key of search) await press('insertText', key);
    await untilRows(count);
    input.select();
    await press('delete');
    await untilRows(all);
  }
  return await stop();
}

/** Returns the medians of the longest pause of the page, and of the page or the main process. */
async function measure(withApp, folder, cluster, rounds) {
  const runs = [];
  for (let round = 1; round <= rounds; round++) {
    const [page, blocked] = await withConnected(withApp, folder, cluster.url, SERVICES, async (inPage) => {
      await inPage(() =>
        [...document.querySelectorAll('nav button')].find((one) => one.textContent === 'Services').click(),
      );
      await inPage(painted, '[data-testid="service-web-1"]');
      await inPage(addPauseMeter);
      return await inPage(filterServices, SEARCHES);
    });
    console.log(
      `Round ${round}: longest pause ${Math.round(blocked)} ms, of the page ${Math.round(page)} ms`,
    );
    runs.push([page, blocked]);
  }
  return [0, 1].map((at) => Math.round(median(runs.map((run) => run[at]))));
}

/** The part `filter` of the bench. */
export async function filterPart(folder, rounds) {
  const { version, withApp } = await electron();
  const cluster = await largeCluster(NODES, INSTANCES);
  let quiet;
  let changing;
  try {
    quiet = await measure(withApp, folder, cluster, rounds);
    cluster.keepChanging();
    changing = await measure(withApp, folder, cluster, rounds);
  } finally {
    cluster.close();
  }
  const body = `This benchmark types three searches into the app's Services page, and measures the longest time for which the window does not respond. The app
(Electron ${version}) is started anew for each of ${rounds} rounds, and is connected to a mock of Consul ${RECORDED} with 1,000 nodes. For the first row, nothing
changes in the cluster. For the second row, the mock changes the status of one health check every second. The load average was ${loadavg()[0].toFixed(1)} at the end.

| Longest pause, median in ms | Page | Page or main process |
|---|---|---|
| no changes | ${quiet.join(' | ')} |
| a check changes every second | ${changing.join(' | ')} |`;
  return section(
    'filter',
    'Filtering 10,000 instances',
    [
      within('window blocked by filtering 10,000 instances', quiet[1], 100, 'ms'),
      within('the same while checks change', changing[1], 100, 'ms'),
    ],
    body,
  );
}
