/** A secured cluster of one server and one client whose containers register themselves, for the bench and the run of faults. */
import { randomUUID } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { Stop } from '../../../scripts/lib/run.mjs';
import { raftyard } from './methods.mjs';

/** Shell expressions for the IDs of a host's own containers. */
export const REGISTRAR = '$(docker ps -aq --filter label=raftyard.registrar)';
export const AGENT = '$(docker ps -aq --filter label=raftyard.cluster)';

/** The registrar's folder on a host. */
export const REGISTRAR_FOLDER = '/opt/consul/.raftyard/registrar';

/** systemd refuses a fourth start of Docker within a minute. */
export const RESTART_ENGINE = 'systemctl reset-failed docker.service docker.socket; systemctl restart docker';

/** Returns the end of a `docker run` command for a web server. As process 1, BusyBox's httpd ignores SIGTERM. */
export const webServer = (hosts) => `--entrypoint httpd ${hosts.range.images[0]} -f -p 80`;

/** Polls until the result is truthy, and returns it. */
export async function waitFor(what, ms, question, pauseMs = 100) {
  const deadline = Date.now() + ms;
  for (;;) {
    const answer = await question();
    if (answer) return answer;
    if (Date.now() > deadline) throw new Stop(`Not within ${ms / 1000} s: ${what}.`);
    await sleep(pauseMs);
  }
}

/** Empties the first two hosts and applies the cluster with the command line. */
export async function applyRegisteringCluster(hosts, rangeTopology) {
  const { folder, range } = hosts;
  const document = join(folder, 'registering.raftyard');
  const passphrase = join(folder, 'passphrase');
  const text = rangeTopology(range.name, { firewall: 'leave', servers: 1, clients: 1 });
  writeFileSync(
    document,
    `${text}secure: { gossip: true, tls: true, acl: true }\nregisterContainers: { variables: false }\n`,
  );
  writeFileSync(passphrase, randomUUID(), { mode: 0o600 });
  await hosts.bare();
  // Stopping firewalld removed the engine's rules for published ports. It must also stay off after a reboot, since no port is open.
  await Promise.all(
    hosts.list.map((host) => hosts.ssh(host, `systemctl disable -q firewalld; ${RESTART_ENGINE}`)),
  );
  const vault = ['--vault', join(folder, 'vault.json'), '--vault-passphrase-file', passphrase];
  await raftyard(['apply', document, '--yes', ...vault]);
}
