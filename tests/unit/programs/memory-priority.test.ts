/** Which processes the watchdog protects from the kernel when memory runs out. */
import { readdirSync } from 'node:fs';
import { expect, it } from 'vitest';
import { resolverPaths } from '../../../src/shared/capabilities/dns/desired/resolver.js';
import { watchdogPaths } from '../../../src/shared/capabilities/dns/desired/watchdog-control.js';
import { StubbedHost } from './stubbed-host.js';
import { ANSWERS, CLUSTER, watchdogScript } from './watchdog-script.js';

const { script } = watchdogPaths(CLUSTER);
const CONTAINERS = '/var/lib/docker/containers';

/** Each file in /run/is has the first process of the container of its name. */
const DOCKER = `case $* in
  ps*raftyard.cluster=${CLUSTER}) kind=agent ;;
  ps*raftyard.registrar=${CLUSTER}) kind=registrar ;;
  ps*raftyard.resolver=${CLUSTER}) kind=resolver ;;
  inspect*) echo "$4 $4 running $(cat /run/is/$4) fine ${CONTAINERS}/$4/hostname"; exit ;;
  *) exit 1 ;;
esac
[ ! -e /run/is/$kind ] || echo $kind`;

type Files = Readonly<Record<string, string>>;

const running = (id: number, container: string, command: string, children = '', score = 0): Files => ({
  [`/proc/${id}/cgroup`]: `0::/system.slice/docker-${container}.scope\n`,
  [`/proc/${id}/cmdline`]: `${command.replaceAll(' ', '\0')}\0`,
  [`/proc/${id}/oom_score_adj`]: `${score}\n`,
  [`/proc/${id}/task/${id}/children`]: children && `${children} `,
});

const DUMB_INIT = '/usr/bin/dumb-init /bin/sh /usr/local/bin/docker-entrypoint.sh agent';
const DOCKER_INIT = '/sbin/docker-init -- docker-entrypoint.sh agent';
const consul = (id: number, children = '') => running(id, 'agent', 'consul agent', children);

/** By default, the agent's first process is 10. Returns the processes that end with the score -500. */
async function watch(files: Files) {
  const host = new StubbedHost('bash');
  const all = {
    [script]: watchdogScript(42, {}),
    [resolverPaths(CLUSTER).corefile]: '.',
    ...ANSWERS,
    '/proc/uptime': '0.00 0\n',
    '/run/is/agent': '10',
    [`${CONTAINERS}/agent/config.v2.json`]: '',
    ...files,
  };
  for (const [path, content] of Object.entries(all)) host.write(path, content);
  host.stub({ docker: DOCKER, systemctl: '', chgrp: '' });
  expect(await host.run(script)).toMatchObject({ code: 0, stdout: '', stderr: '' });
  const ids = readdirSync(host.path('/proc')).filter((name) => /^\d+$/.test(name));
  return ids.filter((id) => host.read(`/proc/${id}/oom_score_adj`) === '-500\n').join(' ');
}

// biome-ignore format: one case per line
it.each<[string, Files, string]>([
  ['all three programs', { ...consul(10), '/run/is/registrar': '20', ...running(20, 'registrar', 'node a'), '/run/is/resolver': '30', ...running(30, 'resolver', '/coredns') }, '10 20 30'],
  ['the child of dumb-init', { ...running(10, 'agent', DUMB_INIT, '11'), ...consul(11) }, '10 11'],
  ['the child of --init', { ...running(10, 'agent', DOCKER_INIT, '11'), ...consul(11) }, '10 11'],
  ['Consul below both', { ...running(10, 'agent', DOCKER_INIT, '11'), ...running(11, 'agent', DUMB_INIT, '12'), ...consul(12) }, '10 11 12'],
  ['no script of a health check', { ...consul(10, '11'), ...running(11, 'agent', 'sh check') }, '10'],
  ['no orphan of docker exec', { ...running(10, 'agent', DUMB_INIT, '12 11'), ...consul(12), ...running(11, 'agent', 'consul watch') }, '10 12'],
  ['no process of another container that has got the same ID', running(10, 'shop', 'php-fpm'), ''],
  ['no container of the user’s', { ...consul(10), '/run/is/shop': '20', ...running(20, 'shop', 'consul agent') }, '10'],
  ['no process that has a lower score already', running(10, 'agent', 'consul agent', '', -900), ''],
  ['an agent that has restarted', { ...consul(10), ...consul(11), '/run/at/26': 'rm -r /proc/10; echo 11 >/run/is/agent' }, '11'],
  ['an agent that is started later', { ...consul(10), '/run/is/agent': '0', '/run/at/26': `echo 10 >/run/is/agent; echo a >${CONTAINERS}/agent/config.v2.json` }, '10'],
  ['a registrar that is created later', { ...consul(10), ...running(20, 'registrar', 'node a'), '/run/at/26': `echo 20 >/run/is/registrar; mkdir ${CONTAINERS}/registrar` }, '10 20'],
])('protects %s', async (_, files, expected) => {
  expect(await watch(files)).toBe(expected);
});

it('says nothing where the host forbids it', async () => {
  const refusal =
    'echo() { [ "$1" != -500 ] || { builtin echo "write error: Permission denied" >&2; return 1; }; builtin echo "$@"; }';
  expect(await watch({ ...consul(10), [script]: watchdogScript(42, { functions: refusal }) })).toBe('');
});
