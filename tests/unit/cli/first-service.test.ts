import { writeFileSync } from 'node:fs';
import { beforeEach, expect, it } from 'vitest';
import { containerExample } from '../../../src/shared/capabilities/registrar/labels/example.js';
import { withDiscovery } from '../../../src/shared/topology/discovery.js';
import { serialiseTopology, setField } from '../../../src/shared/topology/index.js';
import { changed, PROGRAM } from '../capabilities/registrar/fixture.js';
import { bare, cluster, document, GOOD, reset, topology } from './fake-cluster.js';
import { fakeIo, raftyard } from './fake-io.js';

const facts = changed(bare, () => ({
  registrar: { program: PROGRAM },
  dns: {
    bridge: { interface: 'docker0', address: '172.17.0.1' },
    subnets: ['172.17.0.0/16'],
    bridgeTrusted: true,
    resolvers: ['192.0.2.53'],
    search: [],
    daemonJson: {
      path: '/etc/docker/daemon.json',
      state: 'absent',
      used: false,
      mode: 0o644,
      dns: [],
      search: [],
    },
    flags: { dns: [], search: [] },
    pending: false,
    running: [],
  },
}));
const { run, request } = containerExample();

const apply = async (options: readonly string[], summary = GOOD): Promise<string> =>
  (await raftyard(['apply', document, ...options], fakeIo(), cluster({ facts, summary }))).stdout;

const text = withDiscovery(serialiseTopology({ ...topology, tunnel: false }));

beforeEach(() => writeFileSync(document, text));

it('ends the apply that sets up service discovery with commands to try', async () => {
  expect((await apply(['--yes'])).split('\n').slice(-7)).toEqual([
    `  ${run}`,
    '',
    expect.any(String),
    `  ${request}`,
    '',
    expect.stringMatching(/cannot open port 8080.*publicPorts/),
    '',
  ]);
});

it('names the resolver in the request if the hosts are busy', async () => {
  writeFileSync(document, setField(text, ['dns', 'restartDocker'], false));
  const busy = cluster({ facts: changed(facts, () => ({ workloads: ['db'] })), summary: GOOD });
  const { stdout } = await raftyard(['apply', document, '--yes'], fakeIo(), busy);
  expect(stdout).toContain('docker run --rm --dns 172.17.0.1 alpine wget');
  expect(stdout).not.toContain(request);
});

it('avoids the ports that a program or container uses', async () => {
  const used = changed(facts, ({ docker }) => ({
    listeners: [{ protocol: 'tcp', address: '0.0.0.0', port: 8080 }],
    ...(docker && {
      docker: { ...docker, publishing: [{ container: 'shop', ports: ['0.0.0.0:8081->80/tcp'] }] },
    }),
  }));
  const { stdout } = await raftyard(
    ['apply', document, '--yes'],
    fakeIo(),
    cluster({ facts: used, summary: GOOD }),
  );
  expect(stdout).toMatch(/-p 8082:80 .*hello.service.consul:8082/s);
});

it('prints none for a preview, as JSON, after a failure, or without service discovery', async () => {
  expect(await apply(['--dry-run'])).not.toContain(request);
  expect(await apply(['--yes', '--json'])).not.toContain(request);
  expect(await apply(['--yes'], { ...GOOD, result: 'failed' })).not.toContain(request);
  reset();
  expect(await apply(['--yes'])).not.toContain(request);
});
