/** The decisions of the program that takes a host's containers out of DNS before they stop. */
import { describe, expect, it } from 'vitest';
import { drainFiles } from '../../../src/shared/capabilities/registrar/desired/drain.js';
import { registrarPaths } from '../../../src/shared/capabilities/registrar/desired/paths.js';
import { quote } from '../../../src/shared/shell/quote.js';
import { POSIX_SHELLS, type Shell, StubbedHost } from './stubbed-host.js';

const CLUSTER = '0a1b2c3d-0000-4000-8000-000000000000';

const SHUTDOWN = {
  workdir: '/opt/consul',
  system: 'echo stopping',
  active: 'true',
  jobs: 'true',
  liveRestore: 'echo false',
  /** A real process stands in for the registrar. It reports when it gets the signal. */
  inspect: `sh -c 'trap ": >/run/signaled; cp /run/report \\"\\$(cat /run/status-path)\\"" USR2; echo $$; exec >&-; sleep 30 & wait' &`,
  report: '{"drained":2}',
  stubs: {} as Record<string, string | null>,
};
const RUNNING = { system: 'echo running' };
const DOCKER_STOPS = { ...RUNNING, jobs: 'echo 7 docker.service stop waiting' };
const UNCONFIRMED = {
  report: '{}',
  stubs: { timeout: 'until [ -e /run/signaled ]; do sleep 0.01; done; exit 124' },
};

function hostWith(shell: Shell, change: Partial<typeof SHUTDOWN>) {
  const state = { ...SHUTDOWN, ...change };
  const host = new StubbedHost(shell);
  const { drain, status } = registrarPaths(state.workdir);
  for (const { path, content } of drainFiles({ clusterId: CLUSTER, workdir: state.workdir }))
    host.write(path, content);
  host.write('/run/report', state.report);
  host.write('/run/status-path', status);
  host.stub({
    systemctl: `case $* in is-system-running) ${state.system} ;; *is-active*) ${state.active} ;; list-jobs*) ${state.jobs} ;; esac`,
    docker: `case $1 in info) ${state.liveRestore} ;; container) eval ${quote(state.inspect)} ;; esac`,
    ...state.stubs,
  });
  return async (): Promise<string> => {
    host.write(status, '{}');
    const { code, calls, stderr } = await host.run(drain);
    expect(code).toBe(0);
    const actions = [
      host.read('/run/signaled') !== undefined && 'signal',
      stderr.includes('did not confirm') && 'warn',
      calls.includes('sleep 2') && 'wait',
    ];
    return actions.filter(Boolean).join(', ');
  };
}

describe.each(POSIX_SHELLS)('under %s, the drain', (shell) => {
  // biome-ignore format: one case per line
  it.each<[string, Partial<typeof SHUTDOWN>, string]>([
    ['the host shuts down', {}, 'signal, wait'],
    ['no instance was in DNS', { report: '{"drained":0}' }, 'signal'],
    ['Docker stops', DOCKER_STOPS, 'signal, wait'],
    ['Docker restarts', { ...RUNNING, jobs: 'echo 7 docker.service restart running' }, 'signal, wait'],
    ['only its own unit stops', RUNNING, ''],
    ['Docker starts', { ...RUNNING, jobs: 'echo 7 docker.service start waiting' }, ''],
    ['Docker is not running', { ...DOCKER_STOPS, active: 'false' }, ''],
    ['Docker stops with live-restore', { ...DOCKER_STOPS, liveRestore: 'echo true' }, ''],
    ['the host shuts down with live-restore', { liveRestore: 'echo true' }, 'signal, wait'],
    ['the registrar is stopped', { inspect: 'echo 0' }, ''],
    ['the registrar does not confirm', UNCONFIRMED, 'signal, warn, wait'],
    ['systemctl fails', { stubs: { systemctl: 'exit 1' } }, ''],
    ['docker info fails', { ...DOCKER_STOPS, liveRestore: 'exit 1' }, ''],
    ['docker inspect fails', { inspect: 'exit 1' }, ''],
    ['docker is missing', { stubs: { docker: null } }, ''],
    ['kill fails, because no process can have the ID', { inspect: 'echo 99999999' }, ''],
    ['the process ID is negative', { inspect: 'echo -99999999' }, ''],
    ['the process ID is a command', { inspect: `echo '$(: >/run/signaled)'` }, ''],
    ['its path has shell syntax', { workdir: '/opt/a "b" $(exit 1) *' }, 'signal, wait'],
  ])('when %s', async (_, change, expected) => {
    expect(await hostWith(shell, change)()).toBe(expected);
  });

  it('does the same in a second run', async () => {
    const run = hostWith(shell, {});
    expect([await run(), await run()]).toEqual(['signal, wait', 'signal, wait']);
  });
});
