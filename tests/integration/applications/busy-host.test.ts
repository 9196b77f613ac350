/**
 * A container that never asked for Consul keeps running, and gets the same answers as before for every name outside `.consul`. One cluster
 * runs on a busy and an idle host; the third host is their network's name server.
 */
import { createReadStream, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { parse, stringify } from 'yaml';
import { serialiseTopology, setField } from '../../../src/shared/topology/index.js';
import type { Topology } from '../../../src/shared/topology/types.js';
import { loadImage, shell } from '../../compatibility/applications/reader.js';
import { buildLookupArchive } from '../../lookups/programs.mjs';
import { STOP_OUTSIDE, startOutside } from '../../lookups/upstream.mjs';
import {
  BUSY_CONTAINERS,
  MACVLAN,
  MAKE_IDLE,
  makeBusy,
  PROGRAMS,
  PROJECT_NETWORK,
  startTimes,
} from '../../support/busy-host.js';
import { temporaryFolder } from '../../support/temporary.js';
import {
  type AnswerTable,
  answersIn,
  C_LIBRARIES,
  fromBoth,
  inNew,
  inRunning,
  ON_HOST,
} from '../support/answers.js';
import { remoteEngines } from '../support/compose.js';
import { Computer, type Output } from '../support/computer.js';
import { bareHosts, CONSUL, range, rangeDocument, serverAndClient, until } from '../support/range.js';
import { afterEarlierTests } from '../support/steps.js';
import { setUpLikeUbuntu, UNDO_UBUNTU, VPN_RECORDS } from '../support/ubuntu-server.js';
import { expectMacvlanAdvice, expectOptInAdvice } from './busy-host-reports.js';

const [BUSY, IDLE, NEIGHBOR] = ['docker01', 'docker02', 'docker03'];
const addressOf = (host: string): string => range.hosts.find(({ name }) => name === host)?.address ?? '';
const onBoth = <T>(use: (host: string) => Promise<T>): Promise<[T, T]> => Promise.all([use(BUSY), use(IDLE)]);

/** The VPN has another address for the portal, and Consul has a service named like the intranet host. */
const LAN_RECORDS = {
  'outside.example': '192.0.2.80',
  'portal.vpn.test': '192.0.2.81',
  'shop-redis.corp.test': '192.0.2.83',
};
const NAMES = [...Object.keys({ ...LAN_RECORDS, ...VPN_RECORDS }), 'shop-redis', 'db', 'missing.example'];
const SERVERS = 'consul.service.consul';

const OPT_IN = '--dns 172.17.0.1';
const NEW_CONTAINERS = {
  bridge: inNew(''),
  network: inNew('--network newest'),
  'host network': inNew('--network host'),
};
const BYSTANDERS = {
  ...Object.fromEntries(BUSY_CONTAINERS.map((name) => [name, inRunning(name)])),
  macvlan: inNew(`--network ${MACVLAN}`),
};
const OPTED_IN = {
  bridge: inNew(OPT_IN),
  network: inNew(`${OPT_IN} --network newest`),
  project: inNew(`${OPT_IN} --network ${PROJECT_NETWORK}`),
};

const SETTINGS = 'cat /etc/docker/daemon.json 2>/dev/null || true';
const TRACES = `${SETTINGS}; docker ps -a --format '{{.Names}}' | sort; grep -h '^-A' /etc/ufw/user*.rules
  ls -A /opt /etc/systemd/resolved.conf.d; ls /etc /var/lib /etc/systemd/system | grep raftyard`;

const ofService = (name: string): string => `$(docker ps -aq -f label=com.docker.compose.service=${name})`;
const [WEB, WORKER, REDIS] = [ofService('web'), ofService('worker'), ofService('redis')];

const computer = new Computer();
const engines = remoteEngines();
let plain: Topology;
let before: { busy: AnswerTable; idle: AnswerTable; settings: string[]; traces: string[] };
let started = '';
let networks = 0;

const run = (command: string, ...options: string[]): Promise<Output> =>
  computer.must(command, computer.file, ...options);

/** Returns a host's table. Each has a new network, with a subnet that no plan has seen. */
async function tableOf(host: string): Promise<AnswerTable> {
  networks += 1;
  await shell(
    host,
    `docker network rm newest || true; docker network create --subnet 10.78.${networks}.0/24 newest`,
  );
  return await answersIn(host, { host: ON_HOST, ...NEW_CONTAINERS, ...(host === BUSY ? BYSTANDERS : {}) }, [
    ...NAMES,
    host,
  ]);
}

async function startBystanders(): Promise<void> {
  await shell(BUSY, makeBusy(CONSUL, addressOf(BUSY)));
  started = await shell(BUSY, startTimes());
}

const FRONT = `services:
  web:
    image: example/web
    restart: unless-stopped
    ports: ["8000:8000"]
    dns: 172.17.0.1
    environment:
      REDIS_URL: redis://default:$REDIS_PASSWORD@shop-redis.service.consul:6379
`;

const BACK = `services:
  redis:
    image: redis:7
    restart: unless-stopped
    command: [redis-server, --requirepass, $REDIS_PASSWORD]
    ports: ["6379:6379"]
    labels:
      SERVICE_NAME: shop-redis
  worker:
    image: example/worker
    restart: unless-stopped
    environment:
      REDIS_URL: redis://default:$REDIS_PASSWORD@redis:6379
`;

/** Starts a host's half of a stack. Its web and worker images are loops around redis-cli. */
async function startStack(host: string): Promise<void> {
  const [project, image, command] =
    host === BUSY ? ['front', 'web', 'lpush jobs an-order'] : ['back', 'worker', 'brpop jobs 0'];
  const loop = `until redis-cli -u $REDIS_URL ${command}; do busybox sleep 1; done; busybox sleep 1d`;
  await loadImage(host, 'redis:7');
  await shell(
    host,
    `DOCKER_BUILDKIT=0 docker build -q -t example/${image} -`,
    `FROM redis:7\nCMD ${JSON.stringify(['busybox', 'sh', '-c', loop])}`,
  );
  const folder = join(computer.folder, project);
  mkdirSync(folder);
  writeFileSync(join(folder, 'compose.yaml'), host === BUSY ? FRONT : BACK);
  writeFileSync(join(folder, '.env'), 'REDIS_PASSWORD=for-this-test\n');
  await engines.compose(host, folder, 'up', '-d');
}

/**
 * Compares everything with the time before apply, while the resolvers run. The guide states the one difference: Docker's default bridge
 * bypasses systemd-resolved, and with the resolver it gets the host's answers.
 */
async function expectSameAnswers(): Promise<void> {
  const [busy, idle] = await onBoth(tableOf);
  expect.soft(busy).toEqual(before.busy);
  expect.soft(idle).toEqual({ ...before.idle, bridge: before.idle['host'] });
  expect.soft(await answersIn(BUSY, OPTED_IN, [...NAMES, BUSY])).toEqual({
    bridge: before.busy['host'],
    network: before.busy['network'],
    project: before.busy['staging-app-1'],
  });
  expect(await shell(BUSY, startTimes())).toBe(started);
  expect(await shell(BUSY, SETTINGS)).toBe(before.settings[0]);
}

beforeEach(afterEarlierTests);
beforeAll(async () => {
  plain = await rangeDocument();
  const [archive] = await Promise.all([
    buildLookupArchive(temporaryFolder('raftyard-lookups-'), C_LIBRARIES),
    bareHosts(plain),
  ]);
  await shell(NEIGHBOR, startOutside(addressOf(NEIGHBOR), LAN_RECORDS));
  await onBoth(async (host) => {
    await setUpLikeUbuntu(plain, host, addressOf(NEIGHBOR));
    await shell(host, `mkdir -p ${PROGRAMS}; tar -xf - -C ${PROGRAMS}`, createReadStream(archive));
  });
  await Promise.all([
    startBystanders(),
    shell(IDLE, `docker run --name finished --entrypoint true ${CONSUL}`),
  ]);
  const [busy, idle] = await onBoth(tableOf);
  before = {
    busy,
    idle,
    settings: await onBoth((host) => shell(host, SETTINGS)),
    traces: await onBoth((host) => shell(host, TRACES)),
  };
}, 600_000);

afterAll(async () => {
  await engines.close();
  await bareHosts(plain);
  await shell(NEIGHBOR, STOP_OUTSIDE);
  await onBoth((host) =>
    shell(
      host,
      `docker rmi example/web example/worker redis:7 $(docker images --format 'base:{{.Tag}}' 'base:redis*') || true
      docker network prune -f; rm -rf ${PROGRAMS}\n${UNDO_UBUNTU}`,
    ),
  );
});

describe('before apply', () => {
  it('the hosts have split DNS, intranet names and a project with its own db', () => {
    const { busy, idle } = before;
    const split = fromBoth({ ...LAN_RECORDS, ...VPN_RECORDS, 'missing.example': 'not-found' });
    for (const answers of [busy['staging-app-1'], busy['tunnel-client-1'], busy['printer'], idle['network']])
      expect(answers).toMatchObject({ ...split, 'glibc shop-redis': LAN_RECORDS['shop-redis.corp.test'] });
    for (const answers of [busy['scratch-db'], idle['bridge']])
      expect(answers).toMatchObject(fromBoth({ ...LAN_RECORDS, 'git.vpn.test': 'not-found' }));
    expect(busy['staging-app-1']?.['musl db']).toMatch(/^172\./);
  });
});

describe('apply', () => {
  it('prints a docker run line that resolves a service on the busy host', async () => {
    const settings = { defaults: 2, registerContainers: true, dns: { containers: true, resolver: true } };
    computer.write(stringify({ ...parse(serialiseTopology(serverAndClient(plain))), ...settings }));
    const { text } = await run('apply', '--yes');
    expect(text).toContain(`Docker is already in use on ${BUSY},`);
    expect(text).toMatch(/dns\.restartDocker.*dns\.hosts/);
    const [inPlan, inResult = ''] = text.match(/(?<=`)docker run [^`]+/g) ?? [];
    expect(inResult).toBe(inPlan);
    expect(await shell(BUSY, inResult)).toContain(addressOf(BUSY));
  }, 600_000);

  it('serves a stack on two hosts, whose published port other machines can reach despite ufw', async () => {
    await onBoth(startStack);
    await until('a job that the worker has done', 120_000, async () =>
      (await shell(IDLE, `docker logs ${WORKER}`)).includes('an-order'),
    );
    const ping = `exec 3<>/dev/tcp/${addressOf(IDLE)}/6379; echo PING >&3; head -n 1 <&3`;
    expect(await shell(NEIGHBOR, `timeout 30 bash -c '${ping}'`)).toContain('NOAUTH');
  }, 600_000);

  it('restarts nothing on the busy host, and changes no answer', () => expectSameAnswers());

  it('resolves services on later networks, and registers no container by its variables', async () => {
    const services = { 'shop-redis.service.consul': addressOf(IDLE), 'wiki.service.consul': 'not-found' };
    const tables = await onBoth((host) =>
      answersIn(
        host,
        { network: (host === BUSY ? OPTED_IN : NEW_CONTAINERS).network },
        Object.keys(services),
      ),
    );
    for (const table of tables) expect(table).toEqual({ network: fromBoth(services) });
  });

  it('tells a container how to opt in, which doctor does not take for a fault', async () => {
    const { text } = await computer.unlocked(
      'lookup',
      computer.file,
      SERVERS,
      '--from',
      `${BUSY}/staging-app-1`,
    );
    expect(text).toContain(OPT_IN);
    await expectOptInAdvice(computer, BUSY);
  });

  it('names a later macvlan container where the resolver is Docker’s default', () =>
    expectMacvlanAdvice(computer, IDLE, addressOf(NEIGHBOR)));

  it('leaves nothing to plan, also when the busy host has become idle', async () => {
    await run('plan', '--detailed-exitcode');
    await shell(BUSY, `docker stop -t 0 ${WEB}; ${MAKE_IDLE}`);
    await run('plan', '--detailed-exitcode');
    await startBystanders();
  });

  it('does not loop with dns.hosts, for nonexistent names or the host’s own', async () => {
    computer.write(setField(computer.document, ['dns', 'hosts'], true));
    await run('apply', '--yes');
    const found = fromBoth({ [SERVERS]: addressOf(BUSY), 'missing.service.consul': 'not-found' });
    const places = { host: ON_HOST, running: inRunning('printer') };
    expect(await answersIn(BUSY, places, [SERVERS, 'missing.service.consul'])).toEqual({
      host: found,
      running: found,
    });
    // A query that loops ends in a timeout instead of its answer.
    await expectSameAnswers();
  });
});

describe('destroy', () => {
  it('restarts nothing, and keeps each resolver that Docker or a stopped container uses', async () => {
    const stack = startTimes([REDIS, WORKER]);
    const stackStarted = await shell(IDLE, stack);
    const { text } = await run('destroy', '--yes', '--no-snapshot');
    expect(text).toMatch(/is kept, because containers still use it: front.web.1\b.*?\(raftyard destroy/);
    expect(text).toMatch(/is kept, because Docker gives its address.*?\(raftyard destroy/);
    expect(await shell(IDLE, stack)).toBe(stackStarted);
    expect(await shell(IDLE, SETTINGS)).toBe(before.settings[1]);
    await expectSameAnswers();
  });

  it('removes everything when it is repeated without those containers', async () => {
    await Promise.all([shell(BUSY, `docker rm ${WEB}`), shell(IDLE, `docker rm -f ${REDIS} ${WORKER}`)]);
    await run('destroy', '--yes', '--no-snapshot');
    expect(await onBoth((host) => shell(host, TRACES))).toEqual(before.traces);
    expect(await onBoth(tableOf)).toEqual([before.busy, before.idle]);
    expect(await shell(BUSY, startTimes())).toBe(started);
  });
});
