/** Stopping a node first checks the remaining servers. */

import { beforeEach, describe, expect, it } from 'vitest';
import type { HostConnector, HttpRequest } from '../../../../src/main/host/types.js';
import { RaftyardError } from '../../../../src/shared/errors.js';
import { msg } from '../../../../src/shared/text/index.js';
import type { Host, Topology } from '../../../../src/shared/topology/types.js';
import { startOrStop } from '../../../support/on-connections.js';
import { newTopology } from '../../../support/plain-topology.js';
import { temporaryFolder } from '../../../support/temporary.js';
import { answer, jsonOf } from '../../consul-client/stand-in.js';
import { StandInEngine } from '../../support/stand-in-engine.js';

const VERSION = '1.21.4';
const topology: Topology = newTopology({
  name: 'shop',
  // Those of the recorded cluster.
  hosts: [1, 2, 3, 4].map((n) => ({ name: `docker0${n}`, address: `127.0.0.${n}` })),
  servers: 3,
  image: `hashicorp/consul:${VERSION}`,
});
const nodes = topology.datacenters[0]?.nodes ?? [];
const [first, second, , client] = nodes;
if (first === undefined || second === undefined || client === undefined)
  throw new Error('four nodes were asked for');

let engine: StandInEngine;
/** The hosts' response to a lock request. */
let lock: string;
/** Hosts that give that response; the others grant the lock. */
let lockedHosts: readonly string[];
/** Servers that Consul calls unhealthy. */
let sick: readonly string[];

const health = (): string => {
  const output = jsonOf(VERSION, 'plain', 'autopilot-health') as { Servers: { Name: string }[] };
  return JSON.stringify({
    ...output,
    Servers: output.Servers.map((server) => ({ ...server, Healthy: !sick.includes(server.Name) })),
  });
};

const connector = {
  connect: async (host: Host) => ({
    connection: {
      host,
      docker: async () => engine.docker,
      script: async () => ({
        code: 0,
        stdout: lockedHosts.includes(host.name) ? lock : 'taken',
        stderr: '',
      }),
      http: async (request: HttpRequest) => {
        const own = nodes.find((node) => node.host === host.name)?.container ?? '';
        if (!engine.runs(own)) throw new RaftyardError('consul-api', msg`connection refused`);
        const instead = { 'GET /v1/operator/autopilot/health': { body: health() } };
        return answer(VERSION, 'plain', request, { instead });
      },
    },
    release: () => undefined,
  }),
} as unknown as HostConnector;

const journalDir = temporaryFolder('raftyard-journal-');
const operate = (node: string, operation: 'stop', anyway = false) =>
  startOrStop(topology, node, operation, { connector, journalDir, holder: 'me@here' }, anyway);

beforeEach(() => {
  engine = new StandInEngine();
  lock = 'taken';
  lockedHosts = topology.hosts.map(({ name }) => name);
  for (const { name, container } of nodes)
    engine.start(
      engine.create({ name: container, Labels: { 'raftyard.cluster': topology.id, 'raftyard.node': name } }),
    );
  sick = [];
});

describe('a server', () => {
  it('is stopped if the others keep quorum', async () => {
    expect(await operate(second.name, 'stop')).toEqual({ changed: true });
    expect(engine.runs(second.container)).toBe(false);
  });

  it('needs a second confirmation to stop if quorum would be lost', async () => {
    sick = ['node3'];
    await expect(operate(second.name, 'stop')).rejects.toMatchObject({
      code: 'blocked',
      message:
        'node2 was not stopped because the cluster needs it: 1 of 3 voters would remain healthy, and quorum needs 2; unhealthy: node3',
      hint: { template: expect.stringContaining('If you continue anyway') },
    });
    expect(engine.runs(second.container)).toBe(true);
    expect(await operate(second.name, 'stop', true)).toEqual({ changed: true });
    expect(engine.runs(second.container)).toBe(false);
  }, 30_000);
});

describe('two servers that are stopped at once', () => {
  it('are checked one after the other, and Consul’s delay does not hide the first', async () => {
    // Autopilot still reports the stopped server as healthy.
    const [one, two] = await Promise.allSettled([operate(first.name, 'stop'), operate(second.name, 'stop')]);
    expect(one).toMatchObject({ status: 'fulfilled' });
    expect(two).toMatchObject({
      status: 'rejected',
      reason: { code: 'blocked', message: expect.stringContaining('unhealthy: node1') },
    });
    expect(engine.runs(second.container)).toBe(true);
  }, 30_000);

  it('from two computers: the second is told who holds the lock', async () => {
    lock = 'held\n{"who":"ann@there","since":"2026-01-01","pid":1}';
    lockedHosts = ['docker03'];
    await expect(operate(second.name, 'stop')).rejects.toMatchObject({ code: 'lock-held', host: 'docker03' });
    expect(engine.runs(second.container)).toBe(true);
    expect(await operate(client.name, 'stop')).toEqual({ changed: true });
  });
});

describe('a host that somebody else is changing', () => {
  it('is left alone', async () => {
    lock = 'held\n{"who":"ann@there","since":"2026-01-01","pid":1}';
    await expect(operate(second.name, 'stop', true)).rejects.toMatchObject({
      code: 'lock-held',
      message: 'ann@there has been changing this host since 2026-01-01',
    });
    expect(engine.runs(second.container)).toBe(true);
  });
});

describe('a client', () => {
  it('is stopped regardless of the servers’ state', async () => {
    sick = ['node2', 'node3'];
    expect(await operate(client.name, 'stop')).toEqual({ changed: true });
  });
});
