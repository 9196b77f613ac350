/** Measures the time from Connect to the Overview of a large cluster, beside plain requests for the same responses. */
import { Stop } from '../../../scripts/lib/run.mjs';
import { withConnected } from './connected.mjs';
import { electron } from './electron.mjs';
import { INSTANCES_PER_SERVICE, largeCluster, RECORDED } from './large-cluster.mjs';
import { transact, withServer } from './local-server.mjs';
import { atMost, median, row, series } from './report.mjs';

const NODES = 1000;
const INSTANCES = 10_000;
const SERVICES = INSTANCES / INSTANCES_PER_SERVICE;
/** As many as the app reads at a time. */
const AT_ONCE = 4;
/** What the Overview needs beside the services. */
const PATHS = [
  'agent/self',
  'agent/members',
  'catalog/datacenters',
  'coordinate/nodes?stale',
  'health/state/any?stale',
  'operator/autopilot/health',
  'operator/raft/configuration?stale',
  'status/leader',
];

/** Registers nodes without agents, and their instances with one check each. */
async function fillCatalog(address) {
  const set = (kind, length, make) =>
    transact(
      `${address}/v1/txn`,
      Array.from({ length }, (_, index) => {
        const Node = `client${index % NODES}`;
        return { [kind]: { Verb: 'set', ...(kind === 'Service' && { Node }), [kind]: make(index, Node) } };
      }),
    );
  await set('Node', NODES, (index, Node) => ({ Node, Address: `192.0.2.${(index % 250) + 1}` }));
  await set('Service', INSTANCES, (index) => ({
    ID: `web-${index}`,
    Service: `web-${Math.floor(index / INSTANCES_PER_SERVICE) + 1}`,
    Tags: ['v1'],
    Port: 8080,
  }));
  await set('Check', INSTANCES, (index, Node) => ({
    Node,
    CheckID: `service:web-${index}`,
    Name: 'answers',
    ServiceID: `web-${index}`,
    Status: 'passing',
    Output: 'HTTP GET http://localhost:8080/health: 200 OK',
  }));
}

/** Returns the milliseconds to fetch and parse each response once. */
async function plainRequests(address) {
  // The app asks for no compression either.
  const get = async (path) =>
    (await fetch(`${address}/v1/${path}`, { headers: { 'accept-encoding': 'identity' } })).json();
  let instances = 0;
  const services = async () => {
    const names = Object.keys(await get('catalog/services?stale'));
    const read = async () => {
      while (names.length > 0) {
        const { length } = await get(`catalog/service/${names.pop()}?stale`);
        instances += length;
      }
    };
    await Promise.all(Array.from({ length: AT_ONCE }, read));
  };
  const began = performance.now();
  await Promise.all([services(), ...PATHS.map(get)]);
  if (instances < INSTANCES) throw new Stop(`Consul has ${instances} instances.`);
  return performance.now() - began;
}

/** Returns the medians of the app and of the plain requests. */
async function measure(withApp, folder, address, rounds) {
  const runs = [];
  await plainRequests(address);
  for (let round = 1; round <= rounds; round++) {
    const plain = await plainRequests(address);
    const app = await withConnected(withApp, folder, address, SERVICES, (_inPage, ms) => ms);
    console.log(`Round ${round}: Overview ${Math.round(app)} ms, plain requests ${Math.round(plain)} ms`);
    runs.push([app, plain]);
  }
  return [0, 1].map((at) => median(runs.map((run) => run[at])));
}

/** The part `connect` of the bench. */
export async function connectPart(hosts, image, rounds) {
  const { version, withApp } = await electron();
  const [consul, real] = await withServer(hosts, image, async (server) => {
    await fillCatalog(server.address);
    return [server.version, await measure(withApp, hosts.folder, server.address, rounds)];
  });
  const cluster = await largeCluster(NODES, INSTANCES);
  const mock = await measure(withApp, hosts.folder, cluster.url, rounds).finally(cluster.close);
  const verdicts = [
    atMost('Connect to Overview ÷ fetching the same responses', ...real, 3),
    atMost('the same with the mock’s 1,000 members', ...mock, 3),
  ];
  return row('connect', 'From Connect to the Overview', verdicts, {
    result: `the app / plain requests for the same data: ${series(real, Math.round)} ms on Consul ${consul}, ${series(mock, Math.round)} ms on a mock of ${RECORDED}`,
    method: `Electron ${version} reads 1,000 made-up nodes with 10,000 instances. Only the mock lists them as members.`,
  });
}
