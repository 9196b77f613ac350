import { describe, expect, it } from 'vitest';
import { type ServiceForm, withService } from '../../../../src/renderer/features/services/new-service.js';
import { allNodes, readTopology, serialiseTopology } from '../../../../src/shared/topology/index.js';
import { threeServers } from '../../plan/fixture.js';

const TEXT = serialiseTopology(threeServers());
const FORM: ServiceForm = {
  name: ' web ',
  port: '8080',
  nodes: ['node1', 'node3'],
  tags: ['v1'],
  check: 'http',
  target: '',
};
const added = withService(TEXT, FORM);
const text = 'text' in added ? added.text : '';

describe('a new service', () => {
  it('is written to each chosen node, with a check on its port', () => {
    const { topology } = readTopology(text);
    const services = topology && allNodes(topology).map(({ node }) => node.services?.[0]);
    const web = { name: 'web', port: 8080, tags: ['v1'] };
    expect(services).toMatchObject([web, undefined, web]);
    expect(text.match(/http: "?http:\/\/127\.0\.0\.1:8080\//g)).toHaveLength(2);
  });

  it('never replaces a service of the same name', () => {
    expect(withService(text, { ...FORM, nodes: ['node2', 'node3'] })).toMatchObject({ field: 'name' });
  });

  it.each<[Partial<ServiceForm>, string]>([
    [{ name: '' }, 'name'],
    [{ port: '' }, 'port'],
    [{ port: '65536' }, 'port'],
    [{ nodes: [] }, 'nodes'],
    [{ target: 'not a URL' }, 'target'],
  ])('with %j is refused at the field %s', (change, field) => {
    expect(withService(TEXT, { ...FORM, ...change })).toMatchObject({ field });
  });
});
