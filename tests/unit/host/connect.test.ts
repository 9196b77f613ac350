import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { join } from 'node:path';
import ssh2, { type Algorithms, type KexAlgorithm } from 'ssh2';
import { afterAll, afterEach, describe, expect, it, vi } from 'vitest';
import { createConnector } from '../../../src/main/host/index.js';
import type { ConnectorOptions, ConnectorPrompts, HostConnector } from '../../../src/main/host/types.js';
import { pause } from '../../../src/main/lib/wait.js';
import { newKeyPair } from '../../../src/main/range/state.js';
import { trustKey } from '../../../src/main/store/known-hosts.js';
import type { Host, SshSettings } from '../../../src/shared/topology/types.js';
import { temporaryFolder } from '../../support/temporary.js';

const folder = temporaryFolder('raftyard-connect-');
const opened: HostConnector[] = [];
const servers: { close(): unknown }[] = [];

afterEach(async () => {
  await Promise.all(opened.splice(0).map((connector) => connector.close()));
  for (const server of servers.splice(0)) server.close();
});
afterAll(() => rmSync(folder, { recursive: true }));

const PASSWORD = 'open sesame';
const keys = {
  ed25519: newKeyPair(),
  rsa: ssh2.utils.generateKeyPairSync('rsa', { bits: 2048 }),
};

/** A server with two host keys that takes one password and forwards nothing. */
async function sshServer(
  algorithms: Algorithms = {},
  hostKeys = [keys.ed25519.private, keys.rsa.private],
): Promise<number> {
  const server = new ssh2.Server({ hostKeys, algorithms }, (client) => {
    client.on('error', () => undefined);
    client.on('authentication', (context) => {
      if (context.method === 'password' && context.password === PASSWORD) context.accept();
      else context.reject(['password']);
    });
  });
  servers.push(server);
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  return (server.address() as AddressInfo).port;
}

function host(port: number, ssh: Partial<SshSettings> = {}, name = 'a'): Host {
  process.env['RAFTYARD_TEST_PASSWORD'] = PASSWORD;
  return {
    name,
    address: '127.0.0.1',
    advertise: '127.0.0.1',
    ssh: {
      user: 'root',
      port,
      agent: false,
      password: 'env:RAFTYARD_TEST_PASSWORD',
      hostKeys: [],
      jump: [],
      ...ssh,
    },
  };
}

/** Prompts that consent to the document's references, and answer the other questions. */
const person = (hostKey: ConnectorPrompts['hostKey']): ConnectorPrompts => ({
  hostKey,
  consent: () => Promise.resolve('given'),
  secret: () => Promise.resolve(null),
});

let count = 0;
function connector(options: Partial<ConnectorOptions> = {}): HostConnector {
  count += 1;
  const made = createConnector({
    hosts: [],
    trustStore: join(folder, `store-${count}`),
    knownHosts: [],
    sshConfig: [],
    connectTimeoutMs: 3000,
    prompts: person(() => Promise.resolve(false)),
    ...options,
  });
  opened.push(made);
  return made;
}

const bare = (key: string): string => key.split(' ').slice(0, 2).join(' ');

describe('a pending connection shared by several callers', () => {
  /** The question about the host key is held open until the test lets it go. */
  function held(): {
    asked: Promise<void>;
    answer: (accept: boolean) => void;
    options: Partial<ConnectorOptions>;
  } {
    let answer = (_accept: boolean): void => undefined;
    let tell = (): void => undefined;
    const asked = new Promise<void>((done) => {
      tell = done;
    });
    const hostKey = (): Promise<boolean> =>
      new Promise((done) => {
        answer = done;
        tell();
      });
    return { asked, answer: (accept) => answer(accept), options: { prompts: person(hostKey) } };
  }

  it('continues for the others when one caller cancels', async () => {
    const { asked, answer, options } = held();
    const pool = connector(options);
    const target = host(await sshServer());
    const first = new AbortController();
    const one = pool.connect(target, first.signal);
    const other = pool.connect(target);
    await asked;
    first.abort();
    await expect(one).rejects.toMatchObject({ code: 'cancelled' });
    answer(true);
    expect((await other).connection.host.name).toBe('a');
  });

  it('ends when the last caller cancels, and can be started again', async () => {
    const { asked, answer, options } = held();
    const pool = connector(options);
    const target = host(await sshServer());
    const stop = new AbortController();
    const both = [pool.connect(target, stop.signal), pool.connect(target, stop.signal)];
    await asked;
    stop.abort();
    for (const one of both) await expect(one).rejects.toMatchObject({ code: 'cancelled' });
    const again = pool.connect(target);
    const settled = again.then(() => true);
    // Whichever question is open: the new one is answered as soon as it is asked.
    await expect
      .poll(() => {
        answer(true);
        return Promise.race([settled, Promise.resolve(false)]);
      })
      .toBe(true);
  });
});

describe('a server at its connection limit', () => {
  /** Drops the first connections, as sshd does at MaxStartups, and forwards the others to a server. */
  async function busy(
    drops: number,
    words = 'Exceeded MaxStartups\r\n',
  ): Promise<{ port: number; calls: () => number }> {
    const behind = await sshServer();
    let calls = 0;
    const server = createServer((socket) => {
      calls += 1;
      socket.on('error', () => undefined);
      if (calls <= drops) {
        socket.end(words);
        return;
      }
      const through = connect(behind, '127.0.0.1');
      through.on('error', () => undefined);
      socket.pipe(through).pipe(socket);
    });
    servers.push(server);
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    return { port: (server.address() as AddressInfo).port, calls: () => calls };
  }
  const trusting = { prompts: person(() => Promise.resolve(true)) };

  it('is retried', async () => {
    const { port, calls } = await busy(2);
    expect((await connector(trusting).connect(host(port))).connection.user).toBe('root');
    expect(calls()).toBe(3);
  });

  it('is not retried if it rejects this computer, and its message becomes the error', async () => {
    const { port, calls } = await busy(100, 'Not allowed at this time\r\n');
    await expect(connector(trusting).connect(host(port))).rejects.toMatchObject({
      code: 'host-unreachable',
      message: `127.0.0.1 port ${port}: the server sent "Not allowed at this time" and closed the connection`,
      hint: { template: expect.stringContaining('PerSourcePenalties') as string },
    });
    expect(calls()).toBe(1);
  });

  it('fails if it stays at the limit', async () => {
    const { port, calls } = await busy(100);
    await expect(connector(trusting).connect(host(port))).rejects.toMatchObject({
      code: 'host-unreachable',
      host: 'a',
      message: expect.stringContaining('Exceeded MaxStartups') as string,
    });
    expect(calls()).toBe(3);
  });
});

describe('a renewal of the session’s keys', () => {
  type Renewal = 'renewed' | 'closed';

  /** Sends the packets of one turn together, as OpenSSH does. Some then arrive while the host key is being verified. */
  function batching(socket: Socket): Socket {
    const write = socket.write.bind(socket);
    socket.write = (data: Uint8Array) => {
      socket.cork();
      setImmediate(() => socket.uncork());
      return write(data);
    };
    return socket;
  }

  /** Logs in, and lets the server renew the keys with this host key. Resolves with what the server sees next. */
  async function renewWith(hostKey: string): Promise<Renewal[]> {
    const server = new ssh2.Server({ hostKeys: [keys.ed25519.private] });
    const listener = createServer((socket) => server.injectSocket(batching(socket)));
    servers.push(listener);
    const session = new Promise<ssh2.Connection>((resolve) =>
      server.once('connection', (client) => {
        client.on('error', () => undefined);
        client.on('authentication', (context) => context.accept());
        resolve(client);
      }),
    );
    await new Promise<void>((resolve) => listener.listen(0, '127.0.0.1', resolve));
    // The user would accept any key, and is not asked again.
    const asked = vi.fn(() => Promise.resolve(true));
    await connector({ prompts: person(asked) }).connect(host((listener.address() as AddressInfo).port));
    const client = await session;
    const { _protocol } = client as unknown as { _protocol: { _hostKeys: Record<string, unknown> } };
    _protocol._hostKeys['ssh-ed25519'] = ssh2.utils.parseKey(hostKey);
    const closed = new Promise<Renewal>((resolve) => client.once('close', () => resolve('closed')));
    const renew = () =>
      Promise.race([closed, new Promise<Renewal>((resolve) => client.rekey(() => resolve('renewed')))]);
    const outcomes = [await renew()];
    // Only a second renewal shows that the connection has survived the first.
    if (outcomes[0] === 'renewed') outcomes.push(await renew());
    expect(asked).toHaveBeenCalledOnce();
    return outcomes;
  }

  // ssh2 2.1.0 parses those early packets again at a renewal, so package.json keeps it at 2.0.
  it('succeeds with the host key of the login', async () => {
    expect(await renewWith(keys.ed25519.private)).toEqual(['renewed', 'renewed']);
  });

  it('ends the connection with another host key', async () => {
    expect(await renewWith(newKeyPair().private)).toEqual(['closed']);
  });
});

it('uses the post-quantum key exchange', async () => {
  const port = await sshServer({ kex: ['mlkem768x25519-sha256' as KexAlgorithm] });
  const lease = await connector({ prompts: person(() => Promise.resolve(true)) }).connect(host(port));
  expect(lease.connection.user).toBe('root');
});

describe('host keys', () => {
  it('a revoked key is refused even if it is also listed as trusted', async () => {
    const port = await sshServer();
    const file = join(folder, 'revoked');
    const revoked = [keys.ed25519, keys.rsa].map((key) => `@revoked * ${bare(key.public)}`);
    writeFileSync(file, `[127.0.0.1]:${port} ${bare(keys.ed25519.public)}\n${revoked.join('\n')}\n`);
    const asked: string[] = [];
    const prompts = person(() => Promise.resolve(asked.push('host key') > 0));
    await expect(connector({ knownHosts: [file], prompts }).connect(host(port))).rejects.toMatchObject({
      code: 'host-key-revoked',
      host: 'a',
    });
    expect(asked).toEqual([]);
  });

  it.each([true, false])(
    'the answer %s to its question is harmless after the connection has ended',
    async (answer) => {
      const ending = new AbortController();
      const answered = pause(200).then(() => answer);
      const prompts = person(() => {
        ending.abort();
        return answered;
      });
      const made = connector({ prompts });
      const connecting = made.connect(host(await sshServer()), ending.signal);
      await expect(connecting).rejects.toMatchObject({ code: 'cancelled' });
      await made.close();
      const unhandled = vi.fn();
      process.once('unhandledRejection', unhandled);
      await answered;
      await pause(200);
      process.off('unhandledRejection', unhandled);
      expect(unhandled).not.toHaveBeenCalled();
    },
  );

  it('a host with several keys presents whichever one is known', async () => {
    const port = await sshServer();
    for (const known of [keys.rsa.public, keys.ed25519.public]) {
      const file = join(folder, 'known');
      writeFileSync(file, `[127.0.0.1]:${port} ${bare(known)}\n`);
      const lease = await connector({ knownHosts: [file] }).connect(host(port));
      expect(lease.connection.user).toBe('root');
    }
  });

  it('an RSA key of less than 2048 bits is accepted only if it is already known', async () => {
    const short = ssh2.utils.generateKeyPairSync('rsa', { bits: 1024 });
    const port = await sshServer({}, [short.private]);
    const prompts = person(() => Promise.resolve(true));
    await expect(connector({ prompts }).connect(host(port))).rejects.toMatchObject({
      code: 'host-key-unknown',
      message: expect.stringContaining('has only 1024 bits') as string,
    });
    const file = join(folder, 'short');
    writeFileSync(file, `[127.0.0.1]:${port} ${bare(short.public)}\n`);
    await expect(connector({ knownHosts: [file] }).connect(host(port))).resolves.toBeDefined();
    const pinned = host(port, { hostKeys: [bare(short.public)] });
    await expect(connector({ prompts }).connect(pinned)).resolves.toBeDefined();
    const long = host(await sshServer({}, [keys.rsa.private]));
    await expect(connector({ prompts }).connect(long)).resolves.toBeDefined();
  });

  it('unsupported key types do not prevent verification of the others', async () => {
    const port = await sshServer();
    const file = join(folder, 'odd');
    writeFileSync(
      file,
      `[127.0.0.1]:${port} sk-ssh-ed25519@openssh.com AAAA\n[127.0.0.1]:${port} ${bare(keys.rsa.public)}\n`,
    );
    await expect(connector({ knownHosts: [file] }).connect(host(port))).resolves.toBeDefined();
  });

  it('one that is known for the name without a port is accepted for every port, as by ssh', async () => {
    const port = await sshServer();
    const file = join(folder, 'without-port');
    const asked: number[] = [];
    const prompts = person(() => Promise.resolve(asked.push(port) > 1));
    writeFileSync(file, `127.0.0.1 ${bare(keys.ed25519.public)}\n`);
    await expect(connector({ knownHosts: [file], prompts }).connect(host(port))).resolves.toBeDefined();
    expect(asked).toEqual([]);
    writeFileSync(file, `127.0.0.1 ${bare(newKeyPair().public)}\n`);
    await expect(connector({ knownHosts: [file], prompts }).connect(host(port))).rejects.toMatchObject({
      code: 'host-key-unknown',
    });
    expect(asked).toEqual([port]);
  });

  it('one of another type than the known one is refused, with both types', async () => {
    const port = await sshServer({}, [keys.rsa.private]);
    const file = join(folder, 'other-type');
    writeFileSync(file, `[127.0.0.1]:${port} ${bare(keys.ed25519.public)}\n`);
    await expect(connector({ knownHosts: [file] }).connect(host(port))).rejects.toMatchObject({
      code: 'host-key-changed',
      message: expect.stringMatching(
        /presented the ssh-rsa host key \S+, but .+ has the ssh-ed25519 key/,
      ) as string,
    });
  });

  it('a pinned key must match, even if known_hosts trusts another', async () => {
    const port = await sshServer();
    const file = join(folder, 'both');
    writeFileSync(file, `[127.0.0.1]:${port} ${bare(keys.ed25519.public)}\n`);
    const other = newKeyPair();
    await expect(
      connector({ knownHosts: [file] }).connect(host(port, { hostKeys: [bare(other.public)] })),
    ).rejects.toMatchObject({ code: 'host-key-changed' });
  });

  it('waits for the user’s confirmation without a timeout', async () => {
    const port = await sshServer();
    const slow = connector({
      connectTimeoutMs: 400,
      prompts: person(() => new Promise((resolve) => setTimeout(() => resolve(true), 900))),
    });
    await expect(slow.connect(host(port))).resolves.toBeDefined();
  });

  it('keeps every key that is accepted at the same time', async () => {
    const file = join(folder, 'many');
    const names = Array.from({ length: 30 }, (_, index) => `host${index}`);
    await Promise.all(names.map((name) => trustKey(file, name, 22, 'ssh-ed25519', 'AAAA')));
    expect(readFileSync(file, 'utf8').trim().split('\n').sort()).toEqual(
      names.map((name) => `${name} ssh-ed25519 AAAA`).sort(),
    );
  });
});

describe('connecting', () => {
  it('circular jump hosts are reported instead of hanging', async () => {
    const a = host(22, { jump: ['b'] }, 'a');
    const b = host(22, { jump: ['a'] }, 'b');
    await expect(connector({ hosts: [a, b] }).connect(a)).rejects.toMatchObject({ code: 'invalid-topology' });
  });

  it('an SSH agent that is gone does not keep the password from being tried', async () => {
    const port = await sshServer();
    const before = process.env['SSH_AUTH_SOCK'];
    process.env['SSH_AUTH_SOCK'] = join(folder, 'no-agent');
    try {
      const pinned = host(port, { agent: true, hostKeys: [bare(keys.ed25519.public)] });
      await expect(connector().connect(pinned)).resolves.toBeDefined();
    } finally {
      if (before === undefined) delete process.env['SSH_AUTH_SOCK'];
      else process.env['SSH_AUTH_SOCK'] = before;
    }
  });

  it.each([
    ['signs with SHA-1', { serverHostKey: ['ssh-rsa'] }, 'host key algorithm', 'ssh-rsa', 'rsa-sha2-512'],
    [
      'proves what it sends with SHA-1',
      { cipher: ['aes128-ctr'], hmac: ['hmac-sha1'] },
      'message authentication code',
      'hmac-sha1',
      'hmac-sha2-256',
    ],
    [
      'exchanges keys as long ago',
      { kex: ['diffie-hellman-group1-sha1'] },
      'key exchange method',
      'diffie-hellman-group1-sha1',
      'curve25519-sha256',
    ],
  ] satisfies [string, Algorithms, string, string, string][])(
    'a server that only %s is refused, with both algorithm lists and a hint',
    async (_what, algorithms, purpose, theirs, ours) => {
      const port = await sshServer(algorithms, [keys.rsa.private]);
      const known = [bare(keys.rsa.public), bare(keys.ed25519.public)];
      await expect(connector().connect(host(port, { hostKeys: known }))).rejects.toMatchObject({
        code: 'host-unreachable',
        message: expect.stringMatching(
          new RegExp(`no common ${purpose}: the server offers ${theirs}\\S*; Raftyard offers .*${ours}`),
        ) as string,
        hint: { template: expect.stringContaining('OpenSSH 7.2') as string },
      });
    },
  );

  it('refused forwarding is told apart from a lost connection', async () => {
    const port = await sshServer();
    const lease = await connector().connect(host(port, { hostKeys: [bare(keys.ed25519.public)] }));
    await expect(lease.connection.forward('127.0.0.1', 8500, { relay: false })).rejects.toMatchObject({
      code: 'forwarding-refused',
    });
  });

  it.each([
    ['hangs up at once', (socket: Socket) => socket.destroy(), 'host-unreachable'],
    ['resets', (socket: Socket) => socket.resetAndDestroy(), 'host-unreachable'],
    [
      'speaks something else',
      (socket: Socket) => socket.end('HTTP/1.0 400 Bad Request\r\n\r\n'),
      'host-unreachable',
    ],
    ['says nothing', () => undefined, 'timeout'],
  ])('a port that %s is an error, not a crash', async (_what, behave, code) => {
    const sockets: Socket[] = [];
    const server = createServer((socket) => {
      sockets.push(socket);
      socket.on('error', () => undefined);
      behave(socket);
    });
    servers.push(server);
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    const { port } = server.address() as AddressInfo;
    await expect(connector({ connectTimeoutMs: 500 }).connect(host(port))).rejects.toMatchObject({ code });
    for (const socket of sockets) socket.destroy();
  });
});
