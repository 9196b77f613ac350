/** What a plan does on a host whose containers have lost the resolver. */
import { describe, expect, it } from 'vitest';
import { formerBridgesIn } from '../../../src/shared/capabilities/dns/desired/resolver.js';
import type { DnsFacts } from '../../../src/shared/plan/capability-data/dns.js';
import { driftOf } from '../../../src/shared/plan/drift.js';
import { isConverged, planApply } from '../../../src/shared/plan/index.js';
import type { Plan } from '../../../src/shared/plan/types.js';
import { english } from '../../../src/shared/text/index.js';
import { after, codes, LOOK, type Look, named, seen, stepsOfKind } from './dns-fixture.js';

const [OLD, NEW] = ['172.17.0.1', '172.26.0.1'];
const topology = named({ resolver: true, restartDocker: false, search: [] });
const deployed = after(topology, seen(topology), planApply(topology, seen(topology)));
const REPLACED = { daemonJson: { ...LOOK.daemonJson, state: 'good', used: true } } as const;

/** Returns the deployed hosts after a change on docker01. */
function changed(dns: Partial<DnsFacts>, surroundings: DnsFacts['surroundings'], workloads = ['shop']): Look {
  const host = deployed['docker01'];
  if (host?.dns === undefined) throw new Error('docker01 has no DNS facts');
  const all = { ...host.dns.surroundings, wasMadeDefault: true, resolverAddresses: [OLD], ...surroundings };
  return { ...deployed, docker01: { ...host, workloads, dns: { ...host.dns, ...dns, surroundings: all } } };
}

const dnsSteps = ({ steps }: Plan): string[] =>
  steps.map(({ action }) => action.kind).filter((kind) => /engine|resolver|proof/.test(kind));
const said = ({ issues }: Plan, code: string): string =>
  issues
    .flatMap((one) => (one.code === code ? `${english(one.message)} ${english(one.hint ?? '')}` : []))
    .join();

it('plans nothing while Docker gives the resolver', () => {
  const plan = planApply(topology, changed({}, { engineServers: [OLD] }));
  expect(isConverged(plan)).toBe(true);
  expect(codes(plan)).not.toContain('dns-restart-due');
});

describe('a replaced daemon.json', () => {
  const outage = { cause: 'file-replaced', path: '/etc/docker/daemon.json', address: OLD } as const;
  const lost = { engineServers: ['192.0.2.53'], outage };

  it('is restored on a busy host, which is tested with Docker’s defaults and not restarted', () => {
    const plan = planApply(topology, changed(REPLACED, lost));
    expect(dnsSteps(plan)).toEqual(['engine-dns-write', 'dns-proof']);
    expect(stepsOfKind(plan, 'engine-dns-write')[0]?.action).toMatchObject({
      change: { kind: 'engine-dns', dns: [OLD] },
    });
    expect(stepsOfKind(plan, 'dns-proof')[0]?.action).not.toHaveProperty('server');
    expect(said(plan, 'dns-outage')).toContain('daemon.json was replaced');
    expect(said(plan, 'dns-restart-due')).toMatch(/still needs a restart.*dns.restartDocker: true/);
    expect(codes(plan)).not.toContain('dns-opt-in');
  });

  it('is recorded as a file of the user’s, which destroy does not delete', () => {
    const [record] = stepsOfKind(planApply(topology, changed(REPLACED, lost)), 'record');
    expect(record?.action).toMatchObject({ state: { dns: { engine: { existed: true } } } });
  });

  it('needs no restart if Docker has not read it yet', () => {
    const plan = planApply(topology, changed(REPLACED, { engineServers: [OLD] }));
    expect(dnsSteps(plan)).toEqual(['engine-dns-write', 'dns-proof']);
    expect(codes(plan)).not.toContain('dns-restart-due');
  });

  it('stays drift, and is tested again, until Docker has restarted', () => {
    const facts = changed({}, { engineServers: ['192.0.2.53'] });
    const plan = planApply(topology, facts);
    expect(stepsOfKind(plan, 'dns-proof').map(({ action }) => action)).toMatchObject([{ restartDue: true }]);
    expect(driftOf(topology, facts, plan)).toMatchObject({ state: 'drift', groups: [{ cause: 'names' }] });
  });

  it('gets its restart, with a confirmation, if the document allows it', () => {
    const plan = planApply(topology, changed({}, { engineServers: ['192.0.2.53'] }, []));
    expect(dnsSteps(plan)).toContain('engine-dns');
    expect(plan.issues).toContainEqual(
      expect.objectContaining({ code: 'engine-restart', severity: 'confirm' }),
    );
  });

  it('is not assumed if an interrupted run has only recorded the setting', () => {
    expect(codes(planApply(topology, changed(REPLACED, { wasMadeDefault: false })))).toContain('dns-opt-in');
  });
});

describe('a moved bridge', () => {
  const bridge = { interface: 'docker0', address: NEW };
  const outage = { cause: 'bridge-moved', from: OLD, to: NEW, isDefault: true } as const;

  it('takes the resolver and the setting along, and the Corefile keeps the former address', () => {
    const plan = planApply(topology, changed({ bridge }, { engineServers: [OLD], outage }));
    expect(dnsSteps(plan)).toEqual(['resolver-run', 'engine-dns-write', 'dns-proof']);
    const corefiles = plan.steps.flatMap(({ action }) =>
      action.kind === 'resolver-run' ? action.corefile : [],
    );
    expect(corefiles.map(formerBridgesIn)).toEqual([[OLD]]);
    expect(said(plan, 'dns-outage')).toContain(`moved from ${OLD} to ${NEW}`);
    expect(said(plan, 'dns-restart-due')).toContain(NEW);
  });

  it('asks first if the old address still works', () => {
    const { issues } = planApply(topology, changed({ bridge }, { engineServers: [OLD] }));
    expect(issues).toContainEqual(expect.objectContaining({ code: 'dns-restart-due', severity: 'confirm' }));
  });
});

it('blocks for a lost address with the command that restores it', () => {
  const facts = changed({}, { bareBridge: { interface: 'docker0', address: OLD, subnet: '172.17.0.0/16' } });
  const host = facts['docker01'];
  if (host?.dns === undefined) throw new Error('docker01 has no DNS facts');
  const { bridge: _bridge, ...dns } = host.dns;
  const plan = planApply(topology, { ...facts, docker01: { ...host, dns } });
  expect(said(plan, 'dns-address-lost')).toContain('`ip addr add 172.17.0.1/16 dev docker0`');
  expect(codes(plan)).not.toContain('dns-no-bridge');
  const withApi = planApply({ ...topology, api: 'containers' }, { ...facts, docker01: { ...host, dns } });
  expect(said(withApi, 'api-no-bridge')).toContain('`ip addr add 172.17.0.1/16 dev docker0`');
});
