/** Containers beside the services of their agent. */

import { describe, expect, it } from 'vitest';
import { registryDigests } from '../../../../src/main/capabilities/registrar/image-digests.js';
import {
  type AgentView,
  listed,
  staleInstances,
} from '../../../../src/main/capabilities/registrar/listing.js';
import { mapContainers } from '../../../../src/shared/capabilities/registrar/labels/mapping.js';
import { CONTAINER_META } from '../../../../src/shared/capabilities/registrar/labels/ownership.js';
import { withProjectRemarks } from '../../../../src/shared/capabilities/registrar/live/projects.js';
import { workloadsIn } from '../../../../src/shared/capabilities/registrar/live/workloads.js';
import { renderMessages } from '../../../../src/shared/text/index.js';

function container(name: string, Labels: Record<string, string>, Running = true) {
  const inspected = {
    Id: `id-${name}`,
    Name: `/${name}`,
    State: { Running },
    Config: { Image: 'nginx', Labels, Env: ['DB_PASSWORD=hunter2'] },
    NetworkSettings: { Ports: { '80/tcp': [{ HostIp: '0.0.0.0', HostPort: '8080' }] } },
  };
  const [mapping] = mapContainers([inspected], { node: 'node1', address: '192.0.2.1' });
  if (mapping === undefined) throw new Error('no mapping');
  return { ...mapping, image: 'nginx', state: Running ? 'running' : 'exited' };
}

const instance = (id: string, owner?: string, name = 'web') => ({
  ...{ id, name, address: '192.0.2.1', port: 8080 },
  meta: owner === undefined ? {} : { [CONTAINER_META]: owner },
});
const agent = (view: Partial<AgentView>): AgentView => ({ instances: [], checks: [], catalog: [], ...view });
const critical = (serviceId: string, id = `service:${serviceId}`) => ({
  output: '',
  id,
  serviceId,
  status: 'critical' as const,
});

const WEB = container('web', { SERVICE_NAME: 'web' });
const ID = 'node1:web:80';

describe('a listed container', () => {
  it.each([
    ['passing', agent({ instances: [instance(ID, 'id-web')], checks: [critical('other')] })],
    ['critical', agent({ instances: [instance(ID, 'id-web')], checks: [critical(ID)] })],
    ['unregistered', agent({ instances: [instance(ID, 'id-of-its-predecessor')] })],
    ['unknown', undefined],
  ])('has a service that is %s', (status, view) => {
    const found = listed(WEB, view, undefined);
    expect(found).toMatchObject({ services: [{ name: 'web', port: 8080, status }], refused: false });
    expect(JSON.stringify(found)).not.toContain('hunter2');
  });

  it.each([
    ['none', 'passing', 0, [critical('other')]],
    ['passing', 'passing', 1, [{ ...critical(ID), status: 'passing' as const }]],
    ['maintenance', 'critical', 0, [critical(ID, `_service_maintenance:${ID}`)]],
  ])('is shown as %s with the status %s and %i checks', (shown, status, checkCount, checks) => {
    const found = listed(WEB, agent({ instances: [instance(ID, 'id-web')], checks }), undefined);
    expect(found.services).toMatchObject([{ status, checkCount }]);
    expect(workloadsIn(found).map(({ state }) => state)).toEqual([shown]);
  });

  it('shows reasons from the mapping, the running registrar, and the document', () => {
    const script = container('bad', { SERVICE_NAME: 'web', SERVICE_CHECK_SCRIPT: 'id' });
    expect(renderMessages(listed(script, agent({}), undefined))).toMatchObject({
      services: [],
      refused: true,
      reason: expect.stringContaining('SERVICE_CHECK_SCRIPT is refused'),
    });
    const status = {
      startedAt: 0,
      writtenAt: 0,
      services: 0,
      containers: { 'id-web': [{ code: 'id-taken', id: ID } as const] },
    };
    expect(renderMessages(listed(WEB, agent({}), status))).toMatchObject({
      refused: true,
      reason: expect.stringContaining(ID),
    });
    expect(renderMessages(listed(WEB, agent({}), 'off')).reason).toBe(
      'The document does not set registerContainers.',
    );
  });
});

describe('stale instances', () => {
  it('are those without a container, without an agent, or failing; never those of the document or in maintenance', () => {
    const instances = [
      instance(ID, 'id-web'),
      instance('gone', 'id-gone'),
      instance('stopped', 'id-old'),
      ...['failing', 'healthy', 'declared', 'paused'].map((id) => instance(id)),
    ];
    const view = agent({
      instances,
      checks: [
        critical(ID),
        critical('failing'),
        critical('declared'),
        critical('paused', '_service_maintenance:paused'),
      ],
      catalog: [...instances, instance('consul', undefined, 'consul'), instance('ghost')],
    });
    const found = staleInstances([WEB, container('old', { SERVICE_NAME: 'web' }, false)], view, ['declared']);
    expect(renderMessages(found).map(({ id, reason }) => `${id}: ${reason}`)).toEqual([
      'gone: Its container no longer exists.',
      'stopped: Its container old no longer provides it.',
      "failing: It was registered through the agent's API, and its check is critical.",
      'ghost: It is in the catalog, but its agent does not have it.',
    ]);
  });

  it.each([
    ['dial tcp 192.0.2.1:8080: connect: connection refused', true],
    ['TTL expired', true],
    ['dial tcp 127.0.0.1:8080: connect: connection refused', false],
    ['Get "http://laptop:8080/health": dial tcp: lookup laptop on 192.0.2.53:53: no such host', false],
    ['HTTP GET http://192.0.2.1:8080/health: 404 Not Found Output: ', false],
  ])('do not include one whose check is at fault: %s', (output, isStale) => {
    const view = agent({ instances: [instance('web')], checks: [{ ...critical('web'), output }] });
    expect(staleInstances([], view, [])).toHaveLength(isStale ? 1 : 0);
  });
});

it('remarks on a service name that Compose projects of different names share in one datacenter', () => {
  const remarks = (...places: (readonly [datacenter: string, project: string])[]) =>
    renderMessages(
      withProjectRemarks(
        places.map(([datacenter, project]) => ({
          host: 'h',
          node: 'n',
          datacenter,
          registrar: 'running',
          stale: [],
          containers: [listed({ ...WEB, project }, undefined, undefined)],
        })),
      ),
    ).flatMap(({ containers }) => containers[0]?.remarks ?? []);
  expect(remarks(['dc1', 'shop'], ['dc1', 'shop'], ['dc2', 'staging'])).toEqual([]);
  expect(remarks(['dc1', 'shop'], ['dc1', 'staging'])).toEqual(
    Array(2).fill(expect.stringContaining('shop, staging share the service name web')),
  );
});

const COMPOSE_BUILD = { Descriptor: {}, Config: { Labels: { 'com.docker.compose.project': 'shop' } } };

it.each<[string, Parameters<typeof registryDigests>[0], string[]]>([
  ['pulled from two registries', { RepoDigests: ['web@sha256:a', 'example.com/web@sha256:a'] }, ['sha256:a']],
  ['built on the host', { RepoDigests: [] }, []],
  ['built by Compose in containerd’s store', { ...COMPOSE_BUILD, RepoDigests: ['shop-web@sha256:a'] }, []],
  [
    'built by Compose elsewhere',
    { ...COMPOSE_BUILD, RepoDigests: ['example.com/web@sha256:a'] },
    ['sha256:a'],
  ],
  [
    'pulled, and lost its tag in containerd’s store',
    { Descriptor: { digest: 'sha256:a' }, Identity: { Pull: [{}] }, RepoDigests: [] },
    ['sha256:a'],
  ],
  ['built, and lost its tag there', { Descriptor: { digest: 'sha256:a' }, Identity: { Build: [{}] } }, []],
  ['marked as built', { Descriptor: {}, Identity: { Build: [{}] }, RepoDigests: ['me/web@sha256:a'] }, []],
])('finds the registry digests of an image that was %s', (_, image, digests) => {
  expect(registryDigests(image)).toEqual(digests);
});

it('takes an image without an identity for a build only on an engine that reports identities', () => {
  const image = { Descriptor: { digest: 'sha256:a' }, RepoDigests: ['web@sha256:a'] };
  expect([registryDigests(image, true), registryDigests(image, false)]).toEqual([[], ['sha256:a']]);
});
