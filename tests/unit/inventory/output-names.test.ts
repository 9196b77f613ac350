import { expect, it } from 'vitest';
import { hosts, output, said } from './read.js';

const OUTER = ['192.0.2.1', '192.0.2.2', '192.0.2.3'];
const INNER = ['10.0.0.1', '10.0.0.2', '10.0.0.3'];
const JOINED = OUTER.map((address, i) => `docker0${i + 1} ${address} ${INNER[i]}`);

it.each([
  ['consul_publicips', 'consul_privateips'],
  ['enos_consul_instance_publicips', 'enos_consul_instance_privateips'],
  ['InstancePublicIPs', 'InstancePrivateIPs'],
  ['VMPublicIPs', 'VMPrivateIPs'],
  ['PUBLICIPADDRESSES', 'PRIVATEIPADDRESSES'],
  ['consulpubips', 'consulprivips'],
  ['ec2publicipv4', 'ec2privateipv4'],
  ['public_server_ips', 'private_server_ips'],
  ['dmc1_pub_ip', 'dmc1_pvt_ip'],
  ['instance_pbl_ip', 'instance_pvt_ip'],
  ['out_ext_ip', 'out_int_ip'],
  ['extips', 'intips'],
  ['public_ips_int', 'private_ips_int'],
  ['test_vm_pip', 'test_vm_int_ip'],
  ['ec2_eips', 'ec2_ips'],
  ['consul_floatingips', 'consul_fixed_ips'],
  ['consul_external_ips', 'consul_network_ips'],
  ['consul_public_ips', 'consul_ips'],
  ['consul_ips', 'consul_privateips'],
  ['workers_east_public_ips', 'worker_east_private_ips'],
])('joins %s and %s, in either order and inside a module’s output', (outer, inner) => {
  const values = { [inner]: INNER, [outer]: OUTER };
  for (const text of [output(values), output({ [outer]: OUTER, [inner]: INNER })])
    expect([hosts(text), said(text)]).toEqual([JOINED, '']);
  expect(hosts(output({ cluster: values }))).toEqual(JOINED);
});

it('keeps roles, and skips other outputs whose words are written together', () => {
  const text = output({
    consulserverpublicips: OUTER,
    clientprivateips: INNER,
    bastionpublicip: '192.0.2.8',
    lbip: '192.0.2.9',
  });
  expect(hosts(text).map((host) => host.split(' ').slice(1))).toEqual([
    ...OUTER.map((address) => [address, 'server']),
    ...INNER.map((address) => [address, 'client']),
  ]);
  expect(said(text)).toMatch(/^.*bastionpublicip.*\n.*lbip.*$/);
});

it('keeps machines of a public and a private subnet apart', () => {
  const text = output({ public_instance_privateip: '10.0.0.1', private_instance_privateip: '10.0.1.1' });
  expect(hosts(text)).toEqual(['docker01 10.0.0.1', 'docker02 10.0.1.1']);
});

it('keeps the names of hosts that resemble words about addresses', () => {
  expect(hosts(output({ ips: { pri: '10.0.0.1', ext: '10.0.0.2', gossip: '10.0.0.3' } }))).toEqual([
    'pri 10.0.0.1',
    'ext 10.0.0.2',
    'gossip 10.0.0.3',
  ]);
});

it('warns if names leave open whether two outputs list the same machines', () => {
  const text = output({ consul_front: OUTER, consul_back: INNER });
  expect(hosts(text)).toHaveLength(6);
  expect(said(text)).toContain('read "consul_front" and "consul_back" as different hosts');
});

it('does not take the positions in a map for host names', () => {
  expect(hosts(output({ public_ips: { ...OUTER }, private_ips: { ...INNER } }))).toEqual(JOINED);
});
