/** The registrar's bundle against a real engine and a client agent with ACLs, judged by the server's catalog. */
import { randomUUID } from 'node:crypto';
import { afterAll, beforeAll, beforeEach, describe, expect, it, onTestFinished } from 'vitest';
import { mappedContainers } from '../../../src/main/capabilities/registrar/containers.js';
import { preparePracticeHosts } from '../../../src/main/range/index.js';
import { readRegistrarProgram } from '../../../src/main/store/registrar-program.js';
import { REGISTRAR_IMAGE } from '../../../src/shared/capabilities/registrar/desired/image.js';
import { parseRegistrarStatus } from '../../../src/shared/capabilities/registrar/labels/health.js';
import {
  type RegistrarSettings,
  registrarCommand,
} from '../../../src/shared/capabilities/registrar/labels/settings.js';
import { MANAGEMENT_TOKEN } from '../../../src/shared/desired/index.js';
import type { Topology } from '../../../src/shared/topology/types.js';
import {
  applyTo,
  bareHosts,
  CONSUL,
  onHost,
  RESTART_DOCKER,
  range,
  rangeDocument,
  rootScript,
} from '../support/range.js';
import { ALL, secretsFor } from '../support/secured.js';
import { afterEarlierSteps } from '../support/steps.js';

const FOLDER = '/opt/consul/test-registrar';
const ADDRESS = range.hosts[1]?.address ?? '';
const RULES =
  'service_prefix "" { policy = "write" } service "denied" { policy = "read" } node "node2" { policy = "read" }';

interface Instance {
  readonly Service: {
    ID: string;
    Address: string;
    Port: number;
    Tags: string[];
    Meta: Record<string, string>;
    ModifyIndex: number;
  };
  readonly Checks: readonly { CheckID: string; Status: string }[];
}

describe('the registrar', () => {
  beforeEach(afterEarlierSteps);
  let topology: Topology;
  let management: string;
  let accessor: string;

  const client = (script: string) => rootScript(topology, 'docker02', `set -e\n${script}`);
  const api = (host: string, path: string, options = '') =>
    rootScript(
      topology,
      host,
      `curl -fsS -H 'X-Consul-Token: ${management}' ${options} '127.0.0.1:8500/v1/${path}'`,
    );
  const put = (host: string, path: string, body: object) =>
    api(host, path, `-X PUT -d '${JSON.stringify(body)}'`);
  const instances = async (name: string): Promise<Instance[]> =>
    JSON.parse(await api('docker01', `health/service/${name}`));
  const ids = async (name = 'web') => (await instances(name)).map(({ Service }) => Service.ID).sort();
  const checks = async (name: string) =>
    Object.fromEntries(
      (await instances(name)).flatMap(({ Checks }) => Checks.map(({ CheckID, Status }) => [CheckID, Status])),
    );
  const status = async () => parseRegistrarStatus(await client(`cat ${FOLDER}/status.json`));
  const eventually = <T>(value: () => Promise<T>) =>
    expect.poll(() => value(), { timeout: 90_000, interval: 300 });
  /** BusyBox's httpd; as process 1 it ignores SIGTERM and SIGHUP. */
  const run = (name: string, options: string) =>
    client(`docker run -d --name ${name} ${options} --entrypoint httpd ${CONSUL} -f -p 80 -h /etc`);
  const write = (name: string, text: string) =>
    onHost(topology, 'docker02', (connection) =>
      connection.exec(
        ['sh', '-c', 'mkdir -p "$1" && cat > "$1/new" && mv "$1/new" "$1/$2"', 'sh', FOLDER, name],
        { root: true, stdin: text },
      ),
    );
  /** Waits for a complete pass that begins after now; the hosts share this computer's clock. */
  const pass = async () => {
    const now = Date.now();
    await client('docker kill -s HUP registrar');
    await eventually(async () => (await status())?.syncedAt ?? 0).toBeGreaterThan(now);
  };
  /** Gives the registrar a new token, and returns its accessor. */
  const newToken = async (): Promise<string> => {
    const token = randomUUID();
    const created = await put('docker01', 'acl/token', {
      SecretID: token,
      Policies: [{ Name: 'registrar' }],
    });
    const settings: RegistrarSettings = {
      agent: 'http://127.0.0.1:8500',
      token,
      node: 'node2',
      address: ADDRESS,
      dockerSocket: '/var/run/docker.sock',
      statusFile: `${FOLDER}/status.json`,
    };
    await write('settings.json', JSON.stringify(settings));
    return JSON.parse(created).AccessorID;
  };

  beforeAll(async () => {
    const three = await rangeDocument(ALL);
    topology = {
      ...three,
      hosts: three.hosts.slice(0, 2),
      datacenters: three.datacenters.map(({ name, nodes }) => ({
        name,
        nodes: nodes
          .slice(0, 2)
          .map((node, index) => (index === 0 ? node : { ...node, role: 'client' as const })),
      })),
    };
    await bareHosts(topology);
    await preparePracticeHosts({ ...topology, registerContainers: {} });
    const secrets = await secretsFor(topology);
    expect((await applyTo(topology, { secrets })).summary.failed).toEqual([]);
    management = secrets.token(MANAGEMENT_TOKEN) ?? '';
    await put('docker01', 'acl/policy', { Name: 'registrar', Rules: RULES });
    accessor = await newToken();
    await write('registrar.cjs', readRegistrarProgram());
    await client(`docker run -d --name registrar --restart always --network host --read-only --cap-drop ALL \\
      -v /var/run/docker.sock:/var/run/docker.sock -v ${FOLDER}:${FOLDER} \\
      ${REGISTRAR_IMAGE} ${registrarCommand(`${FOLDER}/registrar.cjs`, `${FOLDER}/settings.json`).join(' ')}`);
  }, 600_000);
  afterAll(() => bareHosts(topology));

  it('registers a container with tags, metadata and a check that Consul can run', async () => {
    await run(
      'steady',
      `--restart always -p 8080:80 -e SERVICE_NAME=web -e SERVICE_PASSWORD=hidden -l SERVICE_ZONE=east \\
      -e SERVICE_CHECK_HTTP=/passwd -e SERVICE_CHECK_INTERVAL=1s -l traefik.http.services.web.loadbalancer.server.port=80`,
    );
    await eventually(() => checks('web')).toMatchObject({ 'service:node2:steady:80': 'passing' });
    const found = await instances('web');
    expect(found).toMatchObject([
      {
        Service: {
          Address: ADDRESS,
          Port: 8080,
          Tags: ['traefik.http.services.web.loadbalancer.server.port=8080'],
          Meta: { zone: 'east' },
        },
      },
    ]);
    expect(JSON.stringify(found)).not.toContain('hidden');
  });

  it('registers values at Consul’s limits, every kind of check, and other kinds of network', async () => {
    const labels = Array.from({ length: 70 }, (_, n) => `-l SERVICE_K${n}=${'x'.repeat(512)}`).join(' ');
    await run(
      'kinds',
      `-p 1 -p 2 -p 3/udp -p 4 -p 5 ${labels} ${[1, 2, 3, 4].map((port) => `-l SERVICE_${port}_NAME=kinds`).join(' ')} \\
      -e SERVICE_1_CHECK_HTTPS=/ -e SERVICE_2_CHECK_GRPC=1 -e SERVICE_CHECK_GRPC_USE_TLS=1 -e SERVICE_CHECK_TLS_SKIP_VERIFY=1 \\
      -e SERVICE_3_CHECK_TTL=1m -e SERVICE_4_CHECK_TCP=1 -e SERVICE_CHECK_DEREGISTER_AFTER=10m -l SERVICE_4_ID=a+b=c@d`,
    );
    await client(`docker run -d --name shared --network container:kinds -l SERVICE_5_NAME=kinds --entrypoint sleep ${CONSUL} 999
      docker run -d --name hosted --network host -l SERVICE_9100_NAME=kinds --entrypoint sleep ${CONSUL} 999`);
    await eventually(() => ids('kinds')).toEqual([
      'a+b=c@d',
      'node2:hosted:9100',
      'node2:kinds:1',
      'node2:kinds:2',
      'node2:kinds:3:udp',
      'node2:shared:5',
    ]);
    await client(`docker network create -o com.docker.network.bridge.name=shop shop
      gateway=$(docker network inspect -f '{{(index .IPAM.Config 0).Gateway}}' shop)
      docker run -d --name bridged -p "$gateway::80" -l SERVICE_NAME=kinds --entrypoint sleep ${CONSUL} 999
      docker restart -t 0 kinds`);
    await pass();
    // Neither the port on a bridge nor the container that lost its network.
    await eventually(async () =>
      (await ids('kinds')).filter((id) => /bridged|shared|kinds:1/.test(id)),
    ).toEqual(['node2:kinds:1']);
    await client('docker rm -f shared hosted kinds bridged; docker network rm shop');
    await eventually(() => ids('kinds')).toEqual([]);
  });

  it('mirrors the HEALTHCHECK', async () => {
    await run(
      'checked',
      `-p 80 -l SERVICE_NAME=checked --health-cmd 'test -e /tmp/up' --health-interval 1s --health-retries 1`,
    );
    const mirrored = async () => (await checks('checked'))['docker-health:node2:checked:80'];
    await eventually(mirrored).toBe('critical');
    await client('docker exec checked touch /tmp/up');
    await eventually(mirrored).toBe('passing');
    await client('docker exec checked rm /tmp/up');
    await eventually(mirrored).toBe('critical');
    await client('docker rm -f checked');
  });

  it('deregisters on the stop signal while the container still runs, but not on SIGHUP', async () => {
    await run('draining', '-p 80 -l SERVICE_NAME=web --stop-signal SIGWINCH --stop-timeout 600');
    await eventually(ids).toEqual(['node2:draining:80', 'node2:steady:80']);
    await client('docker kill -s HUP draining');
    await pass();
    expect(await ids()).toContain('node2:draining:80');
    await client('docker kill -s WINCH draining');
    await eventually(ids).toEqual(['node2:steady:80']);
    await client('docker restart registrar');
    await eventually(async () => Object.values((await status())?.containers ?? {})).toEqual([
      [{ code: 'stopping' }],
    ]);
    expect([await ids(), await client(`docker inspect -f '{{.State.Running}}' draining`)]).toEqual([
      ['node2:steady:80'],
      'true',
    ]);
    await client('docker rm -f draining');
  });

  it('reports a rejected registration and an ID in use, and leaves the other service alone', async () => {
    await put('docker02', 'agent/service/register', { ID: 'manual', Name: 'manual', Port: 1 });
    const denied = await run('denied', '-p 80 -l SERVICE_NAME=denied');
    const taken = await run('taken', '-p 80 -l SERVICE_NAME=web -l SERVICE_ID=manual');
    await eventually(async () => (await status())?.containers).toEqual({
      [denied]: [
        { code: 'refused', id: 'node2:denied:80', detail: expect.stringContaining('Permission denied') },
      ],
      [taken]: [{ code: 'id-taken', id: 'manual' }],
    });
    await client('docker rm -f denied taken');
    await pass();
    expect(await instances('manual')).toMatchObject([{ Service: { Port: 1 } }]);
  });

  it('continues with a new token after the old one is deleted, and deregisters containers that died meanwhile', async () => {
    await run('orphan', '-p 80 -l SERVICE_NAME=web');
    await eventually(ids).toEqual(['node2:orphan:80', 'node2:steady:80']);
    await api('docker01', `acl/token/${accessor}`, '-X DELETE');
    await eventually(async () => (await status())?.failure?.code).toBe('token-refused');
    await client('docker rm -f orphan');
    await newToken();
    await eventually(ids).toEqual(['node2:steady:80']);
    // The agent can report a change of the check only with the new token.
    await client('docker exec steady mv /etc/passwd /etc/away');
    await eventually(() => checks('web')).toMatchObject({ 'service:node2:steady:80': 'critical' });
  });

  it('registers again after the agent lost its services, and cleans the catalog of those that died', async () => {
    await run('lost', '-p 80 -l SERVICE_NAME=web');
    await eventually(ids).toEqual(['node2:lost:80', 'node2:steady:80']);
    await client(`docker kill consul02; docker rm -f lost
      data=$(docker inspect -f '{{range .Mounts}}{{if eq .Destination "/consul/data"}}{{.Source}}{{end}}{{end}}' consul02)
      rm -r "\${data:?}/services" "\${data:?}/checks"; docker start consul02`);
    await eventually(async () => Object.keys(JSON.parse(await api('docker02', 'agent/services')))).toEqual([
      'node2:steady:80',
    ]);
    await eventually(ids).toEqual(['node2:steady:80']);
  });

  it('catches up after a restart of the engine', async () => {
    await run('fleeting', '-p 80 -l SERVICE_NAME=web');
    await eventually(ids).toEqual(['node2:fleeting:80', 'node2:steady:80']);
    await client(RESTART_DOCKER);
    await eventually(ids).toEqual(['node2:steady:80']);
  });

  it('registers the task of a Swarm service, and not that of a job', async () => {
    onTestFinished(
      async () =>
        void (await client('docker swarm leave --force; docker network rm docker_gwbridge || true')),
    );
    await client(`docker swarm init --advertise-addr ${ADDRESS}
      for mode in replicated-job global-job replicated; do
        docker service create -d --no-resolve-image --name $mode --mode $mode --container-label SERVICE_NAME=task \\
          --publish mode=host,target=80 --stop-grace-period 1s --entrypoint sleep ${CONSUL} 999
      done`);
    await eventually(async () =>
      (await client('docker ps -qf label=SERVICE_NAME=task')).split('\n'),
    ).toHaveLength(3);
    await pass();
    await eventually(() => ids('task')).toEqual([expect.stringMatching(/^node2:replicated\.1\./)]);
    const listed = await onHost(topology, 'docker02', (connection) =>
      mappedContainers(topology, 'node2', connection),
    );
    const jobs = listed.filter(({ name }) => name.includes('-job.'));
    expect(jobs.map(({ reasons }) => reasons)).toEqual([[{ code: 'swarm-job' }], [{ code: 'swarm-job' }]]);
  });
});
