import { describe, expect, it } from 'vitest';
import {
  certificateLifetimeMs,
  readTopology,
  serialiseTopology,
} from '../../../src/shared/topology/index.js';

const read = (lines: string) =>
  readTopology(`raftyard: 1
id: 3f2b8c1e-5a4d-4e6f-9b7a-1c2d3e4f5a6b
name: shop
image: hashicorp/consul:1.16.3
${lines}
datacenters: [{ name: dc1, nodes: [{ name: node1, host: a, bootstrap: true }] }]
hosts: [{ name: a, address: 192.0.2.11 }]
`);
const TLS = 'secure: { tls: true }\n';
const findings = (lines: string): string[] =>
  read(lines)
    .findings.filter(({ path }) => path[0] === 'certificateLifetime')
    .map(({ severity, code }) => `${severity} ${code}`);

describe('certificateLifetime', () => {
  it('is one year if absent, and is then no part of the topology', () => {
    expect(read(TLS).topology).toMatchObject({ name: 'shop' });
    expect(read(TLS).topology).not.toHaveProperty('certificateLifetime');
    expect(certificateLifetimeMs({ api: 'loopback' })).toBe(365 * 86_400_000);
  });

  it.each([
    ['api: loopback', Number.POSITIVE_INFINITY],
    ['api: exposed', 820],
    ['certificateLifetime: 2160h', 90],
    ['longCertificates: false', 365],
  ])('with defaults: 2 and %s is %d days', (line, days) => {
    const topology = read(`${TLS}defaults: 2\n${line}`).topology ?? expect.unreachable();
    expect(certificateLifetimeMs(topology)).toBe(days * 86_400_000);
  });

  it('is read and written', () => {
    const { topology } = read(`${TLS}certificateLifetime: 2160h`);
    if (topology === undefined) throw new Error('not valid');
    expect(certificateLifetimeMs(topology)).toBe(90 * 86_400_000);
    expect(readTopology(serialiseTopology(topology)).topology).toEqual(topology);
  });

  it.each([
    ['720h', []],
    ['719h', ['warning certificate-lifetime-short']],
    ['1m', ['warning certificate-lifetime-short']],
    ['59s', ['error bad-duration']],
    ['87601h', ['error bad-duration']],
    ['soon', ['error bad-duration']],
  ])('of %s gives %j', (value, expected) => {
    expect(findings(`${TLS}certificateLifetime: ${value}`)).toEqual(expected);
  });

  it('gives a warning without TLS', () => {
    expect(findings('certificateLifetime: 2160h')).toEqual(['warning certificate-lifetime-unused']);
  });
});
