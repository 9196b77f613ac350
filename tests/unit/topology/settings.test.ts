import { expect, it } from 'vitest';
import { parse } from 'yaml';
import { english } from '../../../src/shared/text/index.js';
import { readTopology, SETTINGS, serialiseTopology } from '../../../src/shared/topology/index.js';
import { helpText } from '../../../src/shared/topology/setting-kinds.js';

const MINIMAL = `raftyard: 1
id: 5b0d7a52-93f4-4e0b-8a7c-d1e2f3a4b5c6
name: test
image: hashicorp/consul:1.21.4
datacenters: [{ name: dc1, nodes: [{ name: node1, host: docker01 }] }]
hosts: [{ name: docker01, address: 192.0.2.11 }]
`;

function topologyOf(text: string) {
  const { topology, findings } = readTopology(text);
  if (topology === undefined) throw new Error(findings.map(({ message }) => english(message)).join('\n'));
  return topology;
}

it('fills in only these defaults, because plan IDs hash the topology', () => {
  const off =
    'prometheus: false\nautopilot: {}\ndns: { upstream: [] }\nconfig: {}\napplications: []\npull: {}\n';
  for (const text of [MINIMAL, MINIMAL + off]) {
    const { version, id, name, image, datacenters, hosts, ...settings } = topologyOf(text);
    expect(settings).toStrictEqual({
      bootstrap: 'robust',
      api: 'loopback',
      firewall: 'open',
      data: 'volume',
      secure: { gossip: false, tls: false, acl: false },
      workdir: '/opt/consul',
      raftMultiplier: 1,
      agentOptions: [],
    });
  }
});

it('writes choices, and omits other defaults', () => {
  const written = parse(
    serialiseTopology(topologyOf(`${MINIMAL}workdir: /opt/consul\ndns: { hosts: true }\n`)),
  );
  expect(Object.keys(written).join(' ')).toBe(
    'raftyard id name image bootstrap api firewall data dns datacenters hosts',
  );
  expect(written.dns).toEqual({ hosts: true });
});

it('explains the Raft multiplier by its value, and says that the classic style has none', () => {
  const help = (value: number, bootstrap: string): string =>
    english(helpText(SETTINGS.raftMultiplier.field?.help, value, { bootstrap }) ?? '');
  const texts = [1, 2, 3, 4, 5, 10].map((value) => help(value, 'robust'));
  expect(texts.map((text) => texts.indexOf(text))).toEqual([0, 0, 2, 2, 4, 4]);
  expect(help(1, 'classic')).toContain('classic style');
});
