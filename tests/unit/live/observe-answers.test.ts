/** What `status` reads over SSH of the servers' catalogs and of their DNS, from agents with the recorded answers of Consul 1.21.4. */
import { Transform } from 'node:stream';
import { streamDecode, streamEncode } from 'dns-packet';
import { expect, it } from 'vitest';
import { openCluster } from '../../../src/main/engine/access/index.js';
import { observe } from '../../../src/main/engine/observe/index.js';
import type {
  HostConnection,
  HostConnector,
  HttpRequest,
  HttpResponse,
} from '../../../src/main/host/types.js';
import { RaftyardError } from '../../../src/shared/errors.js';
import { type Reading, visibleIn } from '../../../src/shared/reading.js';
import { answer, jsonOf } from '../consul-client/stand-in.js';
import { threeServers } from '../plan/fixture.js';

const VERSION = '1.21.4';
const [NOERROR, SERVFAIL] = [0, 2];

/** All checks pass, and any instances can stand for those of the servers. The UI's request gets a 404. */
const UNRECORDED = {
  'GET /v1/health/state/critical': { body: '[]' },
  'GET /v1/health/state/warning': { body: '[]' },
  'GET /v1/catalog/service/consul': { body: JSON.stringify(jsonOf(VERSION, 'secured', 'service-web')) },
};

interface Scene {
  /** Replaces an answer of the second host's agent, which is a follower. */
  readonly second?: (request: HttpRequest) => HttpResponse | undefined;
  /** The status of its DNS answers; null: the port is closed. */
  readonly dns?: number | null;
}

const ok = (json: unknown): HttpResponse => ({ status: 200, headers: {}, body: JSON.stringify(json) });

async function surveyOf({ second, dns = NOERROR }: Scene) {
  const topology = threeServers();
  const connector: HostConnector = {
    close: async () => undefined,
    async connect(host) {
      const isSecond = host.name === topology.hosts[1]?.name;
      const flags = isSecond ? dns : NOERROR;
      const http = async (request: HttpRequest) =>
        (isSecond && second?.(request)) || answer(VERSION, 'secured', request, { instead: UNRECORDED });
      const forward = async () => {
        if (flags === null) throw new RaftyardError('forwarding-refused', 'no forwarding');
        return new Transform({
          transform: (query, _, done) =>
            done(null, streamEncode({ ...streamDecode(query), type: 'response', flags })),
        });
      };
      return { connection: { host, http, forward } as unknown as HostConnection, release: () => undefined };
    },
  };
  const { survey } = await observe(openCluster(topology, { connector }), { skipsHosts: true });
  const shown = (read: Reading<unknown> | undefined) =>
    read?.state === 'complete' ? visibleIn(read) : 'unknown';
  return {
    differing: Object.fromEntries(
      (survey.comparisons ?? []).map(({ node, differing }) => [node, shown(differing)]),
    ),
    rejected: survey.agents.map(({ rejectedToken }) => shown(rejectedToken)),
  };
}

const SERVICES = jsonOf(VERSION, 'secured', 'services') as object;
const withExtra = ({ path }: HttpRequest) =>
  path === '/v1/catalog/services?stale' ? ok({ ...SERVICES, extra: [] }) : undefined;

it('compares each follower with the leader', async () => {
  expect(await surveyOf({})).toEqual({
    differing: { node1: { names: [] }, node2: { names: [] } },
    rejected: [null, null, null],
  });
});

it('counts a difference only if it lasts, and tells a server that is behind', {
  timeout: 30_000,
}, async () => {
  let reads = 0;
  const self = JSON.stringify(jsonOf(VERSION, 'secured', 'self-server'));
  const applied = (index: number) => (request: HttpRequest) =>
    request.path === '/v1/agent/self'
      ? ok(JSON.parse(self.replace(/"applied_index":"\d+"/, `"applied_index":"${index}"`)))
      : withExtra(request);
  const found = await Promise.all(
    [
      (request: HttpRequest) => (withExtra(request) && reads++ < 4 ? withExtra(request) : undefined),
      applied(1000),
      applied(1),
    ].map(async (second) => (await surveyOf({ second })).differing['node2']),
  );
  expect(found).toEqual([{ names: [] }, { names: ['extra'] }, { names: ['extra'], behind: true }]);
});

it('finds a rejected DNS token by a query, and takes a closed port for unknown', {
  timeout: 30_000,
}, async () => {
  const [failing, closed] = await Promise.all([surveyOf({ dns: SERVFAIL }), surveyOf({ dns: null })]);
  expect(failing.rejected).toEqual([null, 'dns', null]);
  expect(closed.rejected).toEqual([null, 'unknown', null]);
});
