/** Checks of the document's services that run commands, and so need consent. */
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { readTopology, serialiseTopology } from '../../../src/shared/topology/index.js';
import type { Topology } from '../../../src/shared/topology/types.js';
import {
  applyTo,
  bareHosts,
  CONSUL,
  changesLeft,
  destroyAll,
  rangeDocument,
  rootScript,
  serverAndClient,
  statusOf,
  traces,
  until,
} from '../support/range.js';
import { kinds } from '../support/secured.js';
import { afterEarlierSteps } from '../support/steps.js';
import { CONTAINER, check, HOST, NODE, service, WEB, withServices } from './declared-services.js';

let plain: Topology;
let untouched: string;
beforeAll(async () => {
  plain = serverAndClient(await rangeDocument());
  await bareHosts(plain);
  untouched = await traces(plain, HOST);
  expect((await applyTo(plain)).summary.result).toBe('done');
});
afterAll(() => bareHosts(plain));

describe('checks that run commands', () => {
  beforeEach(afterEarlierSteps);
  const commands = [
    service('job', { checks: [check({ script: ['/bin/sh', '-c', 'echo from the inside; exit 0'] })] }),
    service('box', { checks: [check({ docker: 'box', command: ['/bin/sh', '-c', 'cat /mark'] })] }),
  ];

  it('are refused without consent', () => {
    const { topology, findings } = readTopology(serialiseTopology(withServices(plain, commands)));
    expect(topology).toBeUndefined();
    expect(findings.filter(({ code }) => code === 'script-checks')).toHaveLength(2);
  });

  it('run with consent, inside Consul’s container and inside another one', async () => {
    await rootScript(
      plain,
      HOST,
      `docker run -d --stop-signal SIGKILL --name box --entrypoint /bin/sh ${CONSUL} -c 'echo a mark > /mark; while :; do sleep 1; done'`,
    );
    const topology = withServices(plain, commands, { scriptChecks: true });
    const { plan, summary } = await applyTo(topology);
    expect(summary.failed).toEqual([]);
    // Allowing scripts and mounting the socket restart only this node; the plan asks to confirm the socket.
    expect(kinds(plan.steps, 'container-replace').map(({ node }) => node)).toEqual([NODE]);
    expect(plan.issues.map(({ code }) => code)).toContain('docker-socket');
    const outputs = (name: string): Promise<string> =>
      rootScript(plain, HOST, `curl -sf http://127.0.0.1:8500/v1/health/checks/${name}`);
    await until('the script passes', 30_000, async () =>
      (await outputs('job')).includes('"Status":"passing"'),
    );
    await until('the other passes', 30_000, async () =>
      (await outputs('box')).includes('"Status":"passing"'),
    );
    expect(await outputs('job')).toContain('from the inside');
    expect(await outputs('box')).toContain('a mark');
    // Commands cannot be run through the HTTP API.
    const refused = await rootScript(
      plain,
      HOST,
      `curl -s -X PUT -d '{"Name":"evil","Check":{"Args":["/bin/true"],"Interval":"1s"}}' http://127.0.0.1:8500/v1/agent/service/register`,
    );
    expect(refused).toMatch(/[Ss]cripts are disabled/);
    expect(await changesLeft(topology)).toBe(0);
  });

  it('no longer mount the socket once they are removed', async () => {
    expect((await applyTo(plain)).summary.failed).toEqual([]);
    expect(await rootScript(plain, HOST, `docker inspect -f '{{.Mounts}}' ${CONTAINER}`)).not.toContain(
      'docker.sock',
    );
    expect((await statusOf(plain)).problems).toEqual([]);
    expect(await changesLeft(plain)).toBe(0);
    await rootScript(plain, HOST, 'docker rm -fv box');
  });

  it('leave nothing behind', async () => {
    expect((await destroyAll(withServices(plain, [WEB]))).result).toBe('done');
    expect(await traces(plain, HOST)).toBe(untouched);
  });
});
