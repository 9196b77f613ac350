import { expect, it } from 'vitest';
import {
  aliasesOf,
  formOf,
  targetOnPort,
  withEditedService,
  withoutService,
} from '../../../../src/renderer/features/services/edit-service.js';
import type { ServiceForm } from '../../../../src/renderer/features/services/new-service.js';
import { definitionsOf, nodesOf } from '../../../../src/renderer/lib/service-definitions.js';
import { readModel, serialiseTopology, setField } from '../../../../src/shared/topology/index.js';
import { threeServers } from '../../plan/fixture.js';

const HTTP = { http: 'http://127.0.0.1:8080/health', interval: '3s', timeout: '1s', method: 'HEAD' };
const TTL = { ttl: '30s' };
const WEB = { name: 'web', port: 8080, address: '192.0.2.80', meta: { team: 'shop' }, checks: [TTL, HTTP] };
const PROXY = { name: 'proxy', check: { alias_service: 'web' } };
const BASE = serialiseTopology(threeServers());
const on = (node: number) => ['datacenters', 0, 'nodes', node, 'services'];
const TEXT = setField(setField(BASE, on(0), [WEB, PROXY]), on(1), [WEB]).replace('port: 8080', '$& # public');

function find(text: string, name = 'web') {
  const found = definitionsOf(readModel(text).draft).find((one) => one.name === name);
  if (found === undefined) throw new Error(`${name} is not defined`);
  return found;
}

const submit = (change: Partial<ServiceForm>, text = TEXT, name = 'web') =>
  withEditedService(text, find(text, name), { ...formOf(find(text, name)), ...change });

function edited(...given: Parameters<typeof submit>): string {
  const outcome = submit(...given);
  if ('error' in outcome) throw new Error(outcome.error.template);
  return outcome.text;
}

it('changes no byte besides the edited value', () => {
  expect(edited({})).toBe(TEXT);
  expect(edited({ port: '9090' })).toBe(TEXT.replaceAll('port: 8080', 'port: 9090'));
});

it.each<[Partial<ServiceForm>, object]>([
  [{ tags: ['v2'] }, { tags: ['v2'] }],
  [{ target: 'http://127.0.0.1/up' }, { checks: [TTL, { ...HTTP, http: 'http://127.0.0.1/up' }] }],
  [{ check: 'tcp', target: '' }, { checks: [TTL, { tcp: '127.0.0.1:8080', interval: '3s', timeout: '1s' }] }],
  [{ check: 'none' }, { checks: [TTL] }],
  [{ nodes: ['node2', 'node3'] }, {}],
  [{ nodes: ['node3'], port: '81' }, { port: 81 }],
])('keeps what the form does not show after %j', (change, result) => {
  const web = find(edited(change));
  expect(web.service.written).toEqual({ ...WEB, ...result });
  expect(nodesOf(web)).toEqual(change.nodes ?? ['node1', 'node2']);
});

it('adds a check to a service without a port', () => {
  const text = edited({ check: 'tcp', target: '127.0.0.1:22' }, TEXT, 'proxy');
  expect(find(text, 'proxy').service.written).toEqual({
    ...PROXY,
    checks: [{ tcp: '127.0.0.1:22', interval: '10s' }],
  });
});

it('never replaces another service', () => {
  expect(submit({ name: 'proxy' })).toMatchObject({ field: 'name' });
  expect(submit({ nodes: ['node3'] }, setField(TEXT, on(2), [{ name: 'web' }]))).toMatchObject({
    field: 'name',
  });
});

it.each([
  ['http://127.0.0.1:8080/a:8080', 'http://127.0.0.1:81/a:8080'],
  ['[::1]:8080', '[::1]:81'],
  ['127.0.0.1:18080', '127.0.0.1:18080'],
])('moves the check of %s only if it is on the service’s port', (target, moved) => {
  expect(targetOnPort({ ...formOf(find(TEXT)), target }, '81')).toBe(moved);
});

it('removes a service from the chosen nodes, and names the checks that follow it', () => {
  const text = withoutService(TEXT, find(TEXT), ['node1']);
  expect([nodesOf(find(text)), nodesOf(find(text, 'proxy'))]).toEqual([['node2'], ['node1']]);
  const aliases = (node: string) => aliasesOf(readModel(TEXT).draft, find(TEXT), [node]);
  expect([aliases('node1'), aliases('node2')]).toEqual([['proxy'], []]);
});

it('keeps a client group unless only some members change', () => {
  const text = setField(
    BASE,
    ['datacenters', 0, 'clients'],
    [{ addresses: ['192.0.2.[51:53]'], services: [WEB] }],
  );
  const nodes = nodesOf(find(text));
  expect(edited({ port: '81' }, text)).toBe(text.replace('port: 8080', 'port: 81'));
  expect(withoutService(text, find(text), nodes)).toContain('[51:53]');
  expect(nodesOf(find(withoutService(text, find(text), nodes.slice(1))))).toEqual(nodes.slice(0, 1));
});
