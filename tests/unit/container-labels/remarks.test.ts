import { describe, expect, it } from 'vitest';
import { mapContainers } from '../../../src/shared/capabilities/registrar/labels/mapping.js';
import { remarksOn } from '../../../src/shared/capabilities/registrar/labels/remarks.js';
import type { TaggedServices } from '../../../src/shared/capabilities/registrar/labels/traefik-remarks.js';
import type { InspectedContainer } from '../../../src/shared/capabilities/registrar/labels/types.js';
import type { ListedContainer } from '../../../src/shared/capabilities/registrar/live/containers.js';
import { failuresFirst } from '../../../src/shared/capabilities/registrar/live/order.js';
import { english, msg } from '../../../src/shared/text/index.js';
import { container, type Run } from './container.js';
import { ADAPTED, BALANCER, EXPLAINED, ROUTER, routed } from './traefik-cases.js';

const OPTIONS = { node: 'n1', address: '10.0.0.1' };
const remarks = (all: InspectedContainer[], catalog: TaggedServices = []): string[] =>
  remarksOn(all, mapContainers(all, OPTIONS), OPTIONS, catalog).flat().map(english);
const tags = (one: InspectedContainer) =>
  mapContainers([one], OPTIONS).flatMap(({ services }) => services.map(({ Tags }) => Tags));
const web = (labels: Record<string, string>, run: Run = {}) =>
  container('app', { ...run, labels: { SERVICE_NAME: 'web', ...labels } });
const saying = (text: string) => [expect.stringContaining(text)];

describe('SERVICE_* settings', () => {
  it.each([
    ['SERVICE_TAG', 'SERVICE_TAGS'],
    ['SERVICE_NMAE', 'SERVICE_NAME'],
    ['SERVICE_NAME_80', 'SERVICE_80_NAME'],
    ['SERVICE_80_TCP_NAME', 'SERVICE_80_NAME'],
    ['SERVICE_80/tcp_NAME', 'SERVICE_80_NAME'],
    ['SERVICE_HTTP_CHECK', 'SERVICE_CHECK_HTTP'],
    ['SERVICE_80_TCP_CHECK', 'SERVICE_80_CHECK_TCP'],
    ['SERVICE_CHECK_INTERVALL', 'SERVICE_CHECK_INTERVAL'],
    ['SERVICE_HEALTHCHECK_HTTP', 'SERVICE_CHECK_HTTP'],
    ['service_name', 'SERVICE_NAME'],
    ['SERVICE-TAGS', 'SERVICE_TAGS'],
    ['SERVICES_NAME', 'SERVICE_NAME'],
    ['consul.service.name', 'SERVICE_NAME'],
    ['treafik.enable', 'traefik.enable'],
  ])('suggests for %s: %s', (key, meant) => {
    for (const one of [web({ [key]: 'x' }), container('app', { labels: { [key]: 'x' } })])
      expect(remarks([one])).toEqual(saying(`Did you mean ${meant}?`));
  });

  it.each([
    'ADDRESS',
    'IP',
    'PORT',
    'CHECK_UDP',
    'CHECK_HTTP_HEADER',
    'META_zone',
    'WEIGHTS_PASSING',
    'ENABLE_TAG_OVERRIDE',
  ])('keeps %s as metadata, and says so', (name) => {
    const one = web({ [`SERVICE_${name}`]: 'x' });
    expect(mapContainers([one], OPTIONS)[0]?.services[0]?.Meta[name.toLowerCase()]).toBe('x');
    expect(remarks([one])).toEqual(saying('treated as metadata'));
  });

  it.each<[string, InspectedContainer]>([
    ['without a check', web({ SERVICE_CHECK_INTERVAL: '5s', SERVICE_CHECK_TCP: 'false' })],
    ['SERVICE_CHECK_TCP has no effect', web({ SERVICE_CHECK_HTTP: '/', SERVICE_CHECK_TCP: '1' })],
    ['here TCP', web({ SERVICE_CHECK_TCP: '1', SERVICE_CHECK_HTTP_HOST: 'shop.example' })],
    ['here TTL', web({ SERVICE_CHECK_TTL: '1m', SERVICE_CHECK_FAILURES_BEFORE_CRITICAL: '3' })],
    ['here HTTPS', web({ SERVICE_CHECK_HTTPS: '/', SERVICE_CHECK_HTTP_METHOD: 'HEAD' })],
    [
      'port 8080 has no service',
      container('a', { labels: { SERVICE_80_NAME: 'web', SERVICE_8080_CHECK_HTTP: '/' } }),
    ],
    ['on with any value', web({ SERVICE_IGNORE: 'false' })],
    ['value of SERVICE_CHECK_TCP is ignored', web({ SERVICE_CHECK_TCP: 'db:5432' })],
    ['not variables: SERVICE_REGION', web({}, { env: ['SERVICE_REGION=eu'] })],
    ['must be labels', web({}, { env: ['traefik.enable=true'] })],
    ['Only commas', web({ SERVICE_TAGS: '["a","b"]' })],
    ['Only commas', web({ SERVICE_TAGS: 'a\nb\n' })],
    ['No check confirms', web({ SERVICE_CHECK_TCP: 'false' }, { network: 'host' })],
    ['53/udp tests', web({ SERVICE_CHECK_TCP: '1' }, { ports: { '53/tcp': 53, '53/udp': 53 } })],
  ])('remarks: %s', (text, one) => expect(remarks([one])).toEqual(saying(text)));

  it('says nothing about what works, or about a program’s own variables', () => {
    const labels = {
      SERVICE_REGION: 'eu',
      SERVICE_TEAM: 'a',
      SERVICE_STAGE: 'b',
      SERVICE_80_CHECK_HTTP: '/',
      SERVICE_CHECK_TIMEOUT: '1s',
      service: 'x',
    };
    const env = [
      'SERVICE_PORT=80',
      'SERVICE_TIMEOUT=5',
      'OTEL_SERVICE_NAME=a',
      'SERVER_NAME=a',
      'TRAEFIK_API=true',
    ];
    expect(remarks([web(labels), container('other', { env })])).toEqual([]);
  });
});

describe('Traefik’s settings', () => {
  it.each(ADAPTED)('adapts %j', (labels, tag) => {
    expect(tags(routed(labels))[0]).toContain(tag);
    expect(remarks([routed(labels)])).toEqual([]);
  });

  it.each(EXPLAINED)('explains %j', (labels, text) =>
    expect(remarks([routed(labels)])).toEqual(saying(text)),
  );

  it.each<[string, InspectedContainer]>([
    ['only with a SERVICE_NAME', container('a', { labels: { 'traefik.enable': 'true' } })],
    ['Without traefik.enable', web({ [`${ROUTER}.rule`]: 'Path(`/`)' })],
    ['Only Traefik 1', routed({ 'traefik.frontend.rule': 'Host:a', 'traefik.port': '80' })],
    ['Omitted traefik.docker.network', routed({ 'traefik.docker.network': 'proxy' })],
    ['r2 has no rule', routed({ [`${ROUTER}2.tls`]: 'true' })],
    ['and TLS', routed({ 'traefik.tcp.routers.db.rule': 'HostSNI(`db`)' })],
    ['a comma ends the list', routed({ SERVICE_TAGS: `${ROUTER}.entrypoints=web,websecure` })],
  ])('remarks: %s', (text, one) => expect(remarks([one])).toEqual(saying(text)));

  it('accepts replicas on different ports, and finds a router that another service defines', () => {
    const labels = { [`${BALANCER}.server.port`]: '80', [`${BALANCER}.healthcheck.port`]: '80' };
    expect(remarks([routed(labels), routed(labels, { ports: { '80/tcp': 8081 } }, 'second')])).toEqual([]);
    expect(remarks([routed({})], [['blog', tags(routed({})).flat()]])).toEqual(saying('An instance of blog'));
  });

  it('resolves references in the catalog, and does not call them missing if it cannot be read', () => {
    const all = [routed({ [`${ROUTER}.middlewares`]: 'auth,limit@file' })];
    expect(remarks(all, [['sso', ['traefik.http.middlewares.auth.forwardauth.address=x']]])).toEqual([]);
    expect(remarksOn(all, mapContainers(all, OPTIONS), OPTIONS, undefined)).toEqual([[]]);
  });

  it('gives a router to one service of a container, and traefik.enable=false to all', () => {
    const ports = { '53/udp': 53, '80/tcp': 8080 };
    const [rule, off] = [`${ROUTER}.rule=Path(\`/\`)`, 'traefik.enable=false'];
    expect(tags(web({ SERVICE_TAGS: `a,${rule}` }, { ports }))).toEqual([
      ['a', off, 'udp'],
      ['a', rule],
    ]);
    expect(tags(web({ 'traefik.enable': 'false' }, { ports }))).toEqual([[off, 'udp'], [off]]);
  });

  it('keeps a tag that names a port of the host, and reports one that is not the container’s', () => {
    const tag = `${BALANCER}.server.port=80`;
    expect(tags(web({ SERVICE_TAGS: tag }, { ports: { '80/tcp': 81, '3000/tcp': 80 } }))[1]).toEqual([tag]);
    expect(mapContainers([web({ SERVICE_TAGS: tag }, { ports: { '1/tcp': 1 } })], OPTIONS)).toMatchObject([
      { reasons: [{ code: 'traefik-foreign-port' }] },
    ]);
  });
});

it('lists failures first, and Raftyard’s own containers on request', () => {
  const one = (name: string, more: Partial<ListedContainer> = {}): ListedContainer => ({
    id: name,
    name,
    image: '',
    state: 'running',
    services: [],
    refused: false,
    ...more,
  });
  const hosts = [
    [one('a'), one('consul01', { own: true })],
    [one('b'), one('c', { remarks: [msg`unknown`] }), one('d', { refused: true })],
  ].map((containers) => ({
    host: '',
    node: '',
    datacenter: '',
    registrar: 'running' as const,
    stale: [],
    containers,
  }));
  const names = (all: boolean) =>
    failuresFirst(hosts, all).map(({ containers }) => containers.map(({ name }) => name).join());
  expect([names(false), names(true)]).toEqual([
    ['d,c,b', 'a'],
    ['d,c,b', 'a,consul01'],
  ]);
});
