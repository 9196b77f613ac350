/** Measures five open clusters beside one: switching, memory, and idle processor time. */
import { createHash, randomUUID } from 'node:crypto';
import { mkdirSync, mkdtempSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { root } from '../../../scripts/lib/run.mjs';
import { electron } from './electron.mjs';
import { largeCluster, RECORDED } from './large-cluster.mjs';
import { median, row, series, within } from './report.mjs';

/** Nodes and instances. The first cluster is the one that is shown. */
const SIZES = [[1000, 10_000], ...Array(4).fill([10, 100])];
const SETTLE_MS = 15_000;
const IDLE_MS = 60_000;
const STAY_MS = 2000;

/** Returns a home folder in which the clusters were open, connected and on Services when the app quit. */
function homeWith(folder, clusters) {
  const home = mkdtempSync(join(folder, 'home-'));
  const recent = clusters.map(({ url }, tab) => {
    const [id, name] = [randomUUID(), `cluster${tab}`];
    const path = join(home, `${name}.raftyard`);
    const text = `raftyard: 1\nid: ${id}\nname: ${name}\nconnection:\n  address: ${url}\n`;
    writeFileSync(path, text);
    const connected = createHash('sha256').update(text).digest('hex');
    const visit = { cluster: id, view: 'services', connected, state: null, nextStepsHidden: true };
    return { path, name, openedAt: new Date().toISOString(), open: tab === 0, tab, visit };
  });
  mkdirSync(join(home, 'app'));
  writeFileSync(join(home, 'app', 'recent.json'), JSON.stringify(recent));
  return home;
}

/** Runs in the page. Resolves when it lists services, and the strip has a health for every cluster. */
async function connected(count) {
  const has = (selector) => document.querySelectorAll(selector).length;
  while (
    has('[data-testid="services-table"]') === 0 ||
    (count > 1 && has('[data-tone]:not([data-tone="muted"]):is([data-testid="cluster-tab"] *)') < count)
  )
    await new Promise((done) => setTimeout(done, 200));
}

/** Runs in a page. Waits until it is shown, and returns when it first painted and its longest pause in the time after. */
async function whenShown(stayMs) {
  const screen = document.querySelector('[data-shown]');
  const tasks = [0];
  const observer = new PerformanceObserver((list) =>
    tasks.push(...list.getEntries().map(({ duration }) => duration)),
  );
  observer.observe({ type: 'longtask' });
  await new Promise((done) =>
    new MutationObserver(done).observe(screen, { attributeFilter: ['data-shown'] }),
  );
  await new Promise((done) => requestAnimationFrame(() => setTimeout(done)));
  const painted = Date.now();
  await new Promise((done) => setTimeout(done, stayMs));
  observer.disconnect();
  return { painted, pause: Math.max(...tasks) };
}

/** Runs in the main process. Clicks a cluster in the strip of the shown page. */
async function switchTo({ webContents }, index, code, stayMs) {
  const find = async (condition) => {
    for (const page of webContents.getAllWebContents())
      if (await page.executeJavaScript(condition)) return page;
    throw new Error(`no page has ${condition}`);
  };
  const button = `document.querySelectorAll('[data-testid="cluster-tab"] [aria-current]')[${index}]`;
  const from = await find(`document.querySelector('[data-shown="true"]') !== null`);
  const to = await find(`${button}.ariaCurrent === 'true'`);
  const shown = to.executeJavaScript(`(${code})(${stayMs})`);
  await to.executeJavaScript('0');
  let [last, mainPause] = [performance.now(), 0];
  const ticking = setInterval(() => {
    mainPause = Math.max(mainPause, performance.now() - last);
    last = performance.now();
  });
  const clicked = await from.executeJavaScript(`${button}.click(), Date.now()`);
  const { painted, pause } = await shown;
  clearInterval(ticking);
  return { ms: painted - clicked, pause, mainPause };
}

async function measure({ inPage, inMain, usage }, count, rounds) {
  await inPage(connected, count);
  await sleep(SETTLE_MS);
  const before = await usage();
  await sleep(IDLE_MS);
  const { cpuMs, mb } = await usage();
  const switches = [];
  for (let turn = 1; count > 1 && turn <= rounds * count; turn++)
    switches.push(await inMain(switchTo, turn % count, String(whenShown), STAY_MS));
  return { count, percent: (100 * (cpuMs - before.cpuMs)) / IDLE_MS, mb, switches };
}

/** The part `open-clusters` of the bench. */
export async function openClustersPart(folder, rounds) {
  const { version, withApp } = await electron();
  const clusters = await Promise.all(SIZES.map((size) => largeCluster(...size)));
  const rows = [];
  try {
    for (const count of [1, clusters.length])
      rows.push(
        await withApp([root], homeWith(folder, clusters.slice(0, count)), (app) =>
          measure(app, count, rounds),
        ),
      );
  } finally {
    for (const cluster of clusters) cluster.close();
  }
  const { switches } = rows[1];
  const of = (what) => switches.map((one) => Math.round(one[what]));
  for (const what of ['ms', 'pause', 'mainPause']) console.log(`${what}: ${of(what).join(' ')}`);
  const pause = Math.max(...of('pause'), ...of('mainPause'));
  const verdicts = [within('window blocked by switching', pause, 100, 'ms')];
  return row('open-clusters', 'Open clusters', verdicts, {
    result: `${series(rows, ({ count }) => count)} clusters: ${series(rows, ({ percent }) => percent.toFixed(1))}% of a core, ${series(rows, ({ mb }) => mb.toFixed(0))} MB; a switch takes ${median(of('ms'))} ms, at most ${Math.max(...of('ms'))}, and pauses for at most ${pause} ms`,
    method: `Electron ${version} rests for a minute on a mock of Consul ${RECORDED} with 1,000 nodes, then switches ${switches.length} times. The other mocks have 10 nodes.`,
  });
}
