/** A change succeeds only if the applications are as well as before: one server, and a service on two clients. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, beforeEach, expect, it } from 'vitest';
import { serialiseTopology } from '../../../src/shared/topology/index.js';
import type { Topology } from '../../../src/shared/topology/types.js';
import { reaches } from '../../../src/shared/values/index.js';
import { temporaryFolder } from '../../support/temporary.js';
import { containerIds } from '../support/inspect.js';
import {
  applyTo,
  bareHosts,
  cancelledAt,
  changesLeft,
  consulVersion,
  raftyard,
  rangeDocument,
  rootScript,
  until,
} from '../support/range.js';
import { ALL, secretsFor } from '../support/secured.js';
import { afterEarlierTests } from '../support/steps.js';

const API = 'http://127.0.0.1:8500/v1';
/** The service's check asks its own agent, so a setting of the agent can break it. */
const CHECKED = '/v1/event/list';
const BLOCKED = { http_config: { block_endpoints: [CHECKED] } };
const STOP_HEARTBEATS = 'systemctl stop heartbeats 2>/dev/null || true';

let base: Topology;

function documentWith(config: Topology['config'], path = CHECKED): Topology {
  const checks = [{ http: `http://127.0.0.1:8500${path}`, interval: '1s', timeout: '20s' }];
  const services = [{ name: 'web', id: 'web', port: 80, tags: [], meta: {}, checks }];
  const client = { role: 'client', bootstrap: false, services, ...(config && { config }) } as const;
  const datacenters = base.datacenters.map((one) => ({
    ...one,
    nodes: one.nodes.map((node, index) => (index === 0 ? node : { ...node, ...client })),
  }));
  return { ...base, clientsAtOnce: 2, datacenters };
}

const put = (path: string, body: unknown): Promise<string> =>
  rootScript(base, 'docker02', `curl -fsS -X PUT -d '${JSON.stringify(body)}' '${API}/${path}'`);
const get = async (path: string) =>
  JSON.parse(await rootScript(base, 'docker01', `curl -fsS '${API}/${path}'`));
const passing = async (name: string): Promise<number> => (await get(`health/service/${name}?passing`)).length;

async function lock(key: string, Checks: readonly string[]): Promise<string> {
  const { ID } = JSON.parse(await put('session/create', { Name: key, Checks }));
  expect(await put(`kv/${key}?acquire=${ID}`, 'held')).toBe('true');
  return ID;
}

async function apply(topology: Topology, ...flags: string[]) {
  const file = join(temporaryFolder('application-check-'), 'cluster.yaml');
  writeFileSync(file, serialiseTopology(topology));
  const { code, stdout, stderr } = await raftyard('apply', file, '--yes', ...flags);
  return { code, output: `${stderr}${stdout}` };
}

/** Returns the result of `work`, and the fewest passing instances of web that the catalog had meanwhile. */
async function watchingWeb<T>(work: Promise<T>): Promise<T & { fewest: number }> {
  let [fewest, isOver] = [2, false];
  const ended = work.finally(() => {
    isOver = true;
  });
  await until('the run ends', 400_000, async () => {
    fewest = Math.min(fewest, await passing('web'));
    return isOver;
  });
  return { ...(await ended), fewest };
}

beforeEach(afterEarlierTests);
beforeAll(async () => {
  // A busy machine can take longer to recreate a container than gossip waits by default.
  base = await rangeDocument({ config: { gossip_lan: { suspicion_mult: 30 } } });
  await bareHosts(base);
  expect((await applyTo(documentWith(undefined))).summary.result).toBe('done');
  await until('both instances pass', 60_000, async () => (await passing('web')) === 2);
});
afterAll(async () => {
  await rootScript(base, 'docker02', STOP_HEARTBEATS);
  await bareHosts(base);
});

const CHANGED = { disable_remote_exec: true, check_update_interval: '4m' };

it('recreates clients one after the other, keeps their locks, and says what it has verified', async () => {
  await put('agent/service/register', { Name: 'worker', Check: { TTL: '60s' } });
  await put('agent/service/register', { Name: 'nightly', Check: { TTL: '24h' } });
  await put('agent/service/register', { Name: 'broken', Check: { TCP: '127.0.0.1:9', Interval: '1s' } });
  await put('agent/check/pass/service:nightly', '');
  const beat = `for n in $(seq 600); do curl -s -X PUT ${API}/agent/check/pass/service:worker; sleep 1; done`;
  await rootScript(base, 'docker02', `systemd-run -q --collect --unit heartbeats sh -c '${beat}'`);
  await until('the worker passes', 30_000, async () => (await passing('worker')) === 1);
  const session = await lock('leader', ['serfHealth', 'service:worker']);

  const { summary, fewest, events } = await watchingWeb(applyTo(documentWith(CHANGED)));

  expect(summary.failed).toEqual([]);
  expect(summary.applications).toMatchObject({
    ...{ agents: 2, services: 3, checks: 3, regressions: [], lostLocks: [] },
    unverified: [{ node: 'node2', message: 'the check service:nightly has not received a heartbeat yet' }],
  });
  expect(summary.applications?.waitedMs).toBeLessThan(60_000);
  expect(JSON.stringify(events)).toContain('it has the last healthy instance of web');
  expect(fewest).toBeGreaterThan(0);
  expect(await get('kv/leader')).toMatchObject([{ Session: session }]);
});

it('goes back when a check does not return, leaves the next agent alone, and exits with 1', async () => {
  await lock('tied', ['serfHealth', 'service:web']);
  const containers = await containerIds(base);

  const { code, output, fewest } = await watchingWeb(apply({ ...documentWith(BLOCKED), clientsAtOnce: 1 }));

  expect(output).toMatch(
    /on docker02 have not recovered: the check service:web is critical: HTTP GET \S+ 403/,
  );
  expect(output).toContain('The change was rolled back, and nothing fails any more');
  expect(output).toMatch(/Lost or released while docker02 changed: .*tied/);
  expect({ code, fewest }).toEqual({ code: 1, fewest: 1 });
  expect(await containerIds(base)).toEqual(containers);
  expect(await passing('web')).toBe(2);
  expect(await changesLeft(documentWith(CHANGED))).toBe(0);
});

it('restores the services of both clients when an edited check fails after the first reload', async () => {
  const { code, output, fewest } = await watchingWeb(apply(documentWith(CHANGED, '/v1/mistyped')));

  expect(output).toMatch(/docker0\d was not changed: the run has stopped at docker0\d/);
  expect({ code, fewest }).toEqual({ code: 1, fewest: 1 });
  expect(await passing('web')).toBe(2);
  expect((await apply(documentWith(CHANGED))).code).toBe(0);
});

const keptOn = (host: string): Promise<string> =>
  rootScript(base, host, 'cat /var/lib/raftyard-baseline-* 2>/dev/null || true');

/** Cancels an apply once its first client has been recreated and fails its check. */
async function interruptWhileBroken(): Promise<void> {
  const { summary } = await cancelledAt({ ...documentWith(BLOCKED), clientsAtOnce: 1 }, (event) =>
    /service:web.*critical/.test(JSON.stringify(event)),
  );
  expect(summary.result).toBe('cancelled');
}

it('forgets an interrupted change once the next one has repaired it', async () => {
  await interruptWhileBroken();

  expect(await apply(documentWith(CHANGED))).toMatchObject({ code: 0 });
  expect([await passing('web'), await keptOn('docker02')]).toEqual([2, '']);
});

it('names the regression of an interrupted run, and leaves the next agent alone', async () => {
  await interruptWhileBroken();
  await put('agent/service/deregister/nightly', '');

  const { code, output } = await apply(documentWith(BLOCKED));

  expect(output).toContain('An earlier run ended before the applications on docker02');
  expect(output).toMatch(/on docker02 have not recovered: the check service:web is critical/);
  expect(output).not.toContain('nightly');
  expect({ code, passing: await passing('web') }).toEqual({ code: 1, passing: 1 });
});

it('continues past a regression that the user names', async () => {
  const { code, output } = await apply(documentWith(BLOCKED), '--continue-past', 'service:web');

  expect(output).toMatch(/Accepted on docker0\d.*docker0\d: the check service:web is critical/);
  expect(code).toBe(0);
  expect([await keptOn('docker02'), await keptOn('docker03')]).toEqual(['', '']);
});

it('secures the cluster, and stops for nothing that the plan has announced', async () => {
  expect((await apply(documentWith(CHANGED))).code).toBe(0);
  await until('both instances pass', 60_000, async () => (await passing('web')) === 2);
  const secured = { ...documentWith(CHANGED), ...ALL };

  const { plan, summary } = await applyTo(secured, { secrets: await secretsFor(secured) });

  expect(summary.failed).toEqual([]);
  expect(plan.issues.flatMap(({ affects }) => affects?.services ?? [])).toContain('worker');
  expect(summary.leaderlessMs).toBeGreaterThan(0);
  // Without a Raft snapshot, the heartbeats could have made the server reset its anonymous token.
  if (reaches(consulVersion(), '1.15.0'))
    expect(await rootScript(base, 'docker01', 'ls /var/lib/docker/volumes/*/_data/raft/snapshots')).not.toBe(
      '',
    );
}, 900_000);
