/** Plans that move an agent's data or a host's working directory. */
import { describe, expect, it } from 'vitest';
import { duringMove, mountedWorkdirs } from '../../../src/main/engine/preflight/previous-workdir.js';
import { planDestroy } from '../../../src/shared/operations/destroy/plan.js';
import type { HostState, ReachableFacts } from '../../../src/shared/plan/facts.js';
import { changeCount, planApply } from '../../../src/shared/plan/index.js';
import type { Plan } from '../../../src/shared/plan/types.js';
import type { Topology } from '../../../src/shared/topology/types.js';
import { threeServers } from './fixture.js';
import { deployedWith, inspectedFor, onEach } from './moving.js';
import { blockers, knowing } from './secured.js';
import { runsAfter, stepsOfKind } from './six-hosts.js';

const named = threeServers();
const anonymous = threeServers({ data: 'anonymous' });
const codes = ({ issues }: Plan): string[] => issues.map(({ code }) => code);

const withState = (
  found: ReachableFacts,
  change: (state: HostState) => Partial<HostState>,
): ReachableFacts => {
  const { state } = found.workdir;
  return { ...found, workdir: { ...found.workdir, ...(state && { state: { ...state, ...change(state) } }) } };
};

describe('data: anonymous on a container with a named volume', () => {
  const scripts = deployedWith(anonymous);
  const onlyScript = onEach(deployedWith(named), (found) => ({
    ...found,
    workdir: scripts[found.host]?.workdir ?? found.workdir,
  }));

  it('changes nothing if an earlier release has rewritten only the start script', () => {
    expect(changeCount(planApply(anonymous, onlyScript))).toBe(0);
  });

  it('then moves the data at the next recreation', () => {
    const plan = planApply({ ...anonymous, logLimit: '10MB' }, onlyScript);
    expect(codes(plan).filter((code) => code === 'data-moves')).toHaveLength(3);
    expect(codes(plan)).not.toContain('data-loss');
  });

  it('continues a move that was interrupted after the script was written', () => {
    const record = stepsOfKind(planApply(anonymous, deployedWith(named)), 'record').at(-1);
    expect(record?.action).toMatchObject({ state: { movesData: true } });
    const interrupted = onEach(onlyScript, (found) => withState(found, () => ({ movesData: true })));
    expect(stepsOfKind(planApply(anonymous, interrupted), 'container-replace')).toHaveLength(3);
  });

  it('starts no empty server beside the volume if the container is gone', () => {
    const gone = onEach(onlyScript, ({ agent: _, ...found }) => ({ ...found, containers: [] }));
    expect(blockers(planApply(anonymous, gone))).toContain('data-unused');
  });
});

describe('another working directory', () => {
  const moved = { ...named, workdir: '/srv/consul' };
  const planFor = (topology: Topology, facts = deployedWith(named)): Plan =>
    planApply(topology, inspectedFor(topology, named, facts));

  it('is filled before every other step of its host, and the previous one is emptied after them', () => {
    const plan = planFor(moved);
    const [copy, ...others] = plan.steps.filter(({ host }) => host === 'docker01');
    const removal = others.pop();
    expect([copy?.action.kind, removal?.action.kind]).toEqual(['workdir-copy', 'workdir-remove']);
    expect(others.every((step) => runsAfter(plan, step, copy) && runsAfter(plan, removal, step))).toBe(true);
  });

  it('keeps the firewall rules in the record', () => {
    const rules = deployedWith(named)['docker01']?.workdir.state?.rules;
    const record = stepsOfKind(planFor(moved), 'record').findLast(({ host }) => host === 'docker01');
    expect(rules?.length).toBeGreaterThan(0);
    expect(record?.action).toMatchObject({ state: { rules, movedFrom: '/opt/consul' } });
  });

  it('touches no path outside the previous directory, whatever its state says', () => {
    const secretFiles = [
      '/etc/shadow',
      '/opt/consul/../other',
      '/opt/consul-2/key',
      '/opt/consul/.secret/key',
    ];
    const facts = onEach(deployedWith(named), (found) =>
      withState(found, () => ({ secretFiles, secured: [] })),
    );
    for (const { action } of stepsOfKind(planFor(moved, facts), 'workdir-copy', 'workdir-remove'))
      expect(action).toMatchObject({
        files: ['consul-start.sh', 'config/raftyard.json', 'config/raftyard-node.json', '.secret/key'],
      });
  });

  it('is refused with an outdated gossip key, as without a move', () => {
    const secured = { ...named, secure: { ...named.secure, gossip: true } };
    const after = { ...secured, workdir: moved.workdir };
    const facts = inspectedFor(after, secured, deployedWith(secured));
    expect(blockers(planApply(after, facts, { secrets: knowing({}) }))).toContain('secrets-missing');
  });

  it('is refused inside a managed directory, from an unsafe one, and without a leader', () => {
    expect(blockers(planFor({ ...named, workdir: '/opt/consul/config/new' }))).toContain('workdir-moves');
    const facts = deployedWith(named);
    const open = onEach(facts, (found) => ({ ...found, workdir: { ...found.workdir, changeable: '/opt' } }));
    expect(blockers(planFor(moved, open))).toContain('workdir-changeable');
    expect(
      blockers(
        planFor(
          moved,
          onEach(facts, ({ agent: _, ...found }) => found),
        ),
      ),
    ).toContain('workdir-moves');
  });

  it('overwrites no file of another owner', () => {
    const files = [{ path: '/srv/consul/consul-start.sh', mode: 0o755, sha256: 'other' }];
    const facts = onEach(deployedWith(named), (there) =>
      duringMove(moved, { ...there, workdir: { exists: true, files } }, there, [named.workdir]),
    );
    expect(codes(planApply(moved, facts))).toContain('foreign-file');
  });

  it('is just removed if the move is reverted before the agents have moved', () => {
    const begun = deployedWith(moved);
    const facts = onEach(deployedWith(named), (here) =>
      duringMove(named, here, begun[here.host] ?? here, [moved.workdir]),
    );
    const plan = planApply(named, facts);
    expect(stepsOfKind(plan, 'workdir-copy', 'container-replace')).toEqual([]);
    expect(stepsOfKind(plan, 'workdir-remove')[0]?.action).toMatchObject({ from: moved.workdir });
  });

  it('blocks destroy', () => {
    expect(blockers(planDestroy(moved, inspectedFor(moved, named, deployedWith(named))))).toContain(
      'workdir-moves',
    );
  });

  it('is never a system directory that a container mounts', () => {
    const targets = ['/etc/config', '/config', '/opt/../etc/config', '/srv/a/.secret/agent'];
    const mounts = targets.map((target) => ({ type: 'bind', source: target, target, readOnly: true }));
    expect(mountedWorkdirs([{ running: true, mounts }])).toEqual(['/srv/a']);
  });
});
