/** When the watchdog takes the host's server out of the resolver's list, and when it puts it back. */
import { statSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { queryBytes } from '../../../src/shared/capabilities/dns/desired/query-bytes.js';
import {
  corefile,
  resolverPaths,
  withLocalAgent,
  withoutLocalAgent,
} from '../../../src/shared/capabilities/dns/desired/resolver.js';
import { watchdogPaths } from '../../../src/shared/capabilities/dns/desired/watchdog-control.js';
import { RESTART_HOME } from '../../../src/shared/desired/engine-restart.js';
import { lockPath, workPrefix } from '../../../src/shared/desired/lock-paths.js';
import type { WorkKind } from '../../../src/shared/plan/open-work/record.js';
import { StubbedHost } from './stubbed-host.js';
import { ANSWERS, CLUSTER, watchdogScript } from './watchdog-script.js';

const COREFILE = resolverPaths(CLUSTER).corefile;
const { script, pause } = watchdogPaths(CLUSTER);
const SETTINGS = {
  bridge: '172.17.0.1',
  servers: ['192.0.2.2', '2001:db8::3'],
  upstream: ['192.0.2.53'],
  shortNames: true,
  hostPort: true,
};
const FULL = corefile(SETTINGS);
const OMITTED = withoutLocalAgent(FULL);

/**
 * Answers a request in the file that stands in for the socket. /run/leader and /run/stale have the indexes of the services and of the
 * checks, and the milliseconds without contact, as arithmetic, which may use `now`. Without them, the agent is silent.
 */
const API = String.raw`printf() {
  [[ $1 == GET* ]] || { builtin printf "$@"; return; }
  local mode=stale services checks status=200 contact
  [[ $2 != *leader* ]] || mode=leader
  echo "$2" >>/run/requests
  : >/dev/fd/3
  builtin read -r services checks status contact </run/$mode
  [[ $2 == *catalog* ]] || services=$checks
  [ -z "$services" ] || builtin printf 'HTTP/1.0 %s OK\r\nX-Consul-Index: %s\r\nX-Consul-Lastcontact: %s\r\n\r\n[]' "$status" "$((services))" "$((contact))" >/dev/fd/3
}`;

const indexes = (services: number | string, checks: number | string, status = 200) =>
  `${services} ${checks} ${status}\n`;
const CURRENT = indexes(140, 139);
/** The server has last heard from a leader at the start. */
const CUT_OFF = { '/run/leader': indexes(1, 1, 500), '/run/stale': '140 139 200 now*1000+1\n' };

/** The reply follows the query in the file. */
const QUERY_LENGTH = queryBytes('consul.service.consul', 'A').replace(/\\\d{3}/g, '.').length;
const reply = (code: number): string => `${'.'.repeat(QUERY_LENGTH)}ry\x05${String.fromCharCode(code)}`;
const [LOCAL, SECOND, THIRD] = [
  '/run/udp/127.0.0.1/8600',
  '/run/udp/192.0.2.2/8600',
  '/run/udp/2001:db8::3/8600',
];
const ALONE = { [SECOND]: '', [THIRD]: '' };

const DOCKER = `case $* in
  ps*raftyard.resolver=*) echo resolver ;;
  *HostnamePath*) echo resolver resolver running 7 fine /var/lib/docker/containers/resolver/hostname ;;
  inspect*) echo 7 ;;
esac`;

/** Records the second of a reload, and in how many lists the resolver then finds the local agent. */
const SIGNAL = `IFS=. read -r now _ </proc/uptime
case $(grep -c 127.0.0.1:8600 ${COREFILE}) in 0) list=out ;; 2) list=in ;; *) list=mixed ;; esac
[ "$*" != '-USR1 7' ] || echo "$now: $list" >>/run/actions`;

interface State {
  readonly seconds?: number;
  /** null is a client. */
  readonly api?: string | null;
  readonly files?: Readonly<Record<string, string>>;
  readonly stubs?: Readonly<Record<string, string>>;
}

const at = (second: number, path: string, text: string) => ({
  [`/run/at/${second}`]: `printf %s '${text}' >${path}`,
});

/** By default, the server is behind, and the other servers answer. */
async function watch({ seconds = 70, api = '127.0.0.1:8500', files = {}, stubs = {} }: State) {
  const host = new StubbedHost('bash');
  const all = {
    [script]: watchdogScript(seconds, { serverApi: api ?? undefined, functions: API }),
    [COREFILE]: FULL,
    ...ANSWERS,
    '/proc/uptime': '0.00 0\n',
    '/proc/7/cgroup': '',
    '/run/tcp/127.0.0.1/8500': '',
    '/run/leader': CURRENT,
    '/run/stale': indexes(93, 93),
    [LOCAL]: reply(0),
    [SECOND]: reply(0),
    [THIRD]: reply(0),
    ...files,
  };
  for (const [path, content] of Object.entries(all)) host.write(path, content);
  host.stub({ docker: DOCKER, systemctl: '', chgrp: '', signal: SIGNAL, ...stubs });
  const inode = statSync(host.path(COREFILE)).ino;
  const outcome = await host.run(script);
  expect(outcome.code).toBe(0);
  const isInPlace = statSync(host.path(COREFILE)).ino === inode;
  return {
    ...outcome,
    host,
    isInPlace,
    actions: (host.read('/run/actions') ?? '').trim().replaceAll('\n', ', '),
  };
}

const LOCKED = { [`${lockPath(CLUSTER)}/holder`]: '' };
const RECORD = `${workPrefix(CLUSTER)}run.open`;
const unfinished = (operation: WorkKind, who = 'ann') => ({
  [RECORD]: `${JSON.stringify({ version: 1, who, operation })}\n`,
});

describe('a server in the resolver’s list', () => {
  // biome-ignore format: one case per line
  it.each<[string, State, string]>([
    ['is taken out after 20 seconds behind the leader, once', {}, '20: out'],
    ['is taken out if it misses only a check', { files: { '/run/stale': indexes(140, 93) } }, '20: out'],
    ['is taken out if it misses only a service', { files: { '/run/stale': indexes(93, 139) } }, '20: out'],
    ['is taken out within a minute of the first change that it misses', { files: { '/run/stale': CURRENT, ...at(2, '/run/leader', indexes(141, 139)) } }, '40: out'],
    ['is taken out if it stores only a little', { files: { '/run/stale': indexes('now+1', 139) } }, '20: out'],
    ['is taken out if only the last server answers', { files: { [SECOND]: '' } }, '20: out'],
    ['is asked at the document’s address', { api: '[::1]:8510', files: { '/run/tcp/::1/8510': '', '/run/at/0': 'rm -r /run/tcp/127.0.0.1' } }, '20: out'],
    ['is taken out after a silence of its API', { files: { '/run/leader': '', ...at(10, '/run/leader', CURRENT) } }, '40: out'],
    ['stays if it is current', { files: { '/run/stale': CURRENT } }, ''],
    ['stays if it is ahead', { files: { '/run/stale': indexes(141, 141) } }, ''],
    ['stays if it catches up in time', { files: at(18, '/run/stale', CURRENT) }, ''],
    ['stays on a busy cluster, where it is always some seconds behind', { seconds: 130, files: { '/run/leader': indexes('now+15', 'now+15'), '/run/stale': indexes('now+1', 'now+1') } }, ''],
    ['stays during an election', { files: at(10, '/run/leader', indexes(140, 139, 500)) }, ''],
    ['stays if the leader is silent', { files: at(10, '/run/leader', '') }, ''],
    ['stays if it is silent itself', { files: at(10, '/run/stale', '') }, ''],
    ['stays if its API is closed', { api: '127.0.0.2:8500' }, ''],
    ['stays if an index is not a positive number', { files: { '/run/stale': indexes(-1, -1) } }, ''],
    ['stays if no other server answers', { files: ALONE }, ''],
    ['stays if the other servers answer with errors', { files: { [SECOND]: reply(2), [THIRD]: reply(3) } }, ''],
    ['stays if it is the only server', { files: { [COREFILE]: corefile({ ...SETTINGS, servers: [] }) } }, ''],
    ['stays if it is a client', { api: null }, ''],
    ['stays while Raftyard has put it last', { files: { [COREFILE]: withLocalAgent(FULL, 'last') } }, ''],
    ['stays while Raftyard holds its lock', { files: LOCKED }, ''],
    ['is taken out half an hour after a killed operation has left its lock', { seconds: 1830, files: LOCKED }, '1820: out'],
    ['is taken out after an unfinished apply', { files: unfinished('apply') }, '20: out'],
    ['is taken out whatever the name in the record', { files: unfinished('apply', '"operation":"restore" $(id)') }, '20: out'],
    ['is taken out after a restart of Docker that has ended', { files: { [`${RESTART_HOME}/ran`]: '' } }, '20: out'],
    ['stays during an unfinished recovery', { files: unfinished('recovery') }, ''],
    ['stays during an unfinished restore', { files: { ...unfinished('restore'), [`${workPrefix(CLUSTER)}a.open`]: '{"operation":"apply"}' } }, ''],
    ['stays if a record cannot be read', { files: { [RECORD]: '' } }, ''],
    ['is taken out after 30 seconds without a leader, once', { files: CUT_OFF }, '32: out'],
    ['is taken out if its request to the leader hangs for as long', { files: { ...CUT_OFF, '/run/leader': '' } }, '32: out'],
    ['is taken out without a leader after an unfinished apply', { files: { ...CUT_OFF, ...unfinished('apply') } }, '32: out'],
    ['stays if a leader is back in time', { files: { ...CUT_OFF, ...at(28, '/run/leader', CURRENT) } }, ''],
    ['stays without a leader if no other server answers', { files: { ...CUT_OFF, ...ALONE } }, ''],
    ['stays without a leader while Raftyard holds its lock', { files: { ...CUT_OFF, ...LOCKED } }, ''],
    ['stays without a leader during an unfinished recovery', { files: { ...CUT_OFF, ...unfinished('recovery') } }, ''],
    ['stays if its time without a leader is not a positive number', { files: { ...CUT_OFF, '/run/stale': '140 139 200 -99999\n' } }, ''],
    ['stays until the end of a pause', { files: { [pause]: '30\n' } }, '40: out'],
    ['stays if Docker fails', { stubs: { docker: 'exit 1' } }, ''],
  ])('%s', async (_, state, expected) => {
    expect((await watch(state)).actions).toBe(expected);
  });

  it('is taken out in place, as a plan expects, while new upstream servers wait for free space', async () => {
    const following = corefile({ ...SETTINGS, source: 'host' });
    const files = { [COREFILE]: following, '/etc/resolv.conf': 'nameserver 192.0.2.54\n' };
    const { host, isInPlace } = await watch({ seconds: 22, files, stubs: { cp: 'exit 1' } });
    expect([host.read(COREFILE), isInPlace]).toEqual([withoutLocalAgent(following), true]);
    expect(withoutLocalAgent(following)).toHaveLength(following.length);
  });

  it('costs no process while it is current, and two requests while nothing changes', async () => {
    const tools = ['awk', 'cat', 'dd', 'flock', 'grep', 'od', 'timeout'].map((tool) => [
      tool,
      `PATH=$ROOT/stubs:$PATH exec $(command -v ${tool}) "$@"`,
    ]);
    const files = { '/run/stale': CURRENT, '/run/at/30': 'mark; : >/run/requests' };
    const { calls, host } = await watch({
      seconds: 90,
      files,
      stubs: { ...Object.fromEntries(tools), mark: '' },
    });
    expect(calls.at(-1)).toBe('mark');
    expect(host.read('/run/requests')?.trim().split('\n')).toHaveLength(3 * 2);
  });

  it('gets no further connection while it hangs', async () => {
    const { host } = await watch({ files: { '/run/leader': '', [LOCAL]: '' } });
    expect(host.read('/run/requests')?.trim().split('\n')).toHaveLength(1);
  });
});

describe('a server that was taken out', () => {
  // biome-ignore format: one case per line
  it.each<[string, State, string]>([
    ['stays out while it is behind', {}, ''],
    ['is put back when it has caught up', { files: at(10, '/run/stale', CURRENT) }, '12: in'],
    ['is put back on a busy cluster', { files: { '/run/leader': indexes('now+3', 'now+3'), '/run/stale': indexes('now+1', 'now+1') } }, '4: in'],
    ['is put back when no other server answers', { files: { [SECOND]: '', ...at(10, THIRD, '') } }, '12: in'],
    ['is put back then even during an operation', { files: { ...ALONE, ...LOCKED } }, '0: in'],
    ['otherwise waits for the end of an operation', { files: { '/run/stale': CURRENT, ...LOCKED, '/run/at/14': `rm -r ${lockPath(CLUSTER)}` } }, '16: in'],
    ['is put back after an unfinished apply', { files: { '/run/stale': CURRENT, ...unfinished('apply') } }, '0: in'],
    ['stays out during an unfinished restore', { files: { '/run/stale': CURRENT, ...unfinished('restore') } }, ''],
    ['is put back when it has contact again', { files: { ...CUT_OFF, ...at(10, '/run/leader', CURRENT) } }, '12: in'],
    ['is put back without a leader when no other server answers', { files: { ...CUT_OFF, ...ALONE } }, '0: in'],
    ['stays out during an election', { files: { '/run/leader': indexes(1, 1, 500) } }, ''],
    ['stays out while it is silent', { files: { '/run/stale': '' } }, ''],
  ])('%s', async (_, state, expected) => {
    const { actions, host } = await watch({ seconds: 30, ...state, files: { [COREFILE]: OMITTED, ...state.files } });
    expect([actions, host.read(COREFILE)]).toEqual([expected, expected === '' ? OMITTED : FULL]);
  });

  it('stays out when the resolver follows the host’s DNS servers', async () => {
    const following = { ...SETTINGS, source: 'host' } as const;
    const files = {
      [COREFILE]: withoutLocalAgent(corefile(following)),
      '/etc/resolv.conf': 'nameserver 192.0.2.54\n',
    };
    const { host } = await watch({ seconds: 3, files });
    expect(host.read(COREFILE)).toBe(withoutLocalAgent(corefile({ ...following, upstream: ['192.0.2.54'] })));
  });
});

it('has no here-document or here-string, for which bash may need a temporary file', () => {
  expect(watchdogScript(1, {})).not.toContain('<<');
});
