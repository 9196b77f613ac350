/** The decisions of the resolver's watchdog, with a simulated clock. plan/resolver-watchdog.test.ts covers its choice of servers. */
import { describe, expect, it } from 'vitest';
import {
  RESOLVER_OWN_NAME,
  resolverPaths,
  SOURCE_COMMENT,
} from '../../../src/shared/capabilities/dns/desired/resolver.js';
import { watchdogPaths } from '../../../src/shared/capabilities/dns/desired/watchdog-control.js';
import { RESTART_HOME } from '../../../src/shared/desired/engine-restart.js';
import { StubbedHost } from './stubbed-host.js';
import { ANSWERS, CLUSTER, SOCKET, watchdogScript } from './watchdog-script.js';

const { corefile, proven } = resolverPaths(CLUSTER);
const { script, pause, lock } = watchdogPaths(CLUSTER);
const DIGEST = `sha256:${'a'.repeat(64)}`;

const DOCKER = `case $* in
  events* | *raftyard.cluster=* | *raftyard.registrar=* | *status=running | *HostnamePath*) ;;
  ps*) [ ! -s /run/state ] || echo r1 ;;
  *State.Status*) cat /run/state ;;
  *State.Pid*) cat /run/pid ;;
  *RepoDigests*) cat /run/digests ;;
  'image inspect'*) cat /run/image ;;
  *) read -r now _ </proc/uptime; echo "\${now%.*}: $1" >>/run/actions; [ $1 != run ] || printf '<%s>' "$@" >/run/created ;;
esac`;

const corefileWith = (servers: string, source = 'host'): string =>
  `172.17.0.1 ${RESOLVER_OWN_NAME}\n${SOURCE_COMMENT}${source}\n  forward . ${servers} {\n# & \\1 $(id)\n`;

interface State {
  /** The container's status; it started long ago. */
  readonly status?: string;
  readonly digest?: string;
  readonly seconds?: number;
  readonly isStarting?: boolean;
  readonly files?: Readonly<Record<string, string>>;
  readonly stubs?: Readonly<Record<string, string | null>>;
}

/** Returns the actions, each with its second. */
async function watch({ status = 'exited', digest, isStarting, seconds = 3, files = {}, stubs = {} }: State) {
  const host = new StubbedHost('bash');
  const all = {
    [script]: watchdogScript(seconds, { digest, isStarting }),
    [corefile]: corefileWith('192.0.2.1'),
    [SOCKET]: '',
    '/etc/resolv.conf': 'nameserver 192.0.2.1\n',
    '/proc/uptime': '0.00 0\n',
    '/run/state': status && `${status} 2020-01-01T00:00:00Z 2020-01-02T00:00:00Z\n`,
    '/run/pid': '7\n',
    '/run/image': 'id\n',
    ...files,
  };
  for (const [path, content] of Object.entries(all)) host.write(path, content);
  const signal = `read -r now _ </proc/uptime; echo "\${now%.*}: kill $*" >>/run/actions`;
  host.stub({ docker: DOCKER, systemctl: '', chgrp: '', signal, ...stubs });
  expect((await host.run(script)).code).toBe(0);
  return { host, actions: (host.read('/run/actions') ?? '').trim().replaceAll('\n', ', ') };
}

const failing = (call: string) => ({ docker: `case $* in ${call}) exit 1 ;; esac\n${DOCKER}` });
const holding = (path: string, create: string) => ({ '/run/at/0': `${create}; exec 7<${path}; flock 7` });

describe('a resolver that does not answer', () => {
  // biome-ignore format: one case per line
  it.each<[string, State, string]>([
    ['is started after three misses', {}, '1: start'],
    ['is left alone after two', { files: { '/run/at/1': `printf %100s >${SOCKET}` } }, ''],
    ['is unpaused', { status: 'paused' }, '1: unpause'],
    ['is restarted if it hangs', { status: 'running' }, '1: restart'],
    ['is restarted if Docker backs off', { status: 'restarting' }, '1: restart'],
    ['gets time if it has just started', { status: 'running', stubs: { date: 'echo 100' } }, ''],
    ['is replaced if it is dead', { status: 'dead' }, '1: rm, 1: run'],
    ['is left to a removal', { status: 'removing' }, ''],
    ['is created if it is gone', { status: '' }, '1: run'],
    ['is not created without its image', { status: '', stubs: failing('image*') }, ''],
    ['is created from a pinned image', { status: '', digest: DIGEST, files: { '/run/digests': `coredns@${DIGEST}\n` } }, '1: run'],
    ['is created from a verified archive', { status: '', digest: DIGEST, files: { [proven]: `${DIGEST} id` } }, '1: run'],
    ['is not created from another image', { status: '', digest: DIGEST, files: { '/run/digests': `coredns@${DIGEST}b\n`, [proven]: `${DIGEST} other` } }, ''],
    ['is tried again less and less often', { seconds: 140 }, '1: start, 6: start, 17: start, 38: start, 79: start'],
    ['waits for the end of a pause', { seconds: 8, files: { [pause]: '5\n' } }, '5: start'],
    ['is not kept waiting by a damaged pause', { files: { [pause]: 'a[$(docker kill)]\n' } }, '1: start'],
    ['is left to Raftyard while that holds the lock', { files: holding(lock, ':') }, ''],
    ['is left to a running restart of Docker', { files: holding(RESTART_HOME, `mkdir -p ${RESTART_HOME}`) }, ''],
    ['is not left to a restart that has ended', { files: { [`${RESTART_HOME}/ran`]: '' } }, '1: start'],
    ['is left alone without a Corefile', { files: { [corefile]: '' } }, ''],
    ['is left alone if Docker is stopped, or systemctl fails', { stubs: { systemctl: 'exit 1' } }, ''],
    ['is not created a second time if docker ps fails', { stubs: failing('ps*') }, ''],
    ['is left alone if docker inspect fails', { stubs: failing('inspect*') }, ''],
    ['is not created a second time if docker rm fails', { status: 'dead', stubs: failing('rm*') }, ''],
    ['is left alone if flock fails', { stubs: { flock: 'exit 1' } }, ''],
  ])('%s', async (_, state, expected) => {
    expect((await watch(state)).actions).toBe(expected);
  });

  it('is created with its arguments as they are', async () => {
    const { host } = await watch({ status: '' });
    expect(host.read('/run/created')).toMatch(
      /^<run><-d><--name><resolver>.*<x=\*><coredns:1><-conf><a 'b' \$c>$/,
    );
  });
});

describe('a watchdog that starts', () => {
  // biome-ignore format: one case per line
  it.each<[string, State, string]>([
    ['signals the resolver once', { files: ANSWERS }, '0: kill -USR1 7'],
    ['waits until the resolver answers', { files: { '/run/at/1': `printf %100s >${SOCKET}` } }, '1: kill -USR1 7'],
    ['waits while Raftyard changes the resolver', { files: { ...ANSWERS, [pause]: '5\n' } }, '20: kill -USR1 7'],
    ['tries again if it finds no process', { files: { ...ANSWERS, '/run/pid': '0\n', '/run/at/4': 'echo 7 >/run/pid' } }, '20: kill -USR1 7'],
    ['sends nothing if Docker fails', { files: ANSWERS, stubs: { docker: 'exit 1' } }, ''],
  ])('%s', async (_, state, expected) => {
    expect((await watch({ status: 'running', isStarting: true, seconds: 50, ...state })).actions).toBe(expected);
  });
});

describe('a resolver that answers', () => {
  const CHANGED = { ...ANSWERS, '/etc/resolv.conf': 'nameserver 192.0.2.2\nnameserver 192.0.2.3\n' };

  // biome-ignore format: one case per line
  it.each<[string, State, string, string]>([
    ['keeps current servers', { files: ANSWERS }, '', corefileWith('192.0.2.1')],
    ['follows the host, once', { seconds: 50, files: CHANGED }, '0: kill -USR1 7', corefileWith('192.0.2.2 192.0.2.3')],
    ['follows a later change at once', { seconds: 8, files: { ...ANSWERS, '/run/at/4': 'echo nameserver 192.0.2.2 >/etc/resolv.conf' } }, '4: kill -USR1 7', corefileWith('192.0.2.2')],
    ['follows after a pause', { seconds: 22, files: { ...CHANGED, [pause]: '5\n' } }, '20: kill -USR1 7', corefileWith('192.0.2.2 192.0.2.3')],
    ['keeps the servers of the document', { files: { ...CHANGED, [corefile]: corefileWith('192.0.2.1', 'fixed') } }, '', corefileWith('192.0.2.1', 'fixed')],
    ['takes neither itself nor other text for a server', { files: { ...ANSWERS, '/etc/resolv.conf': 'nameserver 172.17.0.1\nnameserver }$(id)\n' } }, '', corefileWith('192.0.2.1')],
    ['gets no signal for the process ID 0', { files: { ...CHANGED, '/run/pid': '0\n' } }, '', corefileWith('192.0.2.1')],
    ['is unchanged if docker fails', { files: CHANGED, stubs: { docker: 'exit 1' } }, '', corefileWith('192.0.2.1')],
    ['is unchanged if awk fails', { files: CHANGED, stubs: { awk: 'exit 1' } }, '', corefileWith('192.0.2.1')],
    ['is unchanged if sync fails', { files: CHANGED, stubs: { sync: 'exit 1' } }, '', corefileWith('192.0.2.1')],
    ['is unchanged if mv fails', { files: CHANGED, stubs: { mv: 'exit 1' } }, '', corefileWith('192.0.2.1')],
  ])('%s', async (_, state, expected, text) => {
    const { host, actions } = await watch({ status: 'running', ...state });
    expect([actions, host.read(corefile)]).toEqual([expected, text]);
  });
});
