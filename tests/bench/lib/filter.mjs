/** Measures the pauses of the window while the services of a large cluster are filtered. */
import { withConnected } from './connected.mjs';
import { electron, painted } from './electron.mjs';
import { INSTANCES_PER_SERVICE, largeCluster, RECORDED } from './large-cluster.mjs';
import { addPauseMeter } from './pauses.mjs';
import { median, row, within } from './report.mjs';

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
  const verdicts = [
    within('window blocked by filtering 10,000 instances', quiet[1], 100, 'ms'),
    within('the same while checks change', changing[1], 100, 'ms'),
  ];
  return row('filter', 'Filtering 10,000 instances', verdicts, {
    result: `longest pause ${quiet[1]} ms, or ${changing[1]} ms while a check changes every second; of the page alone ${quiet[0]} and ${changing[0]} ms`,
    method: `Three searches are typed into Services, on Electron ${version} and a mock of Consul ${RECORDED}.`,
  });
}
