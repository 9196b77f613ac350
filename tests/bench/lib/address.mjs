/** Measures the window on a large cluster that is connected by address, beside a small one. */
import { withConnected } from './connected.mjs';
import { electron } from './electron.mjs';
import { INSTANCES_PER_SERVICE, largeCluster, RECORDED } from './large-cluster.mjs';
import { atMost, median, row, series, within } from './report.mjs';

const SIZES = { small: [10, 100], large: [1000, 10_000] };
const STAY_MS = 4000;

/** What to click, and the element that shows the page with its data. */
const PAGES = {
  Topology: '[data-testid="node-card-node1"]',
  Services: '[data-testid="service-web-1"]',
  Overview: '[data-testid="overview-services"]',
};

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

async function measure(withApp, folder, [nodes, instances]) {
  const cluster = await largeCluster(nodes, instances);
  cluster.keepChanging();
  try {
    const services = instances / INSTANCES_PER_SERVICE;
    return await withConnected(withApp, folder, cluster.url, services, async (inPage) => {
      const result = {};
      for (const [label, selector] of Object.entries(PAGES))
        result[label] = await inPage(visit, label, selector, STAY_MS);
      const failed = Date.now();
      cluster.flip(INSTANCES_PER_SERVICE);
      result.delay = (await inPage(untilEvent, 'web-2')) - failed;
      return { ...result, connections: cluster.connections.peak };
    });
  } finally {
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
  const figures = (of) => series(both(of), Math.round);
  const pages = Object.keys(PAGES);
  const sum = (what) => (run) => pages.reduce((total, page) => total + run[page][what], 0);
  for (const page of pages)
    console.log(`${page}: at most ${figures((run) => run[page].longest)} ms between frames`);
  const connections = Math.max(...runs.large.map((run) => run.connections));
  const verdicts = [
    atMost('opening the pages, large ÷ small', ...both(sum('open')), 3),
    atMost('mean time between frames, large ÷ small', ...both(sum('frame')), 1.5),
    within('most open at once', connections, 16, 'connections'),
  ];
  return row('address', 'Watching by address', verdicts, {
    result: `1,000 / 10 nodes: a failing check shows after ${figures((run) => run.delay)} ms; Topology opens in ${figures((run) => run.Topology.open)} ms; at most ${connections} connections`,
    method: `Electron ${version} watches a mock of Consul ${RECORDED} with ten instances a node, in which one check changes every second.`,
  });
}
