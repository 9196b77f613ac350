/** Plans of ACLs, and of an API that is open to the network. */

import { describe, expect, it } from 'vitest';
import {
  aclObjects,
  agentToken,
  desiredNodes,
  freshTemplateOf,
  READ_TOKEN,
  renderSecrets,
  type SecretFile,
  type SecretValues,
  templateOf,
} from '../../../src/shared/desired/index.js';
import { sha256Hex } from '../../../src/shared/digest.js';
import type { AclFacts, Facts, TokenFacts } from '../../../src/shared/plan/facts.js';
import { changeCount, type PlanSecrets, planApply } from '../../../src/shared/plan/index.js';
import type { Step } from '../../../src/shared/plan/types.js';
import { actionsOf, english } from '../../../src/shared/text/index.js';
import { NOT_SECURED } from '../../../src/shared/topology/index.js';
import type { Topology } from '../../../src/shared/topology/types.js';
import { appliedFacts, bareFacts, threeServers } from './fixture.js';
import { before, blockers, KNOWN, knowing, stepsOfKind } from './secured.js';

describe('ACLs', () => {
  const base = threeServers({ secure: { ...NOT_SECURED, acl: true } });
  const acl: Topology = {
    ...base,
    datacenters: base.datacenters.map((datacenter) => ({
      ...datacenter,
      nodes: datacenter.nodes.map((node, index) =>
        index === 2 ? { ...node, role: 'client' as const, bootstrap: false } : node,
      ),
    })),
  };
  const values: SecretValues = Object.fromEntries(
    [READ_TOKEN, ...['node1', 'node2', 'node3'].map(agentToken)].map((name) => [name, `secret of ${name}`]),
  );
  const known = knowing(values);
  const settings = (step: Step | undefined) =>
    step?.action.kind === 'secret-file' ? JSON.parse(step.action.template).acl : undefined;

  function facts(enabled: boolean, deny: boolean, template?: (file: SecretFile) => string): Facts {
    const bare = bareFacts(acl);
    const done = appliedFacts(acl, bare, planApply(acl, bare, { secrets: known }));
    return Object.fromEntries(
      Object.entries(done).map(([name, host]) => {
        const secret = desiredNodes(acl).find((node) => node.host === name)?.secret;
        if (!host.reachable || host.agent === undefined || secret === undefined) return [name, host];
        const others = host.workdir.files;
        const file =
          template === undefined
            ? []
            : [
                {
                  path: secret.path,
                  mode: 0o444,
                  sha256: sha256Hex(renderSecrets(template(secret), values)),
                },
              ];
        return [
          name,
          {
            ...host,
            agent: { ...host.agent, acl: { enabled, deny } },
            workdir: { ...host.workdir, files: [...others, ...file] },
          },
        ];
      }),
    ) as Facts;
  }

  it('start with default-deny servers, then create tokens, then give each agent its own, clients last', () => {
    const plan = planApply(acl, bareFacts(acl), { secrets: known });
    expect(blockers(plan)).toEqual([]);
    const [bootstrap] = stepsOfKind(plan, 'acl-bootstrap');
    const [tokens] = stepsOfKind(plan, 'acl-tokens');
    if (bootstrap === undefined || tokens === undefined) throw new Error('no tokens are made');
    const runs = stepsOfKind(plan, 'container-run');
    const [one, two, client] = ['node1', 'node2', 'node3'].map((name) =>
      runs.find(({ node }) => node === name),
    );
    for (const server of [one, two]) expect(before(plan, bootstrap)).toContain(server?.id);
    if (client === undefined) throw new Error('the client is not started');
    expect(before(plan, client)).toContain(tokens.id);
    const given = stepsOfKind(plan, 'agent-token');
    expect(given.map(({ node }) => node)).toEqual(['node1', 'node2']);
    for (const step of given) expect(before(plan, step)).toContain(tokens.id);
    const file = (node: string) => stepsOfKind(plan, 'secret-file').filter((step) => step.node === node);
    expect(file('node1').map(settings)).toMatchObject([
      { default_policy: 'deny' },
      { default_policy: 'deny', tokens: { agent: '@@raftyard:acl-agent/node1@@' } },
    ]);
    expect(settings(file('node1')[0])).not.toHaveProperty('tokens');
    expect(file('node3').map(settings)).toMatchObject([
      { tokens: { agent: '@@raftyard:acl-agent/node3@@' } },
    ]);
    expect(planApply(acl, bareFacts(acl), { secrets: { rotate: false, digest: () => undefined } }).id).toBe(
      plan.id,
    );
    for (const value of Object.values(values)) expect(JSON.stringify(plan)).not.toContain(value);
  });

  it('do not hide autopilot’s settings from a run that continues a first apply', () => {
    const tuned = { ...acl, autopilot: { maxTrailingLogs: 500 } };
    const plan = planApply(tuned, facts(true, true, freshTemplateOf), { secrets: known });
    const steps = stepsOfKind(plan, 'autopilot');
    expect(steps.map(({ action }) => action)).toMatchObject([{ minQuorum: 2 }, { maxTrailingLogs: 500 }]);
    for (const step of steps) expect(before(plan, step)).toContain(stepsOfKind(plan, 'acl-tokens')[0]?.id);
  });

  it('need no changes on a second plan, and are completed if a run stopped before the tokens', () => {
    expect(
      changeCount(
        planApply(
          acl,
          facts(true, true, (file) => templateOf(file)),
          { secrets: known },
        ),
      ),
    ).toBe(0);
    const rest = planApply(acl, facts(true, true, freshTemplateOf), { secrets: known });
    expect(stepsOfKind(rest, 'acl-bootstrap')).toHaveLength(1);
    expect(stepsOfKind(rest, 'agent-token').map(({ node }) => node)).toEqual(['node1', 'node2', 'node3']);
    expect([...stepsOfKind(rest, 'container-restart'), ...stepsOfKind(rest, 'container-run')]).toEqual([]);
  });

  it('are turned on in three rounds with the tokens made before the second', () => {
    const plan = planApply(acl, facts(false, false), { secrets: known });
    expect(blockers(plan)).toEqual([]);
    const restarts = stepsOfKind(plan, 'container-restart');
    expect(restarts).toHaveLength(9);
    const [tokens] = stepsOfKind(plan, 'acl-tokens');
    if (tokens === undefined) throw new Error('no tokens are made');
    const round = (n: number) => restarts.filter(({ title }) => english(title).includes(`round ${n}`));
    for (const step of round(1)) expect(before(plan, tokens)).toContain(step.id);
    for (const step of round(2)) expect(before(plan, step)).toContain(tokens.id);
    const files = stepsOfKind(plan, 'secret-file').filter(({ node }) => node === 'node1');
    expect(
      files.map(settings).map(({ default_policy: policy, tokens: has }) => [policy, has !== undefined]),
    ).toEqual([
      ['allow', false],
      ['allow', true],
      ['deny', true],
    ]);
  });

  it('grant operator read access to clients before their upgrade to 2.1, and to no other agent', () => {
    const on = (version: string): Topology => ({ ...acl, image: `hashicorp/consul:${version}` });
    const rules = (topology: Topology) =>
      aclObjects(topology).policies.flatMap(({ name, rules: text }) =>
        name.startsWith('raftyard-agent-') && text.includes('operator = "read"') ? [name] : [],
      );
    expect(rules(on('2.1.0'))).toEqual(['raftyard-agent-node3']);
    expect(rules(on('2.0.3'))).toEqual([]);
    const there = facts(true, true, (file) => templateOf(file));
    const running = (version: string): Facts =>
      Object.fromEntries(
        Object.entries(there).map(([name, host]) => [
          name,
          host.reachable && host.agent !== undefined ? { ...host, agent: { ...host.agent, version } } : host,
        ]),
      );
    const plan = planApply(on('2.1.0'), running('2.0.3'), { secrets: known });
    expect(blockers(plan)).toEqual([]);
    const [tokens] = stepsOfKind(plan, 'acl-tokens');
    const client = stepsOfKind(plan, 'container-replace').find(({ node }) => node === 'node3');
    if (tokens === undefined || client === undefined) throw new Error('no tokens, or no new client');
    expect(JSON.stringify(tokens.action)).toContain('operator = \\"read\\"');
    expect(before(plan, client)).toContain(tokens.id);
    expect(stepsOfKind(planApply(on('2.0.3'), running('1.22.7'), { secrets: known }), 'acl-tokens')).toEqual(
      [],
    );
  });

  it('are reset on request, and block the plan if the store lacks an existing cluster’s token', () => {
    const there = facts(true, true, (file) => templateOf(file));
    expect(blockers(planApply(acl, there, { secrets: knowing({}) }))).toEqual(
      Array(3).fill('secrets-missing'),
    );
    const reset = planApply(acl, there, { secrets: { ...knowing({}), asked: 'reset-acl' } });
    expect(blockers(reset)).toEqual([]);
    expect(stepsOfKind(reset, 'acl-bootstrap').map(({ action }) => action)).toEqual([
      { kind: 'acl-bootstrap', reset: true, container: 'consul01' },
    ]);
    expect(stepsOfKind(reset, 'agent-token')).toHaveLength(3);
  });

  describe('that were compared with Consul', () => {
    const wanted = aclObjects(acl);
    const all: TokenFacts = {
      tokens: Object.fromEntries(
        wanted.tokens.map(({ secret, policies }) => [secret, { stored: true, policies }]),
      ),
      rules: Object.fromEntries(wanted.policies.map(({ name, rules }) => [name, rules])),
      earlier: [],
      dns: true,
      storeAhead: false,
    };
    const there = facts(true, true, (file) => templateOf(file));
    const planned = (found: AclFacts['found'], secrets: PlanSecrets = known) =>
      planApply(
        acl,
        {
          ...there,
          docker01: { ...there['docker01'], acl: { node: 'node1', container: 'consul01', found } },
        } as Facts,
        { secrets },
      );
    const name = agentToken('node3');
    const { [name]: own = { stored: true, policies: [] }, ...others } = all.tokens;

    it('get only what is missing, and lose what a snapshot brought back', () => {
      expect(changeCount(planned(all))).toBe(0);
      const plan = planned({ ...all, tokens: { ...others, [agentToken('node9')]: own }, earlier: ['old'] });
      expect(changeCount(plan)).toBe(2);
      expect(stepsOfKind(plan, 'acl-tokens')).toMatchObject([
        { action: { policies: [], tokens: [{ secret: name }] } },
      ]);
      expect(stepsOfKind(plan, 'acl-token-remove')).toMatchObject([
        { action: { tokens: [agentToken('node9')], accessors: ['old'] } },
      ]);
    });

    it.each([
      ['everything was read', {}, ['replace-kit', 'acl-reset']],
      ['only root can read a host’s snapshots', { snapshots: { unread: true, archives: [] } }, ['plan']],
      [
        'a server’s host is silent',
        { reachable: false, error: { code: 'host-unreachable', message: 'down' } },
        ['plan'],
      ],
    ])(
      'advise a reset for servers without tokens only if nothing could prove a loss: %s',
      (_case, change, actions) => {
        const seen = { node: 'node1', container: 'consul01', found: 'rejected', tokenless: true };
        const found = {
          ...there,
          docker01: { ...there['docker01'], acl: seen },
          docker02: { ...there['docker02'], ...change },
        };
        const { issues } = planApply(acl, found as unknown as Facts, { secrets: known });
        expect(actionsOf(issues.find(({ code }) => code === 'other-tokens')?.hint ?? '')).toEqual(actions);
      },
    );

    it('block an outdated store, but not one whose own change was interrupted', () => {
      const other = { ...all, tokens: { ...others, [name]: { ...own, stored: false } } };
      expect(blockers(planned('rejected'))).toEqual(['other-tokens']);
      expect(blockers(planned(other))).toEqual(['other-tokens']);
      const resumed = planned({ ...other, storeAhead: true });
      expect([blockers(resumed), stepsOfKind(resumed, 'acl-tokens').length]).toEqual([[], 1]);
    });

    it('are all replaced by a reset, before any file is written', () => {
      const plan = planned(all, { ...known, asked: 'reset-acl' });
      const [tokens] = stepsOfKind(plan, 'acl-tokens');
      expect(tokens?.action).toMatchObject({ renew: wanted.tokens.map(({ secret }) => secret) });
      expect(stepsOfKind(plan, 'secret-file')).toHaveLength(3);
      for (const step of stepsOfKind(plan, 'secret-file')) expect(before(plan, step)).toContain(tokens?.id);
    });
  });
});

describe('an exposed API', () => {
  const issue = (secure: Partial<Topology['secure']>) => {
    const exposed = threeServers({ api: 'exposed', secure: { ...NOT_SECURED, ...secure } });
    const plan = planApply(exposed, bareFacts(exposed), { secrets: KNOWN });
    const open = desiredNodes(exposed)[0]?.firewall.rules.filter(({ from }) => from === 'any');
    const found = plan.issues.find(({ code }) => code === 'api-exposed');
    return [found?.severity, open?.map(({ port }) => port)];
  };

  it('needs confirmation without ACLs or TLS, and uses HTTPS if TLS is on', () => {
    expect(issue({})).toEqual(['confirm', [8500]]);
    expect(issue({ tls: true })).toEqual(['confirm', [8501]]);
    expect(issue({ acl: true })).toEqual(['confirm', [8500]]);
    expect(issue({ tls: true, acl: true })).toEqual(['note', [8501]]);
  });

  it('reports the additional ports that it opens when no managed firewall blocks them', () => {
    const output = (change: Partial<Parameters<typeof threeServers>[0]>): string | undefined => {
      const exposed = threeServers({ api: 'exposed', firewall: 'leave', ...change });
      const { issues } = planApply(exposed, bareFacts(exposed), { secrets: KNOWN });
      const found = issues.find(({ code }) => code === 'api-exposed-ports');
      return found === undefined ? undefined : english(found.message);
    };
    expect(output({ image: 'hashicorp/consul:1.21.4' })).toContain('8503 and 8600 are exposed');
    expect(output({ image: 'hashicorp/consul:1.13.9' })).toContain('’ 8600 are exposed');
    expect(output({ firewall: 'open' })).toBeUndefined();
  });
});
