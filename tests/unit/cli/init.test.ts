import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { afterAll, describe, expect, it } from 'vitest';
import { hasDiscovery } from '../../../src/shared/topology/discovery.js';
import { allNodes, readTopology } from '../../../src/shared/topology/index.js';
import { temporaryFolder } from '../../support/temporary.js';
import { fakeIo, raftyard } from './fake-io.js';

const folder = temporaryFolder('raftyard-init-');
afterAll(() => rmSync(folder, { recursive: true, force: true }));

function nodes(text: string): string[] {
  const { topology } = readTopology(text);
  return topology === undefined
    ? []
    : allNodes(topology).map(({ node, host }) => `${node.role} ${host.ssh.user}@${host.address}`);
}

describe('service discovery in init', () => {
  const init = async (args: readonly string[], io = fakeIo()) => {
    const ran = await raftyard(['init', '10.0.0.[1:3]', ...args], io);
    const { topology } = readTopology(ran.stdout);
    return { ...ran, topology, on: topology && hasDiscovery(topology) };
  };
  const terminal = (...answers: string[]) => fakeIo({ tty: true, answers });

  it.each([
    [[''], true],
    [['y'], true],
    [['n'], false],
    [[], false],
  ])('is one question that names its costs; the answers %j give %s', async (answers, on) => {
    const ran = await init([], terminal(...answers));
    expect(ran.io.questions).toEqual(['Set up service discovery? [Y/n] ']);
    expect(ran.stderr).toMatch(/Docker is restarted only on hosts without.*Docker’s socket/);
    expect(ran.on).toBe(on);
  });

  it.each([
    ['--service-discovery', true],
    ['--no-service-discovery', false],
  ])('is answered by %s', async (option, on) => {
    for (const io of [terminal(), fakeIo()]) expect((await init([option], io)).on).toBe(on);
    expect((await init([option], terminal())).io.questions).toEqual([]);
  });

  it('is off without a terminal, with comments that turn it on', async () => {
    const { stdout, topology } = await init([]);
    expect([topology?.registerContainers, topology?.dns]).toEqual([undefined, undefined]);
    const uncommented = readTopology(stdout.replace(/^# (?= *\w+:( true)?$)/gm, '')).topology;
    expect(uncommented).toEqual({ ...(await init(['--service-discovery'])).topology, id: topology?.id });
    expect((await init(['--json'], terminal())).io.questions).toEqual([]);
  });

  it('is not offered for an image that is too old, and is then refused as an option', async () => {
    const old = ['--image', 'progrium/consul'];
    const ran = await init(old, terminal());
    expect(ran.io.questions).toEqual([]);
    expect(ran.stdout).not.toContain('registerContainers');
    const refused = await init([...old, '--service-discovery']);
    expect([refused.code, refused.stdout]).toEqual([64, '']);
    expect(refused.stderr).toContain('cannot have service discovery');
  });
});

describe('init', () => {
  it('writes a secured document with a new ID, and does not overwrite one', async () => {
    const out = join(folder, 'shop.raftyard');
    const args = ['init', 'ops@10.0.0.[1:3]', '10.0.0.9', '--user', 'edge'];
    expect((await raftyard([...args, '--out', out])).stdout).toContain('3 servers, 1 client');
    const text = readFileSync(out, 'utf8');
    expect(nodes(text)).toEqual([
      'server ops@10.0.0.1',
      'server ops@10.0.0.2',
      'server ops@10.0.0.3',
      'client edge@10.0.0.9',
    ]);
    expect(readTopology(text).topology).toMatchObject({
      name: 'shop',
      secure: { gossip: true, tls: true, acl: true },
    });
    expect((await raftyard(args)).stdout).not.toContain(readTopology(text).topology?.id);
    expect((await raftyard([...args, '--out', out])).code).toBe(1);
    expect(readFileSync(out, 'utf8')).toBe(text);
  });

  it('reads standard input, where roles override --servers', async () => {
    const io = fakeIo();
    const list = Buffer.from('\ufeffIP地址\t角色\r\n10.0.0.1\tclient\r\n10.0.0.2\tserver\r\n', 'utf16le');
    const piped = { ...io, raw: { ...io.raw, stdin: () => Readable.from([list]) } };
    const { stdout, stderr } = await raftyard(
      ['init', '--hosts-from', '-', '--servers', '2', '--json'],
      piped,
    );
    expect(nodes(JSON.parse(stdout).document)).toEqual(['server root@10.0.0.2', 'client root@10.0.0.1']);
    expect(stderr).toContain('--servers is ignored');
  });

  it.each(['role', 'roles'])(
    'says that it chose the servers if it understands no value under %s',
    async (header) => {
      const list = join(folder, 'roles.csv');
      writeFileSync(list, `name,ip,${header}\na,10.0.0.1,web\nb,10.0.0.2,db\n`);
      expect((await raftyard(['init', '--hosts-from', list, '--servers', '1', '--json'])).stderr).toContain(
        'roles (web, db) name no Consul server, so its first hosts became servers: a.',
      );
    },
  );

  it('names the lines that it does not understand, and writes nothing', async () => {
    const [list, out] = [join(folder, 'hosts.txt'), join(folder, 'none.raftyard')];
    writeFileSync(list, '10.0.0.1\n10.0.0.300\n');
    const { code, stderr } = await raftyard(['init', '--hosts-from', list, '--out', out]);
    expect([code, existsSync(out)]).toEqual([64, false]);
    expect(stderr).toContain('hosts.txt:2:1 error');
    expect((await raftyard(['init', '10.0.0.1', '--servers', '3'])).code).toBe(64);
  });

  it('prints what it understood, skipped and chose, with servers in each datacenter', async () => {
    const list = join(folder, 'two.csv');
    writeFileSync(
      list,
      'name,public ip,private ip,dc\nbastion,192.0.2.9,,east\na,192.0.2.1,10.0.0.1,east\nb,None,10.0.0.2,east\nc,,10.1.0.1,West\n',
    );
    const { code, stdout, stderr } = await raftyard([
      'init',
      '--hosts-from',
      list,
      '--servers',
      '1',
      '--user',
      'ops',
    ]);
    expect(code).toBe(0);
    expect(stderr).toContain('skipped bastion');
    expect(stderr).toContain(`HOST  LOGIN          ADDRESS   ROLE     DATACENTER
a     ops@192.0.2.1  10.0.0.1  server*  east
b     ops@10.0.0.2   10.0.0.2  client*  east
c     ops@10.1.0.1   10.1.0.1  server*  west
`);
    expect(readTopology(stdout).topology?.datacenters).toMatchObject([
      {
        name: 'east',
        nodes: [
          { name: 'a', role: 'server' },
          { name: 'b', role: 'client' },
        ],
      },
      { name: 'west', nodes: [{ name: 'c', role: 'server' }] },
    ]);
  });

  it('keeps a host on the command line, whatever its name', async () => {
    expect((await raftyard(['init', 'lb1.example.com'])).stdout).toContain('address: lb1.example.com');
  });

  it('reports what is still missing for a host that has only a name', async () => {
    const { code, stdout, stderr } = await raftyard(['init', 'web.example.com']);
    expect(code).toBe(65);
    expect(stdout).toContain('address: web.example.com');
    expect(stderr).toContain('set advertise');
    expect(stderr).toContain('--detect-advertise');
  });
});
