import { describe, expect, it } from 'vitest';
import { apiEndpoint } from '../../../../src/main/consul/client.js';
import { topologyOf } from '../../../../src/main/engine/state/topology-of.js';
import { publishedListeners } from '../../../../src/main/operations/adopt/runtime.js';
import { desiredNodes } from '../../../../src/shared/desired/index.js';
import { importedDocument } from '../../../../src/shared/operations/adopt/document.js';
import type { OldAgent } from '../../../../src/shared/plan/adopted/types.js';
import { edit } from '../../../../src/shared/topology/document.js';
import { hostOf, readTopology, setField } from '../../../../src/shared/topology/index.js';
import { IMPORTED, managed, recordsOf } from './fixture.js';

describe('the document of an adopted cluster', () => {
  it('has the robust style and volumes, and keeps its comments', () => {
    expect(topologyOf(managed())).toMatchObject({ bootstrap: 'robust', data: 'volume', api: 'exposed' });
    expect(managed()).toMatch(/^# Ours/);
    expect(managed()).not.toMatch(/unmanaged|listen/);
  });

  it.each([1, 2])('keeps how much each HTTP check stores, in format %i', (format) => {
    const http = { http: 'http://127.0.0.1/', interval: '5s' };
    const checks = [http, { ...http, output_max_size: 1 }, { ...http, output_max_size: 99 }, { ttl: '5s' }];
    const records = recordsOf(() => ({ nodeKeys: { services: [{ name: 'web', checks }] } }));
    const text = managed(records, IMPORTED.replace('raftyard: 1', `raftyard: ${format}`));
    const adopted = topologyOf(text).datacenters[0]?.nodes[0]?.services?.[0]?.checks;
    expect(adopted?.map((check) => check.output_max_size)).toEqual([undefined, 1, 99, undefined]);
  });

  it('keeps the names that Consul gave unnamed checks, unless an earlier release adopted the agent', () => {
    const services = [
      { name: 'web', id: 'web-1', checks: [{ ttl: '1m' }, { ttl: '2m', name: 'own' }], check: { ttl: '3m' } },
    ];
    const namesAfter = (agent: Partial<OldAgent>, text = IMPORTED): string[] => {
      const [node] = desiredNodes(
        topologyOf(
          managed(
            recordsOf(() => agent),
            text,
          ),
        ),
      );
      const [web] = JSON.parse(node?.services?.file?.content ?? '').services;
      return web.checks.map(({ name }: { name: string }) => name);
    };
    const kept = ["Service 'web' check", 'own', "Service 'web' check"];
    const robust = setField(IMPORTED, ['bootstrap'], 'robust');
    const listed = edit(robust, (document) =>
      document.set(['datacenters', 0, 'nodes', 0, 'services'], services),
    );
    expect(namesAfter({ keepsCheckNames: true }, listed)).toEqual(kept);
    expect(namesAfter({ keepsCheckNames: true, nodeKeys: { services } })).toEqual(kept);
    expect(namesAfter({}, listed)).toEqual(['TTL 1m', 'own', 'TTL 3m']);
  });

  it('opens no agent that was closed, and keeps other ports', () => {
    const listen = [
      { http: ['192.0.2.1:18500'], dns: ['192.0.2.1:53'] },
      { http: ['127.0.0.1:8500'], dns: [] },
      {},
    ];
    const topology = topologyOf(managed(recordsOf((n) => ({ listen: listen[n - 1] ?? {} }))));
    const [one, two] = desiredNodes(topology).map(({ container }) => container);
    expect(topology.api).toBe('loopback');
    expect(one?.command.filter((word) => word.startsWith('-hcl'))).toEqual([
      '-hcl=ports { http = 18500 }',
      '-hcl=addresses { http = "127.0.0.1 192.0.2.1" }',
      '-hcl=ports { dns = 53 }',
      '-hcl=addresses { dns = "192.0.2.1" }',
    ]);
    expect(one?.env).toEqual(['CONSUL_HTTP_ADDR=127.0.0.1:18500', 'CONSUL_ALLOW_PRIVILEGED_PORTS=yes']);
    expect(apiEndpoint(hostOf(topology, 'docker01')).port).toBe(18_500);
    expect(two?.command.filter((word) => word.startsWith('-hcl'))).toEqual(['-hcl=ports { dns = -1 }']);
  });

  it('moves plain HTTP aside if HTTPS has port 8500', () => {
    const { hosts } = topologyOf(managed(recordsOf(() => ({ listen: { https: ['0.0.0.0:8500'] } }))));
    expect(hosts[0]?.listen).toEqual({ http: ['127.0.0.1:18500'], https: ['0.0.0.0:8500'] });
  });

  it('shares common options, drops those that write to the host, and is stable when a run resumes', () => {
    const records = recordsOf((n) => ({
      options: ['-domain=shop', `-advertise-wan=198.51.100.${n}`],
      listen: { bind: `192.0.2.${n}` },
      clusterKeys: { raftMultiplier: 5 },
    }));
    const text = managed(records, setField(IMPORTED, ['agentOptions'], ['-syslog', '-bind=192.0.2.1']));
    expect(topologyOf(text)).toMatchObject({ agentOptions: ['-domain=shop'], raftMultiplier: 5 });
    expect(topologyOf(text).datacenters[0]?.nodes[1]?.agentOptions).toEqual(['-advertise-wan=198.51.100.2']);
    expect(desiredNodes(topologyOf(text))[1]?.container.command).toContain('-bind=192.0.2.2');
    expect(managed(records, text)).toBe(text);
  });

  it('gets no recorded setting again after its owner has removed it', () => {
    const security = [
      { path: ['secure'], value: { acl: true } },
      { path: ['keptSecurity'], value: { servers: { defaultPolicy: 'allow' } } },
    ];
    const records = Object.fromEntries(
      Object.entries(recordsOf(() => ({ secured: ['acl'] }))).map(([host, one]) => [
        host,
        { ...one, security },
      ]),
    );
    expect(managed(records)).toContain('defaultPolicy: allow');
    const stricter = setField(setField(managed(records), ['keptSecurity'], {}), ['api'], 'loopback');
    expect(managed(records, stricter)).toBe(stricter);
  });

  it('describes unmanaged agents again after going back', () => {
    const security = [{ path: ['secure'], value: { gossip: true } }];
    const records = Object.fromEntries(
      Object.entries(recordsOf()).map(([host, one]) => [host, { ...one, security }]),
    );
    const text = managed(records);
    expect(topologyOf(text).secure.gossip).toBe(true);
    const { hosts, secure } = topologyOf(IMPORTED);
    expect(topologyOf(importedDocument(text, topologyOf(text), records))).toMatchObject({ hosts, secure });
  });

  it.each([[['example.test:8500']], [['192.0.2.1']], [['192.0.2.1:1', '192.0.2.1:2']]])(
    'rejects listen.http %j',
    (http) => {
      const { findings } = readTopology(setField(managed(), ['hosts', 0, 'listen'], { http }));
      expect(findings.map(({ code }) => code)).toContain('bad-listen');
    },
  );

  it('takes the listeners of a bridged container from its published ports', () => {
    const at = (HostIp: string, HostPort: string) => ({ HostIp, HostPort });
    const ports = {
      '8500/tcp': [at('0.0.0.0', '80'), at('::', '80'), at('127.0.0.1', '81')],
      '8600/tcp': null,
    };
    expect(publishedListeners({ http: ['0.0.0.0:8500'], dns: ['0.0.0.0:8600'] }, ports)).toEqual({
      listen: { http: ['0.0.0.0:80'], dns: ['127.0.0.1:8600'] },
      lost: ['127.0.0.1:81'],
    });
  });
});
