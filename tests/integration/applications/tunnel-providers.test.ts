/** The default cluster in the tunnel, at three providers whose NAT has no hairpin, and whose security groups admit only SSH and one UDP port. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { tunnelLayout } from '../../../src/shared/capabilities/tunnel/desired/files.js';
import { hostOf } from '../../../src/shared/topology/index.js';
import { lostDuring, OutsideOperator, SOON, saying } from '../support/at-providers.js';
import { serving } from '../support/internet.js';
import {
  admit,
  captureDuring,
  natAddress,
  operatorCommand,
  reachedFromOutside,
  rebootAtProvider,
  setPathMtu,
  withoutLargePackets,
} from '../support/providers.js';
import { HOSTS, isCalled, onRented, reachedFrom } from '../support/rented.js';
import { afterEarlierTests } from '../support/steps.js';
import { peersOn, publicKeyOn, tunnelTraces } from '../support/wireguard.js';

/** The first has the database, and the second calls it. */
const [HOME, CALLER, THIRD] = ['docker01', 'docker02', 'docker03'];
const DB_PORT = 5432;
const TUNNEL_PORT = 'udp/51871';
/** The database serves /etc/passwd. */
const PAYLOAD = 'root:x:0:0';
const LONG = 900_000;

const operator = new OutsideOperator();
const run = (command: string, ...args: string[]) => operator.outside(command, ...args);
const apply = () => operator.apply();
const callsDatabase = (host: string) => isCalled(host, 'caller', 'db.service.consul', DB_PORT);
const layout = () => tunnelLayout(operator.topology.id);
const inTunnel = (host: string): string => hostOf(operator.topology, host).advertise;
const keys = () => Promise.all(HOSTS.map((host) => publicKeyOn(host, operator.topology)));

const callsDuring = (work: () => Promise<unknown>) => lostDuring(CALLER, 'db', DB_PORT, work);

beforeEach(afterEarlierTests);
beforeAll(async () => {
  await operator.rent([]);
  await operator.initOutside(HOSTS);
  expect(operator.topology.tunnel).toBe(true);
}, LONG);
afterAll(() => operator.giveBack(), LONG);

const expectNoAgent = async () =>
  expect(await Promise.all(HOSTS.map((host) => onRented(host, 'docker ps -aq')))).toEqual(['', '', '']);

describe('the first apply', () => {
  it(
    'starts no agent while the port is closed, and names the rule',
    async () => {
      // Two hosts that send to each other at once get through stateful groups, so this one closes the way out too.
      await onRented(THIRD, 'iptables -t mangle -I POSTROUTING -p udp --dport 51871 -j DROP');
      await Promise.all([HOME, CALLER].map((host) => admit(host, [TUNNEL_PORT])));
      const { code, text } = await run('apply', '--yes', '--install-wireguard');
      await onRented(THIRD, 'iptables -t mangle -D POSTROUTING -p udp --dport 51871 -j DROP');
      await admit(THIRD, [TUNNEL_PORT]);
      expect(code).not.toBe(0);
      expect(text).toContain(`no traffic passes the tunnel: ${HOME} ↔ ${THIRD}`);
      expect(text).toContain('admit 51871/udp from');
      await expectNoAgent();
    },
    LONG,
  );

  it(
    'starts no agent while large packets are lost',
    async () => {
      const failed = await withoutLargePackets(HOME, 1200, () => run('apply', '--yes'));
      expect(failed.text).toContain('packets of 1280 bytes are lost in the tunnel');
      await expectNoAgent();
    },
    LONG,
  );

  it(
    'deploys, and names work between all hosts',
    async () => {
      await apply();
      await operator.expectNoChange();
      await Promise.all(HOSTS.map((host) => onRented(host, serving('caller', '--stop-timeout 0'))));
      await onRented(HOME, serving('db', `--stop-timeout 0 -p ${DB_PORT}:80 -l SERVICE_NAME=db`));
      for (const host of HOSTS) await expect.poll(() => callsDatabase(host), SOON).toBe(true);
    },
    LONG,
  );
});

describe('a service’s traffic', () => {
  const direct = () =>
    `docker exec caller timeout 3 wget -qO- http://${inTunnel(HOME)}:${DB_PORT}/passwd || true`;
  const inside = () => Buffer.from(inTunnel(HOME).split('.').map(Number));

  it('is not seen outside the tunnel', async () => {
    const captured = await captureDuring(CALLER, async () =>
      expect(await onRented(CALLER, direct())).toContain(PAYLOAD),
    );
    expect(captured.length).toBeGreaterThan(1000);
    expect([PAYLOAD, 'GET /passwd', inside()].filter((bytes) => captured.includes(bytes))).toEqual([]);
  });

  it(
    'does not follow the default route while the tunnel is stopped, which an apply repairs',
    async () => {
      await onRented(CALLER, `systemctl stop ${layout().unit}`);
      const captured = await captureDuring(CALLER, async () =>
        expect(await onRented(CALLER, direct())).toBe(''),
      );
      expect([PAYLOAD, 'GET /passwd', inside()].filter((bytes) => captured.includes(bytes))).toEqual([]);
      const cause = `the tunnel of ${CALLER} is not running`;
      await expect.poll(() => run('status'), SOON).toMatchObject(saying(1, 'failed'));
      expect(await run('status')).toMatchObject(saying(1, cause));
      const diagnosis = await run('doctor');
      expect(diagnosis).toMatchObject(saying(1, cause));
      expect(diagnosis.text).not.toContain('advertise');
      await apply();
      await expect.poll(() => callsDatabase(CALLER), SOON).toBe(true);
      await operator.untilHealthy();
    },
    LONG,
  );

  it(
    'is named as the cause while the tunnel of a host is silent',
    async () => {
      await withoutLargePackets(THIRD, 0, async () => {
        const cause = `no traffic passes the tunnel between ${THIRD} and`;
        expect(await run('status')).toMatchObject(saying(1, cause));
        expect(await run('doctor')).toMatchObject(saying(1, 'cause: no traffic passes the tunnel'));
      });
      await operator.untilHealthy();
      expect(await run('status')).toMatchObject(
        saying(0, 'encrypts Consul’s traffic and that of the services'),
      );
    },
    LONG,
  );

  it('reaches a public address from a member, but not from a stranger', async () => {
    const target = `tcp/${natAddress(HOME)}/${DB_PORT}` as const;
    await admit(HOME, [TUNNEL_PORT, `tcp/${DB_PORT}`]);
    expect(await reachedFrom(CALLER, [target], 'caller')).toEqual([target]);
    expect(await reachedFromOutside([target])).toEqual([]);
    await admit(HOME, [TUNNEL_PORT]);
  });

  it('passes a path with a small MTU', async () => {
    await setPathMtu(HOME, 1200);
    await onRented(HOME, 'docker exec db dd if=/dev/zero of=/etc/large bs=1M count=2');
    const download = `docker exec caller timeout 60 wget -qO- http://${inTunnel(HOME)}:${DB_PORT}/large | wc -c`;
    expect(await onRented(CALLER, download)).toBe(String(2 ** 21));
    await setPathMtu(HOME, 1500);
  });
});

it.each(HOSTS)(
  'is up before Docker after a reboot of %s',
  async (host) => {
    await rebootAtProvider(host);
    const since = (unit: string, state: string) =>
      onRented(host, `systemctl show --value -p ${state}TimestampMonotonic ${unit}`).then(Number);
    const up = await since(layout().unit, 'ActiveEnter');
    expect(up).toBeGreaterThan(0);
    expect(await since('docker', 'InactiveExit')).toBeGreaterThanOrEqual(up);
    await expect.poll(() => callsDatabase(host), SOON).toBe(true);
    await operator.untilHealthy();
  },
  LONG,
);

it(
  'lets Docker start although it fails at boot',
  async () => {
    await onRented(THIRD, `rm ${layout().config}`);
    await rebootAtProvider(THIRD);
    expect(await onRented(THIRD, `ip route get ${inTunnel(HOME)} 2>&1 || true`)).toContain(
      'No route to host',
    );
    await apply();
    await operator.untilHealthy();
  },
  LONG,
);

it(
  'interrupts no other pair while a host is removed and added',
  async () => {
    const whole = operator.document;
    const [, callerKey, formerKey] = await keys();
    operator.set(['datacenters', 0, 'nodes', 2], undefined);
    expect(await callsDuring(apply)).toMatchObject({ lost: 0 });
    expect(await peersOn(HOME, operator.topology)).toEqual([callerKey]);
    expect(await tunnelTraces(THIRD)).toBe('');
    operator.write(whole);
    expect(await callsDuring(() => operator.apply('--overwrite'))).toMatchObject({ lost: 0 });
    expect(await keys()).not.toContain(formerKey);
    await operator.expectNoChange();
  },
  LONG,
);

it(
  'gets new keys from rotate --all, also after a kill',
  async () => {
    const before = await keys();
    const [passphrase, file] = ['the passphrase after the leak', `${operator.passphrase}.new`];
    writeFileSync(file, passphrase, { mode: 0o600 });
    const options = ['--all', '--yes', '--new-passphrase-file', file];
    const words = operator.words('rotate', ...options);
    const child = spawn(...operatorCommand(...words), { stdio: 'ignore' });
    const closed = once(child, 'close');
    const hasNewKey = async () => (await onRented(HOME, `wg pubkey <${layout().key}`)) !== before[0];
    const isTimeToKill = async () => child.exitCode !== null || (await hasNewKey());
    await expect.poll(isTimeToKill, { timeout: 600_000, interval: 100 }).toBe(true);
    expect(child.exitCode).toBeNull();
    child.kill('SIGKILL');
    await closed;
    operator.write(passphrase, operator.passphrase);
    await callsDuring(async () => expect(await run('rotate', ...options)).toMatchObject({ code: 0 }));
    const after = await keys();
    expect(after.filter((key) => before.includes(key))).toEqual([]);
    expect(await peersOn(HOME, operator.topology)).toEqual(after.slice(1).sort());
    await operator.expectNoChange();
  },
  2 * LONG,
);

it(
  'is removed by a destroy, which names a container that is bound to it',
  async () => {
    await onRented(HOME, serving('bound', `-p ${inTunnel(HOME)}:6379:80`));
    const destroyed = await run('destroy', '--yes');
    expect(destroyed).toMatchObject(saying(0, 'nor start again: bound'));
    for (const host of HOSTS) expect(await tunnelTraces(host)).toBe('');
  },
  LONG,
);
