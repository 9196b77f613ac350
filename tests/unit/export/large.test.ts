/** Exports of clusters with `networks`, and of large ones. */
import { expect, it } from 'vitest';
import { exportTopology } from '../../../src/shared/export/index.js';
import type { Topology } from '../../../src/shared/topology/types.js';
import { fleet, NETWORKS } from '../plan/fleet.js';

const fileOf = (topology: Topology, format: Parameters<typeof exportTopology>[1], path: string): string =>
  exportTopology(topology, format).find((file) => file.path === path)?.content ?? '';

it.each([
  ['scripts', 'h4/README.md'],
  ['compose', 'h4/README.md'],
  ['config', 'h4/README.md'],
  ['ansible', 'inventory.yaml'],
] as const)('%s opens the firewall to the networks only', (format, path) => {
  const text = fileOf(fleet(5, { networks: NETWORKS }), format, path);
  expect(text).toContain(`ufw allow proto udp from ${NETWORKS[0]} to any port 8301`);
  expect(text).not.toMatch(/from 198\.18\.0\.\d+ /);
});

it.each([{}, { networks: NETWORKS }])('the Ansible inventory grows linearly with %j', (change) => {
  const size = (hosts: number): number => fileOf(fleet(hosts, change), 'ansible', 'inventory.yaml').length;
  expect(size(120) / size(40)).toBeLessThan(3.1);
});

it('refuses a list of all peers for each of more than 1,000 hosts', () => {
  expect(() => exportTopology(fleet(1001), 'scripts')).toThrow(/limited to 1000/);
});
