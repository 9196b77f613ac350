import { expect, it } from 'vitest';
import { byHost, eventByHost } from '../../../src/renderer/lib/by-host.js';
import { toJson } from '../../../src/shared/json.js';
import { nodesByHost, withHosts } from '../../../src/shared/text/by-host.js';
import { asAgent, asName, asNode, english, msg, namesOr, suggest } from '../../../src/shared/text/index.js';

const hosts = new Map([
  ['node1', 'docker01'],
  ['node2', 'docker02'],
  ['db', 'docker03'],
]);
const both = namesOr(['node1', 'node2'], msg`many`);

it.each([
  [msg`${asNode('node1')} is not a voter`, 'docker01 is not a voter'],
  [msg`${asAgent('other')} is stopped`, 'other is stopped'],
  [msg`${asAgent('node1')} is stopped`, 'the agent on docker01 is stopped'],
  [
    msg`no leader: ${msg`${asAgent(both)} are stopped`}`,
    'no leader: the agents on docker01 and docker02 are stopped',
  ],
  [msg`${asAgent(msg`${4} agents`)} are stopped`, '4 agents are stopped'],
  [msg`${'db'} on ${asNode('db')} is in maintenance`, 'db on docker03 is in maintenance'],
  [msg`container ${'node1'} on ${asNode('node1')}`, 'container node1 on docker01'],
  [msg`the check “${'node1'}” says ${'node1 is slow'}`, 'the check “node1” says node1 is slow'],
  [msg`run \`ping ${'node1'}\` on ${asNode(['node1', 'node2'])}`, 'run `ping node1` on docker01, docker02'],
  [msg`run consul force-leave ${'node1'}`, 'run consul force-leave node1'],
  [msg`rotate${suggest('app-rotate', 'node1')}`, 'rotate (raftyard app rotate FILE node1)'],
])('names only the nodes by their hosts in: %s', (message, expected) => {
  expect(english(byHost(structuredClone(message), hosts))).toBe(expected);
});

it('keeps the names of nodes for scripts', () => {
  expect(JSON.parse(toJson({ message: msg`${asAgent('node1')} and ${asNode(['node2'])}` }))).toEqual({
    message: 'node1 and node2',
    values: ['node1', ['node2']],
  });
});

it('keeps the service and the datacenters of an event', () => {
  const event = { at: '', datacenter: 'db', service: 'db', node: 'db', to: 'db' };
  expect(eventByHost({ ...event, kind: 'wan-cut' }, hosts)).toMatchObject({ ...event, node: 'docker03' });
  expect(eventByHost({ ...event, kind: 'leader-elected' }, hosts).to).toBe('docker03');
});

it.each([
  [msg`${'node1'} has the ID of ${asNode('node2')}`, 'docker01 (node1) has the ID of docker02'],
  [msg`${'node1'} does not run on ${'docker01'}`, 'node1 does not run on docker01'],
  [msg`container ${'node1'} on ${asNode('node1')}`, 'container node1 on docker01'],
  [msg`the service ${'db'} is down`, 'the service db is down'],
  [msg`run \`consul force-leave ${'node1'}\``, 'run `consul force-leave node1`'],
  [msg`start it${suggest('app-rotate', 'node1')}`, 'start it (raftyard app rotate FILE node1)'],
])('adds the host to a name that is not marked in: %s', (message, expected) => {
  expect(english(withHosts(message, hosts, 'db'))).toBe(expected);
});

it.each([
  [msg`Recreate ${'node1'}`, 'Recreate docker01'],
  [msg`${asName('node2')} on ${'node1'}`, 'node2 on docker01'],
  [msg`${'db'} on ${asNode('db')}`, 'db on docker03'],
])('replaces the generated names of nodes in a plan’s message: %s', (message, expected) => {
  expect(english(nodesByHost(message, hosts))).toBe(expected);
});
