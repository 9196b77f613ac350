/** The default cluster without a tunnel, on hosts that are behind NAT without hairpin, and behind a security group. */
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { guardLayout } from '../../../src/shared/capabilities/port-guard/desired/guard.js';
import { Operator } from '../export/by-readme.js';
import { serving } from '../support/internet.js';
import {
  admit,
  CONSUL_PORTS,
  type GroupRule,
  leaveProviders,
  moveToProviders,
  natAddress,
  reachedFromOutside,
  rebootAtProvider,
} from '../support/providers.js';
import { bareHosts, RESTART_DOCKER } from '../support/range.js';
import { HOSTS, isCalled, onRented, type Target } from '../support/rented.js';
import { afterEarlierTests } from '../support/steps.js';

/** The first has the database, and the first two have `web`. Docker's bridge on the third is not at its usual address. */
const [HOME, SECOND, THIRD] = ['docker01', 'docker02', 'docker03'];
const [DB_PORT, CACHE_PORT, WEB_PORT] = [5432, 6379, 8080];
const OPEN: readonly GroupRule[] = [
  ...CONSUL_PORTS,
  `tcp/${DB_PORT}`,
  `tcp/${CACHE_PORT}`,
  `tcp/${WEB_PORT}`,
];
const SOON = { timeout: 90_000, interval: 1000 };

const operator = new Operator();
const run = (command: string, ...args: string[]) => operator.unlocked(command, operator.file, ...args);
const apply = () => operator.must('apply', operator.file, '--yes');
const status = () => run('status');
const untilHealthy = () => expect.poll(status, SOON).toMatchObject({ code: 0 });
const saying = (code: number, text: string) => ({ code, text: expect.stringContaining(text) });

/** Runs a command in a process of its own, beside the others. */
const inBackground = (command: string, ...args: string[]) =>
  promisify(execFile)(
    process.execPath,
    ['bin/raftyard.js', command, operator.file, ...args, '--vault-passphrase-file', operator.passphrase],
    { env: { ...process.env, RAFTYARD_HOME: operator.home } },
  );

const labeled = (name: string, port: number): string =>
  serving(name, `--stop-timeout 0 -p ${port}:80 -l SERVICE_NAME=${name} -l SERVICE_CHECK_INTERVAL=2s`);
const atHome = (port: number): Target => `tcp/${natAddress(HOME)}/${port}`;
const callsDatabase = (host: string) => isCalled(host, 'caller', 'db.service.consul', DB_PORT);
const localRoutes = (host: string) => onRented(host, 'ip route show table local dev lo root 203.0.113.0/24');

beforeEach(afterEarlierTests);
beforeAll(async () => {
  await operator.init(HOSTS.length, '--service-discovery');
  for (const [index, host] of HOSTS.entries()) operator.set(['hosts', index, 'advertise'], natAddress(host));
  operator.set(['tunnel'], false);
  await onRented(THIRD, `echo '{"bip": "172.18.0.1/16"}' >/etc/docker/daemon.json`);
  await moveToProviders(OPEN, HOSTS);
}, 600_000);

afterAll(async () => {
  await leaveProviders(HOSTS);
  await bareHosts(operator.topology);
  await onRented(THIRD, `docker network prune -f; rm -f /etc/docker/daemon.json; ${RESTART_DOCKER}`);
}, 600_000);

describe('a host that cannot reach its own public address', () => {
  it('is deployed by the first apply, which advises no private address', async () => {
    const { text } = await apply();
    expect(text).not.toMatch(/Set `?advertise/);
    expect(await localRoutes(HOME)).toContain(natAddress(HOME));
    expect(await run('plan')).toMatchObject(saying(0, '0 changes'));
  }, 600_000);

  it('lets its containers reach a service at that address', async () => {
    await Promise.all(HOSTS.map((host) => onRented(host, serving('caller', ''))));
    await onRented(HOME, labeled('db', DB_PORT));
    await Promise.all([HOME, SECOND].map((host) => onRented(host, labeled('web', WEB_PORT))));
    for (const host of HOSTS) await expect.poll(() => callsDatabase(host), SOON).toBe(true);
    expect(await reachedFromOutside([atHome(DB_PORT), atHome(8300), atHome(22)])).toEqual([atHome(22)]);
  });

  it('gets its route back after a deletion, and after a reboot', async () => {
    await onRented(HOME, `ip route del local ${natAddress(HOME)} dev lo`);
    await expect.poll(() => localRoutes(HOME), SOON).toContain(natAddress(HOME));
    await rebootAtProvider(HOME);
    expect(await localRoutes(HOME)).toContain(natAddress(HOME));
    await expect.poll(() => callsDatabase(HOME), SOON).toBe(true);
    await untilHealthy();
  });
});

describe('a host with a public address behind NAT', () => {
  it('has its open ports reported', async () => {
    await onRented(HOME, serving('cache', `-p ${CACHE_PORT}:80`));
    expect(await reachedFromOutside([atHome(CACHE_PORT)])).toHaveLength(1);
    expect(await status()).toMatchObject(saying(0, `cache is open on a public address of ${HOME}`));
    await onRented(HOME, 'docker rm -f cache');
  });

  it('fails status if a labeled port is open', async () => {
    const { unit, script } = guardLayout(operator.topology.id, operator.topology.workdir);
    await onRented(
      HOME,
      `systemctl stop ${unit}; sh ${script} --remove; ip route add local ${natAddress(HOME)} dev lo`,
    );
    expect(await reachedFromOutside([atHome(DB_PORT)])).toHaveLength(1);
    await expect
      .poll(status, SOON)
      .toMatchObject(saying(1, `port ${DB_PORT} of db should be closed to the internet`));
    await onRented(HOME, `ip route del local ${natAddress(HOME)} dev lo`);
    const closing = [DB_PORT, WEB_PORT].flatMap((port) => ['--close-port', String(port)]);
    await operator.must('apply', operator.file, '--yes', ...closing);
    await untilHealthy();
  });

  it('is not told to open a port to everybody when its security group stops a member', async () => {
    await admit(HOME, CONSUL_PORTS);
    const { code, text } = await run('lookup', 'db', '--from', `${SECOND}/caller`);
    await admit(HOME, OPEN);
    expect({ code, text }).toMatchObject(saying(1, 'a firewall or a missing route'));
    expect(text).not.toContain('publicPorts');
  });
});

describe('Docker’s own addresses', () => {
  it('are named if a network covers a member', async () => {
    const cause = `${THIRD} cannot reach ${HOME}, ${SECOND}, because its Docker network shop has taken the addresses`;
    await onRented(THIRD, `docker network create --subnet 203.0.113.8/29 shop`);
    try {
      expect(await status()).toMatchObject(saying(1, cause));
      expect((await run('plan')).text).toContain(cause);
      const diagnosis = await run('doctor');
      expect(diagnosis).toMatchObject(saying(1, cause));
      expect(diagnosis.text).not.toMatch(/gossip-blocked|advertise-unreachable/);
    } finally {
      await onRented(THIRD, 'docker network rm shop');
    }
    await untilHealthy();
  });

  it('are named if a container asks a bridge that its host lacks', async () => {
    const cause = `(copied) cannot reach the resolver, because they ask 172.17.0.1, but Docker’s bridge has the address 172.18.0.1`;
    await Promise.all([HOME, THIRD].map((host) => onRented(host, serving('copied', '--dns 172.17.0.1'))));
    const found = await status();
    expect(found).toMatchObject(saying(1, `on ${THIRD} ${cause}`));
    expect(found.text).not.toContain(`on ${HOME} (copied)`);
    expect((await run('plan')).text).toContain(cause);
    await Promise.all([HOME, THIRD].map((host) => onRented(host, 'docker rm -f copied')));
  });
});

describe('an expected service', () => {
  const BLOCKED = 'cannot connect to';
  const EXPECTED = [{ service: 'db' }, { service: 'web', instances: 2 }];

  /** Runs `status` again and again while `work` runs, and expects no blocked instance. */
  async function expectNoAlarmDuring(work: () => Promise<unknown>): Promise<void> {
    let isOver = false;
    const working = work().finally(() => {
      isOver = true;
    });
    working.catch(() => undefined);
    const texts: string[] = [];
    while (!isOver) texts.push((await status()).text);
    await working;
    expect(texts.length).toBeGreaterThan(1);
    expect(texts.filter((text) => text.includes(BLOCKED))).toEqual([]);
  }

  it('is not up if no other host connects to it', async () => {
    operator.set(['expect'], EXPECTED);
    await expect.poll(status, SOON).toMatchObject(saying(0, '2 of 2 services up'));
    await Promise.all(HOSTS.map((host) => admit(host, CONSUL_PORTS)));
    const found = await status();
    const diagnosis = await run('doctor');
    await Promise.all(HOSTS.map((host) => admit(host, OPEN)));
    expect(found).toMatchObject(saying(1, '0 of 2 services up'));
    expect(found.text).toContain(`${SECOND}, ${THIRD} ${BLOCKED} db on ${HOME}, at port ${DB_PORT}`);
    expect(diagnosis.code).toBe(1);
    expect(diagnosis.text).not.toMatch(/publicPorts|no rule explains/);
  });

  it('has a problem if only some hosts fail, which a mute accepts', async () => {
    await admit(HOME, [...CONSUL_PORTS, `tcp/${WEB_PORT}`, `tcp/${DB_PORT} from ${natAddress(SECOND)}`]);
    const found = await status();
    operator.set(['mute'], [{ code: 'instance-blocked', service: 'db', host: HOME }]);
    const muted = await status();
    await admit(HOME, OPEN);
    expect(found).toMatchObject(saying(1, '2 of 2 services up'));
    expect(found.text).toContain(`${THIRD} ${BLOCKED} db on ${HOME}, at port ${DB_PORT}`);
    expect(found.text).toContain(`{ code: instance-blocked, service: db, host: ${HOME} }`);
    expect(muted).toMatchObject(saying(0, '2 of 2 services up'));
    operator.set(['mute'], []);
  });

  it('is up with a UDP port, or with one on loopback', async () => {
    const services = [
      { name: 'local', port: 7001 },
      { name: 'datagrams', port: 7002 },
    ];
    await onRented(
      HOME,
      `${serving('local', '-p 127.0.0.1:7001:80')}; ${serving('datagrams', '-p 7002:80/udp')}
      ${serving('logs', '-p 7003:80/udp -l SERVICE_NAME=logs')}`,
    );
    operator.set(['datacenters', 0, 'nodes', 0, 'services'], services);
    await apply();
    operator.set(
      ['expect'],
      [...EXPECTED, ...['local', 'datagrams', 'logs'].map((service) => ({ service }))],
    );
    await expect.poll(status, SOON).toMatchObject(saying(0, '5 of 5 services up'));
  });

  it('is up if the probe cannot run', async () => {
    await Promise.all(HOSTS.map((host) => admit(host, CONSUL_PORTS)));
    await Promise.all(HOSTS.map((host) => onRented(host, 'mv /usr/bin/od /usr/bin/od.away')));
    const found = await status();
    await Promise.all(HOSTS.map((host) => onRented(host, 'mv /usr/bin/od.away /usr/bin/od')));
    await Promise.all(HOSTS.map((host) => admit(host, OPEN)));
    expect(found).toMatchObject(saying(0, '5 of 5 services up'));
    expect(found.text).toContain('connections between the hosts to expected services');
  });

  it('raises no alarm during a release, or a restart of a container', async () => {
    const replace = `sh -c 'docker rm -f web; ${labeled('web', WEB_PORT)}'`;
    await expectNoAlarmDuring(async () => {
      for (const host of [HOME, SECOND]) await onRented(host, `/opt/consul/redeploy web ${replace}`);
      for (const name of ['db', 'web', 'db']) await onRented(HOME, `docker restart ${name}; sleep 3`);
    });
  });

  it('raises no alarm while all agents restart', async () => {
    await untilHealthy();
    await expectNoAlarmDuring(() => inBackground('restart', '--all', '--yes'));
  }, 600_000);
});

it('destroy keeps the database closed, and removes the route', async () => {
  await operator.must('destroy', operator.file, '--yes');
  expect(await reachedFromOutside([atHome(DB_PORT), atHome(22)])).toEqual([atHome(22)]);
  for (const host of HOSTS) expect(await localRoutes(host)).toBe('');
});
