/** What becomes of nodes that the document no longer has. */
import { describe, expect, it } from 'vitest';
import type { Facts, ReachableFacts } from '../../../src/shared/plan/facts.js';
import { planApply } from '../../../src/shared/plan/index.js';
import type { Plan, Step, StepKind } from '../../../src/shared/plan/types.js';
import { renderMessages } from '../../../src/shared/text/index.js';
import { NOT_SECURED } from '../../../src/shared/topology/index.js';
import type { Topology } from '../../../src/shared/topology/types.js';
import { afterLeaving, appliedFacts, bareFacts, threeServers } from './fixture.js';
import { KNOWN } from './secured.js';

type Agent = NonNullable<ReachableFacts['agent']>;

const ADDRESS = '192.0.2.3';
const without3 = (topology: Topology): Topology => ({
  ...topology,
  hosts: topology.hosts.slice(0, 2),
  datacenters: topology.datacenters.map((datacenter) => ({
    ...datacenter,
    nodes: datacenter.nodes.slice(0, 2),
  })),
});
const topology = threeServers();
const deployed = appliedFacts(topology, bareFacts(topology), planApply(topology, bareFacts(topology)));
const seen = (facts: Facts): Facts =>
  Object.fromEntries(Object.entries(facts).filter(([host]) => host !== 'docker03'));
const blockers = (plan: Plan): { code: string; message: string; hint: string | undefined }[] =>
  renderMessages(plan.issues)
    .filter(({ severity }) => severity === 'blocker')
    .map(({ code, message, hint }) => ({ code, message, hint }));
const steps = (plan: Plan, kind: StepKind): Step[] => plan.steps.filter(({ action }) => action.kind === kind);

/** Returns the facts with a change to the agent of every host. */
const withAgents = (facts: Facts, change: (agent: Agent) => Agent): Facts =>
  Object.fromEntries(
    Object.entries(facts).map(([host, found]) => [
      host,
      found.reachable && found.agent !== undefined ? { ...found, agent: change(found.agent) } : found,
    ]),
  );

describe('a node that has left the document', () => {
  const two = without3(topology);

  it('blocks the plan while it is still a member, with a hint on how to remove it', () => {
    const plan = planApply(two, seen(deployed));
    expect(blockers(plan)).toEqual([
      {
        code: 'node-still-member',
        message: `node3 (${ADDRESS}) is no longer in the document, but is still a cluster member, on a host that is unreachable or not in the document`,
        hint: 'If someone else added node3, your document is outdated: get the latest one. If you mean to remove it: Keep its host in `hosts` without a node, so that the plan can remove it from the cluster. Or run this on that host: docker update --restart=no consul03 && docker exec consul03 consul leave. Then plan again.',
      },
    ]);
    expect(steps(plan, 'firewall-close')).toEqual([]);
  });

  it('is a member while Raft lists it, although it is dead', () => {
    const dead = withAgents(seen(deployed), ({ members, ...agent }) =>
      members === undefined
        ? agent
        : { ...agent, members: members.map((member) => ({ ...member, alive: member.name !== 'node3' })) },
    );
    const plan = planApply(two, dead);
    expect(blockers(plan)).toEqual([]);
    expect(steps(plan, 'leave')[0]?.commands).toContain(
      `consul operator raft remove-peer -address=${ADDRESS}:8300`,
    );
    const six = JSON.parse(
      JSON.stringify(dead).replaceAll(`${ADDRESS}:`, '[fd00::3]:').replaceAll(ADDRESS, 'fd00::3'),
    ) as Facts;
    expect(steps(planApply(two, six), 'leave')[0]?.commands).toContain(
      "consul operator raft remove-peer '-address=[fd00::3]:8300'",
    );
  });

  it('is detected from its firewall rules if an older Raftyard recorded no nodes', () => {
    const older = Object.fromEntries(
      Object.entries(seen(deployed)).map(([host, found]) => {
        if (!found.reachable || found.workdir.state === undefined) return [host, found];
        const { nodes: _nodes, ...state } = found.workdir.state;
        return [host, { ...found, workdir: { ...found.workdir, state } }];
      }),
    );
    expect(blockers(planApply(two, older)).map(({ code }) => code)).toEqual(['node-still-member']);
  });

  it('is ignored if Raftyard never managed it', () => {
    const guest = withAgents(deployed, ({ members, peers, ...agent }) => ({
      ...agent,
      peers: [...peers, '192.0.2.77:8300'],
      members: [...(members ?? []), { name: 'guest', address: '192.0.2.77', alive: true }],
    }));
    expect(blockers(planApply(topology, guest))).toEqual([]);
  });

  it('keeps its resources while membership is unknown', () => {
    const silent = withAgents(
      seen(afterLeaving(deployed, 'node3', ADDRESS)),
      ({ members: _members, ...agent }) => agent,
    );
    expect(steps(planApply(two, silent), 'firewall-close')).toEqual([]);
  });

  it('loses its token once it is gone, and is forgotten after that', () => {
    const acl = threeServers({ secure: { ...NOT_SECURED, acl: true } });
    const bare = bareFacts(acl);
    const first = appliedFacts(acl, bare, planApply(acl, bare, { secrets: KNOWN }));
    const locked = withAgents(first, (agent) => ({ ...agent, acl: { enabled: true, deny: true } }));
    const gone = seen(afterLeaving(locked, 'node3', ADDRESS));
    const plan = planApply(without3(acl), gone, { secrets: KNOWN });
    expect(renderMessages(plan.issues)).toContainEqual(
      expect.objectContaining({
        message: expect.stringMatching(/node3.*management token/),
        hint: expect.stringContaining('raftyard rotate --all'),
      }),
    );
    const [removal, ...others] = steps(plan, 'acl-token-remove');
    expect(others).toEqual([]);
    expect(removal?.action).toMatchObject({
      tokens: ['acl-agent/node3', 'acl-snapshot/node3', 'acl-registrar/node3'],
    });
    const last = steps(plan, 'record').findLast(({ host }) => host === 'docker02');
    expect(last?.needs).toContain(removal?.id);
    expect(last?.action).toMatchObject({ state: { nodes: [{ name: 'node1' }, { name: 'node2' }] } });
    // While it is a member, it keeps its token.
    expect(steps(planApply(without3(acl), seen(locked), { secrets: KNOWN }), 'acl-token-remove')).toEqual([]);
  });
});
