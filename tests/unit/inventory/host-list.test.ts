import { readFileSync } from 'node:fs';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { parseHostList } from '../../../src/shared/features/inventory/index.js';
import { english } from '../../../src/shared/text/index.js';
import { MAX_HOSTS } from '../../../src/shared/values/index.js';
import { hosts, output } from './read.js';

const problems = (text: string): string[] =>
  parseHostList(text).problems.map(({ line, severity }) => `${line} ${severity}`);

describe('plain lists', () => {
  it.each([
    ['root@10.0.0.1:22 web', ['web root@10.0.0.1:22']],
    ['web 10.0.0.3', ['web 10.0.0.3']],
    ['web.example.com', ['web web.example.com']],
    ['ops@[2001:db8::5]:2222 six', ['six ops@2001:db8::5:2222']],
    ['[2001:db8::5]', ['docker01 2001:db8::5']],
    ['ops@10.0.0.[9:10]', ['docker01 ops@10.0.0.9', 'docker02 ops@10.0.0.10']],
    ['c[08:12:4].example.org', ['c08 c08.example.org', 'c12 c12.example.org']],
    ['10.0.0.1, 10.0.0.2', ['docker01 10.0.0.1', 'docker02 10.0.0.2']],
    ['- 10.0.0.1\r- 10.0.0.2', ['docker01 10.0.0.1', 'docker02 10.0.0.2']],
    ['web，１０.0.0.1', ['web 10.0.0.1']],
    ['web,10.0.0.1,ops,2222', ['web ops@10.0.0.1:2222']],
    ['10.0.0.1\n10.0.0.2 docker01', ['docker02 10.0.0.1', 'docker01 10.0.0.2']],
    ['ssh -vp2222 -i "~/my key" -o User=ops 10.0.0.9 uptime -p', ['docker01 ops@10.0.0.9:2222 ~/my key']],
    ['Host default\n  HostName 127.0.0.1\n  User vagrant\n  Port 2222', ['default vagrant@127.0.0.1:2222']],
  ])('reads %j', (text, expected) => {
    expect(hosts(text)).toEqual(expected);
    expect(problems(text)).toEqual([]);
  });

  it('skips /etc/hosts entries that are not other hosts, and does not mistake an alias for a user', () => {
    const text =
      '127.0.1.1 me\n::1 localhost ip6-localhost\nff02::1 ip6-allnodes\n10.0.0.4\tdb.example.com\tdb # rack 2';
    expect(hosts(text)).toEqual(['db.example.com 10.0.0.4']);
    expect(problems(text)).toEqual(['1 warning', '2 warning', '3 warning']);
  });

  it.each([
    '10.0.1',
    '10.0.0.300',
    '10.0.0.1:99999',
    '10.0.0.[9:1]',
    'my servers',
    'the gateway is 10.0.0.1',
    'web,10.0.0.1,production',
    'ssh -v',
    '10.0.0.0/24',
  ])('reports %j with its line', (line) => {
    expect(problems(`# hosts\n${line}`)).toEqual(['2 error']);
    expect(hosts(`# hosts\n${line}`)).toEqual([]);
  });

  it('does not treat a public and a private address as two hosts', () => {
    expect(problems('192.0.2.1 10.0.0.1\n192.0.2.2 10.0.0.2')).toEqual(['1 error', '2 error']);
  });

  it('skips hosts of the document and avoids their names', () => {
    const list = parseHostList('10.0.0.1\n10.0.0.2 web', [{ name: 'web', address: '10.0.0.1' }]);
    expect(list.hosts.map(({ name }) => name)).toEqual(['web-1']);
    expect(list.problems).toMatchObject([1, 2].map((line) => ({ line, severity: 'warning' })));
  });

  it('refuses more hosts than a document can have', () => {
    expect(problems('10.[0:255].[0:255].[0:255]')).toEqual(['1 error']);
    expect(problems(`a[1:${MAX_HOSTS}]\nb`)).toEqual(['2 error']);
  });

  it('never throws, and never echoes a password', async () => {
    const pieces = fc.constantFrom(
      '[',
      ']',
      ':',
      '\n',
      ',',
      '"',
      '{',
      '}',
      ' ',
      'ip',
      'all',
      'hosts',
      'ssh',
      '-p',
      '10.0.0.1',
      '=',
      '*a',
      '&a',
    );
    await fc.assert(
      fc.property(fc.array(pieces), (parts) =>
        parseHostList(parts.join('')).problems.every(({ line }) => line >= 1),
      ),
    );
    for (const text of [
      'root:hunter2@10.0.0.1',
      'a ansible_password=hunter2',
      'ip,password\n10.0.0.1,hunter2',
      'web,10.0.0.1,root,hunter2',
      '10.0.0.1 root hunter2',
    ])
      expect(JSON.stringify(parseHostList(text)), text).not.toContain('hunter2');
  });
});

describe('Ansible inventories', () => {
  const expected = [
    's1 ops@10.0.0.1:2222 server',
    'c1 edge@c1.example.org:2222 client',
    'c2 edge@c2.example.org:2222 client',
  ];

  it('reads INI with groups, children and variables', () => {
    const text = `[consul_servers]
s1\t  ansible_host=10.0.0.1 note="two words" user=app
[consul_clients]
c[1:2].example.org
; again
[monitored]
s1
[edge:children]
consul_clients
[edge:vars]
ansible_user = 'edge'
[all:children]
edge
[all:vars]
ansible_user=ops
ansible_port=2222`;
    expect(hosts(text)).toEqual(expected);
    expect(problems(text)).toEqual([]);
  });

  it('reads YAML', () => {
    const text = `---
all:
  vars: { ansible_user: ops, ansible_port: 2222 }
  hosts:
    s1: { ansible_host: 10.0.0.1, consul_node_role: bootstrap }
  children:
    consul_clients:
      vars: { ansible_user: "{{ login }}", login: edge }
      hosts:
        c[1:2].example.org:`;
    expect(hosts(text)).toEqual(expected);
  });

  it('reads the output of ansible-inventory --list', () => {
    const edge = { ansible_user: { __ansible_unsafe: 'edge' }, ansible_port: 2222 };
    const hostvars = {
      s1: { ansible_host: '10.0.0.1', ansible_user: 'ops', ansible_port: 2222 },
      'c1.example.org': edge,
      'c2.example.org': edge,
    };
    const groups = {
      all: { children: ['ungrouped', 'servers', 'clients'] },
      servers: { hosts: ['s1'] },
      clients: { hosts: ['c1.example.org', 'c2.example.org'] },
    };
    expect(hosts(JSON.stringify({ _meta: { hostvars }, ...groups }, null, '\t'))).toEqual(expected);
  });

  // Each .json file is what ansible-inventory --list of ansible-core 2.19 prints for its inventory.
  it.each([
    ['ports.ini', 9],
    ['ports.yml', 5],
  ])('reads host:port in %s as Ansible does', (name, count) => {
    const read = (file: string): string[] =>
      hosts(readFileSync(new URL(`../../fixtures/inventories/${file}`, import.meta.url), 'utf8'))
        .map((host) => host.replace(/^docker\d+/, ''))
        .sort();
    expect(read(name)).toHaveLength(count);
    expect(read(name)).toEqual(read(`${name}.json`));
  });

  it('infers no role from a group whose name only resembles one', () => {
    expect(hosts('[servers]\n10.0.0.1\n[web_servers]\n10.0.0.2')).toEqual([
      'docker01 10.0.0.1',
      'docker02 10.0.0.2',
    ]);
  });

  it('does not assign the server role to a bastion or a host outside the consul group', () => {
    expect(hosts('[bastion]\n192.0.2.1\n[web]\n10.0.0.1\n[consul]\n10.0.0.2')).toEqual([
      'docker01 10.0.0.1 client',
      'docker02 10.0.0.2',
    ]);
  });

  it('reports templates, other connections, jump hosts and plugins', () => {
    expect(
      problems(
        'a ansible_host="{{ lookup(1) }}"\nb ansible_connection=winrm\nc ansible_ssh_common_args="-J x"',
      ),
    ).toEqual(['1 error', '2 warning', '3 warning']);
    expect(problems('# AWS\nplugin: amazon.aws.aws_ec2')).toEqual(['2 error']);
  });
});

describe('Terraform outputs', () => {
  it('joins public and private addresses, and skips other outputs', () => {
    const text = output({
      client_ips: { web: '10.0.0.9' },
      lb_ip: '192.0.2.99',
      server_private_ips: ['10.0.0.1'],
      server_public_ips: ['192.0.2.1'],
      vpc: '10.0.0.0/16',
    });
    expect(hosts(text)).toEqual(['web 10.0.0.9 client', 'docker01 192.0.2.1 10.0.0.1 server']);
    expect(problems(text)).toEqual(['9 warning', '28 warning']);
  });

  it('reads objects, and a single output', () => {
    expect(
      hosts(output({ nodes: { a: { id: 'i-1', public_ip: '192.0.2.1', private_ip: '10.0.0.1' } } })),
    ).toEqual(['a 192.0.2.1 10.0.0.1']);
    expect(hosts('["10.0.0.1","10.0.0.2"]')).toEqual(['docker01 10.0.0.1', 'docker02 10.0.0.2']);
  });
});

describe('tables', () => {
  it.each([
    'User,Port,IP,Name\nops,2222,10.0.0.1,web',
    'sep=;\nOur hosts;;;\n\nHost name;Note;IP address;SSH user;Port\n"web";"two\nlines; ""quoted""";10.0.0.1;ops;2222,00\n;;;;',
    '服务器清单\n序号\t主机名\tIP地址\t用户名\tSSH端口\n1\tweb\t10.0.0.1\tops\t2222',
    '| Name | Address | User | Port |\n|---|---|---|---|\n| web | `10.0.0.1` | ops | 2222 |',
    'HOST NAME   IP ADDRESS   USER   PORT\nweb         10.0.0.1     ops    2222',
  ])('reads %j', (text) => {
    expect(hosts(text)).toEqual(['web ops@10.0.0.1:2222']);
    expect(problems(text)).toEqual([]);
  });

  it('reads roles and two addresses, and asks for passwords instead of keeping them', () => {
    expect(hosts('公网IP,内网IP,密码,角色\n192.0.2.1,10.0.0.1,secret,服务端')).toEqual([
      'docker01 192.0.2.1 10.0.0.1 prompt server',
    ]);
  });

  it.each([
    [
      'a group that contains itself',
      'all: &a\n  hosts: {10.0.0.1: }\n  children:\n    x: *a\n    y: *a\n',
      '70 levels',
    ],
    ['an output that contains itself', 'ips: &a\n  - *a\n  - *a\n', '70 levels'],
    ['a merge of itself', 'a: &a\n  <<: [*a, *a]\n', '70 levels'],
    ['repeated ranges', '10.0.[1:39].[1:250]\n'.repeat(100_000), 'the limit is 100000'],
    [
      'aliases of a group with a range',
      `a: &a\n  hosts:\n    h[1:9000]:\n${Array.from({ length: 2000 }, (_, n) => `g${n}: *a\n`).join('')}`,
      'the limit is 100000',
    ],
    [
      'aliases of a long text',
      `a:\n  hosts: &a ${'h '.repeat(400_000)}\n${Array.from({ length: 2000 }, (_, n) => `g${n}: { hosts: *a }\n`).join('')}`,
      'larger than 4 MiB',
    ],
    [
      'a host in 201 groups',
      Array.from({ length: 200 }, (_, n) => `[g${n}]\n10.0.0.1\n`).join(''),
      'the limit is 200',
    ],
    ['open brackets', '['.repeat(1_000_000), '70 levels'],
    ['nested JSON', `${'['.repeat(10_000)}${']'.repeat(10_000)}`, '70 levels'],
    ['too many values', `[[${'1,'.repeat(1_000_000)}1]]`, 'the limit is 1000000'],
  ])('refuses %s, and names the limit', (_name, text, limit) => {
    expect(parseHostList(text).problems.map(({ message }) => english(message))).toEqual([
      expect.stringContaining(limit),
    ]);
  });

  it('gives 300 hosts the variables of one anchor, and a later host those of its second definition', () => {
    const merging = Array.from({ length: 300 }, (_, n) => `    h${n}.example.com: { <<: *login }\n`).join('');
    const text = `all:\n  vars: { x: &login { ansible_user: ops } }\n  hosts:\n${merging}    a.example.com: &login { ansible_user: root }\n    b.example.com: *login\n`;
    expect(parseHostList(text).hosts.map(({ user }) => user)).toEqual([
      ...Array(300).fill('ops'),
      'root',
      'root',
    ]);
  });

  it.each(['10.0.0.2\u00001', '10.0.0.\u000021'])('names the line of the NUL byte in %j', (address) => {
    expect(problems(`name,ip\r\na,10.0.0.1\r\nb,${address}\r\n`)).toEqual(['3 error']);
  });

  it.each([1, 2, 511])('ignores %i NUL bytes at the end', (count) => {
    expect(hosts(`name,ip\na,10.0.0.1\n${'\0'.repeat(count)}`)).toEqual(['a 10.0.0.1']);
  });
});

it('reads a YAML inventory that ends with a line of dashes', () => {
  expect(parseHostList('---\nall:\n  hosts:\n    10.0.0.1:\n---\n').hosts).toHaveLength(1);
});

it('does not count a range in a variable as addresses', () => {
  const lines = Array.from({ length: 20 }, (_, n) => `10.0.0.${n + 1} ports=[1024:65535]`);
  expect(parseHostList(`[web]\n${lines.join('\n')}\n`).hosts).toHaveLength(20);
});
