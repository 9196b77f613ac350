/** A Consul API on loopback that multiplies the recorded responses of a real cluster. */
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';

export const RECORDED = '1.21.4';
export const INSTANCES_PER_SERVICE = 50;
const CHANGE_MS = 1000;

const answers = JSON.parse(
  readFileSync(new URL(`../../fixtures/consul-answers/${RECORDED}/plain.json`, import.meta.url), 'utf8'),
);
const recorded = (name) => answers.find((answer) => answer.name === name).json;
const times = (length, make) => Array.from({ length }, (_, index) => make(index));

/** Returns the bodies that depend on the size, by path. The recorded client and its service are the patterns. */
function catalogOf(nodes, instances) {
  const [client, ...servers] = recorded('members').toSorted((a, b) => a.Name.localeCompare(b.Name));
  const [web] = recorded('service-web');
  const [alive, check] = recorded('health-state-any');
  const clients = times(nodes - servers.length, (index) => ({
    ...client,
    Name: `client${index + 1}`,
    Addr: `127.1.${Math.floor(index / 250)}.${(index % 250) + 1}`,
    Tags: { ...client.Tags, id: client.Tags.id.slice(0, -6) + String(index).padStart(6, '0') },
  }));
  const members = [...servers, ...clients];
  const entry = ({ Name, Addr, Tags }, ServiceName, ServiceID) => ({
    ...web,
    ID: Tags.id,
    Node: Name,
    Address: Addr,
    ServiceName,
    ServiceID,
  });
  const entries = times(instances, (index) =>
    entry(
      clients[index % clients.length],
      `web-${Math.floor(index / INSTANCES_PER_SERVICE) + 1}`,
      `web-${index}`,
    ),
  );
  const all = [
    ...entries,
    ...servers.map((server) => ({
      ...entry(server, 'consul', 'consul'),
      ServicePort: 8300,
      ServiceTags: [],
    })),
  ];
  const tags = Object.fromEntries(all.map(({ ServiceName, ServiceTags }) => [ServiceName, ServiceTags]));
  return new Map([
    ['/v1/agent/members', members],
    ['/v1/catalog/services', tags],
    ...Object.keys(tags).map((name) => [
      `/v1/catalog/service/${name}`,
      all.filter(({ ServiceName }) => ServiceName === name),
    ]),
    [
      '/v1/health/state/any',
      [
        ...entries.map(({ Node, ServiceID, ServiceName }) => ({
          ...check,
          Node,
          CheckID: `service:${ServiceID}`,
          ServiceID,
          ServiceName,
        })),
        ...members.map(({ Name }) => ({ ...alive, Node: Name })),
      ],
    ],
    // The recorded cluster was too young to have coordinates.
    [
      '/v1/coordinate/nodes',
      members.map(({ Name }, index) => ({
        Node: Name,
        Segment: '',
        Coord: {
          Vec: times(8, (axis) => Math.sin(index + axis) / 5000),
          Error: 0.2,
          Adjustment: 0,
          Height: 1e-5,
        },
      })),
    ],
  ]);
}

/** Starts the API. `flip` fails or mends the check of an instance, and wakes the blocking queries on checks. */
export async function largeCluster(nodes, instances) {
  const bodies = catalogOf(nodes, instances);
  const CHECKS = '/v1/health/state/any';
  const blocked = new Set();
  const connections = { open: 0, peak: 0 };
  let changes = 1;
  const server = createServer((request, response) => {
    const { pathname, searchParams } = new URL(request.url, 'http://localhost');
    const path = searchParams.has('wan') ? `${pathname}?wan=1` : pathname;
    const index = () => (path === CHECKS ? changes : 1);
    const answer = () => {
      const { status, json, text } = bodies.has(path)
        ? { status: 200, json: bodies.get(path) }
        : path.includes('/acl/')
          ? { status: 401, text: 'ACL support disabled' }
          : (answers.find(
              (one) => one.request === `GET ${path}${searchParams.has('keys') ? '?keys' : ''}`,
            ) ?? { status: 404, text: '' });
      response.writeHead(status, { 'x-consul-index': index(), 'x-consul-knownleader': 'true' });
      response.end(text ?? JSON.stringify(json));
    };
    if (searchParams.get('index') === 'none') return response.writeHead(400).end('Invalid index');
    if (Number(searchParams.get('index')) < index()) return answer();
    const wake = () => {
      if (!response.headersSent) answer();
    };
    const [, amount = 300, unit] = /^(\d+)(ms)?/.exec(searchParams.get('wait')) ?? [];
    const timer = setTimeout(wake, unit === 'ms' ? Number(amount) : amount * 1000);
    if (path === CHECKS) blocked.add(wake);
    response.once('close', () => {
      clearTimeout(timer);
      blocked.delete(wake);
    });
  });
  server.on('connection', (socket) => {
    connections.peak = Math.max(connections.peak, ++connections.open);
    socket.once('close', () => connections.open--);
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const flip = (instance) => {
    const check = bodies.get(CHECKS)[instance];
    check.Status = check.Status === 'passing' ? 'critical' : 'passing';
    changes += 1;
    for (const wake of blocked) wake();
  };
  let changing;
  return {
    url: `http://127.0.0.1:${server.address().port}`,
    connections,
    flip,
    keepChanging() {
      let turn = 0;
      // Another one each time: two changes of one check between two readings would cancel out.
      changing = setInterval(() => flip(turn++ % INSTANCES_PER_SERVICE), CHANGE_MS);
    },
    close() {
      clearInterval(changing);
      server.close();
      server.closeAllConnections();
    },
  };
}
