/** The imitated providers, on which the tests of NAT and of the tunnel rely. */
import { afterAll, beforeAll, expect, it } from 'vitest';
import {
  admit,
  atProvider,
  captureDuring,
  fromOutside,
  leaveProviders,
  moveToProviders,
  NAT_PRIVATE_ADDRESS,
  natAddress,
  operator,
  reachedFromOutside,
  rebootAtProvider,
  setHairpin,
  setPathMtu,
  withoutLargePackets,
} from '../support/providers.js';
import { range, rangeDocument, rootScript } from '../support/range.js';
import { onRented, reachedFrom, type Target } from '../support/rented.js';

const [HOME, CALLER] = ['docker01', 'docker02'];
const PORT = 6001;
const echo: Target = `udp/${natAddress(HOME)}/${PORT}`;
const ssh: Target = `tcp/${natAddress(HOME)}/22`;

const ECHO = `import socket
one = socket.socket(type=socket.SOCK_DGRAM)
one.bind(("", ${PORT}))
while True: one.sendto(*one.recvfrom(2000))`;

/** Returns whether a datagram with this text comes back. */
async function isEchoed(text: string): Promise<boolean> {
  const send = `exec 3<>/dev/udp/${natAddress(HOME)}/${PORT}; printf ${text} >&3; timeout 2 head -c ${text.length} <&3`;
  return (await onRented(CALLER, `bash -c '${send}' || true`)) === text;
}

beforeAll(async () => {
  await moveToProviders([], [HOME, CALLER]);
  await onRented(HOME, `systemctl stop firewalld; systemd-run -q python3 -I -c '${ECHO}'`);
});
afterAll(() => leaveProviders([HOME, CALLER]));

it('gives the hosts the same private address, and no route out', async () => {
  for (const host of [HOME, CALLER]) {
    expect(await onRented(host, 'ip -4 -br addr show eth0')).toMatch(` ${NAT_PRIVATE_ADDRESS}/24`);
    expect(await atProvider(host, 'ip route show default')).toBe('');
  }
  expect(await fromOutside('ip route show default')).toBe('');
});

it('admits SSH, and otherwise only what the security group lists', async () => {
  expect(await reachedFrom(CALLER, [ssh, echo])).toEqual([ssh]);
  await admit(HOME, [`udp/${PORT} from ${natAddress(CALLER)}`]);
  expect(await reachedFrom(CALLER, [ssh, echo])).toEqual([ssh, echo]);
  expect(await reachedFromOutside([ssh, echo])).toEqual([ssh]);
});

it('lets a host reach its own public address only with hairpin', async () => {
  expect(await reachedFrom(HOME, [ssh])).toEqual([]);
  await setHairpin(HOME, true);
  expect(await reachedFrom(HOME, [ssh])).toEqual([ssh]);
});

it('captures what passes, and limits the size of packets', async () => {
  const large = 'x'.repeat(1400);
  await admit(HOME, [`udp/${PORT}`]);
  expect((await captureDuring(HOME, () => isEchoed('in-the-clear'))).includes('in-the-clear')).toBe(true);
  const both = async () => [await isEchoed('small'), await isEchoed(large)];
  expect(await both()).toEqual([true, true]);
  expect(await withoutLargePackets(HOME, 1300, both)).toEqual([true, false]);
  await setPathMtu(CALLER, 1300);
  await isEchoed(large);
  expect(await onRented(CALLER, `ip route get ${natAddress(HOME)}`)).toContain('mtu 1300');
});

it('lets the operator and the range’s document log in, also after a reboot', async () => {
  await rebootAtProvider(CALLER);
  const login = ['--identity', range.identity, '--accept-new-host-keys', '--private-network'];
  const { stderr } = await operator(
    'init',
    ...[HOME, CALLER].map((host) => `root@${natAddress(host)}`),
    ...login,
  );
  expect(stderr).toContain('the hosts have no private addresses at which they all reach each other');
  expect(await rootScript(await rangeDocument(), CALLER, 'hostname')).toBe(CALLER);
});
