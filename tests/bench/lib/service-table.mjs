/** Scrolls the Overview's table and the catalog of the same cluster, in one window. */
import { mkdtempSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { runnerImport } from 'vite';
import { PREFIX } from '../../../dist/shared/ipc/prefix.js';
import { complete } from '../../../dist/shared/reading.js';
import { root, Stop } from '../../../scripts/lib/run.mjs';
import { documentOf } from './documents.mjs';
import { electron, painted } from './electron.mjs';
import { percentile } from './live.mjs';
import { FRAMES, UNLIMITED } from './panning.mjs';
import { atMost, median, row } from './report.mjs';

const HOSTS = 50;
const CONTAINERS = 500;
const SERVICES = 250;
const STEP_PX = 40;
const SETTLE_MS = 700;
const TABLES = { Overview: '[data-testid="service-table"]', Services: '[data-testid="services-table"]' };

const times = (length, make) => Array.from({ length }, (_, index) => make(index));

/** Returns what the main process would report of the hosts of `documentOf`: the live state, and the containers. */
async function readings() {
  const { module: fixture } = await runnerImport(join(root, 'tests/unit/live/fixture.ts'));
  const places = times(HOSTS, (index) => ({
    host: `host-${index + 1}`,
    node: `${index < 3 ? 'server' : 'client'}-${index + 1}`,
    datacenter: 'dc1',
  }));
  const instances = times(CONTAINERS, (index) => {
    const service = Math.floor((index * SERVICES) / CONTAINERS);
    const { node } = places[index % HOSTS];
    return {
      service: `web-${service}`,
      id: `web-${index}`,
      node,
      address: '192.0.2.1',
      port: 8000 + service,
      tags: [],
    };
  });
  const checks = instances.map(({ service, id, node }) => ({
    node,
    id,
    name: id,
    status: 'passing',
    output: '',
    service,
    serviceId: id,
  }));
  const containerOf = ({ service, id, address, port }) => ({
    id,
    name: id,
    image: `shop/${service}:1.${Number(id === 'web-0')}.0`,
    state: 'running',
    refused: false,
    services: [
      { id, name: service, address, port, tags: [], status: 'passing', reach: 'network', openPorts: [port] },
    ],
  });
  const state = fixture.liveStateOf(
    fixture.withReadings(fixture.healthy(), { instances: complete(instances), checks: complete(checks) }),
  );
  const [datacenter] = state.datacenters;
  const nodes = places.map(({ node, host }, index) => ({
    ...(datacenter.nodes[index] ?? datacenter.nodes.at(-1)),
    name: node,
    host,
  }));
  const hosts = places.map((place) => ({
    ...place,
    registrar: 'running',
    stale: [],
    containers: instances.filter(({ node }) => node === place.node).map(containerOf),
  }));
  return { state: { ...state, datacenters: [{ ...datacenter, nodes, leader: places[0].node }] }, hosts };
}

/** Runs in the main process. It answers in place of the hosts, which do not exist. */
function standIn({ ipcMain }, prefix, { state, hosts }) {
  // Their addresses may be real on somebody's network, so no other request may reach them.
  process.getBuiltinModule('net').Socket.prototype.connect = function refuse() {
    return this.destroy(new Error('The hosts are simulated.'));
  };
  const answer = (channel, valueFor) => {
    ipcMain.removeHandler(prefix + channel);
    ipcMain.handle(prefix + channel, ({ sender }) => ({ ok: true, value: valueFor(sender) }));
  };
  answer('live:start', (page) => page.send(`${prefix}live:state`, JSON.stringify(state)));
  answer('live:containers', () => ({ hosts }));
}

/** Runs in the page: scrolls down by a step in each frame. Returns the frames' times, and how far it went. */
async function scroll(selector, count, step) {
  const table = document.querySelector(selector);
  table.scrollIntoView();
  const stamps = [];
  for (let frame = 0; frame <= count; frame++) {
    await new Promise(requestAnimationFrame);
    stamps.push(performance.now());
    table.scrollTop = frame * step;
  }
  return { frames: stamps.slice(1).map((time, index) => time - stamps[index]), way: table.scrollTop };
}

/** Returns the 95th percentile of the frames on a page. */
async function measure({ inPage }, page) {
  await inPage(
    (label) =>
      [...document.querySelectorAll('nav button')].find((button) => button.textContent === label).click(),
    page,
  );
  await inPage(painted, `${TABLES[page]} ${page === 'Overview' ? '[data-reach="network"]' : 'tbody tr'}`);
  await sleep(SETTLE_MS);
  const { frames, way } = await inPage(scroll, TABLES[page], FRAMES, STEP_PX);
  if (way < FRAMES * STEP_PX) throw new Stop(`The table of ${page} scrolled only ${way} pixels.`);
  return percentile(frames, 0.95);
}

/** The part `table` of the bench. */
export async function tablePart(folder, rounds) {
  const { version, withApp } = await electron();
  const file = join(folder, 'table.raftyard');
  writeFileSync(file, `${documentOf(HOSTS)}registerContainers: true\n`);
  const answers = await readings();
  const runs = { Overview: [], Services: [] };
  await withApp([...UNLIMITED, root, file], mkdtempSync(join(folder, 'home-')), async (app) => {
    await app.inPage(painted, '[data-testid="connect"]');
    await app.inMain(standIn, PREFIX, answers);
    await app.inPage(() => document.querySelector('[data-testid="connect"]').click());
    for (let round = 1; round <= rounds; round++)
      for (const [page, results] of Object.entries(runs)) {
        results.push(await measure(app, page));
        console.log(`Round ${round}: ${page} ${results.at(-1).toFixed(1)} ms`);
      }
  });
  const [table, catalog] = [median(runs.Overview), median(runs.Services)];
  const verdict = atMost('frames of the table, against the catalog', table, catalog, 1);
  return row('table', 'Scrolling 500 containers on 50 hosts', [verdict], {
    result: `95% of the frames take at most ${table.toFixed(1)} ms in the Overview's table, and ${catalog.toFixed(1)} ms in the catalog`,
    method: `Both show ${SERVICES} services of simulated hosts, and scroll for ${FRAMES} frames in turn, on Electron ${version}.`,
  });
}
