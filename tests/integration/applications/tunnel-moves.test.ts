/** Running clusters that move into the tunnel and out of it, at providers with NAT. RAFTYARD_TEST_RELEASE names the folder of a release to deploy with. */
import { execFile } from 'node:child_process';
import { join, resolve } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, beforeAll, beforeEach, expect, it } from 'vitest';
import { joinHosts } from '../../../src/shared/features/inventory/join-hosts.js';
import { reaches } from '../../../src/shared/values/index.js';
import { lostDuring, OutsideOperator, SOON, saying } from '../support/at-providers.js';
import { hasFailover } from '../support/failover.js';
import { serving } from '../support/internet.js';
import {
  admit,
  CONSUL_PORTS,
  captureDuring,
  type GroupRule,
  NAT_PRIVATE_ADDRESS,
  natAddress,
  operatorCommand,
  setHairpin,
  withoutLargePackets,
} from '../support/providers.js';
import { consulVersion, range } from '../support/range.js';
import { HOSTS, isCalled, onRented } from '../support/rented.js';
import { afterEarlierTests } from '../support/steps.js';
import { tunnelTraces } from '../support/wireguard.js';

const [HOME, CALLER, THIRD] = ['docker01', 'docker02', 'docker03'];
const [DB_PORT, WEB_PORT] = [5432, 8080];
const WITHOUT_TUNNEL: readonly GroupRule[] = [...CONSUL_PORTS, `tcp/${DB_PORT}`, `tcp/${WEB_PORT}`];
const TUNNEL: readonly GroupRule[] = ['udp/51871'];
/** A CoreDNS without failover passes on the failed answers of a server that restarts. */
const FAILED_LOOKUPS_PER_RESTART = 3;
const LONG = 1_200_000;
const RELEASE = process.env['RAFTYARD_TEST_RELEASE'];

const operator = new OutsideOperator();
const admitEverywhere = (rules: readonly GroupRule[]) => Promise.all(HOSTS.map((host) => admit(host, rules)));
const labeled = (name: string, port: number): string =>
  serving(name, `--stop-timeout 0 -p ${port}:80 -l SERVICE_NAME=${name}`);
const untilCalled = (host: string, name: string, port: number) =>
  expect.poll(() => isCalled(host, 'caller', `${name}.service.consul`, port), SOON).toBe(true);
const agentStarts = () =>
  Promise.all(
    HOSTS.map((host) =>
      onRented(host, "docker inspect -f '{{.State.StartedAt}}' $(docker ps -q -f label=raftyard.node)"),
    ),
  );

/** Applies the document while a container calls a service with two instances, and one with a single instance. */
async function expectMoveWithoutOutage(...options: string[]): Promise<void> {
  const database = () => lostDuring(CALLER, 'db', DB_PORT, () => operator.apply(...options));
  const { lost, unresolved } = await lostDuring(CALLER, 'web', WEB_PORT, database);
  const excused = (await hasFailover(operator.topology, CALLER))
    ? 0
    : FAILED_LOOKUPS_PER_RESTART * HOSTS.length;
  expect(lost).toBe(Math.min(unresolved, excused));
  await operator.expectNoChange();
}

/** Returns whether the caller's provider can read the answer to a call by name. */
async function isCallReadable(): Promise<boolean> {
  const captured = await captureDuring(CALLER, async () =>
    expect(await isCalled(CALLER, 'caller', 'db.service.consul', DB_PORT)).toBe(true),
  );
  return captured.includes('root:x');
}

async function deployWithRelease(folder: string): Promise<void> {
  operator.set(['tunnel'], undefined);
  const [program, args] = operatorCommand(...operator.words('apply', '--yes'));
  const ofRelease = args.map((arg) =>
    arg === resolve('bin/raftyard.js') ? join(folder, 'bin/raftyard.js') : arg,
  );
  await promisify(execFile)(program, ofRelease);
}

beforeEach(afterEarlierTests);
beforeAll(() => operator.rent(WITHOUT_TUNNEL), LONG);
afterAll(() => operator.giveBack(), LONG);

it(
  'runs at public addresses, and is blocked until its document chooses',
  async () => {
    await Promise.all(HOSTS.map((host) => setHairpin(host, true)));
    await operator.initOutside(HOSTS, '--no-tunnel');
    await (RELEASE === undefined ? operator.apply() : deployWithRelease(RELEASE));
    await onRented(CALLER, serving('caller', '--stop-timeout 0'));
    await onRented(HOME, labeled('db', DB_PORT));
    await Promise.all([HOME, THIRD].map((host) => onRented(host, labeled('web', WEB_PORT))));
    await untilCalled(CALLER, 'db', DB_PORT);
    await untilCalled(CALLER, 'web', WEB_PORT);
    operator.set(['tunnel'], undefined);
    expect((await operator.outside('plan')).text).toMatch(/tunnel: true.*tunnel: false/);
    expect(await operator.outside('status')).toMatchObject(
      saying(0, 'does not encrypt that of the services'),
    );
  },
  LONG,
);

it(
  'stays as it is if the tunnel does not pass',
  async () => {
    operator.set(['tunnel'], true);
    const before = await agentStarts();
    const rule = 'POSTROUTING -t mangle -p udp --dport 51871 -j DROP';
    await Promise.all(HOSTS.map((host) => onRented(host, `iptables -I ${rule}`)));
    const failing = async () =>
      expect((await operator.outside('apply', '--yes', '--install-wireguard')).text).toContain(
        'admit 51871/udp',
      );
    expect(await lostDuring(CALLER, 'db', DB_PORT, failing)).toMatchObject({ lost: 0 });
    await Promise.all(HOSTS.map((host) => onRented(host, `iptables -D ${rule}`)));
    expect(await agentStarts()).toEqual(before);
  },
  LONG,
);

it(
  'moves into the tunnel, and then needs only its port',
  async () => {
    await admitEverywhere([...WITHOUT_TUNNEL, ...TUNNEL]);
    expect(await isCallReadable()).toBe(true);
    await expectMoveWithoutOutage();
    await admitEverywhere(TUNNEL);
    await untilCalled(CALLER, 'db', DB_PORT);
    expect(await isCallReadable()).toBe(false);
    await operator.untilHealthy();
  },
  LONG,
);

it(
  'gets its former MTU back if a larger one fails, and takes another port',
  async () => {
    operator.set(['tunnel'], { mtu: 1420 });
    const failing = async () =>
      expect((await operator.outside('apply', '--yes')).text).toContain('their former port and MTU back');
    await withoutLargePackets(HOME, 1400, () => lostDuring(CALLER, 'db', DB_PORT, failing));
    await untilCalled(CALLER, 'db', DB_PORT);
    await admitEverywhere([...TUNNEL, 'udp/4000']);
    operator.set(['tunnel'], { port: 4000 });
    await lostDuring(CALLER, 'db', DB_PORT, () => operator.apply());
    await operator.expectNoChange();
  },
  LONG,
);

it(
  'names a service whose name leads past the tunnel',
  async () => {
    await onRented(
      HOME,
      serving('bound', `--stop-timeout 0 -p ${NAT_PRIVATE_ADDRESS}:6379:80 -l SERVICE_NAME=bound`),
    );
    await expect
      .poll(async () => (await operator.outside('status')).text, SOON)
      .toContain('outside it: bound');
    await onRented(HOME, 'docker rm -f bound');
  },
  LONG,
);

it(
  'moves out of it, which removes it',
  async () => {
    await admitEverywhere([...WITHOUT_TUNNEL, 'udp/4000']);
    operator.set(['tunnel'], false);
    await expectMoveWithoutOutage('--overwrite');
    for (const host of HOSTS) expect(await tunnelTraces(host)).toBe('');
    // Otherwise the hosts stay busy, and the resolver outlasts the cluster.
    await Promise.all(HOSTS.map((host) => onRented(host, 'docker rm -f caller db web || true')));
    expect(await operator.outside('destroy', '--yes')).toMatchObject({ code: 0 });
  },
  LONG,
);

// An older Consul cannot change the address of its only server.
it.skipIf(!reaches(consulVersion(), '1.9.0'))(
  'grows from one host without a tunnel to three with one',
  async () => {
    await Promise.all(HOSTS.map((host) => setHairpin(host, false)));
    await admitEverywhere(TUNNEL);
    await operator.initOutside([HOME], '--servers', '1', '--name', 'grown');
    expect(operator.topology.tunnel).toBeUndefined();
    await operator.apply();
    await onRented(HOME, `${labeled('db', DB_PORT)}; ${serving('caller', '--stop-timeout 0')}`);
    await untilCalled(HOME, 'db', DB_PORT);
    const joining = [CALLER, THIRD].map((name) => ({
      name,
      address: natAddress(name),
      identity: range.identity,
    }));
    operator.write(joinHosts(operator.document, joining));
    expect(operator.topology.tunnel).toBe(true);
    expect(await lostDuring(HOME, 'db', DB_PORT, () => operator.apply())).toMatchObject({ lost: 0 });
    await operator.expectNoChange();
    await onRented(THIRD, serving('caller', '--stop-timeout 0'));
    await untilCalled(THIRD, 'db', DB_PORT);
    await operator.untilHealthy();
  },
  LONG,
);
