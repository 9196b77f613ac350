/** Images from a private registry as a mirror, whose password nothing keeps. */

import { readFileSync, writeFileSync } from 'node:fs';
import { beforeEach, describe, expect, it } from 'vitest';
import { preflight } from '../../../src/main/engine/index.js';
import { imageVersions } from '../../../src/main/features/images/versions/index.js';
import { exportTopology } from '../../../src/shared/export/index.js';
import { readTopology } from '../../../src/shared/topology/index.js';
import type { Topology } from '../../../src/shared/topology/types.js';
import {
  applyTo,
  changesLeft,
  newContext,
  onHost,
  planFor,
  raftyard,
  rootScript,
  sharedContext,
  statusOf,
} from '../support/range.js';
import { LOGIN, MIRROR } from '../support/registry.js';
import { afterEarlierTests } from '../support/steps.js';
import {
  AT,
  everywhere,
  FULL,
  file,
  forgetImages,
  HOSTS,
  inspected,
  topology,
  VARIABLE,
  withMirror,
} from './mirrored.js';

let pinned: Topology;

/** A login would be kept in one of these. */
const NO_LOGIN =
  'ls /root/.docker/config.json /home/*/.docker/config.json 2>/dev/null || true; ls -d /tmp/tmp.* 2>/dev/null || true';

beforeEach(afterEarlierTests);
withMirror();

describe('a private registry as a mirror', () => {
  it('gets the password only during the run, which reports its rejection and starts nothing', async () => {
    process.env[VARIABLE] = 'not-the-secret';
    try {
      const looking = sharedContext(topology);
      const logins: string[] = [];
      await preflight(topology, {
        ...looking,
        connector: {
          connect: (host, signal) => looking.connector.connect(host, signal),
          close: async () => undefined,
          registries: {
            get: async ({ user }) => {
              logins.push(user);
              return 'sent by a mere look';
            },
            forget: () => undefined,
          },
        },
      });
      expect(logins).toEqual([]);
      const plan = await planFor(topology);
      expect(plan.issues.filter(({ code }) => code === 'image-unavailable')).toEqual([]);
      const { summary, events } = await applyTo(topology);
      expect(summary.result).not.toBe('done');
      for (const { error } of summary.failed.filter(({ step }) => step.includes('image-pull')))
        expect(error).toMatchObject({
          code: 'image-unavailable',
          hint: expect.stringContaining(`the password for ${LOGIN.user} at ${MIRROR}`),
        });
      expect(summary.failed.filter(({ step }) => step.includes('image-pull'))).toHaveLength(2);
      expect(JSON.stringify(events)).not.toContain('not-the-secret');
      const containers = await everywhere((name) => rootScript(topology, name, 'docker ps -aq'));
      expect(containers).toEqual(['', '']);
    } finally {
      process.env[VARIABLE] = LOGIN.password;
    }
  });

  it('lists its versions through a host when this computer cannot reach it', async () => {
    const context = newContext(topology);
    try {
      await expect(imageVersions(topology, {}, context)).rejects.toMatchObject({ retryable: true });
      const reported = await imageVersions(topology, { thorough: true }, context);
      expect(reported).toMatchObject({ registry: MIRROR, host: AT });
      expect(reported.versions).toContain(FULL);
    } finally {
      await context.close();
    }
  });

  it('gives every host the image under its original name, and no host keeps the credentials', async () => {
    const plan = await planFor(topology);
    const pull = plan.steps.find(({ action }) => action.kind === 'image-pull');
    expect(pull?.commands).toEqual([
      `docker pull ${MIRROR}/${topology.image}`,
      `docker tag ${MIRROR}/${topology.image} ${topology.image}`,
    ]);
    expect(JSON.stringify(plan)).not.toContain(LOGIN.password);
    const { summary, events } = await applyTo(topology);
    expect(summary.failed).toEqual([]);
    const moving = events.filter(
      (event) => event.type === 'step' && event.step.includes('image-pull') && event.progress !== undefined,
    );
    expect(moving.length).toBeGreaterThan(3);
    expect(JSON.stringify(events)).not.toContain(LOGIN.password);
    for (const [index, name] of HOSTS.entries()) {
      expect(await inspected(name, `consul0${index + 1}`, '{{.Config.Image}}')).toBe(topology.image);
      expect(await rootScript(topology, name, NO_LOGIN)).toBe('');
    }
    expect((await statusOf(topology)).problems).toEqual([]);
    expect(await changesLeft(topology)).toBe(0);
  });

  it('returns the digest, which is stored only in the document', async () => {
    const result = await raftyard('pin', file, '--allow-secret-references');
    expect(result.code, result.stderr).toBe(0);
    const text = readFileSync(file, 'utf8');
    expect(text.startsWith('# Ours, with care.\n')).toBe(true);
    const read = readTopology(text).topology;
    expect(read?.image.slice(0, topology.image.length)).toBe(topology.image);
    expect(read?.image.slice(topology.image.length)).toMatch(/^@sha256:[0-9a-f]{64}$/);
    pinned = { ...topology, image: read?.image ?? '' };
    // The engines have already pulled this digest, so only the start scripts change.
    const { plan, summary } = await applyTo(pinned);
    expect(summary.failed).toEqual([]);
    const kinds = new Set(plan.steps.map(({ action }) => action.kind));
    for (const kind of ['image-pull', 'container-replace', 'container-run'] as const)
      expect(kinds, kind).not.toContain(kind);
    expect(kinds).toContain('file');
    expect(await changesLeft(pinned)).toBe(0);
    const again = await raftyard('pin', file, '--allow-secret-references', '--json');
    expect(JSON.parse(again.stdout)).toMatchObject({ image: pinned.image, changed: false, from: 'registry' });
    const removed = await raftyard('pin', file, '--remove');
    expect(removed.code, removed.stderr).toBe(0);
    expect(readTopology(readFileSync(file, 'utf8')).topology?.image).toBe(topology.image);
    writeFileSync(file, text);
  });

  it('serves the image to an exported script, without the password being stored', async () => {
    const script = exportTopology(pinned, 'scripts').find(({ path }) => path === 'docker02/consul-start.sh');
    await rootScript(topology, 'docker02', 'docker rm -fv consul02');
    expect(await forgetImages('docker02')).toBe('');
    await onHost(topology, 'docker02', async (connection) => {
      await connection.writeFile('/opt/consul/consul-start.sh', script?.content ?? '', 0o755);
    });
    const start = (password: string): Promise<string> =>
      rootScript(
        topology,
        'docker02',
        `${password === '' ? '' : `CONSUL_REGISTRY_PASSWORD=${password} `}/opt/consul/consul-start.sh --pull 2>&1; echo "code $?"`,
      );
    expect(await start('')).toMatch(/code [1-9]\d*$/);
    expect(await start('wrong')).toMatch(/code [1-9]\d*$/);
    const pulled = await start(LOGIN.password);
    expect(pulled).toContain('Pulling ');
    expect(pulled).toMatch(/code 0$/);
    expect(await start('')).toBe('code 0');
    expect(await rootScript(topology, 'docker02', NO_LOGIN)).toBe('');
    expect(await rootScript(topology, 'docker02', 'docker ps -aq')).toBe('');
    const run = await rootScript(
      topology,
      'docker02',
      '/opt/consul/consul-start.sh && docker ps --format {{.Image}}',
    );
    expect(run).toContain(topology.image);
    expect(await changesLeft(pinned)).toBe(0);
  });
});
