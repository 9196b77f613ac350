/** The READMEs' manual steps never start an agent without the key that its document requires. */
import { chmodSync, existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { RESTART_HOME } from '../../../src/shared/desired/engine-restart.js';
import { type ExportedFile, type ExportFormat, exportTopology } from '../../../src/shared/export/index.js';
import { fromTemplate, NOT_SECURED, readTopology } from '../../../src/shared/topology/index.js';
import { modernTopology } from '../desired/arbitrary.js';
import { FakeDocker, type Run, readRun } from '../desired/fake-docker.js';
import { at, readYaml } from './parse.js';

const KEY = 'pUqJrVyVRj5jsiYEkM/tFQYfWyJIv4s3XkvDwy7Cu5s=';

let docker: FakeDocker;

/** A stand-in for a program. */
function program(name: string, text: string): void {
  const path = join(docker.directory, 'bin', name);
  writeFileSync(path, `#!/bin/sh\n${text}\n`);
  chmodSync(path, 0o755);
}

beforeEach(() => {
  docker = new FakeDocker();
  program('consul', 'echo "consul $1"');
});
afterEach(() => {
  docker.remove();
});

const workdir = (): string => join(docker.directory, 'opt', 'consul');
const secured = () => modernTopology({ workdir: workdir(), secure: { ...NOT_SECURED, gossip: true } });

/** The first commands of a README. */
const commandsOf = (readme: string): string => /^```sh\n([\s\S]*?)^```$/m.exec(readme)?.[1] ?? '';

/** The files of a host, in the folder in which its README is followed. */
function carry(files: readonly ExportedFile[]): void {
  for (const { path, content } of files.filter((file) => file.path.startsWith('docker01/'))) {
    const target = join(docker.directory, path.slice('docker01/'.length));
    mkdirSync(dirname(target), { recursive: true });
    writeFileSync(target, content);
  }
}

describe.each(['compose', 'config'] as const)('the commands for %s', (format: ExportFormat) => {
  it('start an agent only with a key', () => {
    const files = exportTopology(secured(), format);
    carry(files);
    // The data directory is the container's.
    const commands = commandsOf(at(files, 'docker01/README.md')).replaceAll(' /consul/data', '');
    const secret = join(workdir(), '.secret', 'agent', 'secret.json');
    const key = join(docker.directory, 'gossip.key');
    const started = (): boolean => {
      const { stdout, calls } = docker.run(commands);
      return stdout.includes('consul agent') || calls.some(([verb]) => verb === 'compose');
    };
    expect(started()).toBe(false);
    for (const text of ['', '\n', KEY.slice(1)]) {
      writeFileSync(key, text);
      expect(started(), JSON.stringify(text)).toBe(false);
      expect(existsSync(secret)).toBe(false);
    }
    writeFileSync(key, `${KEY}\n`);
    expect(started()).toBe(true);
    expect(JSON.parse(readFileSync(secret, 'utf8'))).toMatchObject({ encrypt: KEY });
  });
});

describe.each(['scripts', 'compose', 'config'] as const)('an agent from the %s export', (format) => {
  const directory = (): string => join(workdir(), '.secret', 'agent');
  const entrypoint = (): string =>
    join(directory(), format === 'config' ? 'entrypoint.sh' : 'docker-entrypoint.sh');

  /** Follows the README. */
  function install(topology = secured()): Run {
    const files = exportTopology(topology, format);
    carry(files);
    writeFileSync(join(docker.directory, 'gossip.key'), KEY, { mode: 0o600 });
    const commands = commandsOf(at(files, 'docker01/README.md')).replaceAll(' /consul/data', '');
    const text = format === 'scripts' ? at(files, 'docker01/consul-start.sh') : commands;
    const run = docker.run(text, [], {
      CONSUL_GOSSIP_KEY: KEY,
      FAKE_ENTRYPOINT: `printf\\n[%s]\\nit's "$1"\\n\\n`,
    });
    expect(run).toMatchObject({ code: 0, stderr: '' });
    return run;
  }

  it('does not start again once its secret file is empty, cut short or gone', () => {
    const { calls } = install();
    if (format === 'scripts')
      expect(readRun(calls.find(([, option]) => option === '-d') ?? []).options.get('--entrypoint')).toEqual([
        entrypoint(),
      ]);
    const restart = () => docker.run(`${entrypoint()} echo 'a b'`);
    expect(restart().stdout).toBe(format === 'config' ? 'a b\n' : `[it's "$1"][echo][a b]`);
    const secret = join(directory(), 'secret.json');
    const whole = readFileSync(secret, 'utf8');
    for (const text of ['', whole.slice(0, -3), undefined]) {
      rmSync(secret);
      if (text !== undefined) writeFileSync(secret, text);
      expect(restart()).toMatchObject({
        code: 1,
        stdout: '',
        stderr: expect.stringContaining('secret.json is missing or incomplete'),
      });
    }
  });

  it('has its secret file on the disk before it starts', () => {
    program('dd', 'echo "$2 $3" >> flushed');
    install();
    expect(readFileSync(join(docker.directory, 'flushed'), 'utf8')).toContain(
      `of=${directory()}/secret.json conv=notrunc,fsync`,
    );
  });

  it('keeps its token when the commands are repeated', () => {
    // With several datacenters, the README has these commands instead of the set-up script.
    const datacenters = secured().datacenters.flatMap(({ nodes }) =>
      nodes.map((node) => ({ name: node.name, nodes: [node] })),
    );
    const topology = { ...secured(), datacenters, secure: { ...NOT_SECURED, gossip: true, acl: true } };
    install(topology);
    const secret = join(directory(), 'secret.json');
    const withToken = readFileSync(secret, 'utf8').replace('"acl": {', '$&\n"tokens": { "agent": "a" },');
    rmSync(secret);
    writeFileSync(secret, withToken);
    install(topology);
    expect(readFileSync(secret, 'utf8')).toContain('"agent": "a"');
  });
});

it('the start script warns if the image cannot run the entrypoint, and starts the agent without it', () => {
  program('docker', 'case "$*" in *--check-secrets) exit 126 ;; run*) echo "$*" ;; esac');
  const script = at(
    exportTopology({ ...secured(), data: 'anonymous' }, 'scripts'),
    'docker01/consul-start.sh',
  );
  const { code, stdout, stderr } = docker.run(script, [], { CONSUL_GOSSIP_KEY: KEY });
  expect([code, stdout.includes('run -d'), stdout.includes('--entrypoint')]).toEqual([0, true, false]);
  expect(stderr).toContain('is not checked when Docker restarts the agent');
});

it.each(['scripts', 'compose', 'config'] as const)(
  'the %s export starts no server that would ignore its write-ahead log',
  (format) => {
    const data = join(docker.directory, 'data');
    const topology = modernTopology({ workdir: workdir(), image: 'hashicorp/consul:1.16.3' });
    program(
      'docker',
      `case "$*" in *Mountpoint*) echo ${data} ;; volume*) echo ${topology.id} ;; run* | compose*) echo "started" ;; esac`,
    );
    const run = (change = {}): Run => {
      const files = exportTopology({ ...topology, ...change }, format);
      carry(files);
      const commands = commandsOf(at(files, 'docker01/README.md')).replaceAll('/consul/data', data);
      return docker.run(format === 'scripts' ? at(files, 'docker01/consul-start.sh') : commands);
    };
    const started = { code: 0, stdout: expect.stringMatching(/started|consul agent/) };
    expect(run()).toMatchObject(started);
    mkdirSync(join(data, 'raft', 'wal'), { recursive: true });
    writeFileSync(join(data, 'raft', 'wal', 'wal-meta.db'), '');
    expect(run()).toMatchObject({ code: 1, stdout: '', stderr: expect.stringContaining('raft_logstore') });
    expect(run({ image: 'hashicorp/consul:1.20.1' })).toMatchObject(started);
    writeFileSync(join(data, 'raft', 'raft.db'), '');
    expect(run()).toMatchObject(started);
  },
);

describe('consul-dns.sh', () => {
  it('leaves the engine’s file intact when the disk is full', () => {
    const { topology } = readTopology(
      fromTemplate('three', { name: 'a', addresses: [1, 2, 3, 4, 5].map((last) => `192.0.2.${last}`) }),
    );
    if (topology === undefined) throw new Error('the template is not valid');
    const dns = { containers: true, hosts: false, upstream: [], search: ['service.consul'] };
    const daemon = join(docker.directory, 'daemon.json');
    const script = at(
      exportTopology({ ...topology, dns, workdir: workdir() }, 'scripts'),
      'docker01/consul-dns.sh',
    );
    const run = () =>
      docker.run(
        script
          .replace('/etc/docker/daemon.json', daemon)
          .replaceAll(RESTART_HOME, join(docker.directory, 'restart')),
      );
    program('docker', 'exit 0');
    program('systemd-run', 'exit 1');
    program('id', 'echo 0');
    program('systemctl', 'exit 0');
    program('ip', 'echo "3: docker0 inet 172.17.0.1/16 scope global"');
    const before = '{ "log-driver": "journald" }\n';
    writeFileSync(daemon, before);
    // The disk is full for the first write.
    program(
      'cat',
      `if [ /dev/stdout -ef ${daemon}.new ]; then rm "$0"; exec >/dev/full; fi; exec /bin/cat "$@"`,
    );
    const full = run();
    expect(full.code).toBe(1);
    expect(full.stderr).toContain('nothing was changed');
    expect(readFileSync(daemon, 'utf8')).toBe(before);
    const { code, stderr } = run();
    expect({ code, stderr }).toEqual({ code: 0, stderr: '' });
    expect(JSON.parse(readFileSync(daemon, 'utf8'))).toMatchObject({
      'log-driver': 'journald',
      dns: expect.arrayContaining(['172.17.0.1']),
    });
  });
});

describe('the playbook', () => {
  it('treats an empty or truncated file as a missing key', () => {
    const files = exportTopology(secured(), 'ansible');
    const test = /raftyard_secret_test: !unsafe (".*")$/m.exec(at(files, 'inventory.yaml'))?.[1] ?? '""';
    const file = join(workdir(), '.secret', 'agent', 'secret.json');
    mkdirSync(dirname(file), { recursive: true });
    const whole = `{\n  "encrypt": "${KEY}",\n  "encrypt_verify_outgoing": true\n}\n`;
    const found = ['', whole.slice(0, -3), whole.replace(KEY, ''), whole].map((text) => {
      writeFileSync(file, text);
      return docker.run(JSON.parse(test) as string).code === 0;
    });
    expect(found).toEqual([false, false, false, true]);
    expect(at(files, 'playbook.yaml')).toContain('raftyard_secret_found.rc != 0');
  });

  it('flushes the secrets before it starts an agent', () => {
    const files = exportTopology(secured(), 'ansible');
    expect(at(files, 'inventory.yaml')).toMatch(/raftyard_secret_flush: .*\.secret\/agent.*fsync/);
    expect(at(files, 'playbook.yaml')).toMatch(/raftyard_secret_flush.*Start stopped containers/s);
    expect(at(files, 'files/docker01/consul-start.sh')).toContain('--entrypoint "$entrypoint"');
  });

  it('never puts the registry password on a command line', () => {
    const plays = readYaml(at(exportTopology(secured(), 'ansible'), 'playbook.yaml')) as {
      tasks: Record<string, unknown>[];
    }[];
    const tasks = plays.flatMap((play) => play.tasks);
    const pull = tasks.find(({ name }) => name === 'Pull the image if it is missing');
    const { argv, stdin } = (pull?.['ansible.builtin.command'] ?? {}) as { argv: string[]; stdin: string };
    expect(stdin).toContain('CONSUL_REGISTRY_PASSWORD');
    expect(pull?.['no_log']).toContain('CONSUL_REGISTRY_PASSWORD');
    // Ansible writes `environment` into the command line of the shell that it starts.
    for (const task of tasks) expect(JSON.stringify(task['environment'] ?? {})).not.toContain('PASSWORD');
    const script = join(docker.directory, 'script.sh');
    writeFileSync(script, `printf '%s %s' "$1" "$CONSUL_REGISTRY_PASSWORD"`);
    const command = argv.map((word) => `'${word.replace('{{ raftyard_script }}', script)}'`).join(' ');
    expect(docker.run(`echo 'p w\\' | ${command}`).stdout).toBe('--pull p w\\');
  });
});
