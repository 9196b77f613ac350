import { describe, expect, it } from 'vitest';
import {
  FULLY_SECURED,
  fromTemplate,
  NOT_SECURED,
  readTopology,
  TEMPLATE_SERVERS,
} from '../../../src/shared/topology/index.js';

const addresses = (count: number) => Array.from({ length: count }, (_, i) => `192.0.2.${i + 1}`);

describe.each(['one', 'three'] as const)('template %s', (template) => {
  const servers = TEMPLATE_SERVERS[template];

  it('is valid once its hosts have addresses, with one flag in each datacenter', () => {
    const text = fromTemplate(template, {
      name: 'shop',
      addresses: addresses(servers),
      ssh: { user: 'op' },
    });
    const { topology, findings } = readTopology(text);
    expect(findings.filter((f) => f.severity === 'error')).toEqual([]);
    const roles = (role: string) =>
      topology?.datacenters.map((dc) => dc.nodes.filter((node) => node.role === role).length);
    expect([roles('server'), roles('client')]).toEqual([[servers], [0]]);
    for (const dc of topology?.datacenters ?? []) expect(dc.nodes.filter((n) => n.bootstrap)).toHaveLength(1);
    expect(topology?.hosts.every((host) => host.ssh.user === 'op')).toBe(true);
    expect(topology).toMatchObject({ hostVariables: true, checkSecrets: true });
  });

  it('plans without warnings', () => {
    const text = fromTemplate(template, { name: 'shop', addresses: addresses(servers) });
    const warned = readTopology(text).findings.map(({ code }) => code);
    expect(warned).toEqual([]);
  });

  it('is secured by default, unless that is disabled', () => {
    const addressed = { name: 'shop', addresses: addresses(servers) };
    const secure = (text: string) => readTopology(text).topology?.secure;
    expect(secure(fromTemplate(template, addressed))).toEqual(FULLY_SECURED);
    expect(secure(fromTemplate(template, { ...addressed, secure: false }))).toEqual(NOT_SECURED);
  });

  it('turns update checks off', () => {
    const text = fromTemplate(template, { name: 'shop', addresses: addresses(servers) });
    expect(readTopology(text).topology?.disableUpdateCheck).toBe(true);
  });

  it('reports which addresses are still missing', () => {
    const { findings } = readTopology(fromTemplate(template, { name: 'shop', addresses: [] }));
    const missing = findings.filter((f) => f.severity === 'error' && f.path.at(-1) === 'address');
    expect(missing).toHaveLength(servers);
  });

  it('gets a new ID each time', () => {
    const id = () =>
      readTopology(fromTemplate(template, { name: 'a', addresses: addresses(9) })).topology?.id;
    expect(id()).not.toBe(id());
  });
});
