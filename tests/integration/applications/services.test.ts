/** Services in the document: registration by file and reload, watching, changing and removal. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { openCluster } from '../../../src/main/engine/access/index.js';
import { type ClusterSecrets, withReadToken } from '../../../src/main/engine/index.js';
import { lookUp } from '../../../src/main/features/lookup/resolve.js';
import { watchCluster } from '../../../src/main/features/watch/index.js';
import { setMaintenance } from '../../../src/main/operations/maintenance/mode.js';
import { MANAGEMENT_TOKEN } from '../../../src/shared/desired/index.js';
import { workPrefix } from '../../../src/shared/desired/lock-paths.js';
import type { LiveEvent, LookupResult } from '../../../src/shared/live/index.js';
import { NOT_SECURED, readTopology, serialiseTopology } from '../../../src/shared/topology/index.js';
import type { Topology } from '../../../src/shared/topology/types.js';
import { temporaryFolder } from '../../support/temporary.js';
import { plainConfigFiles } from '../support/config-files.js';
import { STOP_WEB, startWeb } from '../support/names.js';
import {
  applyTo,
  bareHosts,
  changesLeft,
  destroyAll,
  firstNodes,
  newContext,
  planFor,
  raftyard,
  rangeDocument,
  rootScript,
  serverAndClient,
  sharedContext,
  statusOf,
  traces,
  until,
} from '../support/range.js';
import { asking, changesLeft as changesWith, kinds, secretsFor } from '../support/secured.js';
import { afterEarlierSteps } from '../support/steps.js';
import { CONTAINER, check, HOST, HTTP, NODE, service, WEB, withServices } from './declared-services.js';

const startedAt = (topology: Topology): Promise<string> =>
  rootScript(
    topology,
    HOST,
    `docker inspect -f '{{.Id}} {{.State.StartedAt}} {{.RestartCount}}' ${CONTAINER}`,
  );

/** What the catalog says of a service: asked with curl, as anybody would. */
async function catalog(topology: Topology, name: string): Promise<readonly Record<string, unknown>[]> {
  const answer = await rootScript(
    topology,
    HOST,
    `curl -sf http://127.0.0.1:8500/v1/catalog/service/${name}`,
  );
  return JSON.parse(answer) as Record<string, unknown>[];
}

const START = startWeb(8081);

let plain: Topology;
let untouched: string;
beforeAll(async () => {
  plain = serverAndClient(await rangeDocument());
  await bareHosts(plain);
  untouched = await traces(plain, HOST);
  await rootScript(plain, HOST, `${STOP_WEB}; ${START}`);
}, 240_000);
afterAll(async () => {
  await rootScript(plain, HOST, STOP_WEB);
  await bareHosts(plain);
}, 120_000);

describe('a service with an http check', () => {
  beforeEach(afterEarlierSteps);

  it('is registered with the cluster, passes, and a second plan changes nothing', async () => {
    const topology = withServices(plain, [WEB]);
    // As a document, too.
    const { topology: read, findings } = readTopology(serialiseTopology(topology));
    expect(findings.filter(({ severity }) => severity === 'error')).toEqual([]);
    expect(read).toEqual(topology);
    const { summary, plan } = await applyTo(topology);
    expect(summary.failed).toEqual([]);
    expect(kinds(plan.steps, 'services')).toHaveLength(1);
    expect(await changesLeft(topology)).toBe(0);
    expect(await catalog(topology, 'web')).toMatchObject([
      {
        Node: NODE,
        ServiceID: 'web-1',
        ServicePort: 8081,
        ServiceTags: ['v1'],
        ServiceMeta: { version: '1' },
      },
    ]);
    await until('it passes', 30_000, async () => (await statusOf(topology)).problems.length === 0);
  });

  it('keeps a user’s volume on the server’s host, whichever host’s record names it', async ({
    onTestFinished,
  }) => {
    const file = join(temporaryFolder('raftyard-claims-'), 'shop.raftyard');
    writeFileSync(file, serialiseTopology(withServices(plain, [WEB])));
    const path = `${workPrefix(plain.id)}forged.open`;
    const record = JSON.stringify({
      version: 1,
      operation: 'recovery',
      who: 'ann@laptop',
      at: new Date().toISOString(),
      hosts: ['docker01', 'docker02'],
      arguments: ['--yes'],
      values: { recoveries: [], volumes: [{ host: 'docker01', name: 'orders-db' }] },
    });
    const output = async (command: string, ...options: string[]) => {
      const { stdout, stderr } = await raftyard(command, file, ...options);
      return stdout + stderr;
    };
    await rootScript(plain, 'docker01', 'docker volume create orders-db');
    onTestFinished(async () => void (await rootScript(plain, 'docker01', 'docker volume rm -f orders-db')));

    await rootScript(plain, 'docker02', `echo '${record}' > ${path}`);
    const status = await output('status');
    expect(status).toContain('docker02 has a record of an unfinished change that no server’s host confirms');
    expect(status).not.toMatch(/--yes|raftyard recover/);
    expect(await output('recover', '--yes')).toContain('nothing to recover');
    expect((await raftyard('abandon', file, '--yes')).code).toBe(0);

    await rootScript(plain, 'docker01', `echo '${record}' > ${path}`);
    expect(await output('status')).toContain('arguments that Raftyard does not write');
    expect(await output('recover', '--yes')).toContain(
      'orders-db on docker01 does not belong to this cluster',
    );

    expect(await rootScript(plain, 'docker01', 'docker volume ls -q')).toContain('orders-db');
    for (const host of ['docker01', 'docker02'])
      expect(await rootScript(plain, host, 'ls /var/lib')).not.toContain('forged.open');
  });

  it('turns critical when its server stops, in status and in the live view, and comes back', async () => {
    const topology = withServices(plain, [WEB]);
    const events: LiveEvent[] = [];
    const context = newContext(topology);
    const watch = watchCluster(topology, context, {
      onState: () => undefined,
      onEvents: (list) => events.push(...list),
    });
    const seen = () => watch.current()?.services.find(({ name }) => name === 'web')?.instances[0]?.checks[0];
    const is = (status: string) => async () => seen()?.status === status;
    try {
      await until('it passes', 30_000, is('passing'));
      expect(seen()?.output).toMatch(/^HTTP GET \S+ 200 OK$/);
      await rootScript(plain, HOST, STOP_WEB);
      try {
        await until('it is critical', 30_000, is('critical'));
        const found = await statusOf(topology);
        expect(found.problems.join('\n')).toMatch(/service web \(web-1\) on node1 is critical: .*8081/);
        expect(found.healthy).toBe(false);
      } finally {
        await rootScript(plain, HOST, START);
      }
      await until('it passes again', 30_000, is('passing'));
      const reported = events.filter(({ service: name }) => name === 'web').map(({ kind }) => kind);
      expect(reported.slice(-2)).toEqual(['check-critical', 'check-passing']);
    } finally {
      await watch.close();
      await context.close();
    }
  });

  it('gets new tags and a second service by a reload, without a container restart', async () => {
    const before = await startedAt(plain);
    const tcp = service('cache', { port: 6379, checks: [check({ tcp: '127.0.0.1:8081' }), { ttl: '30s' }] });
    const topology = withServices(plain, [{ ...WEB, tags: ['v2', 'blue'] }, tcp]);
    const { plan, summary } = await applyTo(topology);
    expect(summary.failed).toEqual([]);
    expect(kinds(plan.steps, 'agent-reload')).toHaveLength(1);
    expect(kinds(plan.steps, 'container-replace')).toEqual([]);
    expect(await startedAt(plain)).toBe(before);
    expect(await catalog(topology, 'web')).toMatchObject([{ ServiceTags: ['v2', 'blue'] }]);
    expect(await catalog(topology, 'cache')).toHaveLength(1);
    expect(await changesLeft(topology)).toBe(0);
    // A run interrupted between writing the file and the reload is resumed.
    await rootScript(plain, HOST, 'curl -sf -X PUT http://127.0.0.1:8500/v1/agent/service/deregister/cache');
    expect(kinds((await planFor(topology)).steps, 'agent-reload')).toHaveLength(1);
    expect((await statusOf(topology)).problems.join()).toMatch(
      /cache of node1 is in the document, but not registered/,
    );
    expect((await applyTo(topology)).summary.failed).toEqual([]);
    expect(await catalog(topology, 'cache')).toHaveLength(1);
    expect(await startedAt(plain)).toBe(before);
  });

  it('is deregistered when removed from the document', async () => {
    const before = await startedAt(plain);
    const { summary } = await applyTo(plain);
    expect(summary.failed).toEqual([]);
    expect(await catalog(plain, 'web')).toEqual([]);
    expect(await catalog(plain, 'cache')).toEqual([]);
    expect(await rootScript(plain, HOST, 'LC_ALL=C ls /opt/consul/config')).toBe(plainConfigFiles());
    expect(await startedAt(plain)).toBe(before);
    expect(await changesLeft(plain)).toBe(0);
  });
});

describe('services of a cluster with ACLs', () => {
  beforeEach(afterEarlierSteps);
  let acl: Topology;
  let topology: Topology;
  let secrets: ClusterSecrets;
  beforeAll(() => bareHosts(plain));

  it('are registered with the agent’s token', async () => {
    acl = { ...firstNodes(plain, 1), secure: { ...NOT_SECURED, acl: true } };
    secrets = await secretsFor(acl);
    topology = withServices(acl, [WEB]);
    expect((await applyTo(topology, { secrets })).summary.failed).toEqual([]);
    expect(await changesWith(topology, secrets)).toBe(0);
    expect(await catalog(topology, 'web')).toMatchObject([{ ServiceID: 'web-1' }]);
    expect((await statusOf(topology, secrets)).problems).toEqual([]);
  });

  it('enter maintenance with a token for that one service, which is deleted when it ends', async () => {
    const here = sharedContext(topology);
    const tokens = (): Promise<number> =>
      asking(topology, HOST, secrets.token(MANAGEMENT_TOKEN), async (api) => (await api.aclTokens()).length);
    const ask = (): Promise<LookupResult> =>
      lookUp(openCluster(topology, withReadToken(here, secrets)), 'web', { node: NODE });
    const inHttp = (wanted: boolean) => async () =>
      (await ask()).instances.find(({ id }) => id === 'web-1')?.inHttp === wanted;
    await until('web-1 answers', 60_000, inHttp(true));
    const before = await tokens();
    const request = { node: NODE, service: 'web-1', on: true, reason: 'disk change' };
    await expect(setMaintenance(topology, request, here, undefined)).rejects.toMatchObject({
      code: 'secrets-needed',
    });
    expect(await setMaintenance(topology, request, here, secrets)).toMatchObject({
      changed: true,
      told: true,
    });
    await until('web-1 does not', 30_000, inHttp(false));
    expect(await tokens()).toBe(before + 1);
    const off = { ...request, on: false, reason: '' };
    expect(await setMaintenance(topology, off, here, secrets)).toMatchObject({ changed: true, told: true });
    await until('web-1 answers again', 30_000, inHttp(true));
    expect(await tokens()).toBe(before);
    // If maintenance is ended outside Raftyard, the token stays until Raftyard notices.
    await setMaintenance(topology, request, here, secrets);
    await asking(topology, HOST, secrets.token(MANAGEMENT_TOKEN), (api) =>
      api.setMaintenance('web-1', false, ''),
    );
    expect(await tokens()).toBe(before + 1);
    expect(await setMaintenance(topology, off, here, undefined)).toMatchObject({ changed: false });
    expect(await setMaintenance(topology, off, here, secrets)).toMatchObject({ changed: false });
    expect(await tokens()).toBe(before);
  });

  it('are changed and removed without a restart, and never exposed', async () => {
    const before = await startedAt(plain);
    // Another name needs another policy.
    const other = withServices(acl, [service('api', { port: 8081, checks: [HTTP] })]);
    expect((await applyTo(other, { secrets })).summary.failed).toEqual([]);
    expect(await catalog(other, 'web')).toEqual([]);
    expect(await catalog(other, 'api')).toMatchObject([{ ServiceID: 'api' }]);
    expect(await changesWith(other, secrets)).toBe(0);
    // Registration without a token is denied.
    const refused = await rootScript(
      plain,
      HOST,
      `curl -s -o /dev/null -w '%{http_code}' -X PUT -d '{"Name":"api"}' http://127.0.0.1:8500/v1/agent/service/register`,
    );
    expect(refused).toBe('403');
    expect((await applyTo(acl, { secrets })).summary.failed).toEqual([]);
    expect(await catalog(acl, 'api')).toEqual([]);
    expect(await changesWith(acl, secrets)).toBe(0);
    expect(await startedAt(plain)).toBe(before);
    expect((await destroyAll(topology)).result).toBe('done');
    expect(await traces(plain, HOST)).toBe(untouched);
  }, 240_000);
});
