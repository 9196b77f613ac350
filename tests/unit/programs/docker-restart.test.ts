/** The decisions of the program that restarts Docker with its containers. desired/label-text.test.ts covers its format for `inspect`. */
import { chmodSync, existsSync, lstatSync, renameSync, statSync, symlinkSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import {
  RESTART_FAILURES,
  RESTART_FUNCTION,
  RESTART_HOME,
  RESTART_RECORD,
} from '../../../src/shared/desired/engine-restart.js';
import { POSIX_SHELLS, type Shell, StubbedHost } from './stubbed-host.js';

const DAEMON = '/etc/docker/daemon.json';

/** Each container is a file with its status and exit code. The one named `broken` fails when it starts. */
const DOCKER = `cd /run/containers
case $* in
  'ps -aq') cat /run/names ;;
  info*) [ -e /run/live ] && echo true || echo false ;;
  *HostConfig*) shift 4; for name; do read -r status _ <$name; read -r rest </run/fields/$name; echo "id-$name|/$name|$status|$rest"; done ;;
  *StartedAt*) shift 4; for name; do read -r state <$name; echo "/$name $state then"; done ;;
  *ExitCode*) cat "$5" ;;
  *Health*) [ -e /run/healthy ] && echo healthy || echo starting; : >/run/healthy ;;
  stop* | kill*) shift; for name; do echo exited 137 >$name; done ;;
  pause*) echo paused 0 >$2 ;;
  'start broken') echo exited 1 >$2 ;;
  *) echo running 0 >$2 ;;
esac`;

/** Docker rejects settings that contain `bad`. */
const SYSTEMCTL = `case $1 in
  restart) ! grep -qs bad ${DAEMON} ;;
  is-active) echo active ;;
  show) cat /run/dependents ;;
esac`;

interface Container {
  readonly status?: string;
  readonly kind?: string;
  readonly autoRemove?: true;
  readonly network?: string;
  readonly needs?: string;
}

interface State {
  /** Oldest first. */
  readonly containers?: Readonly<Record<string, Container>>;
  readonly files?: Readonly<Record<string, string>>;
  readonly stubs?: Readonly<Record<string, string | null>>;
}

function hostWith(shell: Shell, { containers = { web: {} }, files = {}, stubs = {} }: State) {
  const host = new StubbedHost(shell);
  host.write('/opt/run.sh', `${RESTART_FUNCTION}\nrestart_docker "$@"\n`);
  host.write('/run/names', Object.keys(containers).reverse().join('\n'));
  for (const [
    name,
    { status = 'running', kind = 'app', autoRemove = false, network = 'bridge', needs = '' },
  ] of Object.entries(containers)) {
    host.write(`/run/containers/${name}`, `${status} 0\n`);
    host.write(`/run/fields/${name}`, `${autoRemove}|${kind}|${network}||shop|${name}|${needs}\n`);
  }
  const all = { [DAEMON]: 'old', '/srv/good': 'good', '/srv/bad': 'bad', '/run/dependents': '', ...files };
  for (const [path, content] of Object.entries(all)) host.write(path, content);
  host.stub({ docker: DOCKER, systemctl: SYSTEMCTL, 'systemd-run': 'exit 1', ...stubs });
  /** Returns the actions, the exit code with the reported failures, and Docker's settings. */
  const run = async (...args: string[]): Promise<string> => {
    const inside = args.map((word) => (word.startsWith('/') ? host.path(word) : word));
    const { code, calls, stdout } = await host.run('/opt/run.sh', inside);
    const actions = calls
      .map((call) => call.replace('systemctl restart docker.service', 'docker ENGINE'))
      .flatMap(
        (call) =>
          /^(?:docker|systemctl) ((?:ENGINE|start|stop|kill|restart|pause|unpause).*)/.exec(call)?.[1] ?? [],
      );
    const failures = Object.entries(RESTART_FAILURES).flatMap(([name, line]) =>
      stdout.includes(line) ? name : [],
    );
    return `${actions.join(', ')}; ${[code, ...failures].join(' ')}; ${host.read(DAEMON)}`;
  };
  return { host, run };
}

const RESTART = ['restart', ''];
const GOOD = [...RESTART, '/srv/good', DAEMON];
const OURS = {
  registrar: { kind: 'registrar' },
  web: {},
  agent: { kind: 'agent' },
  resolver: { kind: 'resolver' },
};
const failing = (call: string, stub: string): string => `case $* in ${call}) exit 1 ;; esac\n${stub}`;

describe.each(POSIX_SHELLS)('under %s, a restart of Docker', (shell) => {
  // biome-ignore format: one case per line
  it.each<[string, State, string[], string]>([
    ['changes the settings, and starts what ran', { containers: { web: {}, old: { status: 'exited' }, job: { kind: 'task' } } }, GOOD, 'stop web, ENGINE, start web; 0; good'],
    ['starts our containers around the applications', { containers: OURS }, ['restart', 'agent'], 'kill agent, stop agent registrar, stop web, stop resolver, ENGINE, start resolver, start agent, start web, start registrar; 0; old'],
    ['starts a container after those that it needs', { containers: { web: { needs: 'db%3Aservice_healthy' }, db: { network: 'container%3Aid-vpn' }, vpn: {} } }, RESTART, 'stop web, stop db, stop vpn, ENGINE, start vpn, start db, start web; 0; old'],
    ['ends on containers that need each other', { containers: { a: { needs: 'b' }, b: { needs: 'a' } } }, RESTART, 'stop a, stop b, ENGINE, start b, start a; 0; old'],
    ['pauses a paused container again', { containers: { web: { status: 'paused' } } }, RESTART, 'unpause web, stop web, ENGINE, start web, pause web; 0; old'],
    ['leaves containers running with live-restore', { files: { '/run/live': '' } }, GOOD, 'ENGINE; 0; good'],
    ['starts the units that ended with Docker', { files: { '/run/dependents': 'BoundBy=shop.service docker.socket' } }, RESTART, 'stop web, ENGINE, start shop.service, start web; 0; old'],
    ['refuses to delete a container', { containers: { web: { autoRemove: true } } }, GOOD, '; 1 temporary; old'],
    ['only checks', {}, ['check'], '; 0; old'],
    ['finds such a container in a check', { containers: { web: { autoRemove: true } } }, ['check'], '; 1 temporary; old'],
    ['only writes', {}, ['write', '/srv/good', DAEMON], '; 0; good'],
    ['removes a file', {}, ['write', '', DAEMON], '; 0; undefined'],
    ['writes all files or none', {}, ['write', '/srv/good', DAEMON, '/srv/missing', '/etc/other'], '; 1 unchanged; old'],
    ['goes back from rejected settings', {}, [...RESTART, '/srv/bad', DAEMON], 'stop web, ENGINE, ENGINE, start web; 1 rejected; old'],
    ['names a container that stays down', { containers: { broken: {} } }, RESTART, 'stop broken, ENGINE, start broken, start broken, start broken; 3 stopped; old'],
    ['finishes the restart of an earlier release', { containers: { web: { status: 'exited' }, db: {} }, files: { [RESTART_RECORD]: '2 db running app -\n3 web running app - db\n' } }, ['resume'], 'start web; 0; old'],
    ['has nothing to finish', {}, ['resume'], '; 0; old'],
    ['takes no text for a command', { containers: { web: { network: '*', needs: '$(docker kill web)' } } }, RESTART, 'stop web, ENGINE, start web; 0; old'],
    ['changes nothing if docker ps fails', { stubs: { docker: failing('ps*', DOCKER) } }, GOOD, '; 1 unchanged; old'],
    ['changes nothing if docker inspect fails', { stubs: { docker: failing('*HostConfig*', DOCKER) } }, GOOD, '; 1 unchanged; old'],
    ['stops the containers if docker info fails', { files: { '/run/live': '' }, stubs: { docker: failing('info*', DOCKER) } }, GOOD, 'stop web, ENGINE, start web; 0; good'],
    ['goes on if docker stop fails', { stubs: { docker: failing('stop*', DOCKER) } }, GOOD, 'stop web, ENGINE; 0; good'],
    ['restores the settings if systemctl fails', { stubs: { systemctl: 'exit 1' } }, GOOD, 'stop web, ENGINE, ENGINE; 1 down; old'],
    ['changes nothing if awk fails', { stubs: { awk: 'exit 1' } }, GOOD, '; 1 unchanged; old'],
    ['changes nothing if sort fails', { stubs: { sort: 'exit 1' } }, GOOD, '; 1 unchanged; old'],
    ['changes nothing if sync fails', { stubs: { sync: 'exit 1' } }, GOOD, '; 1 unchanged; old'],
    ['changes nothing if mv fails', { stubs: { mv: 'exit 1' } }, GOOD, '; 1 unchanged; old'],
    ['starts the containers again if cp fails', { stubs: { cp: 'exit 1' } }, GOOD, 'stop web, start web; 1 unchanged; old'],
    ['changes nothing without its lock', { stubs: { flock: 'exit 1' } }, GOOD, '; 1; old'],
  ])('%s', async (_, state, args, expected) => {
    expect(await hostWith(shell, state).run(...args)).toBe(expected);
  });

  it('keeps its record while Docker is down, and a second run starts the containers', async () => {
    const { host, run } = hostWith(shell, { stubs: { systemctl: 'exit 1' } });
    expect(await run(...RESTART)).toBe('stop web, ENGINE; 1 down; old');
    host.stub({ systemctl: SYSTEMCTL });
    expect(await run(...RESTART)).toBe('stop web, ENGINE, start web; 0; old');
    expect(existsSync(host.path(RESTART_HOME))).toBe(false);
  });

  it('keeps the link and the mode of a file, and gives a new file those of its source', async () => {
    const { host, run } = hostWith(shell, {});
    renameSync(host.path(DAEMON), host.path('/srv/linked'));
    symlinkSync(host.path('/srv/linked'), host.path(DAEMON));
    chmodSync(host.path('/srv/linked'), 0o640);
    chmodSync(host.path('/srv/good'), 0o600);
    expect(await run('write', '/srv/good', DAEMON, '/srv/good', '/etc/new/a $b')).toBe('; 0; good');
    expect(lstatSync(host.path(DAEMON)).isSymbolicLink()).toBe(true);
    expect([DAEMON, '/etc/new/a $b'].map((path) => statSync(host.path(path)).mode & 0o777)).toEqual([
      0o640, 0o600,
    ]);
  });
});
