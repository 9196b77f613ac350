/** Which containers the resolver's watchdog starts after they were stopped together with the resolver, or Docker failed to restart them. */
import { statSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { resolverPaths } from '../../../src/shared/capabilities/dns/desired/resolver.js';
import { watchdogPaths } from '../../../src/shared/capabilities/dns/desired/watchdog-control.js';
import { RESTART_HOME } from '../../../src/shared/desired/engine-restart.js';
import { lockPath, workPrefix } from '../../../src/shared/desired/lock-paths.js';
import { StubbedHost } from './stubbed-host.js';
import { ANSWERS, CLUSTER, SOCKET, watchdogScript } from './watchdog-script.js';

const { script, pause, stops, kept } = watchdogPaths(CLUSTER);
const DATA = '/var/lib/docker/volumes/a volume/_data';
const CONTAINERS = '/var/lib/docker/containers';
const RECORD = `${workPrefix(CLUSTER)}run`;

/** The resolver stops at second 0, when the watchdog's clock starts. */
const EPOCH = 1_600_000_000;
const at = (second: number): string => new Date((EPOCH + second) * 1000).toISOString();
const nanoseconds = (second: number): string => `${EPOCH + second}000000000\n`;

const DATE = `[ "$1" != -d ] || exec date "$@"
IFS=. read -r now _ </proc/uptime
date -d "@$((${EPOCH} + now))" "$@"`;

/** Each container is a file in /run/is, and each running application one in /run/apps. */
const DOCKER = `for last; do :; done
describe() {
  if grep -q ' running ' /run/is/$id; then state='running 7'; else state='exited 0'; fi
  if grep -q failed /run/is/$id; then outcome=failed; else outcome=fine; fi
  echo "$kind $id $state $outcome ${CONTAINERS}/$id/hostname"
}
case $* in
  events*Actor.ID*) cat /run/signaled ;;
  events*) cat /run/events ;;
  ps*raftyard.resolver=${CLUSTER}*) echo resolver ;;
  ps*raftyard.cluster=${CLUSTER}*) cd /run/is; ls agent* 2>/dev/null || : ;;
  ps*raftyard.registrar=${CLUSTER}*) echo registrar ;;
  'ps -q') ls /run/apps; cd /run/is; grep -l ' running ' * || : ;;
  ps*status=running) ls /run/apps ;;
  inspect*Labels*) shift 3; cd /run/apps; cat "$@" ;;
  inspect*Mounts*) cat /run/mounts ;;
  inspect*State.Pid*) kind=\${3%% *}; shift 3; for id; do describe; done ;;
  inspect*HostnamePath*) echo ${CONTAINERS}/$last/hostname ;;
  inspect*) cat /run/is/$last ;;
  *' resolver') printf %100s >${SOCKET} ;;
  *) IFS=. read -r now _ </proc/uptime; echo "$now: $*" >>/run/actions; sed -i 's/ exited / running /' /run/is/$last ;;
esac`;

interface Run {
  readonly status?: string;
  readonly started?: number;
  readonly finished?: number;
  readonly policy?: string;
  /** Docker has recorded an error. */
  readonly failed?: boolean;
}

const own = (
  name: string,
  { status = 'exited', started = -500, finished = 0.1, policy = 'always', failed }: Run,
) => ({
  [`/run/is/${name}`]: `/our-${name} ${status} ${at(started)} ${at(finished)} ${policy} ${failed ? 'failed' : ''}\n`,
});
const agent = (run: Run) => own('agent', run);

const WEB = { SERVICE_NAME: 'web' };
const application = (started: number, labels: object | null = WEB, variables: string[] | null = null) =>
  `${at(started)} ${JSON.stringify(labels)} ${JSON.stringify(variables)}\n`;

/** Writes files at a second of the watchdog's clock. After the resolver's return, that clock has the odd seconds. */
const later = (second: number, files: Readonly<Record<string, string>>) => ({
  [`/run/at/${second}`]: Object.entries(files)
    .map(([path, text]) => `printf %s '${text}' >${path}`)
    .join('\n'),
});

interface State {
  readonly seconds?: number;
  readonly readsVariables?: boolean;
  /** null leaves a file out. */
  readonly files?: Readonly<Record<string, string | null>>;
  readonly stubs?: Readonly<Record<string, string>>;
}

/** By default, everything has just been stopped, and a labeled container has started again. */
async function watch({ seconds = 3, readsVariables, files = {}, stubs = {} }: State) {
  const host = new StubbedHost('bash');
  const all = {
    [script]: watchdogScript(seconds, { readsVariables }),
    [resolverPaths(CLUSTER).corefile]: '.',
    [SOCKET]: '',
    '/proc/uptime': '0.00 0\n',
    '/run/events': '',
    '/run/signaled': '',
    '/run/is/resolver': `exited ${at(-500)} ${at(0)}\n`,
    ...agent({}),
    ...own('registrar', {}),
    '/proc/7/cgroup': '',
    '/run/room': '2560 4096 100 1000\n',
    '/run/mounts': `/opt/consul/config\n${DATA}\n\n`,
    [`${DATA}/serf/local.snapshot`]: '',
    '/run/apps/other': application(0.5, {}),
    '/run/apps/web': application(0.5),
    ...files,
  };
  for (const [path, content] of Object.entries(all)) if (content !== null) host.write(path, content);
  host.stub({
    docker: DOCKER,
    date: DATE,
    systemctl: 'echo running',
    chgrp: '',
    stat: 'cat /run/room',
    ...stubs,
  });
  const outcome = await host.run(script);
  expect(outcome.code).toBe(0);
  return { ...outcome, host, actions: (host.read('/run/actions') ?? '').trim().replaceAll('\n', ', ') };
}

const both = (second: number): string => `${second}: start agent, ${second}: start registrar`;
const BOTH = both(1);
const REGISTRAR = '1: start registrar';
const NO_APPLICATION = { '/run/apps/web': null };

const SPARED = { '/run/apps/web': application(-9) };

const failing = (call: string, when = ':') => ({
  docker: `case $* in ${call}) if ${when}; then exit 1; fi ;; esac\n${DOCKER}`,
});
const systemIs = (state: string) => ({ systemctl: `[ $1 = is-active ] || { echo ${state}; exit 1; }` });

describe('after all containers were stopped, the watchdog', () => {
  // biome-ignore format: one case per line
  it.each<[string, State, string]>([
    ['starts the agent, then the registrar, once', { seconds: 70 }, BOTH],
    ['waits for a labeled container', { seconds: 140, files: { ...NO_APPLICATION, ...later(125, { '/run/apps/web': application(125) }) } }, both(131)],
    ['does not count a container that never stopped, or is still stopping', { files: { '/run/apps/web': application(-0.2) } }, ''],
    ['notices a restart of that container', { seconds: 62, files: { ...SPARED, ...later(5, { '/run/apps/web': application(5) }) } }, both(11)],
    ['forgets a stop that a labeled container has outlived', { seconds: 70, files: { ...SPARED, ...later(23, { '/run/apps/web': application(23) }) } }, ''],
    ['starts nothing for another labeled container after that', { seconds: 70, files: { ...SPARED, ...later(15, { '/run/apps/api': application(15) }) } }, ''],
    ['keeps a stop that only an unlabeled container has outlived', { seconds: 42, files: { ...NO_APPLICATION, '/run/apps/other': application(-9, {}), ...later(35, { '/run/apps/web': application(35) }) } }, both(41)],
    ['keeps a stop while a labeled container is slow to exit', { seconds: 62, files: { ...SPARED, '/run/signaled': 'web\n', ...later(45, { '/run/apps/web': application(45) }) } }, both(61)],
    ['keeps an earlier stop than the one that was outlived', { files: { [stops]: nanoseconds(-100) + nanoseconds(-20), ...ANSWERS, ...agent({ finished: -100 }), ...own('registrar', { finished: -20 }), '/run/apps/web': application(-50), '/run/apps/api': application(-5) } }, '0: start agent'],
    ['starts nothing if it cannot tell whether a stop was outlived', { seconds: 70, files: { ...SPARED, ...later(15, { '/run/apps/api': application(15) }) }, stubs: failing('events*') }, ''],
    ['waits for a client that is still leaving', { seconds: 12, files: { ...agent({ status: 'running' }), ...later(11, agent({ finished: 10.3 })) } }, `${REGISTRAR}, 11: start agent`],
    ['starts a server that exited just before the resolver', { files: agent({ finished: -1.5 }) }, BOTH],
    ['goes by the signal if the resolver exits late', { files: { '/run/events': nanoseconds(-4), ...agent({ finished: -4 }) } }, BOTH],
    ['goes by the signal if the resolver has not exited', { files: { '/run/events': nanoseconds(0), '/run/is/resolver': `running ${at(-500)} ${at(-501)}\n` } }, BOTH],
    ['needs no events', { stubs: failing('events*') }, BOTH],
    ['does not take a hung resolver for a stopped one', { files: { '/run/is/resolver': `running ${at(-500)} ${at(0)}\n` } }, ''],
    ['remembers the first stop after a second one', { files: { [stops]: nanoseconds(-100), ...agent({ finished: -100 }), ...NO_APPLICATION, ...later(1, { '/run/apps/web': application(1) }) } }, BOTH],
    ['remembers the stop after its own restart', { files: { ...ANSWERS, [stops]: nanoseconds(0) } }, both(0)],
    ['starts nothing if the resolver kept running', { files: ANSWERS }, ''],

    ['leaves an agent that was stopped alone before', { files: agent({ finished: -2.5 }) }, REGISTRAR],
    ['leaves an agent that was stopped alone afterwards', { seconds: 22, files: { ...agent({ status: 'running' }), ...later(13, agent({ finished: 13 })) } }, REGISTRAR],
    ['leaves an agent that was started and stopped again', { files: agent({ started: 0.3, finished: 0.9 }) }, REGISTRAR],
    ['leaves a registrar that was stopped alone', { files: own('registrar', { finished: -60 }) }, '1: start agent'],
    ['leaves an agent that Raftyard stopped', { files: { [kept]: `agent ${at(-500)}\n` } }, REGISTRAR],
    ['starts an agent that has run since Raftyard stopped it', { files: { [kept]: `agent ${at(-900)}\n` } }, BOTH],
    ['leaves an agent without a restart policy, as after an apply', { files: agent({ policy: 'no' }) }, REGISTRAR],
    ['leaves an agent with unless-stopped', { files: agent({ policy: 'unless-stopped' }) }, REGISTRAR],
    ['leaves an agent with on-failure', { files: agent({ policy: 'on-failure' }) }, REGISTRAR],
    ['leaves the agent that an update has set aside', { files: own('agent-before', { policy: 'no' }) }, BOTH],
    ['leaves an agent that has a peers.json', { files: { [`${DATA}/raft/peers.json`]: '[]' } }, REGISTRAR],
    ['leaves an agent whose data is gone', { files: { [`${DATA}/serf/local.snapshot`]: null } }, REGISTRAR],
    ['creates no agent', { files: { '/run/is/agent': null } }, REGISTRAR],

    ['waits for free space', { seconds: 22, files: { '/run/room': '0 4096 100 1000\n', ...later(15, { '/run/room': '9999 4096 100 1000' }) } }, both(21)],
    ['starts nothing during a shutdown', { stubs: systemIs('stopping') }, ''],
    ['starts them although another unit has failed', { stubs: systemIs('degraded') }, BOTH],
    ['starts nothing while Raftyard holds its lock', { files: { [`${lockPath(CLUSTER)}/holder`]: '' } }, ''],
    ['starts nothing if Raftyard takes its lock meanwhile', { stubs: { awk: `mkdir -p ${lockPath(CLUSTER)}; awk "$@"` } }, ''],
    ['waits until an unfinished change is closed', { seconds: 8, files: { [`${RECORD}.open`]: '', '/run/at/7': `mv ${RECORD}.open ${RECORD}.closed` } }, both(7)],
    ['starts nothing after an unfinished restart of Docker', { files: { [`${RESTART_HOME}/ran`]: '' } }, ''],
    ['starts nothing while it is paused', { files: { ...ANSWERS, [stops]: nanoseconds(0), [pause]: '90\n' } }, ''],

    ['starts nothing if the state of the system is unknown', { stubs: systemIs('') }, ''],
    ['starts nothing if it cannot list the agents', { stubs: failing('*raftyard.cluster=*') }, ''],
    ['starts nothing if it cannot inspect the agent', { stubs: failing('*RestartPolicy*') }, ''],
    ['starts nothing if it cannot list the applications', { stubs: failing('*status=running') }, ''],
    ['starts nothing if it cannot read their labels', { stubs: failing('*Labels*') }, ''],
    ['starts nothing if it cannot read the mounts', { stubs: failing('*Mounts*') }, ''],
    ['starts nothing if it cannot read what Raftyard stopped', { files: { '/run/at/0': `rm ${kept}` } }, ''],
    ['starts nothing if awk fails', { stubs: { awk: 'exit 1' } }, ''],
    ['starts nothing if date fails', { stubs: { date: 'exit 1' } }, ''],
    ['repeats a failed read', { seconds: 12, files: later(5, { '/run/mended': '' }), stubs: failing('*Mounts*', '[ ! -e /run/mended ]') }, both(11)],
    ['repeats a refused start after a minute', { seconds: 62, files: later(15, { '/run/mended': '' }), stubs: failing(`'start agent'`, '[ ! -e /run/mended ]') }, `${REGISTRAR}, 61: start agent`],
  ])('%s', async (_, state, expected) => {
    expect((await watch(state)).actions).toBe(expected);
  });

  it('logs what it starts', async () => {
    const { stdout, stderr } = await watch({});
    expect(stdout.match(/^Starting the [^,]+/gm)).toEqual([
      'Starting the agent our-agent',
      'Starting the registrar our-registrar',
    ]);
    expect(stderr).toBe('');
  });

  it('says once why an agent with a peers.json stays stopped, and leaves it when the file is gone', async () => {
    const peers = `${DATA}/raft/peers.json`;
    const { stdout, actions } = await watch({
      seconds: 130,
      files: { [peers]: '[]', '/run/at/71': `rm '${peers}'` },
    });
    expect(stdout.match(/.*stays stopped.*/g)).toEqual([expect.stringContaining('peers.json')]);
    expect(actions).toBe(REGISTRAR);
  });
});

describe('after Docker failed to restart them, the watchdog', () => {
  const FAILED = { finished: -60, failed: true };
  const RESOLVER_RUNS = { ...ANSWERS, '/run/is/resolver': `running ${at(-500)} ${at(-501)}\n` };
  const BOTH_FAILED = { ...RESOLVER_RUNS, ...NO_APPLICATION, ...agent(FAILED), ...own('registrar', FAILED) };
  const ONLY_REGISTRAR = '0: start registrar';
  const room = (figures: string) => ({ '/run/room': `${figures}\n` });
  const RUNNING = { ...agent({ status: 'running' }), ...own('registrar', { status: 'running' }) };
  const dies = `${later(24, own('registrar', FAILED))['/run/at/24']}; rm -r /proc/7`;

  // biome-ignore format: one case per line
  it.each<[string, State, string]>([
    ['starts the agent, then the registrar, once', { seconds: 70 }, both(0)],
    ['notices the end of a process, of which a full disk has no record', { seconds: 32, files: { ...RUNNING, '/run/at/24': dies } }, '30: start registrar'],
    ['starts them although the resolver has failed too', { files: { [SOCKET]: '', '/run/is/resolver': `exited ${at(-500)} ${at(-60)} failed\n`, [pause]: '1\n' }, seconds: 32 }, both(31)],
    ['waits for free blocks', { seconds: 72, files: { ...room('2559 4096 100 1000'), ...later(44, room('2560 4096 100 1000')) } }, both(70)],
    ['starts nothing without free blocks', { files: room('2559 4096 100 1000') }, ''],
    ['starts nothing without free inodes', { files: room('9999 4096 99 1000') }, ''],
    ['needs no free inodes where there is no limit', { files: room('9999 4096 0 0') }, both(0)],
    ['leaves an agent whose data has no room', { stubs: { stat: `case $* in *_data) echo 0 4096 0 9 ;; *) cat /run/room ;; esac` } }, ONLY_REGISTRAR],
    ['needs no room in other mounts', { stubs: { stat: `case $* in */config) echo 0 4096 0 9 ;; *) cat /run/room ;; esac` } }, both(0)],
    ['starts nothing if only Docker has no room', { stubs: { stat: `case $* in */containers/*) echo 0 4096 0 9 ;; *) cat /run/room ;; esac` } }, ''],
    ['starts nothing if the free space is unknown', { stubs: { stat: 'exit 1' } }, ''],
    ['leaves an agent without an error', { files: agent({ finished: -60 }) }, ONLY_REGISTRAR],
    ['leaves an agent with the policy no', { files: agent({ ...FAILED, policy: 'no' }) }, ONLY_REGISTRAR],
    ['leaves an agent with unless-stopped', { files: agent({ ...FAILED, policy: 'unless-stopped' }) }, ONLY_REGISTRAR],
    ['starts it when it gets its policy back', { seconds: 52, files: { ...agent({ ...FAILED, policy: 'no' }), [`${CONTAINERS}/agent/config.v2.json`]: 'a', ...later(44, { ...agent(FAILED), [`${CONTAINERS}/agent/config.v2.json`]: 'b' }) } }, `${ONLY_REGISTRAR}, 50: start agent`],
    ['leaves an agent that has never run', { files: agent({ ...FAILED, status: 'created' }) }, ONLY_REGISTRAR],
    ['leaves an agent that Raftyard stopped', { files: { [kept]: `agent ${at(-500)}\n` } }, ONLY_REGISTRAR],
    ['leaves an agent that has a peers.json', { files: { [`${DATA}/raft/peers.json`]: '[]' } }, ONLY_REGISTRAR],
    ['leaves an agent whose data is gone', { files: { [`${DATA}/serf/local.snapshot`]: null } }, ONLY_REGISTRAR],
    ['leaves an agent while all containers are stopped', { seconds: 70, files: { [stops]: nanoseconds(0), ...own('registrar', {}) } }, ''],
    ['starts nothing during a shutdown', { stubs: systemIs('stopping') }, ''],
    ['starts nothing while Raftyard holds its lock', { files: { [`${lockPath(CLUSTER)}/holder`]: '' } }, ''],
    ['starts nothing during an unfinished change', { files: { [`${RECORD}.open`]: '' } }, ''],
    ['waits for the end of a pause', { seconds: 32, files: { [pause]: '9\n' } }, both(30)],
    ['does not wait for a process that its last job has left', { stubs: { docker: `sleep 5 >/dev/null 2>&1 &\n${DOCKER}` } }, both(0)],
    ['starts nothing if it cannot inspect them', { stubs: failing('*RestartPolicy*') }, ''],
    ['repeats a refused start', { seconds: 42, files: later(24, { '/run/mended': '' }), stubs: failing(`'start agent'`, '[ ! -e /run/mended ]') }, `${ONLY_REGISTRAR}, 40: start agent`],
  ])('%s', async (_, state, expected) => {
    expect((await watch({ ...state, files: { ...BOTH_FAILED, ...state.files } })).actions).toEqual(expected);
  });
});

describe('a labeled container', () => {
  // biome-ignore format: one case per line
  it.each<[object | null, string[] | null, boolean, boolean]>([
    [{ a: 'b', SERVICE_80_NAME: 'web' }, null, false, true],
    [{ SERVICE_tags: 'a' }, null, false, true],
    [{ SERVICE_CHECK_HTTP: '/' }, null, false, true],
    [{ ...WEB, SERVICE_IGNORE: '', SERVICE_81_IGNORE: '1' }, null, false, true],
    [null, ['A=b', 'SERVICE_NAME=web'], true, true],
    [null, ['SERVICE_NAME=web'], false, false],
    [null, ['SERVICE_PORT=80', 'SERVICE_NAME=', 'service_name=web', 'MY_SERVICE_NAME=web'], true, false],
    [{ SERVICE_NAME: '', SERVICE_CHECK_INTERVAL: '1s' }, null, true, false],
    [{ ...WEB, SERVICE_IGNORE: 'true' }, null, false, false],
    [WEB, ['SERVICE_IGNORE=1'], false, false],
    [{ ...WEB, 'com.docker.compose.oneoff': 'True' }, null, false, false],
    [{ ...WEB, 'com.docker.compose.oneoff': 'False' }, null, false, true],
    [{ note: 'SERVICE_NAME=web', text: `\n${at(1)} {"SERVICE_NAME":"$(id)"}\tname=web` }, null, true, false],
  ])('with labels %j and variables %j, if those count (%s): %s', async (labels, variables, readsVariables, counts) => {
    const files = { '/run/apps/web': application(0.5, labels, variables) };
    expect((await watch({ readsVariables, files })).actions).toBe(counts ? BOTH : '');
  });
});

describe('the watchdog’s cost', () => {
  /** Returns the commands of the second and third minute. */
  async function laterCalls(files: NonNullable<State['files']>): Promise<readonly string[]> {
    const tools = ['awk', 'cat', 'flock', 'grep', 'timeout'].map((tool) => [
      tool,
      `PATH=$ROOT/stubs:$PATH exec $(command -v ${tool}) "$@"`,
    ]);
    const { calls } = await watch({
      seconds: 190,
      files: { ...files, '/run/at/71': 'mark' },
      stubs: { ...Object.fromEntries(tools), mark: '' },
    });
    expect(calls).toContain('mark');
    return calls.slice(calls.indexOf('mark') + 1);
  }

  it('is no process once all containers run', async () => {
    expect(await laterCalls({})).toEqual([]);
  });

  it('is no process beside an agent that stays stopped', async () => {
    expect(await laterCalls(agent({ finished: -60 }))).toEqual([]);
  });

  it('is no process after a stop that spared the applications', async () => {
    expect(await laterCalls(SPARED)).toEqual([]);
  });

  it('is under one command a second while it waits', async () => {
    const { length } = await laterCalls(NO_APPLICATION);
    expect(length).toBeGreaterThan(0);
    expect(length).toBeLessThan(120);
  });
});

it('lets those who may use Docker add to the agents that stay stopped', async () => {
  const { host, calls } = await watch({ files: ANSWERS });
  expect(calls[0]).toBe(`chgrp --reference=/var/run/docker.sock ${kept}`);
  expect(statSync(host.path(kept)).mode & 0o777).toBe(0o620);
});
