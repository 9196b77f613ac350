/** consul-dns.sh for a document with a resolver, with stand-ins for the host's programs. */

import { execFileSync } from 'node:child_process';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { ENGINE_MARK } from '../../../src/shared/capabilities/dns/desired/engine-mark.js';
import {
  corefile,
  resolverPaths,
  withoutLocalAgent,
} from '../../../src/shared/capabilities/dns/desired/resolver.js';
import { CAN_WATCH } from '../../../src/shared/capabilities/dns/desired/watchdog-control.js';
import { RESTART_HOME } from '../../../src/shared/desired/engine-restart.js';
import { OWN_LABELS } from '../../../src/shared/desired/own-containers.js';
import { exportTopology } from '../../../src/shared/export/index.js';
import type { DnsOptions, Topology } from '../../../src/shared/topology/types.js';
import { modernTopology } from '../desired/arbitrary.js';
import { FakeDocker } from '../desired/fake-docker.js';
import { at } from './parse.js';

const BRIDGE = '172.17.0.1';
const OWNERS = '{ "dns": ["192.0.2.53", "192.0.2.54"], "log-driver": "journald" }\n';
const dns = { containers: true, resolver: true, hosts: false, upstream: [], search: [] } as const;

/** A resolver is listed once it has been renamed. APP is what `docker inspect` says of an application's container. JOB has --rm. OTHER may make the host busy. */
const DOCKER = `case "$*" in
  'run -d'*) echo new ;;
  'run --rm'*) exit "\${LOOKUP-0}" ;;
  *RestartCount*) echo "\${STATE-running 0}" ;;
  logs*) echo CoreDNS-1.8.4 ;;
  rename*) touch resolver ;;
  'rm -fv resolver') rm resolver ;;
  'ps -aq') echo $JOB \${APP:+app} \${OTHER:+other} ;;
  *RestartPolicy*) echo "$OTHER" ;;
  *AutoRemove*) [ -z "$JOB" ] || echo "1|/$JOB|running|true|app" ;;
  'ps -aq'*) ls resolver 2>/dev/null || true ;;
  'ps -q') echo resolver \${APP:+app} ;;
  *HostConfig*) echo "$APP" ;;
esac`;

let settings: Partial<DnsOptions>;
let host: FakeDocker;
const path = (name: string): string => join(host.directory, name);
const read = (name: string): string => readFileSync(path(name), 'utf8');
const document = (): Topology => modernTopology({ workdir: path('workdir'), dns: { ...dns, ...settings } });

function run(args: readonly string[] = [], env: Record<string, string> = {}) {
  const topology = document();
  const script = at(exportTopology(topology, 'scripts'), 'docker01/consul-dns.sh')
    .replace('/etc/docker/daemon.json', path('daemon.json'))
    .replace(CAN_WATCH, 'false')
    .replaceAll(ENGINE_MARK, path('mark'))
    .replaceAll('/etc/resolv.conf', path('resolv.conf'))
    .replaceAll(RESTART_HOME, path('restart'))
    .replaceAll('/var/run/docker.pid', path('docker.pid'))
    .replaceAll(resolverPaths(topology.id).root, path('etc'));
  return host.run(script, args, env);
}

beforeEach(() => {
  settings = {};
  host = new FakeDocker();
  const programs = {
    docker: DOCKER,
    id: 'echo 0',
    sync: 'exit 0',
    systemctl: `echo $$ >${path('docker.pid')}`,
    'systemd-run': 'exit 1',
    ip: `echo "3: docker0 inet ${BRIDGE}/16 scope global"`,
  };
  for (const [name, text] of Object.entries(programs))
    writeFileSync(path(`bin/${name}`), `#!/bin/sh\n${text}\n`, { mode: 0o755 });
  writeFileSync(path('daemon.json'), OWNERS);
});
afterEach(() => host.remove());

it('writes the Corefile of a plan, with Docker’s former servers as upstream, and gives Docker only the resolver', () => {
  const servers = document()
    .hosts.slice(1)
    .map(({ advertise }) => advertise);
  const upstream = ['192.0.2.53', '192.0.2.54'];
  for (const attempt of ['first', 'second']) {
    expect(run().code, attempt).toBe(0);
    expect(read('etc/Corefile')).toBe(corefile({ bridge: BRIDGE, servers, upstream, shortNames: true }));
    expect(JSON.parse(read('daemon.json'))).toEqual({ dns: [BRIDGE], 'log-driver': 'journald' });
  }
});

it('keeps a server out that the watchdog has taken out, unless it removes the watchdog', () => {
  run();
  const full = read('etc/Corefile');
  writeFileSync(path('etc/Corefile'), withoutLocalAgent(full));
  settings = { upstream: ['192.0.2.9'] };
  const changed = full.replace('192.0.2.53 192.0.2.54', '192.0.2.9');
  expect([run().code, read('etc/Corefile')]).toEqual([0, withoutLocalAgent(changed)]);
  settings = { ...settings, watchdog: false };
  expect([run().code, read('etc/Corefile')]).toEqual([0, changed]);
});

it.each([
  ['does not start', { STATE: 'restarting 1' }],
  ['gives a container no answer', { LOOKUP: '1' }],
])('leaves Docker’s settings alone if the resolver %s', (_, env) => {
  expect(run([], env)).toMatchObject({ code: 1, stderr: expect.stringContaining('were not changed') });
  expect(read('daemon.json')).toBe(OWNERS);
});

it.each([
  ['names it with --dns', `2999-01-01T00:00:00Z bridge ["${BRIDGE}"]`, true],
  ['has outlived the restart of Docker', '2000-01-01T00:00:00.5Z bridge null', true],
  ['was restarted', '2999-01-01T00:00:00Z bridge []', false],
  ['has its own DNS server', '2000-01-01T00:00:00Z bridge ["172.17.0.10"]', false],
  ['has no network', '2000-01-01T00:00:00Z none null', false],
])('keeps the resolver in an undo only if it is in use, with a container that %s', (_, about, kept) => {
  run();
  const { code, stdout } = run(['--undo'], { APP: `/app ${about}` });
  expect([code, read('daemon.json')]).toEqual([0, OWNERS]);
  expect([existsSync(path('resolver')), existsSync(path('etc')), stdout.includes('use it: app.')]).toEqual([
    kept,
    kept,
    kept,
  ]);
});

it('does not restart Docker while a container with --rm runs, and keeps DNS until an undo can', () => {
  const refusal = { code: 1, stderr: expect.stringContaining('--rm: import\n') };
  expect(run([], { JOB: 'import' })).toMatchObject(refusal);
  expect([read('daemon.json'), existsSync(path('docker.pid'))]).toEqual([OWNERS, false]);
  expect(run().code).toBe(0);
  expect(run(['--undo'], { JOB: 'import' })).toMatchObject(refusal);
  expect([read('daemon.json'), existsSync(path('resolver'))]).toEqual([
    expect.stringContaining(BRIDGE),
    true,
  ]);
  expect(run(['--undo']).code).toBe(0);
  expect([read('daemon.json'), existsSync(path('resolver'))]).toEqual([OWNERS, false]);
});

it('has a detached part that knows Raftyard’s containers, and that shellcheck accepts', () => {
  const script = at(exportTopology(document(), 'ansible'), 'files/restart-docker.sh');
  const input = host.run(
    script.replace(/restart_or_fail "\$1" ''\n$/, 'printf %s "$restart_program"'),
  ).stdout;
  for (const label of OWN_LABELS) expect(input).toContain(`"${label}"`);
  // No program needs every function of the library.
  execFileSync('shellcheck', ['--shell=sh', '--severity=style', '--exclude=SC2317', '-'], { input });
});

it('pulls a pinned image through the mirror, in a script that shellcheck accepts', () => {
  const digest = `sha256:${'a'.repeat(64)}`;
  const topology = modernTopology({
    pull: { mirror: 'mirror.example', user: 'robot', password: 'prompt' },
    dns: { ...dns, hosts: true, image: `coredns/coredns:1.12.0@${digest}` },
  });
  const files = exportTopology(topology, 'ansible');
  const script = at(files, 'files/docker01/consul-dns.sh');
  writeFileSync(path('bin/docker'), '#!/bin/sh\necho "$*"\n');
  expect(host.run(script, ['--pull']).stdout).toContain(`pull mirror.example/coredns/coredns@${digest}\n`);
  expect(at(files, 'playbook.yaml')).toMatch(/Pull the image of the resolver.*Run the DNS script/s);
  execFileSync('shellcheck', ['--shell=sh', '--severity=style', '-'], { input: script });
});

const BUSY = { OTHER: '/shop|true|running no 0 |' };

it.each([
  [BUSY.OTHER, true],
  ['/shop|false|exited always 0 |', true],
  ['/shop|false|exited on-failure 1 |', true],
  ['/shop|false|exited unless-stopped 137 |', false],
  ['/hello|false|exited no 0 |', false],
  [`/agent|true|running always 0 |${modernTopology().id}`, false],
])('counts %s as a busy host, also later: %s', (OTHER, isBusy) => {
  settings = { restartDocker: false };
  for (const env of [{ OTHER }, {}]) {
    const { code, stdout } = run([], env);
    expect([code, stdout.includes(`--dns ${BRIDGE}`), read('daemon.json') === OWNERS]).toEqual([
      0,
      isBusy,
      isBusy,
    ]);
  }
});

it('restores the settings on a busy host without a restart, and removes the resolver once the host is idle', () => {
  settings = { restartDocker: false };
  run();
  const engine = read('docker.pid');
  expect(run(['--undo'], BUSY)).toMatchObject({ code: 0, stdout: expect.stringContaining('is kept') });
  expect([read('daemon.json'), read('docker.pid'), existsSync(path('resolver'))]).toEqual([
    OWNERS,
    engine,
    true,
  ]);
  expect(run(['--undo']).code).toBe(0);
  expect([read('docker.pid') === engine, existsSync(path('resolver'))]).toEqual([false, false]);
});

it.each([
  ['127.0.0.53 192.0.2.1', true],
  [`127.0.0.53 ${BRIDGE} 192.0.2.1`, false],
])('only starts the resolver without dns.containers; with %s, it asks the stub: %s', (servers, asks) => {
  settings = { containers: false, localUpstream: true };
  writeFileSync(path('daemon.json'), '{}');
  writeFileSync(path('resolv.conf'), servers.replace(/(\S+) ?/g, 'nameserver $1\n'));
  expect([run().code, read('daemon.json')]).toEqual([0, '{}']);
  expect(read('etc/Corefile').includes('forward . 127.0.0.53 192.0.2.1 {')).toBe(asks);
});
