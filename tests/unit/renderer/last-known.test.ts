import { expect, it } from 'vitest';
import { lastHealth } from '../../../src/renderer/ui/last-known.js';
import { english } from '../../../src/shared/text/index.js';

it.each([
  ['healthy', 2, 'Consul was healthy when last seen'],
  ['healthy', 3, 'Services down when last seen'],
  ['no-leader', 3, 'No leader when last seen'],
] as const)('describes a %s cluster with %i of 3 failing instances', (health, failing, text) => {
  const payments = {
    name: 'payments',
    datacenter: 'dc1',
    instances: 3,
    failing,
    maintenance: 0,
    warning: 0,
    unchecked: 0,
  };
  expect(english(lastHealth({ health, services: [payments] }))).toBe(text);
});

it.each([
  [{}, 'Consul was healthy when last seen'],
  [{ failedContainers: 3 }, '3 containers failed when last seen'],
  [{ servicesDown: 1, failedContainers: 3 }, '1 service down when last seen'],
  [{ isPartlyUnread: true }, 'Containers not read when last seen'],
])('describes a healthy cluster whose applications had %j', (found, text) => {
  const applications = {
    servicesDown: 0,
    failedContainers: 0,
    failingInstances: 0,
    isPartlyUnread: false,
    ...found,
  };
  expect(english(lastHealth({ health: 'healthy', services: [], applications }))).toBe(text);
});
