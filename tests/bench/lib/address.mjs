/** Measures the window on a large cluster that is connected by address, beside a small one. */
import { mkdtempSync } from 'node:fs';
import { loadavg } from 'node:os';
import { join } from 'node:path';
import { root } from '../../../scripts/lib/run.mjs';
import { electron, painted } from './electron.mjs';
import { INSTANCES_PER_SERVICE, largeCluster, RECORDED } from './large-cluster.mjs';
import { atMost, median, section, within } from './report.mjs';

const SIZES = { small: [10, 100], large: [1000, 10_000] };
const CHANGE_MS = 1000;
const STAY_MS = 4000;

/** What to click, and the element that shows the page with its data. */
const PAGES = {
  Topology: '[data-testid="node-card-node1"]',
  Services: '[data-testid="service-web-1"]',
  Overview: '[data-testid="overview-services"]',
};

/** Runs in the page. Returns the milliseconds from Connect until the Overview is shown, and until it counts every service. */
async function connect(url, services) {
  const part = async (id, isReady = () => true) => {
    for (;;) {
      const found = document.querySelector(`[data-testid="${id}"]`);
      if (found !== null && isReady(found)) return found;
      await new Promise(requestAnimationFrame);
    }
  };
  (await part('welcome-connect')).click();
  const address = await part('connect-address', ({ value }) => value !== '');
  address.focus();
  address.select();
  document.execCommand('insertText', false, url);
  await part('connect-address', ({ value }) => value === url);
  const began = performance.now();
  (await part('connect-go')).click();
  await part('overview-nodes');
  const overview = performance.now() - began;
  await part(
    'overview-services',
    (card) => card.querySelector('h2 + span')?.textContent === String(services),
  );
  return { overview, complete: performance.now() - began };
}

/** Runs in the page. Returns the time until a page is painted, and the times between frames while it stays open. */
async function visit(label, selector, stayMs) {
  const frame = () => new Promise((done) => requestAnimationFrame(() => setTimeout(done)));
  const began = performance.now();
  [...document.querySelectorAll('nav button')].find((one) => one.textContent === label).click();
  do await frame();
  while (document.querySelector(selector) === null);
  const open = performance.now() - began;
  const frames = [];
  for (let last = performance.now(); last < began + open + stayMs; last += frames.at(-1)) {
    await frame();
    frames.push(performance.now() - last);
  }
  return { open, longest: Math.max(...frames), frame: frames.reduce((sum, ms) => sum + ms) / frames.length };
}

/** Runs in the page. Returns the time of day at which the Overview has an event of a service. */
async function untilEvent(service) {
  while (!document.querySelector('[data-testid="overview-events"]').textContent.includes(`${service} on `))
    await new Promise(requestAnimationFrame);
  return Date.now();
}

/** Runs in the page. Types searches one key at a time, and returns the longest pause of the event loop. */
async function filterServices(searches) {
  const input = document.querySelector('[data-testid="services-search"]');
  const rowCount = () =>
    Number(document.querySelector('[data-testid="services-table"]')?.ariaRowCount ?? 1) - 1;
  const all = rowCount();
  let [last, longest] = [performance.now(), 0];
  const ticking = setInterval(() => {
    longest = Math.max(longest, performance.now() - last);
    last = performance.now();
  });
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
  clearInterval(ticking);
  return longest;
}

async function measure(withApp, folder, [nodes, instances]) {
  const cluster = await largeCluster(nodes, instances);
  let turn = 0;
  // Another one each time: two changes of one check between two readings would cancel out.
  const changing = setInterval(() => cluster.flip(turn++ % INSTANCES_PER_SERVICE), CHANGE_MS);
  try {
    return await withApp([root], mkdtempSync(join(folder, 'home-')), async ({ inPage }) => {
      try {
        const result = await inPage(connect, cluster.url, instances / INSTANCES_PER_SERVICE);
        for (const [label, selector] of Object.entries(PAGES)) {
          result[label] = await inPage(visit, label, selector, STAY_MS);
          if (label === 'Services')
            result.filtering = await inPage(filterServices, [
              ['web client', instances / INSTANCES_PER_SERVICE],
              [`web-${instances - 1}`, 1],
              ['missing', 0],
            ]);
        }
        const failed = Date.now();
        cluster.flip(INSTANCES_PER_SERVICE);
        result.delay = (await inPage(untilEvent, 'web-2')) - failed;
        return { ...result, connections: cluster.connections.peak };
      } finally {
        // The window would ask about the unsaved document before it closes.
        if (await inPage(() => document.querySelector('nav') !== null)) {
          await inPage(() => document.querySelector('header button').click());
          await inPage(painted, '[data-testid="discard"]');
          await inPage(() => document.querySelector('[data-testid="discard"]').click());
          await inPage(painted, '[data-testid="welcome-connect"]');
        }
      }
    });
  } finally {
    clearInterval(changing);
    cluster.close();
  }
}

/** The part `address` of the bench. */
export async function addressPart(folder, rounds) {
  const { version, withApp } = await electron();
  const runs = { small: [], large: [] };
  for (let round = 1; round <= rounds; round++)
    for (const [name, size] of Object.entries(SIZES)) {
      console.log(`Round ${round}: ${size[0]} nodes`);
      runs[name].push(await measure(withApp, folder, size));
    }
  const both = (of) => [runs.large, runs.small].map((all) => median(all.map(of)));
  const row = (title, of) => `| ${title} | ${both(of).map(Math.round).join(' | ')} |`;
  const pages = Object.keys(PAGES);
  const sum = (what) => (run) => pages.reduce((total, page) => total + run[page][what], 0);
  console.log(row('until every service is counted', (run) => run.complete));
  for (const page of pages)
    console.log(row(`${page}: longest time between frames`, (run) => run[page].longest));
  const connections = Math.max(...runs.large.map((run) => run.connections));
  const body = `A mock on loopback multiplies the recorded responses of Consul ${RECORDED}. Each service has ${INSTANCES_PER_SERVICE} instances with one check each, and
one check changes every second. The app (Electron ${version}) connects from its first screen, then stays ${STAY_MS / 1000} s on each page. The two sizes
take turns for ${rounds} rounds. Load average at the end: ${loadavg()[0].toFixed(1)}. The app opens at most ${connections} connections.

| Time, ms | 1,000 nodes, 10,000 instances | 10 nodes, 100 instances |
|---|---|---|
${[
  row('from Connect to the Overview', (run) => run.overview),
  row('from a failing check to its event', (run) => run.delay),
  row('from a click until Topology is painted', (run) => run.Topology.open),
  row('longest pause while filtering services', (run) => run.filtering),
].join('\n')}`;
  return section(
    'address',
    'A cluster of 1,000 nodes, connected by address',
    [
      atMost('opening the pages, large ÷ small', ...both(sum('open')), 3),
      atMost('mean time between frames, large ÷ small', ...both(sum('frame')), 1.5),
      within('window blocked by filtering 10,000 instances', both((run) => run.filtering)[0], 100, 'ms'),
      within('most open at once', connections, 16, 'connections'),
    ],
    body,
  );
}
