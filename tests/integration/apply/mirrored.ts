/** Two hosts that lack Consul's image, and a private registry that has it. */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect } from 'vitest';
import { rangeUp } from '../../../src/main/range/index.js';
import { serialiseTopology } from '../../../src/shared/topology/index.js';
import type { Topology } from '../../../src/shared/topology/types.js';
import { withoutTag } from '../../../src/shared/values/index.js';
import { temporaryFolder } from '../../support/temporary.js';
import { givenConsul } from '../support/given.js';
import { loadInto, saveImage } from '../support/own-engine.js';
import {
  bareHosts,
  range,
  rangeDocument,
  rootScript,
  SHORT_TIMERS,
  serverAndClient,
} from '../support/range.js';
import { LOGIN, MIRROR, push, removeRegistry, startRegistry } from '../support/registry.js';

export const VARIABLE = 'RAFTYARD_TEST_REGISTRY_PASSWORD';
/** A tag of the registry that is a full version, whatever Consul the range has. */
export const FULL = '0.0.1';
/** Where the registry runs. */
export const AT = 'docker01';
export const HOSTS = ['docker01', 'docker02'];
export const folder = temporaryFolder('raftyard-registry-');
export const file = join(folder, 'mirror.raftyard');
export const archive = join(folder, 'image.tar');
/** Kept on the hosts without the registry; it shares its lower layers with the range's own Consul. */
export const OTHER = range.images.find((name) => name.startsWith('progrium/')) ?? '';
/** {@link OTHER}, on the host of the registry. */
const KEPT = '/var/tmp/raftyard-test-other.tar';

export let topology: Topology;
/** Of the topology's image. */
export let id = '';

/** Ids of all images of a host but {@link OTHER}. */
export const IMAGES = `docker images -aq --no-trunc | sort -u | grep -vxF "$(docker inspect -f '{{.Id}}' ${OTHER})"`;

/** Removes all unused images but {@link OTHER}; a second pass removes parent images. Returns what is left. */
export const forgetImages = (name: string): Promise<string> =>
  rootScript(
    topology,
    name,
    `for round in 1 2; do ${IMAGES} | xargs -r docker rmi -f >/dev/null 2>&1; done; ${IMAGES} || true`,
  );

export const everywhere = <T>(use: (name: string) => Promise<T>): Promise<T[]> => Promise.all(HOSTS.map(use));

export const inspected = (name: string, what: string, format: string): Promise<string> =>
  rootScript(topology, name, `docker inspect --format '${format}' ${what}`);

/** Starts the registry before the tests, and gives the hosts their images back after them. */
export function withMirror(): void {
  beforeAll(async () => {
    process.env[VARIABLE] = LOGIN.password;
    const plain = serverAndClient(await rangeDocument(SHORT_TIMERS));
    topology = { ...plain, pull: { mirror: MIRROR, user: LOGIN.user, password: `env:${VARIABLE}` } };
    await bareHosts(topology);
    await saveImage(topology, AT, topology.image, archive);
    await startRegistry(topology, AT);
    await push(topology, AT, topology.image, `${MIRROR}/${topology.image}`);
    await push(topology, AT, topology.image, `${MIRROR}/${withoutTag(topology.image)}:${FULL}`);
    id = await inspected(AT, topology.image, '{{.Id}}');
    // One host has no layer of the image.
    await rootScript(topology, AT, `docker save -o ${KEPT} ${OTHER} && docker rmi -f ${OTHER}`);
    expect(await everywhere(forgetImages)).toEqual(['', '']);
    writeFileSync(file, `# Ours, with care.\n${serialiseTopology(topology)}`);
  }, 180_000);

  afterAll(async () => {
    delete process.env[VARIABLE];
    await bareHosts(topology);
    await removeRegistry(topology, AT);
    await rootScript(topology, AT, `[ ! -f ${KEPT} ] || { docker load -qi ${KEPT}; rm ${KEPT}; }`);
    // Restore the initial state: unless a test has failed, the image is present at the end.
    await everywhere(async (name) => {
      const has = `[ "$(docker inspect -f '{{.Id}}' ${topology.image} 2>/dev/null)" = ${id} ] && echo yes || echo no`;
      if ((await rootScript(topology, name, has)) === 'no') await loadInto(topology, name, archive);
      const others = `docker images --digests --format '{{.Repository}}:{{.Tag}} {{.Repository}}@{{.Digest}}' | grep -F '${MIRROR}' | tr ' ' '\n' | grep -v '<none>'`;
      await rootScript(
        topology,
        name,
        `${others} | sort -u | xargs -r docker rmi -f >/dev/null 2>&1; docker image prune -f >/dev/null`,
      );
    });
    // With --consul, the hosts have also lost Debian's Consul.
    await rangeUp({ name: range.name, consul: givenConsul(), pull: false });
    await everywhere(async (name) => {
      const there = await rootScript(topology, name, "docker images -a --format '{{.Repository}}:{{.Tag}}'");
      expect(there.split('\n').sort()).toEqual([...range.images].sort());
    });
  }, 180_000);
}
