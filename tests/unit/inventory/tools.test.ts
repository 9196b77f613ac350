/** The outputs of cloud and VM tools, reconstructed. In each, the machine `c` is stopped. */
import { expect, it } from 'vitest';
import { advertiseOffers } from '../../../src/shared/features/inventory/advertise.js';
import { parseHostList } from '../../../src/shared/features/inventory/index.js';
import { hosts, output, said } from './read.js';

const MACHINES = [
  { name: 'a', inner: '10.0.0.1', outer: '192.0.2.1', state: 'running' },
  { name: 'b', inner: '10.0.0.2', outer: null, state: 'running' },
  { name: 'c', inner: '10.0.0.3', outer: null, state: 'stopped' },
];
const json = (one: (machine: (typeof MACHINES)[number]) => unknown, key?: string): string =>
  JSON.stringify(key === undefined ? MACHINES.map(one) : { [key]: MACHINES.map(one) }, null, 2);

const CLOUDS = {
  gcloud: `NAME  ZONE        MACHINE_TYPE               PREEMPTIBLE  INTERNAL_IP  EXTERNAL_IP  STATUS
a     us-east1-b  e2-small                                10.0.0.1     192.0.2.1    RUNNING
b     us-east1-b  custom (2 vCPU, 4.00 GiB)  true         10.0.0.2                  RUNNING
c     us-east1-b  e2-small                                10.0.0.3                  TERMINATED`,
  'gcloud with single spaces': `NAME PREEMPTIBLE INTERNAL_IP EXTERNAL_IP STATUS
a                10.0.0.1    192.0.2.1   RUNNING
b    true        10.0.0.2                RUNNING
c                10.0.0.3                TERMINATED`,
  'gcloud in Cloud Shell': MACHINES.map(
    (m) =>
      `NAME: ${m.name}\nPREEMPTIBLE:\nINTERNAL_IP: ${m.inner}\nEXTERNAL_IP: ${m.outer ?? ''}\nSTATUS: ${m.state}\n`,
  ).join('\n'),
  'gcloud JSON': json((m) => ({
    name: m.name,
    status: m.state,
    canIpForward: false,
    networkInterfaces: [
      { name: 'nic0', networkIP: m.inner, accessConfigs: [{ name: 'External NAT', natIP: m.outer }] },
    ],
  })),
  'aws table': `----------------------------------------------
|              DescribeInstances             |
+------+------------+------------+-----------+
| Name | PrivateIP  | PublicIP   |  State    |
+------+------------+------------+-----------+
|  a   |  10.0.0.1  |  192.0.2.1 |  running  |
|  b   |  10.0.0.2  |  None      |  running  |
|  c   |  10.0.0.3  |  None      |  stopped  |
+------+------------+------------+-----------+`,
  'aws text': MACHINES.map((m) => [m.name, m.inner, m.outer ?? 'None', m.state].join('\t')).join('\n'),
  'aws JSON': json(
    (m) => ({
      OwnerId: '1',
      Instances: [
        {
          InstanceId: 'i-1',
          KeyName: 'ops',
          PrivateIpAddress: m.inner,
          PublicIpAddress: m.outer,
          State: { Code: 16, Name: m.state },
          Tags: [
            { Key: 'Name', Value: m.name },
            { Key: 'User', Value: 'finance' },
          ],
        },
      ],
    }),
    'Reservations',
  ),
  'aws query': json((m) => [[m.name, m.inner, m.outer, m.state]]),
  az: `Name    PowerState      PublicIps    Fqdns    PrivateIps
------  --------------  -----------  -------  ----------
a       VM running      192.0.2.1             10.0.0.1
b       VM running                            10.0.0.2
c       VM deallocated                        10.0.0.3`,
  doctl: `ID    Name    Public IPv4    Private IPv4    Public IPv6    Image           Status    Tags
1     a       192.0.2.1      10.0.0.1                       Debian 12 x64   active
2     b                      10.0.0.2                       Debian 12 x64   active    web
3     c       192.0.2.3      10.0.0.3                       Debian 12 x64   off`,
  'doctl JSON': json((m) => ({
    name: m.name,
    status: m.state,
    networks: {
      v4: [
        { ip_address: m.inner, gateway: '10.0.0.254', netmask: '255.255.0.0', type: 'private' },
        { ip_address: m.outer, type: 'public' },
      ],
    },
  })),
  hcloud: `ID   NAME   STATUS    IPV4        IPV6              PRIVATE NET      DATACENTER
1    a      running   192.0.2.1   2001:db8:1::/64   10.0.0.1 (net)   fsn1-dc14
2    b      running   -           2001:db8:2::/64   10.0.0.2 (net)   nbg1-dc3
3    c      off       192.0.2.3   -                 -                nbg1-dc3`,
  'hcloud JSON': json((m) => ({
    name: m.name,
    status: m.state,
    public_net: { ipv4: { ip: m.outer } },
    private_net: [{ ip: m.inner }],
  })),
  openstack: `| ID | Name | Status  | Networks                |
| 1  | a    | ACTIVE  | net=10.0.0.1, 192.0.2.1 |
| 2  | b    | ACTIVE  | net=fd00::2, 10.0.0.2   |
| 3  | c    | SHUTOFF | net=10.0.0.3            |`,
  linode: `┌───────┬─────────┬─────────────────────┐
│ label │ status  │ ipv4                │
├───────┼─────────┼─────────────────────┤
│ a     │ running │ 192.0.2.1, 10.0.0.1 │
│ b     │ running │ 10.0.0.2            │
│ c     │ offline │ 10.0.0.3            │
└───────┴─────────┴─────────────────────┘`,
  'aliyun JSON': json(
    (m) => ({
      InstanceName: m.name,
      Status: m.state,
      PublicIpAddress: { IpAddress: [m.outer] },
      VpcAttributes: { PrivateIpAddress: { IpAddress: [m.inner] } },
    }),
    'Instances',
  ),
  'a Chinese table': `名称  备注    公网IP     内网IP    状态
a             192.0.2.1  10.0.0.1  运行中
b     数据库             10.0.0.2  运行中
c             无         10.0.0.3  已停止`,
};

const LOCAL = {
  multipass: `Name    State      IPv4          Image
a       Running    10.0.0.1      Ubuntu 24.04 LTS
                   172.17.0.1
b       Running    10.0.0.2      Ubuntu 24.04 LTS
c       Stopped    --            Ubuntu 24.04 LTS`,
  'multipass JSON': json((m) => ({ ipv4: [m.inner, '172.17.0.1'], name: m.name, state: m.state }), 'list'),
  lxc: `| NAME |  STATE  |         IPV4         |      IPV6      |
| a    | RUNNING | 172.18.0.1 (docker0) | fd42::1 (eth0) |
|      |         | 10.0.0.1 (eth0)      |                |
| b    | RUNNING | 10.0.0.2 (eth0)      |                |
| c    | STOPPED |                      |                |`,
  'consul members': `Node  Address        Status
a     10.0.0.1:8301  alive
b     10.0.0.2:8301  alive
c     10.0.0.3:8301  left`,
};

it.each(Object.entries({ ...CLOUDS, ...LOCAL }))('reads %s', (tool, text) => {
  expect(said(text)).not.toContain('error');
  expect(hosts(text)).toEqual([tool in CLOUDS ? 'a 192.0.2.1 10.0.0.1' : 'a 10.0.0.1', 'b 10.0.0.2']);
  expect(said(text)).toContain('skipped c: its state');
});

it.each([
  ' Expiry Time           MAC address         Protocol   IP address    Hostname\n 2025-01-01 10:00:00   52:54:00:aa:bb:01   ipv4       10.0.0.1/24   a',
  'NAME   STATUS   ROLES    INTERNAL-IP   EXTERNAL-IP\na      Ready    <none>   10.0.0.1      <none>',
  'VirtualMachine    PublicIPAddresses    PrivateIPAddresses\na                                      10.0.0.1',
  '[{"virtualMachine":{"name":"a","network":{"privateIpAddresses":["10.0.0.1"],"publicIpAddresses":[]}}}]',
  'ID\t\tIP\t\tLABEL\n0123456789\t10.0.0.1\ta',
  'i-0abc\ta\t10.0.0.1\tNone\trunning',
  '{"items":[{"metadata":{"name":"a"},"status":{"addresses":[{"type":"InternalIP","address":"10.0.0.1"},{"type":"Hostname","address":"a"}]}}]}',
  '\x1b[1mNAME  IP\x1b[0m\na     10.0.0.1',
])('reads %j', (text) => expect([hosts(text), said(text)]).toEqual([['a 10.0.0.1'], '']));

it.each([
  'NAME PREEMPTIBLE INTERNAL_IP EXTERNAL_IP STATUS\na 10.0.0.1 192.0.2.1 RUNNING',
  'name,ip\na,DHCP',
  '10.0.0.1\t192.0.2.1\n10.0.0.2\tNone',
  '| Name | a |\n| PrivateIp | 10.0.0.1 |',
  ' Id   Name   State\n 1    a      running',
  '{"terraform_version":"1.9.0","resources":[]}',
  '["10.0.0.1","10.0.0.300"]',
  'name,ip\na,10.0.0.5/6/7',
  'name,ip,user\na,10.0.0.1,10.0.0.2,ops',
  'ips = [\n  "10.0.0.1",\n]',
])('refuses %j', (text) => expect(said(text)).toContain('error'));

it('keeps a Terraform machine whose public address is empty', () => {
  expect(hosts(output({ private_ips: ['10.0.0.1', '10.0.0.2'], public_ips: ['', '192.0.2.2'] }))).toEqual([
    'docker01 10.0.0.1',
    'docker02 192.0.2.2 10.0.0.2',
  ]);
});

it('applies the general blocks of an SSH configuration to each alias', () => {
  expect(
    hosts('Host 11 12\n  HostName 10.0.0.%h\nHost 1* !12\n  User ops\nHost git.example.org\n  User git'),
  ).toEqual(['docker01 ops@10.0.0.11', 'docker02 10.0.0.12']);
});

it('keeps forwarded ports apart, also from those of the document', () => {
  const text = '[vagrant]\n127.0.0.1:2222\nlocalhost:2200';
  expect(hosts(text)).toEqual(['docker01 127.0.0.1:2222', 'docker02 localhost:2200']);
  expect(parseHostList(text, [{ name: 'a', address: '127.0.0.1', port: 2222 }]).hosts).toMatchObject([
    { port: 2200 },
  ]);
});

it('offers the address in the hosts’ common network, never that of a NAT or a bridge', () => {
  const vm = (own: object) =>
    Object.entries({ eth0: '10.0.2.15', docker0: '172.17.0.1', ...own }).map(([name, address]) => ({
      interface: name,
      address,
    }));
  const offers = advertiseOffers([
    vm({ tun0: '10.8.0.2', eth1: '192.168.56.11' }),
    vm({ eth1: '192.168.56.12' }),
  ]);
  expect(offers.map((list) => list.map(({ address }) => address))).toEqual([
    ['192.168.56.11', '10.8.0.2'],
    ['192.168.56.12'],
  ]);
  expect(advertiseOffers([vm({})])).toEqual([[]]);
});

it('names addresses that it does not use', () => {
  expect(said('name,ip,second\na,10.0.0.1,192.0.2.1')).toContain('further addresses of a: 192.0.2.1');
  const text = output({ dns_servers: ['192.0.2.53'], vpc: '10.0.0.128/25', vms: ['10.0.0.129/25'] });
  expect(hosts(text)).toEqual(['docker01 10.0.0.129']);
  expect(said(text)).toMatch(/dns_servers.*\n.*vpc/);
});
