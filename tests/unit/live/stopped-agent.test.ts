import { expect, it } from 'vitest';
import { type LiveProblem, type LiveService, problem } from '../../../src/shared/live/index.js';
import { namesAfterStopping } from '../../../src/shared/live/stopped-agent.js';
import { english, msg } from '../../../src/shared/text/index.js';

/** `node2!` is an instance whose check is critical, and `node2*` one with the tag `primary`. */
const service = (name: string, nodes: string, datacenter = 'dc1') =>
  ({
    datacenter,
    name,
    instances: nodes.split(' ').map((node) => ({
      node: node.replace(/[!*]/, ''),
      tags: node.endsWith('*') ? ['primary'] : [],
      checks: [{ status: node.endsWith('!') ? 'critical' : 'warning' }],
    })),
  }) as unknown as LiveService;

const said = (services: LiveService[], problems: LiveProblem[] = []) =>
  namesAfterStopping({ services, problems }, { datacenter: 'dc1', node: 'node1' }).map(english);
const consul = service('consul', 'node1 node2 node3');

it('names the services that stop answering, and those that lose an instance', () => {
  expect(
    said([
      consul,
      service('db', 'node1'),
      service('db', 'node9', 'dc2'),
      service('mail', 'node1 node2!'),
      service('replicas', 'node1 node1'),
      service('web', 'node1 node2'),
    ]),
  ).toEqual([
    'These services will stop answering: db, mail, replicas.',
    'These services lose an instance: web (keeps 1 of 2).',
    'Their containers keep running, and the names return with the agent.',
  ]);
});

it('names a role tag that stops answering', () => {
  expect(said([consul, service('db', 'node1* node2')])).toContain(
    'These services will stop answering: primary.db.',
  );
});

it('does not say that a name with a last answer stops answering', () => {
  const services = [consul, service('db', 'node1'), service('ldap', 'node1')];
  expect(
    namesAfterStopping({ services, problems: [] }, { datacenter: 'dc1', node: 'node1' }, ['db']).map(english),
  ).toEqual([
    'These services will stop answering: ldap.',
    expect.stringMatching(/^These services keep their last address in DNS, .*: db\.$/),
    'Their containers keep running, and the names return with the agent.',
  ]);
});

it('leaves out services that do not answer through this node', () => {
  expect(said([consul, service('api', 'node2'), service('old', 'node1!')])).toEqual([
    'No service loses an instance.',
  ]);
});

it('never takes an unread catalog for an empty one', () => {
  const hidden = problem('access-limited', { datacenter: 'dc1' }, msg`hidden`);
  for (const sentences of [said([]), said([consul], [hidden])])
    expect(sentences).toEqual([expect.stringContaining('could not be read')]);
});
