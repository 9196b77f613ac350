/** An image that is pinned by its digest: pulled from a mirror, loaded from an archive, and loaded in part. */

import { readdirSync, readFileSync, statSync } from 'node:fs';
import type { Server } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { ArchiveSource } from '../../../src/main/engine/apply/archive-source.js';
import { readArchive } from '../../../src/main/host/index.js';
import { changeCount } from '../../../src/shared/plan/index.js';
import type { Plan } from '../../../src/shared/plan/types.js';
import { english } from '../../../src/shared/text/index.js';
import { readTopology } from '../../../src/shared/topology/index.js';
import type { Topology } from '../../../src/shared/topology/types.js';
import {
  applyTo,
  changesLeft,
  destroyAll,
  onHost,
  outer,
  planFor,
  raftyard,
  range,
  rootScript,
  statusOf,
} from '../support/range.js';
import { MIRROR, registryHere } from '../support/registry.js';
import { afterEarlierTests } from '../support/steps.js';
import {
  AT,
  archive,
  everywhere,
  file,
  folder,
  forgetImages,
  IMAGES,
  id,
  inspected,
  OTHER,
  topology,
  withMirror,
} from './mirrored.js';

const dockerHost = process.env['DOCKER_HOST'];

let pinned: Topology;
let here: Server | undefined;

const stepsOn = (plan: Plan, host: string) =>
  plan.steps.filter((step) => step.host === host).map(({ action }) => action.kind);

beforeEach(afterEarlierTests);
withMirror();
beforeAll(async () => {
  expect((await applyTo(topology)).summary.result).toBe('done');
  // This also records the consent that `fetch-image` needs for the password.
  const result = await raftyard('pin', file, '--allow-secret-references');
  expect(result.code, result.stderr).toBe(0);
  pinned = { ...topology, image: readTopology(readFileSync(file, 'utf8')).topology?.image ?? '' };
  expect((await applyTo(pinned)).summary.result).toBe('done');
});

afterAll(() => {
  if (dockerHost === undefined) delete process.env['DOCKER_HOST'];
  else process.env['DOCKER_HOST'] = dockerHost;
  here?.close();
});

describe('a private registry as a mirror', () => {
  it('is pulled from again when a name points to an image other than the pinned one', async () => {
    await rootScript(
      topology,
      'docker02',
      `docker commit consul02 ${topology.image} >/dev/null && docker rmi -f ${MIRROR}/${topology.image} >/dev/null`,
    );
    // What runs is what was pulled: nothing is wrong with it.
    const digest = pinned.image.slice(pinned.image.indexOf('@') + 1);
    await rootScript(topology, 'docker02', 'docker rm -fv consul02');
    const plan = await planFor(pinned);
    expect(stepsOn(plan, 'docker02')).toContain('image-pull');
    expect(stepsOn(plan, AT)).not.toContain('container-replace');
    const { summary } = await applyTo(pinned);
    expect(summary.failed).toEqual([]);
    const image = await inspected('docker02', 'consul02', '{{.Image}}');
    expect(await inspected('docker02', image, '{{json .RepoDigests}}')).toContain(digest);
    expect(await inspected(AT, 'consul01', '{{.Image}}')).toBe(image);
    expect(await changesLeft(pinned)).toBe(0);
    // A container of another image under the same name is found, and replaced.
    await rootScript(
      topology,
      'docker02',
      `docker commit consul02 ${topology.image} >/dev/null; docker rm -fv consul02 >/dev/null`,
    );
    await applyTo(topology);
    expect(await changesLeft(topology)).toBe(0);
    expect(stepsOn(await planFor(pinned), 'docker02')).toEqual(
      expect.arrayContaining(['image-pull', 'container-replace']),
    );
    const healed = await applyTo(pinned);
    expect(healed.summary.failed).toEqual([]);
    expect(await inspected('docker02', 'consul02', '{{.Image}}')).toBe(image);
    expect((await statusOf(pinned)).problems).toEqual([]);
  }, 240_000);
});

describe('an archive', () => {
  it('is not loaded for a pinned image if it is unverified', async () => {
    await rootScript(topology, 'docker02', 'docker rm -fv consul02');
    expect(await forgetImages('docker02')).toBe('');
    process.env['DOCKER_HOST'] = `unix://${folder}/nobody.sock`;
    const known = await new ArchiveSource(archive, pinned).known();
    expect(english(known.unproven ?? '')).toContain('cannot verify that image.tar contains the image');
    const plan = await planFor(pinned, { archive: true, archiveKnown: known });
    expect(plan.issues).toContainEqual(
      expect.objectContaining({ severity: 'blocker', code: 'archive-unproven' }),
    );
    const refused = await raftyard(
      'apply',
      file,
      '--yes',
      '--allow-secret-references',
      '--image-archive',
      archive,
    );
    expect(refused.code).toBe(1);
    expect(refused.stdout + refused.stderr).toContain('the image is pinned');
    expect(await rootScript(topology, 'docker02', `${IMAGES} || true`)).toBe('');
  });

  it('is loaded if the local Docker verified it, and the host records that', async () => {
    process.env['DOCKER_HOST'] = `unix://${range.engine.socket}`;
    here = await registryHere(topology, AT);
    const out = join(folder, 'fetched.tar');
    const fetched = await raftyard('fetch-image', file, '--out', out);
    expect(fetched.code, fetched.stderr).toBe(0);
    const applied = await raftyard(
      'apply',
      file,
      '--yes',
      '--allow-secret-references',
      '--image-archive',
      out,
    );
    expect(applied.code, applied.stderr + applied.stdout).toBe(0);
    const digest = pinned.image.slice(pinned.image.indexOf('@') + 1);
    expect(await inspected('docker02', 'consul02', '{{.Image}}')).toBe(id);
    expect(await inspected(AT, 'consul01', '{{.Image}}')).toBe(id);
    expect(await rootScript(topology, 'docker02', 'cat /opt/consul/.raftyard/image')).toBe(`${digest} ${id}`);
    expect(changeCount(await planFor(pinned))).toBe(0);
    // The script also accepts the image, but only while the name refers to it.
    const pull = '/opt/consul/consul-start.sh --pull 2>&1; echo "code $?"';
    expect(await rootScript(topology, 'docker02', pull)).toBe('code 0');
    await rootScript(topology, 'docker02', `docker commit consul02 ${topology.image} >/dev/null`);
    expect(await rootScript(topology, 'docker02', pull)).toMatch(/code [1-9]\d*$/);
    for (const name of [`${MIRROR}/${topology.image.replace(/:[^/:]*$/, '')}@${digest}`])
      await outer.getImage(name).remove({ force: true });
  });

  describe('when the host already has some layers', () => {
    const WHOLE = 'Docker Engine requires the full archive';
    /** The message about skipped layers that {@link OTHER} also has; empty if the range's Consul shares none with it. */
    let leftOut = '';
    beforeAll(async () => {
      const [image] = (await readArchive(archive)) ?? [];
      const layers = image?.layers.map(({ diffId }) => diffId) ?? [];
      const there = JSON.parse(await inspected('docker02', OTHER, '{{json .RootFS.Layers}}')) as string[];
      const differs = layers.findIndex((layer, at) => layer !== there[at]);
      const shared = differs < 0 ? layers.length : differs;
      if (shared > 0) leftOut = `skipping ${shared} of ${layers.length} layers that are already on the host`;
    });

    /** Reloads the image on a host that has another image with the same base layers, and returns the output. */
    async function loadedAgain(): Promise<string> {
      await rootScript(topology, 'docker02', 'docker rm -fv consul02');
      expect(await forgetImages('docker02')).toBe('');
      const { pull: _pull, ...plain } = topology;
      const { summary, events } = await applyTo(plain, { archive: true, imageArchive: archive });
      expect(summary.failed).toEqual([]);
      expect((await statusOf(plain)).problems).toEqual([]);
      return events.flatMap((event) => (event.type === 'output' ? [event.text] : [])).join('');
    }

    it('is sent without those layers', async () => {
      const output = await loadedAgain();
      if (leftOut === '') expect(output).not.toContain('already on the host');
      else expect(output).toContain(leftOut);
      expect(output).not.toContain(WHOLE);
      expect(readdirSync(tmpdir()).filter((name) => name.startsWith('raftyard-image-'))).toEqual([]);
    });

    it('is sent in full if the engine rejects a partial archive', async ({ skip }) => {
      skip(leftOut === '', 'there is nothing to leave out');
      const { size } = statSync(archive);
      // Simulates an engine that reads every layer, and so rejects partial archives.
      const picky = `#!/bin/sh
if [ "$1" = load ] && [ "$(stat -c %s "$3")" -lt ${size} ]; then echo 'a layer is missing' >&2; exit 1; fi
exec /usr/bin/docker "$@"
`;
      await onHost(topology, 'docker02', (connection) =>
        connection.writeFile('/usr/local/bin/docker', picky, 0o755),
      );
      try {
        const output = await loadedAgain();
        expect(output).toContain(leftOut);
        expect(output.indexOf(WHOLE)).toBeGreaterThan(output.indexOf(leftOut));
      } finally {
        await rootScript(topology, 'docker02', 'rm /usr/local/bin/docker');
      }
    });
  });

  it('leaves no files after the cluster is destroyed', async () => {
    expect((await destroyAll(pinned)).result).toBe('done');
    const left = await everywhere((name) =>
      rootScript(topology, name, 'ls -A /opt; docker ps -aq; docker volume ls -q'),
    );
    expect(left).toEqual(['', '']);
  });
});
