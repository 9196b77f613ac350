/** Measures what the Overview of a healthy cluster costs while nothing happens, in turns with another checkout if one is given. */
import { createHash } from 'node:crypto';
import { cpSync, mkdirSync, mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { loadavg } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { parse } from 'yaml';
import { root, Stop } from '../../../scripts/lib/run.mjs';
import { electron } from './electron.mjs';
import { initCluster } from './first-deployment.mjs';
import { atMost, median, row, within } from './report.mjs';

/** Each runs on every host. Those with a port are labeled. */
const PORTS = { web: 8080, api: 9000, search: 7700, blog: 2368 };
const WORKERS = ['worker', 'mailer', 'indexer', 'exporter'];
const PER_HOST = Object.keys(PORTS).length + WORKERS.length;
/** The app reads a container again when it has run for a minute. */
const NEW_CONTAINER_MS = 60_000;
/** The app polls quickly at first. */
const SETTLE_MS = 40_000;
/** The longest interval of the window's polls. */
const IDLE_MS = 60_000;
const MOST = { percent: 3, consul: 480 };
const MOST_OF_OTHER = { percent: 0.25, consul: 0.2 };

/** Returns the command that starts a container as Compose would. */
function composeRun(name, image) {
  const port = PORTS[name];
  const compose = { project: 'shop', service: name, 'container-number': 1, oneoff: 'False' };
  const labels = Object.entries(compose).map(([key, value]) => `-l com.docker.compose.${key}=${value}`);
  const service = port === undefined ? '' : `-p ${port}:80 -l SERVICE_NAME=${name} -l SERVICE_CHECK_TCP=true`;
  const options = `--restart unless-stopped --stop-signal KILL ${labels.join(' ')} ${service}`;
  return `docker run -d --name shop-${name}-1 ${options} --entrypoint httpd ${image} -f -p 80`;
}

/** Returns a copy of the cluster's home folder, in which the app was connected and on the Overview when it quit. */
function homeOf(hosts, { home, document }) {
  const copy = mkdtempSync(join(hosts.folder, 'window-'));
  cpSync(home, copy, { recursive: true });
  const text = readFileSync(document, 'utf8');
  const { id, name } = parse(text);
  const connected = createHash('sha256').update(text).digest('hex');
  const visit = { cluster: id, view: 'overview', connected, state: null, nextStepsHidden: true };
  const recent = { path: document, name, openedAt: new Date().toISOString(), open: true, tab: 0, visit };
  mkdirSync(join(copy, 'app'), { recursive: true });
  writeFileSync(join(copy, 'app', 'recent.json'), JSON.stringify([recent]));
  return copy;
}

/** Runs in the page. Unlocks the vault, and resolves when the table has read all containers. */
async function showTable(passphrase, containers) {
  const part = async (id, isReady = () => true) => {
    for (;;) {
      const found = document.querySelector(`[data-testid="${id}"]`);
      if (found !== null && isReady(found)) return found;
      await new Promise((done) => setTimeout(done, 200));
    }
  };
  (await part('passphrase-input')).focus();
  document.execCommand('insertText', false, passphrase);
  (await part('passphrase-submit', ({ disabled }) => !disabled)).click();
  await part('overview-services', ({ textContent }) => textContent.includes(`${containers} containers`));
}

/** Runs in the main process. Returns how many requests it has sent since the first call. */
function requestCounts() {
  if (globalThis.requests === undefined) {
    globalThis.requests = { consul: 0, docker: 0 };
    process.getBuiltinModule('diagnostics_channel').subscribe('http.client.request.start', ({ request }) => {
      globalThis.requests[request.path.startsWith('/v1/') ? 'consul' : 'docker'] += 1;
    });
  }
  return globalThis.requests;
}

async function measure({ inPage, inMain, usage, exit }, passphrase, containers) {
  await inPage(showTable, passphrase, containers);
  await sleep(SETTLE_MS);
  await inMain(requestCounts);
  const [before, began] = [await usage(), performance.now()];
  await sleep(IDLE_MS);
  const [after, { consul, docker }] = await Promise.all([usage(), inMain(requestCounts)]);
  const minutes = (performance.now() - began) / 60_000;
  await exit();
  if (consul === 0) throw new Stop('The window sent no request to Consul.');
  const percent = (after.cpuMs - before.cpuMs) / 600 / minutes;
  return { percent, consul: consul / minutes, docker: docker / minutes };
}

const costText = ({ percent, consul, docker }) =>
  `${percent.toFixed(1)}% of a core; ${consul.toFixed(0)} requests a minute to Consul, and ${docker.toFixed(0)} to Docker`;

const medianOf = (costs) =>
  Object.fromEntries(Object.keys(costs[0]).map((key) => [key, median(costs.map((cost) => cost[key]))]));

/** Returns the median cost of each checkout's app. They take turns on the same cluster. */
export async function idleCosts(hosts, cluster, checkouts, rounds) {
  const { withApp } = await electron();
  const passphrase = readFileSync(cluster.passphrase, 'utf8');
  const costs = checkouts.map(() => []);
  for (let round = 0; round < rounds; round++)
    for (const [index, checkout] of checkouts.entries()) {
      const cost = await withApp([checkout], homeOf(hosts, cluster), (app) =>
        measure(app, passphrase, hosts.list.length * PER_HOST),
      );
      console.log(`${checkout}: ${costText(cost)}, at a load of ${loadavg()[0].toFixed(1)}`);
      costs[index].push(cost);
    }
  return costs.map(medianOf);
}

/** The part `idle-window` of the bench. @param against the folder of another checkout, which is built */
export async function idleWindowPart(hosts, image, rounds, against) {
  const cluster = await initCluster(hosts, image);
  await cluster.apply();
  const commands = [...Object.keys(PORTS), ...WORKERS].map((name) => composeRun(name, hosts.range.images[0]));
  await Promise.all(hosts.list.map((host) => hosts.ssh(host, commands.join(' && '))));
  await sleep(NEW_CONTAINER_MS);
  const [own, other] = await idleCosts(
    hosts,
    cluster,
    against === undefined ? [root] : [root, against],
    rounds,
  );
  const verdicts =
    other === undefined
      ? [
          within('processor time', own.percent, MOST.percent, '% of a core', 1),
          within('requests to Consul', own.consul, MOST.consul, 'a minute'),
        ]
      : [
          atMost('processor time ÷ the other checkout', own.percent, other.percent, MOST_OF_OTHER.percent),
          atMost('requests to Consul ÷ the other checkout', own.consul, other.consul, MOST_OF_OTHER.consul),
        ];
  return row('idle-window --consul FILE', 'An idle window', verdicts, {
    result: costText(own),
    method: `Electron ${(await electron()).version} shows the Overview of ${hosts.list.length} hosts with ${hosts.list.length * PER_HOST} containers and the default cluster of Consul ${image.split(':').at(-1)}. The figures are the medians of ${rounds} minutes, and include all of the app’s processes.`,
  });
}
