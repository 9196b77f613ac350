/** The uutils of Ubuntu, and of the suite `newest`, cannot `install` from a pipe over an existing file. */
import { expect, it } from 'vitest';
import { sendInNamespaces } from '../../src/main/probes/from-namespace.js';
import { watchdogPaths } from '../../src/shared/capabilities/dns/desired/watchdog-control.js';
import { exportTopology } from '../../src/shared/export/index.js';
import type { Topology } from '../../src/shared/topology/types.js';
import { firstNodes, onHost, rootScript } from '../integration/support/range.js';
import { at } from '../unit/export/parse.js';
import { cluster } from './support.js';

const on = cluster({
  deploy: false,
  dns: { containers: false, resolver: true, shortNames: false, hosts: false, upstream: [], search: [] },
});

const document = (): Topology => firstNodes(on.life.plain, 1);
const asRoot = (script: string): Promise<string> => rootScript(on.life.plain, 'docker01', script);

/** Makes the installed watchdog look like that of an earlier version, and expects that `install` replaces it. */
async function expectReplacedBy(install: () => Promise<unknown>): Promise<void> {
  const { script, service, unit } = watchdogPaths(on.life.plain.id);
  const state = `cat ${script} ${service}; stat -c %a ${script} ${service}; systemctl is-active ${unit}`;
  const before = await asRoot(state);
  await asRoot(`echo '# An earlier version' >>${script}`);
  await install();
  expect(await asRoot(state)).toBe(before);
  await on.life.nothingLeft();
}

it('deploys a resolver with its watchdog', async () => {
  on.life.write(document());
  await on.life.apply();
}, 600_000);

it('gets an answer to a probe that the host’s dd sends', async () => {
  const probe = { host: 'docker01', name: 'consul.service.consul', address: '172.17.0.1', port: 53 };
  const outcomes = await onHost(on.life.plain, 'docker01', (connection) =>
    sendInNamespaces(
      async (script, args) => (await connection.script(script, args)).stdout,
      new Map(),
      [probe],
      5,
    ),
  );
  expect(outcomes).toMatchObject([{ reply: { addresses: [on.life.plain.hosts[0]?.advertise] } }]);
});

it('installs the watchdog a second time with apply', () => expectReplacedBy(() => on.life.apply()));

it('installs it again with the exported script', () =>
  expectReplacedBy(() => asRoot(at(exportTopology(document(), 'scripts'), 'docker01/consul-dns.sh'))));
