/** The secured cluster of the tests of `redeploy`: one server, two clients, and a command `ship` that replaces a container. */
import { spawn } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import type { ClusterSecrets } from '../../../src/main/engine/index.js';
import { preparePracticeHosts } from '../../../src/main/range/index.js';
import { memoryStore } from '../../../src/main/store/secrets/memory.js';
import { Vault } from '../../../src/main/store/secrets/vault.js';
import { MANAGEMENT_TOKEN } from '../../../src/shared/desired/index.js';
import type { Topology } from '../../../src/shared/topology/types.js';
import { Computer } from './computer.js';
import {
  applyTo,
  bareHosts,
  CONSUL,
  onHost,
  range,
  rangeDocument,
  rootScript,
  SHORT_TIMERS,
} from './range.js';
import { secretsIn } from './secrets.js';
import { ALL } from './secured.js';

export const HOSTS = ['docker01', 'docker02', 'docker03'];
export const REDEPLOY = '/opt/consul/redeploy';

/**
 * Arguments: the container, its port, its version, and further options of `docker run`. It needs a second to start, and closes its port as
 * soon as it is stopped. The version `broken` has no page, `deaf` listens nowhere, `crash` exits,
 * `redirects` sends every request to docker01, and `ends-N` exits with N on SIGTERM.
 */
const SHIP = `#!/bin/sh
name=$1 port=$2 version=$3; shift 3
case $version in
  broken) start='mkdir /www' ;;
  deaf) start='exec sleep 9999' ;;
  crash) start='exit 3' ;;
  redirects) start="mkdir -p /www/cgi-bin; cd /www/cgi-bin; printf '%s\\\\n' '#!/bin/sh' 'echo Status: 302 Found' 'echo Location: http://${range.hosts[0]?.address}:8087/?secret' echo >index.cgi; chmod +x index.cgi" ;;
  ends-*) start="mkdir /www; echo $version >/www/index.html; httpd -p 80 -h /www; trap 'exit \${version#ends-}' TERM; sleep 9999 & wait" ;;
  *) start="mkdir /www; echo $version >/www/index.html" ;;
esac
docker rm -f "$name" >/dev/null 2>&1
docker run -d --name "$name" -p "$port:80" -l "SERVICE_NAME=\${name%-*}" -l "version=$version" \${CHECK--l SERVICE_CHECK_HTTP=/} "$@" \\
  --entrypoint sh ${CONSUL} -c "sleep 1; $start; exec httpd -f -p 80 -h /www" >/dev/null
`;

export const store = memoryStore();
export const computer = new Computer();
export let topology: Topology;
export let secrets: ClusterSecrets;

export const on = (host: string, script: string) => rootScript(topology, host, script);
export const eventually = <T>(value: () => Promise<T>) =>
  expect.poll(value, { timeout: 90_000, interval: 300 });

/** Runs a command as a user who is in the group `docker`, without sudo. */
const asUser = (host: string, command: string) =>
  onHost(topology, host, async (connection) => {
    const { code, stdout, stderr } = await connection.exec(['su', 'deploy', '-c', `${command} 2>&1`], {
      root: true,
      timeoutMs: 240_000,
    });
    return { code, text: stdout + stderr };
  });
export const redeploy = (host: string, args: string) => asUser(host, `${REDEPLOY} --wait 1 ${args}`);
export const versions = () =>
  Promise.all(HOSTS.map((host) => on(host, `docker inspect -f '{{.Config.Labels.version}}' web`)));
export const consul = (host: string, path: string, options = '') =>
  on(
    host,
    `curl -fsS ${options} -H 'X-Consul-Token: ${secrets.value(MANAGEMENT_TOKEN)}' '127.0.0.1:8500/v1/${path}'`,
  );

/** Returns the IDs of a service's entries in the catalog. */
export async function listed(query: string): Promise<string[]> {
  const entries: { Service: { ID: string } }[] = JSON.parse(
    await consul('docker01', `health/service/${query}`),
  );
  return entries.map(({ Service }) => Service.ID).sort();
}

const ALL_THREE = ['node1:web:80', 'node2:web:80', 'node3:web:80'];

export async function settled(): Promise<void> {
  await eventually(() => listed('web')).toEqual(ALL_THREE);
  await eventually(() => listed('web?passing')).toEqual(ALL_THREE);
}

/** Starts a redeploy on docker03 that outlives its SSH session, and waits until it has printed a text. Returns its process ID. */
export async function started(args: string, text: string): Promise<string> {
  const id = await on('docker03', `setsid ${REDEPLOY} ${args} </dev/null >/tmp/redeploy.log 2>&1 & echo $!`);
  await eventually(printed).toContain(text);
  return id;
}
export const printed = () => on('docker03', 'cat /tmp/redeploy.log');

/** Returns the command with which a blocked run advises to end the turn. */
export const adviceIn = (text: string): string => /run "(kill [^"]+)"/.exec(text)?.[1] ?? 'false';

export async function setUp(): Promise<void> {
  const three = await rangeDocument({ ...ALL, ...SHORT_TIMERS, registerContainers: {} });
  topology = {
    ...three,
    datacenters: three.datacenters.map(({ name, nodes }) => ({
      name,
      nodes: nodes.map((node, index) => (index === 0 ? node : { ...node, role: 'client' as const })),
    })),
  };
  await bareHosts(topology);
  await preparePracticeHosts(topology);
  secrets = await secretsIn(topology, store);
  expect((await applyTo(topology, { secrets })).summary.failed).toEqual([]);
  computer.write(topology);
  const vault = await Vault.open(
    join(computer.home, 'vault.json'),
    readFileSync(computer.passphrase, 'utf8'),
  );
  await vault.write(Object.fromEntries(store.kept));
  await Promise.all(
    HOSTS.map(async (host) => {
      await onHost(topology, host, (connection) => connection.writeFile('/usr/local/bin/ship', SHIP, 0o755));
      await on(host, 'id deploy 2>/dev/null || useradd -G docker deploy');
    }),
  );
}

export async function tearDown(): Promise<void> {
  await Promise.all(
    HOSTS.map((host) =>
      on(host, 'rm -f /usr/local/bin/ship /usr/local/bin/sudo-under-test; userdel -f deploy; true'),
    ),
  );
  await bareHosts(topology);
}

/**
 * Runs a script on docker03 through OpenSSH, and kills the client when a condition holds. Returns once sshd has ended the session.
 * @param terminal the option that says whether the session has a terminal
 */
export async function dropSession(
  terminal: string,
  script: string,
  when: () => Promise<unknown>,
): Promise<void> {
  const { sshPort, hostKey } = range.hosts[2] ?? {};
  const known = join(computer.home, 'openssh_known_hosts');
  writeFileSync(known, `[127.0.0.1]:${sshPort} ${hostKey}\n`);
  const options = [
    terminal,
    '-i',
    range.identity,
    '-p',
    String(sshPort),
    '-o',
    `UserKnownHostsFile=${known}`,
  ];
  await onHost(topology, 'docker03', (connection) =>
    // The script outlives SIGHUP to record the exit code, and its children get the signal's default action.
    connection.writeFile('/tmp/job', `trap : HUP\n${script}\necho $? >/tmp/job.code\n`, 0o644),
  );
  // The login shell stays, as after "cd web &&". Its end is what sends SIGHUP to the other processes of a terminal.
  const command = 'rm -f /tmp/job.code; echo $PPID >/tmp/job.sshd; sh /tmp/job; true';
  const client = spawn('ssh', [...options, 'root@127.0.0.1', command], {
    stdio: ['pipe', 'ignore', 'ignore'],
  });
  try {
    await when();
  } finally {
    client.kill('SIGKILL');
  }
  await eventually(() => on('docker03', 'test -e /proc/$(cat /tmp/job.sshd) || echo gone')).toBe('gone');
}

/** Returns the `sudo` of docker03, or a copy there of the file in RAFTYARD_TEST_SUDO, such as a build of sudo-rs. */
export async function sudoUnderTest(): Promise<string> {
  const file = process.env.RAFTYARD_TEST_SUDO;
  if (file === undefined) return 'sudo';
  const copy = '/usr/local/bin/sudo-under-test';
  await onHost(topology, 'docker03', (connection) => connection.writeFile(copy, readFileSync(file), 0o755));
  await on('docker03', `chmod u+s ${copy}`);
  return copy;
}

/** Returns the exit code of the script of {@link dropSession}; empty while it runs. */
export const jobCode = () => on('docker03', 'cat /tmp/job.code 2>/dev/null; true');
