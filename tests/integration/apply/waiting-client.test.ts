/** A client that starts without its server answers nothing until it gets a certificate. */
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import type { ClusterSecrets } from '../../../src/main/engine/index.js';
import type { Topology } from '../../../src/shared/topology/types.js';
import {
  applyTo,
  bareHosts,
  rangeDocument,
  rootScript,
  serverAndClient,
  statusOf,
  until,
} from '../support/range.js';
import { ALL, asking, secretsFor } from '../support/secured.js';
import { afterEarlierSteps } from '../support/steps.js';

const [SERVER, CLIENT] = ['docker01', 'docker02'];
const DATA = '/var/lib/docker/volumes/raftyard-*/_data';

/** Moves the client's data to a disk with less room than a restart requires. */
const TO_SMALL_DISK = `docker stop consul02
cp -a ${DATA} /root/data; mount -t tmpfs -o size=5m small ${DATA}; cp -a /root/data/. ${DATA}; rm -r /root/data
docker start consul02`;

describe('a stopped server, and a client that waits for it', () => {
  let topology: Topology;
  let secrets: ClusterSecrets;

  async function stopServerThen(onClient: string): Promise<void> {
    await rootScript(topology, SERVER, 'docker stop consul01');
    await rootScript(topology, CLIENT, onClient);
  }

  beforeAll(async () => {
    topology = serverAndClient(await rangeDocument(ALL));
    await bareHosts(topology);
    secrets = await secretsFor(topology);
    expect((await applyTo(topology, { secrets })).summary.failed).toEqual([]);
  });
  beforeEach(afterEarlierSteps);
  afterAll(async () => {
    await rootScript(topology, CLIENT, `docker stop consul02; umount ${DATA} || true`);
    await bareHosts(topology);
  });

  it('are both back after one apply', async () => {
    await stopServerThen('docker restart consul02');
    const { plan, summary } = await applyTo(topology, { secrets });
    expect(plan.steps).toContainEqual(
      expect.objectContaining({ host: CLIENT, action: expect.objectContaining({ unlessBack: true }) }),
    );
    expect(summary).toMatchObject({ result: 'done', failed: [] });
    await until('a healthy cluster', 20_000, async () => {
      expect((await statusOf(topology, secrets)).problems).toEqual([]);
      return true;
    });
  });

  it('get the server back although the client’s disk is full, and leave the client running', async () => {
    await stopServerThen(TO_SMALL_DISK);
    const startOfClient = () =>
      rootScript(topology, CLIENT, "docker inspect -f '{{.State.StartedAt}}' consul02");
    const started = await startOfClient();
    const { plan, summary } = await applyTo(topology, { secrets });
    expect(plan.issues).toContainEqual(
      expect.objectContaining({ severity: 'warning', code: 'disk-full', host: CLIENT }),
    );
    expect(summary.failed).toMatchObject([{ error: { code: 'blocked', host: CLIENT } }]);
    expect(await asking(topology, SERVER, null, (api) => api.leader())).toMatch(/:8300$/);
    expect(await startOfClient()).toBe(started);
  });
});
