/** What plans do for a document that leaves its safeguards out. */
import { describe, expect, it } from 'vitest';
import { refuseOpenApi } from '../../../src/main/engine/runner/consent.js';
import type { PlanInputs } from '../../../src/main/engine/runner/plan-definition.js';
import { topologyOf, withImage } from '../../../src/main/engine/state/topology-of.js';
import { type DocumentOptions, withOmittedChoices } from '../../../src/main/operations/apply/document.js';
import { HINT_EDITS, withValues } from '../../../src/renderer/lib/hint-edits.js';
import { desiredNodes, secretGuardPath, templateOf } from '../../../src/shared/desired/index.js';
import { planDestroy } from '../../../src/shared/operations/destroy/plan.js';
import type { Facts, ReachableFacts } from '../../../src/shared/plan/facts.js';
import { changeCount, planApply } from '../../../src/shared/plan/index.js';
import { omittedChoices } from '../../../src/shared/plan/omitted-choices.js';
import { editsIn } from '../../../src/shared/text/index.js';
import { FULLY_SECURED, serialiseTopology } from '../../../src/shared/topology/index.js';
import type { Topology } from '../../../src/shared/topology/types.js';
import { changed } from '../capabilities/registrar/fixture.js';
import { appliedFacts, bareFacts, threeServers } from './fixture.js';
import { recordedCluster, withSecretGuards } from './recorded.js';
import { blockers, KNOWN, plain, secured, stepsOfKind } from './secured.js';

describe('risky keys that a document of format 1 leaves out', () => {
  const text = `${serialiseTopology(plain)}registerContainers: true\ndns: { containers: true, resolver: true }\n`;
  const omitted = (document: string) => omittedChoices(topologyOf(document), document);
  const blocked = (topology: Topology, options: DocumentOptions = {}, open: unknown[] = []): string[] =>
    blockers(
      withOmittedChoices(
        topology,
        { open, facts: {} } as unknown as PlanInputs,
        options,
        planApply(plain, bareFacts(plain)),
      ),
    );

  it('block an apply and an upgrade', () => {
    for (const topology of [topologyOf(text), withImage(topologyOf(text), 'hashicorp/consul:1.21.0')])
      expect(blocked(topology)).toEqual(Array(3).fill('choice-omitted'));
  });

  it.each([
    [0, true, ['service.consul']],
    [1, false, []],
  ])('are stated by edit %i of each blocker', (choice, isOn, search) => {
    const edits = omitted(text).flatMap(({ hint }) => editsIn(hint)[choice] ?? []);
    const values = Object.assign({}, ...edits.map((name) => HINT_EDITS[name].set));
    const stated = withValues(text, values);
    expect(omitted(stated)).toEqual([]);
    expect(topologyOf(stated)).toMatchObject({
      dns: { shortNames: isOn, search },
      registerContainers: { variables: isOn },
    });
  });

  it('block nothing where they are off or have no effect', () => {
    expect(omitted(`${text}defaults: 2\n`)).toEqual([]);
    expect(omitted(`${serialiseTopology(plain)}dns: { hosts: true }\n`)).toEqual([]);
  });

  it('do not block a repair, or the end of an unfinished change', () => {
    expect(blocked(topologyOf(text), { acceptsOmissions: true })).toEqual([]);
    expect(blocked(topologyOf(text), { withoutLeader: 'shop' })).toEqual([]);
    expect(blocked(topologyOf(text), {}, [{}])).toEqual([]);
  });
});

describe('a container without the entrypoint that checks its secrets', () => {
  it.each([
    ['gossip', 'encrypt'],
    ['tls', 'ca_file'],
    ['acl', 'primary_datacenter'],
  ])('gets a setting that its secret file overrides at every stage: %s', (form, key) => {
    const { topology, facts, options } = recordedCluster(form);
    const guards = stepsOfKind(planApply(topology, facts, options), 'file').flatMap(({ action }) =>
      action.kind === 'file' && action.path === secretGuardPath(topology.workdir) ? action.content : [],
    );
    const nodes = desiredNodes(topology);
    expect(guards).toEqual(nodes.map(() => expect.stringMatching(`"${key}": ".*missing or incomplete"`)));
    for (const { secret } of nodes)
      for (const stage of [1, 2, 3] as const)
        expect(secret && templateOf(secret, { gossip: stage, tls: stage, acl: stage })).toContain(
          `"${key}":`,
        );
    expect(changeCount(planApply(topology, withSecretGuards(topology, facts), options))).toBe(0);
  });

  it.each(['unrecorded', 'edited'])('loses that file at a destroy, even if it is %s', (kind) => {
    const { topology, facts } = recordedCluster('acl');
    const path = secretGuardPath(topology.workdir);
    const recorded = kind === 'edited' ? [{ path, sha256: 'earlier' }] : [];
    const guarded = changed(withSecretGuards(topology, facts), ({ workdir }) => {
      const state = workdir.state ?? expect.unreachable();
      return { workdir: { ...workdir, state: { ...state, files: [...state.files, ...recorded] } } };
    });
    const removing = (found: Facts) =>
      stepsOfKind(planDestroy(topology, found), 'file-remove').flatMap(({ host, action }) =>
        action.kind === 'file-remove' && action.path === path ? host : [],
      );
    expect(removing(guarded).sort()).toEqual(topology.hosts.map(({ name }) => name));
    expect(removing(facts)).toEqual([]);
  });

  it('gets no setting of a part that is still to be rolled out', () => {
    const { topology, facts, options } = recordedCluster('gossip');
    const { steps } = planApply({ ...topology, secure: FULLY_SECURED }, facts, options);
    const keys = steps.flatMap(({ action }) =>
      action.kind === 'file' && action.path === secretGuardPath(topology.workdir)
        ? Object.keys(JSON.parse(action.content))
        : [],
    );
    expect(new Set(keys)).toEqual(new Set(['encrypt']));
  });
});

describe('an unsecured agent on a public address', () => {
  const withoutFirewall = (facts: Facts, more: Partial<ReachableFacts> = {}): Facts =>
    changed(facts, ({ firewall }) => ({ firewall: { ...firewall, active: false }, ...more }));
  const bare = bareFacts(plain);
  const opened = (topology: Topology, facts: Facts): number =>
    planApply(topology, facts, { secrets: KNOWN }).issues.filter(({ code }) => code === 'agent-public')
      .length;

  it.each([plain, secured])('needs --expose-api unless all of it is secured: %#', (topology) => {
    const plan = planApply(topology, withoutFirewall(bare), { secrets: KNOWN });
    expect(() => refuseOpenApi(topology, plan, false)).toThrow('unsecured agent on a public address');
    expect(() => refuseOpenApi(topology, plan, true)).not.toThrow();
    expect(opened(threeServers({ secure: FULLY_SECURED }), withoutFirewall(bare))).toBe(0);
  });

  it('is not opened behind a firewall, private ports or private addresses', () => {
    const addresses = [{ interface: 'eth0', address: '10.0.0.1', private: true }];
    expect(opened(plain, bare)).toBe(0);
    expect(opened({ ...plain, privatePorts: ['consul'] }, withoutFirewall(bare))).toBe(0);
    const hosts = plain.hosts.map((host, index) => {
      const address = `10.0.0.${index + 1}`;
      return { ...host, address, advertise: address };
    });
    expect(opened({ ...plain, hosts }, withoutFirewall(bare, { addresses }))).toBe(0);
  });

  it('is opened behind NAT too', () => {
    const addresses = [{ interface: 'eth0', address: '10.0.4.11', private: true }];
    expect(opened(plain, withoutFirewall(bare, { addresses }))).toBe(3);
  });

  it('is opened by stopping its firewall, but not by a change while it is open already', () => {
    const running = appliedFacts(plain, bare, planApply(plain, bare));
    expect(opened({ ...plain, firewall: 'disable' }, running)).toBe(3);
    expect(opened({ ...plain, agentOptions: ['-log-level=debug'] }, withoutFirewall(running))).toBe(0);
  });
});
