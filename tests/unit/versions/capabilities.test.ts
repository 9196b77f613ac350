/** Checks the capability table against responses and output recorded from real agents (recorded/versions.json). */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { listensOn, portsOf, takesOption } from '../../../src/shared/consul/index.js';
import { parseVersion } from '../../../src/shared/values/index.js';
import {
  CAPABILITIES,
  type Capability,
  currentKey,
  has,
  knowsFlag,
  neededFor,
} from '../../../src/shared/versions/index.js';

interface Recorded {
  /** The fields of DebugConfig in `/v1/agent/self` that rows are checked against. */
  readonly debug: readonly string[];
  readonly grpcTlsPort: number | null;
  /** Of a secured cluster, with the management token. */
  readonly status: Readonly<Record<string, number>>;
  /** A configuration that an agent was started with, its output, and how it exited. */
  readonly faults?: Readonly<
    Record<
      string,
      {
        readonly exit: number | string;
        readonly says: string;
        readonly deprecated: readonly (readonly [string, string])[];
      }
    >
  >;
}

const recorded = Object.entries(
  JSON.parse(readFileSync(join(import.meta.dirname, 'recorded/versions.json'), 'utf8')) as Record<
    string,
    Recorded
  >,
);

describe.each(recorded)('the table and Consul %s', (version, { debug, grpcTlsPort, status, faults }) => {
  it.each([
    ['flag', 'auto-reload-config', 'AutoReloadConfig'],
    ['key', 'auto_reload_config', 'AutoReloadConfig'],
    ['flag', 'read-replica', 'ReadReplica'],
    ['key', 'ui_config', 'UIConfig'],
    ['key', 'tls', 'TLS'],
    ['key', 'auto_encrypt', 'AutoEncryptTLS'],
    ['key', 'acl.tokens.initial_management', 'ACLInitialManagementToken'],
    ['key', 'server_rejoin_age_max', 'ServerRejoinAgeMax'],
    ['key', 'raft_prevote_disabled', 'RaftPreVoteDisabled'],
    ['key', 'ports.grpc_tls', 'GRPCTLSPort'],
    ['flag', 'grpc-tls-port', 'GRPCTLSPort'],
    ['flag', 'primary-gateway', 'PrimaryGateways'],
    ['key', 'disable_update_check', 'DisableUpdateCheck'],
  ] as const)('agree on the %s %s', (kind, name, field) => {
    expect(has(version, kind, name)).toBe(debug.includes(field));
  });

  it('agree on replaced keys', () => {
    expect(currentKey(version, 'ui') === 'ui').toBe(debug.includes('EnableUI'));
    expect(currentKey(version, 'start_join') === 'start_join').toBe(debug.includes('StartJoinAddrsLAN'));
    expect(currentKey(version, 'ca_file') === 'ca_file').toBe(debug.includes('CAFile'));
    expect(currentKey(version, 'non_voting_server') === 'non_voting_server').toBe(
      debug.includes('NonVotingServer'),
    );
  });

  it('agree on port 8503 of a server', () => {
    const listens = listensOn({ family: { family: 'hashicorp', version }, role: 'server' });
    expect(listens.some(({ port }) => port === 8503)).toBe(grpcTlsPort === 8503);
  });

  it('agree on endpoints', () => {
    const rows = CAPABILITIES.filter(({ kind, name }) => kind === 'endpoint' && name in status);
    expect(rows.length).toBeGreaterThan(4);
    for (const { name } of rows)
      expect(`${name} ${has(version, 'endpoint', name)}`).toBe(`${name} ${status[name] !== 404}`);
  });

  it.runIf(faults !== undefined)('agree on what keeps an agent from starting', () => {
    const ran = (fault: string): boolean => faults?.[fault]?.exit === 'still running';
    expect(has(version, 'key', 'tls')).toBe(ran('tls-block'));
    expect(takesOption({ version }, '-raft-protocol=2')).toBe(ran('raft-protocol-2'));
    expect(takesOption({ version }, '-raft-protocol=3')).toBe(true);
    // Written when the version is unknown, so every agent must start with it.
    expect(ran('flat-tls-keys')).toBe(true);
    expect(has(undefined, 'key', 'tls')).toBe(false);
  });

  it.runIf(faults !== undefined)('agree on what is deprecated', () => {
    for (const { deprecated } of Object.values(faults ?? {}))
      for (const [key, instead] of deprecated)
        if (!key.startsWith('acl_')) expect(currentKey(version, key), key).toBe(instead);
  });
});

describe('the table of capabilities', () => {
  const idOf = ({ kind, name }: Capability): string => `${kind} ${name}`;

  it('lists each entry once, with valid versions in order', () => {
    expect(new Set(CAPABILITIES.map(idOf)).size).toBe(CAPABILITIES.length);
    for (const row of CAPABILITIES) {
      for (const version of [row.since, row.until, row.deprecated?.since, row.only?.since])
        if (version !== undefined) expect(parseVersion(version)?.patch, idOf(row)).toBeDefined();
      if (row.since !== undefined) {
        expect(has(row.since, row.kind, row.name), idOf(row)).toBe(true);
        expect(has('0.0.1', row.kind, row.name), idOf(row)).toBe(false);
      }
      if (row.until !== undefined) expect(has(row.until, row.kind, row.name), idOf(row)).toBe(false);
    }
  });

  it('says which version an image needs, by its tag', () => {
    const needed = (image: string): string | undefined => neededFor(image, 'key', 'services.meta');
    expect(needed('consul:1.0.6')).toBe('1.0.7');
    expect(needed('progrium/consul')).toBe('1.0.7');
    // A floating tag is the newest of its line; in other repositories the numbers may be someone's own.
    for (const image of ['consul:1.0', 'consul:1.0.7', 'consul', 'registry.example/team/consul:1.0.6'])
      expect(needed(image), image).toBeUndefined();
    expect(neededFor('consul:1.3.1', 'feature', 'secure.tls')).toBe('1.4');
  });

  it('throws for an unknown entry', () => {
    expect(() => has('1.22.0', 'key', 'nothing')).toThrow('not in the table');
  });

  it.each([
    ['1.11.11', false],
    ['1.12.0', true],
    ['1.10', false],
  ])('auto-reload-config in %s: %s', (version, known) => {
    expect(knowsFlag(version, '-auto-reload-config')).toBe(known);
  });

  it.each([
    ['1.8.19', '-read-replica', false],
    ['1.9.0', '-read-replica', true],
    ['1.8.7', '-raft-protocol=2', true],
    ['1.9', '-raft-protocol=2', false],
    ['1.9', '--raft-protocol=3', true],
    ['1.21.4', '-raft-protocol', true],
  ])('Consul %s and %s: %s', (version, option, taken) => {
    expect(takesOption({ version }, option)).toBe(taken);
  });

  it('knows which ports an agent has in which version', () => {
    const ports = (version: string | undefined, role: 'server' | 'client' = 'server'): number[] =>
      listensOn({
        family: { family: 'hashicorp', ...(version === undefined ? {} : { version }) },
        role,
        httpsPort: 8501,
      }).map(({ port }) => port);
    expect(ports('1.13.9')).toEqual([8300, 8301, 8302, 8500, 8501, 8600]);
    expect(ports('1.14.0')).toEqual([8300, 8301, 8302, 8500, 8501, 8503, 8600]);
    expect(ports('1.22.0', 'client')).toEqual([8301, 8500, 8600]);
    expect(ports(undefined)).toContain(8503);
    expect(portsOf({ family: 'hashicorp', version: '0.7.5' }).map(({ port }) => port)).toContain(8400);
  });
});

it.each([
  ['key', 'auto_encrypt', ['1.5.1'], ['1.5.2']],
  ['flag', 'https-port', ['1.6.10'], ['1.7.0']],
  ['flag', 'allow-write-http-from', ['1.4.0'], ['1.4.1']],
  ['flag', 'server-port', ['1.2.1'], ['1.2.2']],
  ['key', 'services.checks.script', ['1.0.7', '1.1.0', '1.2.3'], ['0.9.4', '1.0.8', '1.1.1', '1.2', '1.3.0']],
] as const)(
  'the %s %s begins where the changelog says, with its backports',
  (kind, name, without, having) => {
    expect([...without, ...having].filter((version) => has(version, kind, name))).toEqual(having);
  },
);
