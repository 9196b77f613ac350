/** The decisions of the program that runs in an adopted agent's old unit. */
import { describe, expect, it } from 'vitest';
import SOURCE from '../../../src/main/operations/adopt/handover/host/stand-in.sh?raw';
import { programText } from '../../../src/shared/shell/program.js';
import { quote } from '../../../src/shared/shell/quote.js';
import { POSIX_SHELLS, type Shell, StubbedHost } from './stubbed-host.js';

const PROGRAM = '/var/lib/stand-in.sh';
const OWN_PATH = /^PATH=\/usr\/local\/sbin:.*$/m;

const RUNNING = {
  jobs: 'true',
  containers: 'echo 0a1b',
  catalog: 'echo consul',
  /** A real process stands in for the agent. It reports when it gets the signal. */
  inspect: `sh -c 'trap ": >/run/signaled" HUP; echo $$; exec >&-; sleep 30 & wait' &`,
  stubs: {} as Record<string, string | null>,
};
const NO_LEADER = { catalog: 'echo "Unexpected response code: 500 (No cluster leader)"; exit 1' };

/** Each message, with the word that stands for it in the table. */
const MESSAGES = {
  'Docker starts after': 'too early',
  'No Consul container': 'none',
  'has no leader': 'no leader',
  'container is not running': 'not running',
  'keeps running': 'kept',
};

function hostWith(shell: Shell, change: Partial<typeof RUNNING>) {
  const state = { ...RUNNING, ...change };
  const host = new StubbedHost(shell);
  const text = programText(SOURCE, { cluster_label: 'raftyard.cluster', leader_seconds: 2 });
  // With its own PATH, the program would find this computer's Docker instead of the stub.
  expect(text).toMatch(OWN_PATH);
  // The trap lets the signal arrive before the run ends.
  host.write(
    PROGRAM,
    `trap 'grep -q inspect "$ROOT/calls" && await-signal' EXIT\n${text.replace(OWN_PATH, '')}`,
  );
  host.write('/proc/uptime', '100.25 1.00');
  host.write('/run/unused', '');
  host.stub({
    systemctl: state.jobs,
    docker: `case $1 in ps) ${state.containers} ;; exec) ${state.catalog} ;; inspect) eval ${quote(state.inspect)} ;; *) exit 99 ;; esac`,
    sleep: 'now=$(cut -d . -f 1 /proc/uptime); echo "$((now + 1)).25 1.00" >/proc/uptime',
    'await-signal': `[ ${quote(state.inspect)} != ${quote(RUNNING.inspect)} ] || until [ -e /run/signaled ]; do sleep 0.01; done`,
    ...state.stubs,
  });
  return async (command: string): Promise<string> => {
    const { code, calls, stdout, stderr } = await host.run(PROGRAM, [command, 'cluster']);
    expect(calls.filter((call) => /^docker (?!ps|exec|inspect)/.test(call))).toEqual([]);
    const printed = Object.entries(MESSAGES).filter(([message]) => (stdout + stderr).includes(message));
    const actions = [
      calls.includes('sleep 0.5') && 'wait',
      calls.includes('await-signal') && host.read('/run/signaled') !== undefined && 'signal',
      ...printed.map(([, word]) => word),
      code !== 0 && `exit ${code}`,
    ];
    return actions.filter(Boolean).join(', ');
  };
}

describe.each(POSIX_SHELLS)('under %s, the stand-in', (shell) => {
  // biome-ignore format: one case per line
  it.each<[string, string, Partial<typeof RUNNING>, string]>([
    ['start', 'the agent has a leader', {}, ''],
    ['start', 'ACLs deny the request', { catalog: 'echo "Unexpected response code: 403"; exit 1' }, ''],
    ['start', 'the leader is elected meanwhile', { catalog: 'grep -q ^101 /proc/uptime' }, 'wait'],
    ['start', 'no leader is elected', NO_LEADER, 'wait, no leader'],
    ['start', 'Docker starts later', { jobs: 'echo 7 docker.service start waiting' }, 'too early'],
    ['start', 'the container is gone', { containers: 'true' }, 'none'],
    ['start', 'systemctl fails', { jobs: 'exit 1' }, ''],
    ['start', 'docker fails', { containers: 'exit 1' }, 'none'],
    ['start', 'docker is missing', { stubs: { docker: null } }, 'none'],
    ['reload', 'the agent runs', {}, 'signal'],
    ['reload', 'the agent is stopped', { inspect: 'echo 0' }, 'not running, exit 69'],
    ['reload', 'docker inspect fails', { inspect: 'exit 1' }, 'not running, exit 69'],
    ['reload', 'no process can have the ID', { inspect: 'echo 99999999' }, 'not running, exit 69'],
    ['reload', 'the process ID is negative', { inspect: 'echo -99999999' }, 'not running, exit 69'],
    ['reload', 'the process ID is a command', { inspect: `echo '$(: >/run/signaled)'` }, 'not running, exit 69'],
    ['stop', 'the agent runs', {}, 'kept'],
  ])('at %s, when %s', async (command, _, change, expected) => {
    expect(await hostWith(shell, change)(command)).toBe(expected);
  });

  it('turns a restart of the unit into one reload', async () => {
    const run = hostWith(shell, {});
    expect([await run('stop'), await run('start'), await run('start')]).toEqual(['kept', 'signal', '']);
  });
});
