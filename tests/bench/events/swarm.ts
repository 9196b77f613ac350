/** The same service and callers under Docker Swarm: the servers' hosts are its managers, and the client's host is a worker. */
import type { Status } from './measure.js';
import { caller, onAll, ROLE, SERVICE, type Stage } from './stage.js';
import { CALLERS, LOGS } from './traffic.js';

const PORTS = ['2377/tcp', '7946/tcp', '7946/udp', '4789/udp'].map((port) => `--add-port=${port}`).join(' ');

/** The registrar's default for an HTTP check. */
const CHECK = `--health-cmd 'wget -qO /dev/null 127.0.0.1/passwd' --health-interval 5s --health-timeout 5s --health-retries 3`;

/** DNS round robin is what Consul offers too. Swarm's virtual addresses need IPVS, which not every kernel has. */
const CREATE =
  'docker service create -d --no-resolve-image --mode global --network calls --endpoint-mode dnsrr';

export async function startSwarm({ machines, servers, client, webHosts, webServer }: Stage): Promise<void> {
  const [first] = servers;
  await onAll(machines, `mkdir -p ${LOGS}; firewall-cmd -q ${PORTS}; firewall-cmd -q --permanent ${PORTS}`);
  await first.run(`docker swarm init --advertise-addr ${first.address}`);
  for (const machine of machines.slice(1)) {
    const token = await first.run(`docker swarm join-token -q ${machine === client ? 'worker' : 'manager'}`);
    await machine.run(
      `docker swarm join --advertise-addr ${machine.address} --token ${token} ${first.address}`,
    );
  }
  const commands = [
    'docker network create -d overlay calls',
    ...webHosts.map(({ name }) => `docker node update --label-add web=yes ${name}`),
    `${CREATE} --name ${SERVICE} --constraint node.labels.web==yes --container-label ${ROLE}=web ${CHECK} ${webServer}`,
    ...CALLERS.map((library) => `${CREATE} --name ${library} ${caller(library, `${SERVICE}:80`)}`),
  ];
  await onAll([first], commands.join('\n'));
}

/** Names the nodes that are not ready. */
export const swarmStatus =
  ({ servers }: Stage): Status =>
  async () =>
    (await servers[0].run(`docker node ls --format '{{.Hostname}} {{.Status}}'`))
      .split('\n')
      .filter((line) => !line.endsWith(' Ready'));

export async function leaveSwarm({ machines }: Stage): Promise<void> {
  await onAll(
    machines,
    `[ "$(docker info -f '{{.Swarm.LocalNodeState}}')" = inactive ] || docker swarm leave --force`,
  );
}
