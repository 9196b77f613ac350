/** The same machines give the same hosts in every format. */
import { describe, expect, it } from 'vitest';
import { parseHostList } from '../../../src/shared/features/inventory/index.js';
import { rolesOf } from '../../../src/shared/features/inventory/new-document.js';
import { hosts, output, said } from './read.js';

type Machine = readonly [name: string, ip: string, variables?: Record<string, string | boolean>];
type Writer = (...machines: Machine[]) => string;

const WITH_VARIABLES: Record<string, Writer> = {
  INI: (...all) =>
    all
      .map(([name, ip, more]) =>
        [name, ...Object.entries({ ansible_host: ip, ...more }).map((pair) => pair.join('='))].join(' '),
      )
      .join('\n'),
  YAML: (...all) =>
    `all:\n  hosts:\n${all.map(([name, ip, more]) => `    ${name}: ${JSON.stringify({ ansible_host: ip, ...more })}`).join('\n')}`,
  CSV: (...all) =>
    [
      ['name', 'ip', ...Object.keys(all[0]?.[2] ?? {})],
      ...all.map(([name, ip, more = {}]) => [name, ip, ...Object.values(more)]),
    ].join('\n'),
  Terraform: (...all) =>
    output({ nodes: Object.fromEntries(all.map(([name, ip, more]) => [name, { ip, ...more }])) }),
  tags: (...all) =>
    JSON.stringify(all.map(([name, ip, { private_ip, ...tags } = {}]) => ({ name, ip, private_ip, tags }))),
};
const ALL: Record<string, Writer> = {
  ...WITH_VARIABLES,
  '/etc/hosts': (...all) => all.map(([name, ip]) => `${ip} ${name}`).join('\n'),
  ssh_config: (...all) => all.map(([name, ip]) => `Host ${name}\n  HostName ${ip}`).join('\n'),
  'a map': (...all) => output({ ips: Object.fromEntries(all) }),
};

describe.each(Object.entries(ALL))('%s', (_, write) => {
  it.each(['bastion', 'prod-jumpbox-1', 'lb01', 'nat-gateway', 'consul-vip'])(
    'skips %s, and says so',
    (name) => {
      const text = write([name, '10.0.0.1'], ['api-gateway', '10.0.0.2']);
      expect(hosts(text)).toEqual(['api-gateway 10.0.0.2']);
      expect(said(text)).toContain(`skipped ${name}`);
    },
  );

  it('has one host for a machine that is listed twice', () => {
    const text = write(['a', '10.0.0.1'], ['b', '10.0.0.1']);
    expect(hosts(text)).toEqual(['a 10.0.0.1']);
    expect(said(text)).toContain('already on line');
  });

  it('takes roles from names, and says so', () => {
    const text = write(
      ['consul-client-1', '10.0.0.1'],
      ['prod-consul-server1', '10.0.0.2'],
      ['web-server', '10.0.0.3'],
    );
    expect(hosts(text)).toEqual([
      'consul-client-1 10.0.0.1 client',
      'prod-consul-server1 10.0.0.2 server',
      'web-server 10.0.0.3',
    ]);
    expect(said(text)).toContain('from its name');
  });

  it('skips a machine whose address is a placeholder, and says so', () => {
    const text = write(['a', '10.0.0.1'], ['b', 'None']);
    expect([hosts(text), said(text)]).toEqual([['a 10.0.0.1'], 'warning skipped b: it has no address']);
  });
});

describe.each(Object.entries(WITH_VARIABLES))('variables in %s', (_, write) => {
  it.each([
    [{ consul_node_role: 'bootstrap', consul_datacenter: 'East' }, 'server east'],
    [{ role: 'web', consul_server: true, dc: 'dc2' }, 'server dc2'],
    [{ consul_is_server: 'no', datacenter: 'rack', consul_dc: 'west' }, 'client west'],
    [{ consul_agent_mode: 'client' }, 'client'],
  ])('reads %j, also for a load balancer', (variables, expected) => {
    expect(hosts(write(['lb', '10.0.0.1', variables]))).toEqual([`lb 10.0.0.1 ${expected}`]);
  });

  const withRoles = (...roles: string[]): string =>
    write(...roles.map((role, i): Machine => [`h${i}`, `10.0.0.${i + 1}`, { role }]));

  it.each([
    ['web web web consul', 'client client client server'],
    ['worker worker Master master', 'client client server server'],
    ['master consul', 'client server'],
    ['master server', 'client server'],
    ['db web/server', 'client server'],
    ['web consul consul consul consul', 'client server server server client'],
  ])('gives hosts with the roles %s the roles %s', (given, expected) => {
    expect(rolesOf(parseHostList(withRoles(...given.split(' '))).hosts).join(' ')).toBe(expected);
  });

  it('says that the meaning of master is a guess, unlike that of consul', () => {
    expect(said(withRoles('worker', 'master'))).toMatch(/^warning took the role "master" to mean [^\n]*$/);
    expect(said(withRoles('web', 'consul'))).toBe('');
  });

  it('names what it cannot use', () => {
    expect(said(write(['a', '10.0.0.1', { consul_role: 'leader', consul_dc: 'a.b' }]))).toMatch(
      /ignored the role "leader".*\nerror .*"a\.b"/,
    );
  });

  it('recognizes a machine by its private address', () => {
    expect(
      hosts(write(['a', '10.0.0.1', { private_ip: '' }], ['b', '192.0.2.1', { private_ip: '10.0.0.1' }])),
    ).toEqual(['a 192.0.2.1 10.0.0.1']);
  });
});

it('takes one name for one machine only across IPv4 and IPv6', () => {
  expect(hosts('fd00::1 a\n10.0.0.1 a\n10.0.0.2 a')).toEqual(['a 10.0.0.1', 'a-1 10.0.0.2']);
});

it('reads roles and datacenters from the names of groups and outputs', () => {
  const groups = { dc1_consul_servers: ['10.0.0.1'], consul_servers_dc2: ['10.1.0.1'] };
  const ini = Object.entries(groups)
    .map(([name, list]) => `[${name}]\n${list}`)
    .join('\n');
  for (const text of [ini, output(groups)])
    expect(hosts(text)).toEqual(['docker01 10.0.0.1 server dc1', 'docker02 10.1.0.1 server dc2']);
});

it('names a backslash that continues a host’s line in an inventory', () => {
  const problems = said('[consul]\nc1 ansible_host=192.0.2.1 \\\n  ansible_user=root\n').split('\n');
  expect(problems).toEqual([expect.stringContaining('this line ends with a backslash')]);
});

it('names a host after consul_node_name, and reports a value that cannot be a name', () => {
  const text = '[consul]\n192.0.2.1 consul_node_name=c1\n192.0.2.2 consul_node_name="{{ ansible_hostname }}"';
  expect(hosts(text)).toEqual(['c1 192.0.2.1', 'docker01 192.0.2.2']);
  expect(said(text)).toBe(
    'warning ignored consul_node_name "{{ ansible_hostname }}", which is not a DNS label',
  );
});
