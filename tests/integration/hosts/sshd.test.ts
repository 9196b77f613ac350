/** Unusual SSH servers and networks: either the cluster deploys, or the error names the cause. */

import { randomBytes } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { type AddressInfo, connect, createServer, type Server, type Socket } from 'node:net';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import { createConnector } from '../../../src/main/host/index.js';
import type { HostConnector } from '../../../src/main/host/types.js';
import { sha256Hex } from '../../../src/shared/digest.js';
import type { Host, Topology } from '../../../src/shared/topology/types.js';
import { temporaryFolder } from '../../support/temporary.js';
import {
  applyTo,
  bareHosts,
  changesLeft,
  newContext,
  outer,
  range,
  rangeDocument,
  rootScript,
  statusOf,
  timing,
  until,
  withoutSharedConnections,
} from '../support/range.js';
import { alone, HOST, withSshd } from '../support/sshd.js';

withoutSharedConnections();

const servers: Server[] = [];
const sockets = new Set<Socket>();
const pools: HostConnector[] = [];

/** Counts the key exchanges in sshd's log. */
const KEY_EXCHANGES = 'journalctl -q -t sshd -t sshd-session | grep -c "NEWKEYS received"';

let whole: Topology;
let one: Topology;

/** Opens a connection that receives sshd's greeting and then stays silent. */
async function halfOpen(host: Host): Promise<Socket> {
  for (;;) {
    const socket = connect(host.ssh.port, host.address);
    socket.on('error', () => undefined);
    const greeted = await new Promise<boolean>((resolve) => {
      socket.once('data', (chunk) => resolve(chunk.toString('latin1').startsWith('SSH-')));
      socket.once('close', () => resolve(false));
    });
    if (greeted) return socket;
    socket.destroy();
  }
}

async function withBanner(lines: number, work: (path: string) => Promise<void>): Promise<void> {
  const path = '/run/raftyard-test-banner';
  await rootScript(
    whole,
    HOST,
    `for i in $(seq 1 ${lines}); do echo "Welcome. 欢迎。 Willkommen. $i ...."; done > ${path}`,
  );
  try {
    await work(path);
  } finally {
    await rootScript(whole, HOST, `rm -f ${path}`);
  }
}

async function deployCluster(topology: Topology): Promise<void> {
  const { summary } = await applyTo(topology);
  expect(summary.failed).toEqual([]);
  expect(summary.result).toBe('done');
  expect((await statusOf(topology)).healthy).toBe(true);
  expect(await changesLeft(topology)).toBe(0);
}

async function listening(server: Server): Promise<number> {
  servers.push(server);
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  return (server.address() as AddressInfo).port;
}

/** Starts a proxy to a port that adds this delay in each direction, and stalls periodically. */
async function slowWire(port: number, delayMs: number, stallMs: number): Promise<number> {
  const carry = (from: Socket, to: Socket): void => {
    const waiting: Buffer[] = [];
    let free = 0;
    let count = 0;
    from.on('data', (chunk: Buffer) => {
      count += 1;
      const stall = count % 40 === 0 ? stallMs : 0;
      free = Math.max(free, performance.now() + delayMs) + stall;
      // Timers may fire out of order by a millisecond; what is sent is in order always.
      waiting.push(chunk);
      setTimeout(() => to.write(waiting.shift() ?? ''), Math.max(0, free - performance.now()));
    });
    from.on('close', () => setTimeout(() => to.end(), delayMs));
    from.on('error', () => undefined);
  };
  return await listening(
    createServer((near) => {
      const far = connect(port, '127.0.0.1');
      for (const socket of [near, far]) sockets.add(socket);
      carry(near, far);
      carry(far, near);
    }),
  );
}

beforeAll(async () => {
  whole = await rangeDocument();
  await bareHosts(whole);
  one = alone(whole);
});
afterEach(async () => {
  await bareHosts(one);
  await Promise.all(pools.splice(0).map((pool) => pool.close()));
  for (const socket of sockets) socket.destroy();
  for (const server of servers.splice(0)) server.close();
});
afterAll(() => bareHosts(whole));

describe('an sshd', () => {
  it('with a 64 KB banner fails with a hint about the banner', async () => {
    // Larger than the SSH library's packet limit. Applies to one user only, so that the test can still log in to undo it.
    await withBanner(1800, async (banner) => {
      await withSshd(whole, `Match User op\n  Banner ${banner}`, async () => {
        const context = newContext(one);
        const [host] = one.hosts;
        if (host === undefined) throw new Error(`no ${HOST}`);
        const connecting = context.connector.connect({ ...host, ssh: { ...host.ssh, user: 'op' } });
        await expect(connecting).rejects.toMatchObject({
          code: 'host-unreachable',
          host: HOST,
          hint: { template: expect.stringContaining('Banner') as string },
        });
        await context.close();
      });
    });
  });

  it('works with one session at a time, a long multilingual banner, and a login shell that prints extra output', async () => {
    const saved = '/root/.bashrc.raftyard-test';
    await rootScript(
      whole,
      HOST,
      `cp -a /root/.bashrc ${saved}; printf 'echo junk from the profile; echo more junk >&2\\n%s\\n' "$(cat ${saved})" > /root/.bashrc`,
    );
    try {
      const context = newContext(one);
      const [host] = one.hosts;
      if (host === undefined) throw new Error(`no ${HOST}`);
      const { connection } = await context.connector.connect(host);
      const output = await connection.exec(['echo', 'asked for']);
      await context.close();
      expect(output.stdout).toBe('asked for\n');
      await withBanner(600, (banner) =>
        withSshd(whole, `MaxSessions 1\nBanner ${banner}`, () => deployCluster(one)),
      );
    } finally {
      await rootScript(whole, HOST, `mv ${saved} /root/.bashrc`);
    }
  });

  it.each([
    ['volume', '1M'],
    ['time', 'default 1'],
  ])('keeps a busy connection while it renews its keys by %s', async (_limit, rekeyLimit) => {
    await withSshd(whole, `RekeyLimit ${rekeyLimit}\nLogLevel DEBUG1`, async () => {
      const [host] = one.hosts;
      if (host === undefined) throw new Error(`no ${HOST}`);
      const context = newContext(one);
      try {
        const { connection } = await context.connector.connect(host);
        const stdin = randomBytes(3 * 1024 ** 2).toString('hex');
        const upload = async (): Promise<string> => (await connection.exec(['sha256sum'], { stdin })).stdout;
        const exchanges = async () => Number((await connection.exec(['sh', '-c', KEY_EXCHANGES])).stdout);
        const atLogin = await exchanges();
        while ((await exchanges()) < atLogin + 3)
          for (const sum of await Promise.all([upload(), upload()])) expect(sum).toContain(sha256Hex(stdin));
      } finally {
        await context.close();
      }
    });
  });

  it('is retried when it has too many pending connections', async () => {
    await withSshd(whole, 'MaxStartups 1:100:1', async () => {
      const [host] = one.hosts;
      if (host === undefined) throw new Error(`no ${HOST}`);
      // Another client's half-open connection briefly takes the only slot.
      const other = await halfOpen(host);
      setTimeout(() => other.destroy(), 700);
      const context = newContext(one);
      try {
        const { connection } = await context.connector.connect(host);
        expect((await connection.exec(['hostname'])).stdout.trim()).toBe(HOST);
      } finally {
        other.destroy();
        await context.close();
      }
    });
  });
});

describe('the system ssh client', () => {
  it('deploys the same cluster', async () => {
    await deployCluster(alone(whole, (host) => ({ ...host, ssh: { ...host.ssh, client: 'openssh' } })));
  });
});

describe('a network', () => {
  it('with a 300 ms round trip and occasional stalls still deploys the same cluster', async () => {
    const real = one.hosts[0]?.ssh.port ?? 0;
    const port = await slowWire(real, 150, 1500);
    timing.connectMs = 15_000;
    const slow = alone(whole, (host) => ({ ...host, ssh: { ...host.ssh, port } }));
    try {
      await deployCluster(slow);
    } finally {
      timing.connectMs = 5000;
    }
  });

  it('times out when the peer accepts the connection but never responds', async () => {
    const port = await listening(createServer((socket) => sockets.add(socket)));
    const hanging = alone(whole, (host) => ({ ...host, ssh: { ...host.ssh, port } }));
    const begun = performance.now();
    const { plan } = await applyTo(hanging).catch(() => ({ plan: null }));
    expect(performance.now() - begun).toBeLessThan(30_000);
    const context = newContext(hanging);
    try {
      const [host] = hanging.hosts;
      if (host === undefined) throw new Error(`no ${HOST}`);
      await expect(context.connector.connect(host)).rejects.toMatchObject({ code: 'timeout', host: HOST });
    } finally {
      await context.close();
    }
    expect(plan?.steps ?? []).toEqual([]);
  });
});

describe('a host behind a jump host', () => {
  it('is reachable only through the jump host, each with its own login', async () => {
    const [first, second] = whole.hosts;
    if (first === undefined || second === undefined) throw new Error('two hosts');
    const inside = outer.getContainer(range.hosts.find(({ name }) => name === second.name)?.container ?? '');
    const firewall = async (verb: string): Promise<void> => {
      const rule = ['iptables', verb, 'INPUT', '-p', 'tcp', '--dport', '22', '!', '-s', first.advertise];
      const exec = await inside.exec({ Cmd: [...rule, '-j', 'DROP'] });
      await exec.start({ Detach: true });
      await until('the rule', 60_000, async () => (await exec.inspect()).ExitCode === 0);
    };
    const connect = async (jump: readonly string[]): Promise<string> => {
      // Separate credentials: a key for the jump host, a password for the target.
      const { identity: _none, ...ssh } = second.ssh;
      const password = `file:${range.passwordFile}`;
      const target = {
        ...second,
        address: second.advertise,
        ssh: { ...ssh, user: 'pw', password, agent: false, port: 22, jump },
      };
      const gate = { ...first, ssh: { ...first.ssh, user: 'op' } };
      const pool = createConnector({
        hosts: [gate, target],
        trustStore: join(temporaryFolder('sshd-'), 'known_hosts'),
        knownHosts: [],
        sshConfig: [],
        connectTimeoutMs: 3_000,
        prompts: {
          hostKey: () => Promise.resolve(false),
          consent: () => Promise.resolve('given'),
          secret: () => Promise.resolve(null),
        },
      });
      pools.push(pool);
      const { connection } = await pool.connect(target);
      return (await connection.exec(['sh', '-c', 'echo "$(whoami)@$(hostname)"'])).stdout.trim();
    };
    await firewall('-I');
    try {
      await expect(connect([])).rejects.toMatchObject({ host: second.name });
      expect(await connect([first.name])).toBe(`pw@${second.name}`);
    } finally {
      await firewall('-D');
    }
  });
});

describe('~/.ssh/config', () => {
  it('connects to an alias through two jump hosts, each with its own key from the document', async () => {
    const [first, second, third] = whole.hosts;
    if (first === undefined || second === undefined || third === undefined) throw new Error('three hosts');
    const identity = first.ssh.identity ?? '';
    const path = join(temporaryFolder('sshd-'), 'config');
    writeFileSync(
      path,
      [
        `Host hall\n  HostName ${third.advertise}`,
        `Host inner\n  HostName ${second.advertise}\n  ProxyJump root@${first.address}:${first.ssh.port},hall`,
        `Host *\n  User root\n  IdentityFile ${identity}`,
      ].join('\n'),
    );
    const asked: string[] = [];
    const pool = createConnector({
      hosts: [],
      trustStore: join(temporaryFolder('sshd-'), 'known_hosts'),
      knownHosts: [],
      sshConfig: [path],
      prompts: {
        hostKey: ({ host }) => Promise.resolve(asked.push(host) > 0),
        secret: () => Promise.resolve(null),
      },
    });
    pools.push(pool);
    const { connection } = await pool.connect({
      name: 'target',
      address: 'inner',
      advertise: '',
      ssh: { user: 'root', port: 22, open: ['user', 'port'], agent: true, hostKeys: [], jump: [] },
    });
    expect((await connection.exec(['hostname'])).stdout.trim()).toBe(HOST);
    expect(asked).toEqual([`root@${first.address}:${first.ssh.port}`, 'hall', 'target']);
  });
});
