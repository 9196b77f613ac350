/** Containers register themselves on a secured cluster, judged by DNS. */

import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { readStatus } from '../../../src/main/capabilities/registrar/health.js';
import { listContainers } from '../../../src/main/capabilities/registrar/list.js';
import { askDns } from '../../../src/main/consul/dns.js';
import type { ClusterSecrets } from '../../../src/main/engine/index.js';
import { findDrift } from '../../../src/main/features/drift/operations.js';
import { ClusterOperations } from '../../../src/main/operations/cluster.js';
import * as snapshots from '../../../src/main/operations/snapshot/operations.js';
import { preparePracticeHosts } from '../../../src/main/range/index.js';
import { memoryStore } from '../../../src/main/store/secrets/memory.js';
import { Vault } from '../../../src/main/store/secrets/vault.js';
import { registrarToken } from '../../../src/shared/capabilities/registrar/desired/acl.js';
import {
  FORMER_REGISTRAR_IMAGE,
  REGISTRAR_IMAGE,
} from '../../../src/shared/capabilities/registrar/desired/image.js';
import { registrarName } from '../../../src/shared/capabilities/registrar/desired/paths.js';
import { stateText } from '../../../src/shared/capabilities/registrar/live/state-text.js';
import { workloadsIn } from '../../../src/shared/capabilities/registrar/live/workloads.js';
import { MANAGEMENT_TOKEN } from '../../../src/shared/desired/index.js';
import { responseHint } from '../../../src/shared/live/check-response.js';
import type { Plan } from '../../../src/shared/plan/types.js';
import { english, renderMessages } from '../../../src/shared/text/index.js';
import type { Topology } from '../../../src/shared/topology/types.js';
import { temporaryFolder } from '../../support/temporary.js';
import { remoteEngines } from '../support/compose.js';
import { Computer } from '../support/computer.js';
import {
  applyTo,
  bareHosts,
  CONSUL,
  destroyAll,
  onHost,
  range,
  rangeDocument,
  reboot,
  rootScript,
  SHORT_TIMERS,
  statusOf,
  until,
} from '../support/range.js';
import { REDIRECTS, RUN_ELSEWHERE, runServer, serverOf } from '../support/redirecting.js';
import { secretsIn } from '../support/secrets.js';
import { ALL, changesLeft, kinds } from '../support/secured.js';
import { afterEarlierTests } from '../support/steps.js';
import { RESTART_DOCKER } from '../support/wipe.js';

const folder = temporaryFolder('raftyard-registrar-');
const store = memoryStore();
const engines = remoteEngines();
const { signal } = new AbortController();
const cluster = new ClusterOperations({
  prompts: { hostKey: async () => false, consent: async () => 'given', secret: async () => null },
  secrets: { keyring: store, vault: '', passphrase: async () => null },
});

/** BusyBox's web server; `init` makes it stop on SIGTERM. */
const COMPOSE = `version: "2.4"
services:
  web:
    image: ${CONSUL}
    entrypoint: [httpd, -f, -p, "80", -h, /etc]
    init: true
    network_mode: bridge
    ports: ["80"]
    labels:
      SERVICE_NAME: web
`;

let three: Topology;
let topology: Topology;
let secrets: ClusterSecrets;

const addressOf = (host: string): string => range.hosts.find(({ name }) => name === host)?.address ?? '';
const on = (host: string, script: string): Promise<string> => rootScript(three, host, script);

/** One server and one client, on these hosts. */
function placed(server: string, client?: string): Topology['datacenters'] {
  const node = (host: string, role: 'server' | 'client') => ({
    ...{ name: `node${host.at(-1)}`, host, role, bootstrap: role === 'server' },
    ...{ container: `consul0${host.at(-1)}`, agentOptions: [] },
  });
  return [
    {
      name: 'dc1',
      nodes: [node(server, 'server'), ...(client === undefined ? [] : [node(client, 'client')])],
    },
  ];
}

async function apply(asked?: 'reset-acl') {
  await preparePracticeHosts(topology);
  secrets = await secretsIn(topology, store);
  const { plan, summary } = await applyTo(topology, { secrets, ...(asked && { asked }) });
  expect(summary.failed).toEqual([]);
  return plan;
}

/** Returns the instances that the DNS of a host's agent has for a service, as `address:port`. */
async function resolved(service: string, host = 'docker01'): Promise<string[]> {
  const { status, answers, additional } = await onHost(three, host, (connection) =>
    askDns(connection, { address: '127.0.0.1', port: 8600 }, `${service}.service.consul`, 'SRV'),
  );
  expect(['NOERROR', 'NXDOMAIN']).toContain(status);
  return answers
    .map(({ data }) => {
      const [, , port, target] = data.split(' ');
      return `${additional.find(({ name, type }) => type === 'A' && `${name}.` === target)?.data}:${port}`;
    })
    .sort();
}

/** Returns where the running web containers of these hosts are published. */
async function published(...hosts: string[]): Promise<string[]> {
  const ports =
    'for id in $(docker ps -q -f label=SERVICE_NAME=web); do docker port $id 80 | head -n 1; done';
  const found = hosts.map(async (host) =>
    (await on(host, ports)).split('\n').map((line) => line.replace('0.0.0.0', addressOf(host))),
  );
  return (await Promise.all(found)).flat().sort();
}

async function resolvesTo(service: string, expected: readonly string[], host?: string): Promise<void> {
  await until(`${service} resolves to ${expected.join(', ')}`, 90_000, async () => {
    expect(await resolved(service, host)).toEqual(expected);
    return true;
  });
}

const run = (host: string, name: string, options: string): Promise<string> =>
  on(host, `docker run -d --init --name ${name} ${options} --entrypoint httpd ${CONSUL} -f -p 80`);

const curl = (host: string, token: string, args: string): Promise<string> =>
  on(host, `curl -s -H 'X-Consul-Token: ${token}' ${args.replace('/v1', '127.0.0.1:8500/v1')}`);

/** The text of a checked page. */
const MARKER = 'not-for-other-containers';

/** Returns the check of the service `nosy` in a list that anyone can read without a token. */
async function nosyCheck(path: string): Promise<unknown> {
  const checks = Object.values<{ ServiceName: string }>(JSON.parse(await curl('docker02', '', path)));
  return checks.find(({ ServiceName }) => ServiceName === 'nosy');
}

const said = ({ issues }: Plan, wanted: string): string[] =>
  renderMessages(issues).flatMap(({ code, host, message }) => (code === wanted ? `${host}: ${message}` : []));

const remains = (host: string): Promise<string> =>
  on(
    host,
    'docker ps -aq -f label=raftyard.registrar; ls -d /opt/consul/.raftyard/registrar /opt/consul/redeploy 2>/dev/null; find /etc/systemd/system -name "raftyard-drain-*"',
  );

beforeAll(async () => {
  three = await rangeDocument({ ...ALL, ...SHORT_TIMERS, registerContainers: {}, publicPorts: [] });
  topology = { ...three, datacenters: placed('docker01', 'docker02') };
  mkdirSync(join(folder, 'shop'));
  writeFileSync(join(folder, 'shop', 'docker-compose.yml'), COMPOSE);
  await bareHosts(three);
}, 240_000);
afterAll(async () => {
  await engines.close();
  await cluster.connections.close();
  await bareHosts(three);
}, 120_000);
beforeEach(afterEarlierTests);

describe('containers that Compose scales on two hosts', () => {
  it('resolve by DNS, and a second plan is empty', async () => {
    await run('docker02', 'early', '-p 8089:80 -e SERVICE_NAME=wiki');
    const plan = await apply();
    expect(said(plan, 'registrations-begin')).toEqual([
      'docker02: These running containers will be registered: early as wiki.',
    ]);
    expect(plan.issues).toContainEqual(
      expect.objectContaining({ code: 'registrar-socket', severity: 'confirm' }),
    );
    expect(JSON.stringify(plan)).not.toContain(secrets.value(registrarToken('node2')));
    await Promise.all(
      ['docker01', 'docker02'].map((host) =>
        engines.compose(host, join(folder, 'shop'), 'up', '-d', '--scale', 'web=2'),
      ),
    );
    const all = await published('docker01', 'docker02');
    expect(all).toHaveLength(4);
    await resolvesTo('web', all);
    await on('docker01', `curl -sf http://${all.at(-1)}/passwd`);
    expect(await changesLeft(topology, secrets)).toBe(0);
  }, 300_000);

  it('are deregistered when stopped, and the listing says why', async () => {
    await on('docker02', 'docker stop $(docker ps -q -f label=SERVICE_NAME=web | head -n 1)');
    const left = await published('docker01', 'docker02');
    expect(left).toHaveLength(3);
    await resolvesTo('web', left);
    const { hosts } = renderMessages(await listContainers(cluster, topology, { signal, node: 'node2' }));
    expect(hosts).toMatchObject([{ node: 'node2', registrar: 'running', stale: [] }]);
    expect(hosts[0]?.containers.filter(({ name }) => name.startsWith('shop'))).toEqual(
      expect.arrayContaining([
        expect.objectContaining({
          services: [expect.objectContaining({ name: 'web', status: 'passing', checkCount: 1 })],
        }),
        expect.objectContaining({ state: 'exited', services: [], reason: 'It is not running.' }),
      ]),
    );
  }, 120_000);
});

it('lists a container that Docker could not start as failed, with Docker’s error', async ({
  onTestFinished,
}) => {
  onTestFinished(async () => void (await on('docker02', 'docker rm -f absent')));
  await on('docker02', `! docker run -d --name absent -p 192.0.2.9:8084:80 -l SERVICE_NAME=absent ${CONSUL}`);
  const { hosts } = renderMessages(await listContainers(cluster, topology, { signal, node: 'node2' }));
  expect(hosts[0]?.containers.find(({ name }) => name === 'absent')).toMatchObject({
    crash: { cause: 'start-failed' },
    reason: expect.stringMatching(/cannot assign requested address.*docker start absent/),
  });
});

it('reports a worker as crashed only with proof, and gives the status only notes', async ({
  onTestFinished,
}) => {
  onTestFinished(async () => void (await on('docker02', 'docker rm -f $(docker ps -aq -f label=worker)')));
  const worker = (name: string, script: string, options = ''): string =>
    `docker run -d --name ${name} -l worker --net none ${options} --entrypoint sh ${CONSUL} -c '${script}'`;
  const compose =
    '-l com.docker.compose.project=jobs -l com.docker.compose.service=mail -l com.docker.compose.oneoff=False';
  await on(
    'docker02',
    [
      worker('fails', 'exit 3', compose),
      worker('loops', 'exit 1', '--restart always'),
      worker('finishes', 'exit 0'),
      worker('one-off', 'exit 3', '-l com.docker.compose.oneoff=True'),
      worker('ignored', 'exit 3', '-l SERVICE_IGNORE=true'),
      worker('obeys', 'exec sleep 600', '--init'),
      worker('resists', 'exec sleep 600'),
      worker('works', 'exec sleep 600'),
      worker('sick', 'exec sleep 600', '--health-cmd false --health-interval 1s --health-retries 1'),
      worker('recovers', 'test -e /ran && exec sleep 600; touch /ran; exit 1', '--restart always'),
      `${worker('shell', 'exit 127').replace('run -d', 'run -i')} </dev/null || true`,
      'docker stop -t 1 obeys resists',
    ].join('\n'),
  );
  const expected = {
    fails: 'Crashed',
    loops: 'Restarting',
    finishes: 'Stopped (code 0)',
    'one-off': 'Stopped (code 3)',
    ignored: 'Stopped (code 3)',
    obeys: 'Stopped (code 143)',
    resists: 'Stopped (code 137)',
    works: 'Running',
    sick: 'Unhealthy',
    recovers: 'Restarted',
    shell: 'Stopped (code 127)',
  };
  const listed = async () =>
    (await listContainers(cluster, topology, { signal, node: 'node2' })).hosts.flatMap(
      (host) => host.containers,
    );
  const states = async () =>
    Object.fromEntries(
      (await listed())
        .flatMap(workloadsIn)
        .map((workload) => [workload.container, english(stateText(workload))]),
    );
  await expect.poll(states, { timeout: 60_000, interval: 1000 }).toMatchObject(expected);
  const fails = (await listed()).find(({ name }) => name === 'fails');
  expect(fails).toMatchObject({ composeService: 'mail', exitCode: 3, digests: expect.any(Array) });
  const { problems, warnings, notes } = await statusOf(topology, secrets);
  expect(problems).toEqual([]);
  expect(warnings.filter(({ container }) => container !== undefined)).toEqual([]);
  expect(notes.flatMap(({ container }) => container?.name ?? []).sort()).toEqual([
    'fails',
    'loops',
    'recovers',
    'sick',
  ]);

  const target = { host: 'docker02', id: fails?.id ?? '', name: 'fails' };
  const start = (confirmed: string[]) =>
    cluster.run('start-container', topology, { change: 'start', targets: [target], confirmed }, { signal });
  expect(await start([])).toMatchObject({ state: 'needs-confirmation', rivals: [{ kind: 'worker' }] });
  expect(await start([`worker ${target.id}`])).toEqual({ state: 'started' });
}, 120_000);

describe('a container with an hourly check', () => {
  it('enters DNS as soon as it is ready, and stays there when the check gets its own interval', async () => {
    const labels = '-l SERVICE_NAME=slow -l SERVICE_CHECK_HTTP=/tmp/ready -l SERVICE_CHECK_INTERVAL=1h';
    await run('docker02', 'slow', `-p 8084:80 -w / ${labels}`);
    const atAgent = () => curl('docker02', secrets.value(MANAGEMENT_TOKEN), '/v1/agent/checks');
    await expect.poll(atAgent, { timeout: 30_000 }).toContain('404 Not Found');
    expect(await resolved('slow')).toEqual([]);
    await on('docker02', 'docker exec slow touch /tmp/ready');
    const instances = [`${addressOf('docker02')}:8084`];
    await resolvesTo('slow', instances);
    // Consul 1.8 shows a check's interval only in its data directory, in nanoseconds. Its .tmp files can vanish at any time.
    const stored = () => on('docker02', 'cat /var/lib/docker/volumes/raftyard-*/_data/checks/*[!p]');
    for (let isHourly = false; !isHourly;) {
      isHourly = (await stored()).includes('"Interval":3600000000000');
      expect(await resolved('slow')).toEqual(instances);
    }
    await on('docker02', 'docker rm -f slow');
  }, 120_000);
});

describe('a check', () => {
  const atAgent = async (): Promise<{ ServiceName: string; Status: string; Output: string }[]> =>
    Object.values(JSON.parse(await curl('docker02', secrets.value(MANAGEMENT_TOKEN), '/v1/agent/checks')));
  /** Returns the services of the client that have checks, all of which pass. */
  const passing = async (): Promise<string[]> => {
    const checks = await atAgent();
    const failing = checks.filter(({ Status }) => Status !== 'passing').map(({ ServiceName }) => ServiceName);
    return checks.map(({ ServiceName }) => ServiceName).filter((name) => !failing.includes(name));
  };

  it('follows redirects only within its container, and never passes a broken release', async () => {
    await on('docker02', RUN_ELSEWHERE);
    const everPassed = new Set<string>();
    const watch = async (isOver: () => boolean) => {
      while (!isOver()) for (const name of await passing()) everPassed.add(name);
    };
    const deaf = `docker run -d --init --name deaf -p 8099:80 -l SERVICE_NAME=deaf --entrypoint sleep ${CONSUL} 600`;
    let isStarted = false;
    const starting = on('docker02', [deaf, ...REDIRECTS.map(({ run }) => run)].join('\n'));
    await Promise.all([starting.finally(() => (isStarted = true)), watch(() => isStarted)]);
    const good = REDIRECTS.filter(({ verdict }) => verdict === 'passes');
    const latest = Date.now() + 60_000;
    await watch(() => good.every(({ name }) => everPassed.has(name)) || Date.now() > latest);
    const watchFor = (ms: number) => {
      const end = Date.now() + ms;
      return watch(() => Date.now() > end);
    };
    await watchFor(5000);
    // Consul 1.8.7 can follow a redirect in the second before the registrar has seen it, but no later.
    const requests = await on('docker02', 'docker logs elsewhere | wc -l');
    await watchFor(3000);
    expect(await on('docker02', 'docker logs elsewhere | wc -l')).toBe(requests);
    const canStopRedirects = (await atAgent()).some((check) => 'Interval' in check);
    if (canStopRedirects) expect(requests).toBe('0');

    expect(REDIRECTS.map(({ name, title }) => [title, everPassed.has(name) ? 'passes' : 'fails'])).toEqual(
      REDIRECTS.map(({ title, verdict }) => [title, verdict]),
    );
    expect(everPassed).not.toContain('deaf');
    for (const { name } of good) expect(await resolved(name)).toHaveLength(1);
    const { hosts } = renderMessages(await listContainers(cluster, topology, { signal, node: 'node2' }));
    const advised = hosts[0]?.containers.filter(({ reason }) =>
      reason?.includes('Check a path that answers 200'),
    );
    expect(advised?.map(({ name }) => name)).toEqual(['redirect-5', 'redirect-6', 'redirect-7']);
    // The catalog shows the error of a broken release, and not the redirect before it.
    const inCatalog = () => curl('docker01', '', '/v1/health/checks/redirect-1');
    if (canStopRedirects) await expect.poll(inCatalog, { timeout: 30_000 }).toContain('/login: 500');
    await on('docker02', `docker rm -f deaf elsewhere ${REDIRECTS.map(({ name }) => name).join(' ')}`);
  }, 180_000);

  it('finds the new target when a page such as /install goes away', async () => {
    const handler = `url === '/' ? go(isInstalled ? '/login' : '/install') : isInstalled && url === '/install' ? page.writeHead(404).end() : own()`;
    await on('docker02', runServer('blog', 8098, serverOf(handler, 200)));
    const output = async () => (await atAgent()).find(({ ServiceName }) => ServiceName === 'blog')?.Output;
    await expect.poll(output, { timeout: 30_000 }).toContain('/install: 200 OK');
    await on('docker02', 'docker kill -s HUP blog');
    await expect.poll(output, { timeout: 60_000 }).toContain('/login: 200 OK');
    await resolvesTo('blog', [`${addressOf('docker02')}:8098`]);
    await on('docker02', 'docker rm -f blog');
  }, 180_000);

  it('shows nobody the page that it gets', async () => {
    const serve = `echo ${MARKER} >/tmp/health; exec httpd -f -p 80 -h /tmp`;
    const labels = [
      'SERVICE_NAME=nosy',
      'SERVICE_CHECK_HTTP=/health',
      'SERVICE_CHECK_INTERVAL=1s',
      'SERVICE_CHECK_OUTPUT_MAX_SIZE=4096',
    ].map((label) => `-l ${label}`);
    await on(
      'docker02',
      `docker run -d --init --name nosy -p 8088:80 ${labels.join(' ')} --entrypoint sh ${CONSUL} -c '${serve}'`,
    );
    await resolvesTo('nosy', [`${addressOf('docker02')}:8088`]);
    const output = `HTTP GET http://${addressOf('docker02')}:8088/health: 200 OK Output: \n`;
    for (const path of ['/v1/agent/checks', '/v1/health/checks/nosy'])
      expect(await nosyCheck(path)).toMatchObject({ Status: 'passing', Output: output });
    const [, command = ''] = english(responseHint({ name: 'HTTP check', output }) ?? '').split('`');
    expect(await on('docker02', command)).toContain(MARKER);
  }, 120_000);

  it('is found by blocking queries, whatever byte its page ends in', async () => {
    const endings = { utf8: '\\345\\270\\270', gbk: '\\263\\243', png: '\\256B\\140\\202' };
    const pages = Object.entries(endings).map(async ([name, bytes], index) => {
      const serve = `printf "${bytes}" >/tmp/page; exec httpd -f -p 80 -h /tmp`;
      const options = `-p 807${index}:80 -l SERVICE_NAME=${name} -l SERVICE_CHECK_HTTP=/page`;
      await on(
        'docker02',
        `docker run -d --init --name ${name} ${options} --entrypoint sh ${CONSUL} -c '${serve}'`,
      );
      await resolvesTo(name, [`${addressOf('docker02')}:807${index}`]);
      for (const host of ['docker01', 'docker02'])
        expect(JSON.parse(await curl(host, '', `'/v1/health/service/${name}?passing&index=1'`))).toHaveLength(
          1,
        );
    });
    await Promise.all(pages);
    await on('docker02', `docker rm -f ${Object.keys(endings).join(' ')}`);
  }, 120_000);
});

describe('the command line', () => {
  const computer = new Computer();
  const lookup = (...args: string[]) => computer.unlocked('lookup', computer.file, ...args);

  beforeAll(async () => {
    computer.write(topology);
    const vault = await Vault.open(
      join(computer.home, 'vault.json'),
      readFileSync(computer.passphrase, 'utf8'),
    );
    await vault.write(Object.fromEntries(store.kept));
  });

  it('lists each container with its state and its image', async () => {
    const { code, text } = await computer.unlocked('containers', computer.file, '--node', 'node2');
    expect(text).toMatch(new RegExp(`shop\\S+ +Passing +${CONSUL} +web → `));
    expect(text).toMatch(new RegExp(`shop\\S+ +Stopped \\(code 143\\) +${CONSUL} `));
    expect(code).toBe(0);
  });

  it('suggests the label for a server that demands its host, and keeps its name through slow answers', async () => {
    const server = `let isSlow = false;
    process.on('SIGHUP', () => (isSlow = true));
    require('http').createServer(({ headers }, page) => {
      if (isSlow) console.log('slow');
      else if (headers.host !== 'shop.example') page.writeHead(400).end();
      else if (headers['x-forwarded-proto'] === 'https') page.end('ok');
      else page.writeHead(301, { Location: 'https://' + headers.host }).end();
    }).listen(8080)`;
    const start = (name: string, port: number, ...checks: string[]) => {
      const labels = ['HTTP=/', 'INTERVAL=1s', ...checks].map((label) => `-l SERVICE_CHECK_${label}`);
      const options = `--name ${name} -p ${port}:8080 -l SERVICE_NAME=strict ${labels.join(' ')}`;
      return on('docker02', `docker run -d --init ${options} ${REGISTRAR_IMAGE} node -e "${server}"`);
    };
    await start('bare', 8096);
    await start('strict', 8097, 'HTTP_HOST=shop.example', 'FAILURES_BEFORE_CRITICAL=10', 'TIMEOUT=2s');
    const instances = [`${addressOf('docker02')}:8097`];
    await resolvesTo('strict', instances);
    await expect
      .poll(async () => (await lookup('strict')).text, { timeout: 60_000 })
      .toMatch(/node2:bare:8080 on docker02 fails its check.* SERVICE_CHECK_HTTP_HOST/);

    // The agent has counted a request as failed when it sends the next one.
    await on(
      'docker02',
      'docker kill -s HUP strict; until [ $(docker logs strict | wc -l) -ge 2 ]; do sleep 0.3; done',
    );
    expect(await resolved('strict')).toEqual(instances);
    await on('docker02', 'docker rm -f bare strict');
    await resolvesTo('strict', []);
  }, 180_000);

  it('names the containers that a lookup misses, and the keys that turn on DNS for containers', async () => {
    await Promise.all([
      run('docker02', 'ports', '-p 8085:80 -p 8086:81 -l SERVICE_NAME=multi'),
      run('docker01', 'closed', '-l SERVICE_NAME=multi'),
    ]);
    await resolvesTo('multi-81', [`${addressOf('docker02')}:8086`]);
    const { code, text } = await lookup('multi');
    expect(text).toContain(
      'the container ports on docker02 is registered as multi-80, multi-81. It has several',
    );
    expect(text).toContain('the container closed on docker01 is not registered. It publishes no ports.');
    expect(text).toContain('DNS for containers is off. Set dns: { containers: true');
    expect(code).toBe(1);
    expect((await lookup('multi-81', '--min-healthy', '1')).text).toMatch(
      /:8086 No check .*even if it is not ready/,
    );
    await Promise.all([on('docker02', 'docker rm -f ports'), on('docker01', 'docker rm -f closed')]);
  }, 120_000);
});

describe('a registrar', () => {
  it('is reported in status and drift while stopped, and its stale instance can be removed', async () => {
    await run('docker02', 'api', '-p 8081:80 -l SERVICE_NAME=api');
    await resolvesTo('api', [`${addressOf('docker02')}:8081`]);
    const request = { node: 'node2', id: 'node2:api:80' };
    await expect(cluster.run('deregister', topology, request, { signal })).rejects.toThrow(
      'the running container api',
    );
    await on('docker02', `docker stop ${registrarName(topology.id)}; docker rm -f api`);
    expect((await statusOf(topology, secrets)).problems).toEqual([
      'the registrar of node2 is not running: container changes no longer reach the catalog',
    ]);
    expect(renderMessages(await findDrift(cluster, topology, { signal })).groups).toMatchObject([
      {
        cause: 'registrar',
        differences: [{ host: 'docker02', what: 'node2: the registrar is not running' }],
      },
    ]);
    expect(renderMessages(await listContainers(cluster, topology, { signal })).hosts[1]).toMatchObject({
      registrar: 'stopped',
      stale: [{ id: request.id, reason: 'Its container no longer exists.' }],
    });
    expect(await cluster.run('deregister', topology, request, { signal })).toEqual({ removed: true });
    await resolvesTo('api', []);
    await apply();
    expect((await statusOf(topology, secrets)).problems).toEqual([]);
  }, 300_000);

  it('loses the instances and permission of a service name that is no longer allowed, and the instances of variables', async () => {
    await run('docker02', 'api', '-p 8081:80 -l SERVICE_NAME=api');
    await resolvesTo('api', [`${addressOf('docker02')}:8081`]);
    await resolvesTo('wiki', [`${addressOf('docker02')}:8089`]);
    topology = {
      ...topology,
      registerContainers: { services: ['web', 'late', 'wiki', 'nosy'], variables: false, checkOutput: true },
    };
    const plan = await apply();
    expect(said(plan, 'registrations-end')).toEqual([
      'docker02: These registrations will end: api as api, early as wiki.',
    ]);
    expect(said(plan, 'registrations-begin')).toEqual([]);
    await resolvesTo('wiki', []);
    const { hosts } = renderMessages(await listContainers(cluster, topology, { signal, node: 'node2' }));
    expect(hosts[0]?.containers.find(({ name }) => name === 'early')?.reason).toContain(
      'These environment variables are ignored: SERVICE_NAME.',
    );
    expect(await resolved('api')).toEqual([]);
    expect(await resolved('web')).toEqual(await published('docker01', 'docker02'));
    // At the server: a client caches the previous policy for half a minute.
    for (const name of ['api', 'consul'])
      expect(
        await curl(
          'docker01',
          secrets.value(registrarToken('node1')),
          `-X PUT -d '{"Name":"${name}"}' /v1/agent/service/register`,
        ),
      ).toContain('Permission denied');
    expect(await changesLeft(topology, secrets)).toBe(0);
  }, 300_000);

  it('stores the responses of checks once the document has checkOutput', async () => {
    await expect
      .poll(() => nosyCheck('/v1/agent/checks'), { timeout: 30_000 })
      .toMatchObject({ Status: 'passing', Output: expect.stringContaining(MARKER) });
    await on('docker02', 'docker rm -f nosy');
  });

  it('works with its new token after acl-reset', async () => {
    const before = secrets.value(registrarToken('node2'));
    await apply('reset-acl');
    expect(await curl('docker01', before, '/v1/acl/token/self')).toContain('not found');
    await on('docker02', 'docker start $(docker ps -aq -f label=SERVICE_NAME=web -f status=exited)');
    await on('docker01', 'docker stop $(docker ps -q -f label=SERVICE_NAME=web | head -n 1)');
    await resolvesTo('web', await published('docker01', 'docker02'));
    expect(await changesLeft(topology, secrets)).toBe(0);
  }, 300_000);

  it('corrects stale container registrations from a restored snapshot', async () => {
    await run('docker02', 'earlier', '-p 8082:80 -l SERVICE_NAME=late');
    await resolvesTo('late', [`${addressOf('docker02')}:8082`]);
    const path = join(folder, 'one.snap');
    await snapshots.save(cluster, topology, { out: path }, signal);
    await on('docker02', 'docker rm -f earlier');
    await run('docker02', 'late', '-p 8083:80 -l SERVICE_NAME=late');
    await resolvesTo('late', [`${addressOf('docker02')}:8083`]);
    const planned = await snapshots.planRestore(cluster, topology, path, undefined, signal);
    await cluster.run(
      'snapshot-restore',
      topology,
      {
        agreed: planned,
        onPart: () => undefined,
        before: join(folder, 'two.snap'),
      },
      { signal },
    );
    await resolvesTo('late', [`${addressOf('docker02')}:8083`]);
    expect(await changesLeft(topology, secrets)).toBe(0);
  }, 300_000);

  it('keeps its instances in the catalog while its client is stopped, which counts as failed', async () => {
    await on('docker02', 'docker stop consul02');
    const checks = () => curl('docker01', secrets.value(MANAGEMENT_TOKEN), '/v1/health/node/node2');
    await expect.poll(checks, { timeout: 60_000 }).toMatch(/"CheckID":"serfHealth",[^}]*"Status":"critical"/);
    expect(await checks()).toContain('"ServiceName":"web"');
    await on('docker02', 'docker start consul02');
    await resolvesTo('web', await published('docker01', 'docker02'));
  }, 180_000);

  it('starts again after a reboot', async () => {
    await on('docker02', 'docker update --restart always $(docker ps -q -f label=SERVICE_NAME=web)');
    await reboot('docker02');
    await until('the host is back', 120_000, async () => (await published('docker02')).length === 2);
    await resolvesTo('late', []);
    await resolvesTo('web', await published('docker01', 'docker02'));
  }, 400_000);

  it('takes its instances out of DNS before Docker stops them, and tells that from a crash', async () => {
    const ids = (await on('docker02', 'docker ps -q --no-trunc -f label=SERVICE_NAME=web')).split('\n');
    const crashed = await on('docker02', `docker run -d --net none --entrypoint sh ${CONSUL} -c 'exit 3'`);
    const exits = () =>
      onHost(
        three,
        'docker02',
        async (connection) =>
          (await readStatus(await connection.docker(), registrarName(topology.id), topology.workdir))?.exits,
      );
    await expect.poll(exits, { timeout: 30_000 }).toHaveProperty(crashed);
    const stopped = await on(
      'docker02',
      'systemctl stop docker.socket docker; cat /opt/consul/.raftyard/registrar/state/status.json',
    );
    await on('docker02', `${RESTART_DOCKER}; docker start ${ids.join(' ')}`);
    expect(JSON.parse(stopped).drained).toBe(ids.length);
    await resolvesTo('web', await published('docker01', 'docker02'));
    expect(await exits()).toMatchObject({
      [crashed]: { requested: false, code: 3 },
      ...Object.fromEntries(ids.map((id) => [id, { requested: true }])),
    });
  }, 240_000);

  it('uses the former image while its host is offline, and keeps its instances through each update', async () => {
    // The agent's API is no registry.
    const offline = { ...topology, pull: { mirror: '127.0.0.1:8500' } };
    const rename = (from: string, to: string) =>
      on('docker02', `docker tag ${from} ${to} && docker rmi -f ${from}`);
    const created = async () =>
      (await curl('docker01', secrets.value(MANAGEMENT_TOKEN), '/v1/catalog/service/web'))
        .match(/"CreateIndex":\d+/g)
        ?.sort();
    const before = await created();
    expect(before).toBeDefined();
    const updatesTo = async (image: string) => {
      expect((await applyTo(offline, { secrets })).summary.failed).toEqual([]);
      expect(
        await on('docker02', `docker inspect -f '{{.Config.Image}}' ${registrarName(topology.id)}`),
      ).toBe(image);
      expect([await created(), await changesLeft(offline, secrets)]).toEqual([before, 0]);
    };
    await rename(REGISTRAR_IMAGE, FORMER_REGISTRAR_IMAGE);
    await updatesTo(FORMER_REGISTRAR_IMAGE).finally(() => rename(FORMER_REGISTRAR_IMAGE, REGISTRAR_IMAGE));
    await updatesTo(REGISTRAR_IMAGE);
  }, 300_000);

  const SERVER = 'docker03';

  it('moves with a migration of the only server', async () => {
    topology = { ...topology, datacenters: placed('docker03', 'docker02') };
    await apply();
    expect(await remains('docker01')).toBe('');
    await run('docker03', 'web', '-p 8080:80 -l SERVICE_NAME=web');
    await resolvesTo('web', await published('docker02', 'docker03'), 'docker03');
    expect(await changesLeft(topology, secrets)).toBe(0);
  }, 400_000);

  it('is removed with its services and its token when it is turned off', async () => {
    const token = secrets.value(registrarToken('node2'));
    const { registerContainers: _, ...off } = topology;
    topology = off;
    const plan = await apply();
    expect(kinds(plan.steps, 'registrar-remove')).toHaveLength(2);
    expect(said(plan, 'registrations-end').join()).toMatch(/docker02: .*web/);
    expect(await resolved('web', SERVER)).toEqual([]);
    expect(await curl('docker02', secrets.value(MANAGEMENT_TOKEN), '/v1/agent/services')).toBe('{}');
    expect(await curl(SERVER, token, '/v1/acl/token/self')).toContain('not found');
    expect([await remains('docker02'), await remains(SERVER)]).toEqual(['', '']);
    expect(await changesLeft(topology, secrets)).toBe(0);
  }, 300_000);

  it('leaves no service in the data that a destroy without the vault keeps', async () => {
    const off = topology;
    topology = { ...off, registerContainers: {} };
    await apply();
    await resolvesTo('web', await published('docker02', SERVER), SERVER);
    expect((await destroyAll(topology, true)).failed).toEqual([]);
    for (const host of ['docker02', SERVER]) {
      expect(await on(host, 'docker ps -aq -f label=raftyard.registrar; ls -A /opt')).not.toMatch(
        /consul|\w{12}/,
      );
      expect(await on(host, 'find /var/lib/docker/volumes/raftyard-*/_data -path "*/services/*"')).toBe('');
    }
  }, 400_000);
});
