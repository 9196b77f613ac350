/** Daily snapshots: which hosts get a timer, and what becomes of it. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { withTokenOf } from '../../../src/shared/capabilities/scheduled-snapshots/desired/script.js';
import { desiredNodes, snapshotPaths } from '../../../src/shared/desired/index.js';
import { sha256Hex } from '../../../src/shared/digest.js';
import { planDestroy } from '../../../src/shared/operations/destroy/plan.js';
import type { Facts, ReachableFacts } from '../../../src/shared/plan/facts.js';
import { changeCount, outlineOf, planApply } from '../../../src/shared/plan/index.js';
import { changesHost, STEP_KINDS } from '../../../src/shared/plan/step-kinds.js';
import type { Plan } from '../../../src/shared/plan/types.js';
import { english } from '../../../src/shared/text/index.js';
import { NOT_SECURED, readTopology, serialiseTopology } from '../../../src/shared/topology/index.js';
import type { Topology } from '../../../src/shared/topology/types.js';
import { appliedFacts, bareFacts, threeServers } from './fixture.js';
import { KNOWN, stepsOfKind as stepsOf } from './secured.js';

const daily = threeServers({ dailySnapshots: 7 });
const timers = ({ steps }: Plan) =>
  steps.flatMap(({ host, action }) => (action.kind === 'snapshot-timer' ? [{ host, ...action }] : []));

/** As preflight finds the hosts after an apply: with the timer's files, and systemd's link to it. */
function deployed(topology: Topology): Facts {
  const bare = bareFacts(topology);
  const facts = appliedFacts(topology, bare, planApply(topology, bare));
  const { link } = snapshotPaths(topology.id, topology.workdir);
  return Object.fromEntries(
    desiredNodes(topology).map(({ host, snapshots }) => {
      const found = facts[host] as ReachableFacts;
      const files = (snapshots?.files ?? []).map(({ path, mode, content }) => ({
        path,
        mode,
        sha256: sha256Hex(content),
      }));
      const linked = files.length === 0 ? [] : [{ path: link, mode: 0o777, sha256: files[2]?.sha256 ?? '' }];
      const workdir = { ...found.workdir, files: [...found.workdir.files, ...files, ...linked] };
      return [host, { ...found, workdir }];
    }),
  );
}

describe('the timer for daily snapshots', () => {
  it('runs on every server’s host at a different minute, and is planned once', () => {
    const plan = planApply(daily, bareFacts(daily));
    expect(timers(plan)).toHaveLength(3);
    const times = desiredNodes(daily).map(({ snapshots }) => snapshots?.at);
    expect(new Set(times).size).toBe(3);
    expect(changeCount(planApply(daily, deployed(daily)))).toBe(0);
    expect(readTopology(serialiseTopology(daily)).topology).toEqual(daily);
  });

  it('is skipped for clients, if a snapshot needs a token, and if Consul has no snapshots', () => {
    const client = {
      ...daily,
      datacenters: daily.datacenters.map((datacenter) => ({
        ...datacenter,
        nodes: datacenter.nodes.map((node, index) =>
          index < 2 ? node : { ...node, role: 'client' as const },
        ),
      })),
    };
    const of = (topology: Topology): number =>
      desiredNodes(topology).filter(({ snapshots }) => snapshots !== undefined).length;
    expect(of(client)).toBe(2);
    expect(of({ ...daily, secure: { ...NOT_SECURED, acl: true } })).toBe(0);
    expect(of({ ...daily, image: 'consul:0.7.0' })).toBe(0);
  });

  it('is added to a running cluster, and stopped there, only by its own steps', () => {
    const plain = threeServers();
    expect(changeCount(planApply(plain, deployed(plain)))).toBe(0);
    const added = planApply(daily, deployed(plain));
    const changing = added.steps
      .map(({ action }) => action.kind)
      .filter((kind) => STEP_KINDS[kind].changesHost);
    expect(new Set(changing)).toEqual(new Set(['file', 'snapshot-timer']));
    const removed = planApply(plain, deployed(daily));
    expect(timers(removed).map(({ on, folder }) => ({ on, folder }))).toEqual(
      Array(3).fill({ on: false, folder: undefined }),
    );
    expect(removed.steps.filter(({ action }) => action.kind === 'file-remove')).toHaveLength(9);
    const { script } = snapshotPaths(plain.id, plain.workdir);
    const interrupted = Object.entries(deployed(daily)).map(([host, facts]) => {
      const { workdir } = facts as ReachableFacts;
      const files = workdir.files.filter(({ path }) => path === script || !path.includes('snapshot'));
      return [host, { ...facts, workdir: { ...workdir, files } }];
    });
    const rest = planApply(plain, Object.fromEntries(interrupted));
    expect(rest.steps.filter(({ action }) => action.kind === 'file-remove')).toHaveLength(3);
  });

  it('gets a token with ACLs only by consent, after the token exists, and never on a client’s host', () => {
    const guarded = { ...daily, secure: { ...NOT_SECURED, acl: true } };
    const planOf = (topology: Topology) => planApply(topology, bareFacts(topology), { secrets: KNOWN });
    expect(JSON.stringify(planOf(guarded))).not.toMatch(/(acl|raftyard)-snapshot/);
    const datacenters = daily.datacenters.map(({ name, nodes }) => ({
      name,
      nodes: nodes.map((node, index) => (index === 0 ? node : { ...node, role: 'client' as const })),
    }));
    const plan = planOf({ ...guarded, datacenters, snapshotToken: true });
    const files = stepsOf(plan, 'secret-file').filter(({ action }) =>
      JSON.stringify(action).includes('acl-snapshot'),
    );
    expect(files).toMatchObject([
      { host: 'docker01', action: { mode: 0o600 }, needs: expect.arrayContaining(['docker01/acl-tokens/1']) },
    ]);
    expect(plan.issues).toContainEqual(
      expect.objectContaining({ code: 'snapshot-token', severity: 'confirm' }),
    );
  });

  const released = JSON.parse(
    readFileSync(join(import.meta.dirname, '../../fixtures/released-snapshot-timers.json'), 'utf8'),
  ) as { form: string; document: string; files: { path: string; content: string }[] }[];

  it('replaces the files of an earlier release, whose script would prune the last copy, and nothing else', () => {
    const facts = deployed(daily);
    const host = facts['docker01'] as ReachableFacts;
    const files = host.workdir.files.map((file) => {
      const content = released[0]?.files.find(({ path }) => path === file.path)?.content;
      return content === undefined ? file : { ...file, sha256: sha256Hex(content) };
    });
    const docker01 = { ...host, workdir: { ...host.workdir, files } };
    const { script, service } = snapshotPaths(daily.id, daily.workdir);
    expect(planApply(daily, { ...facts, docker01 }).steps.filter(changesHost)).toMatchObject([
      { host: 'docker01', action: { kind: 'file', path: script } },
      { host: 'docker01', action: { kind: 'file', path: service } },
      { host: 'docker01', action: { kind: 'snapshot-timer', on: true } },
    ]);
  });

  it('warns of a host without the docker program', () => {
    const bare = bareFacts(daily);
    const host = bare['docker01'] as ReachableFacts;
    const docker01 = { ...host, docker: { ...host.docker, noProgram: true } } as ReachableFacts;
    const { issues } = planApply(daily, { ...bare, docker01 });
    expect(issues.filter(({ code }) => code === 'no-snapshot-timer')).toMatchObject([{ host: 'docker01' }]);
  });

  it('is skipped on a host without systemd, which the plan reports', () => {
    const bare = bareFacts(daily);
    const facts = { ...bare, docker01: { ...(bare['docker01'] as ReachableFacts), systemd: false } };
    const plan = planApply(daily, facts);
    expect(timers(plan).map(({ host }) => host)).toEqual(['docker02', 'docker03']);
    expect(plan.issues.filter(({ code }) => code === 'no-snapshot-timer')).toHaveLength(1);
  });

  it('is removed with the cluster; its snapshots too, unless the data is kept', () => {
    const folders = (keepData: boolean) =>
      timers(planDestroy(daily, deployed(daily), { keepData })).map(({ folder }) => folder);
    expect(folders(false)).toEqual(Array(3).fill('/opt/consul/snapshots'));
    expect(folders(true)).toEqual(Array(3).fill(undefined));
    const losses = (keepData: boolean) =>
      outlineOf(planDestroy(daily, deployed(daily), { keepData })).filter(({ lasting }) => lasting);
    expect(losses(false).map(({ text }) => english(text))).toContain(
      'Deletes the daily snapshots on docker01, docker02, docker03: this cannot be undone.',
    );
    expect(losses(true)).toEqual([]);
    const plain = threeServers();
    expect(timers(planDestroy(plain, deployed(plain)))).toEqual([]);
  });

  it('leaves a record of its snapshots when it is stopped, so that destroy removes them', () => {
    const plain = threeServers();
    const run = (facts: Facts) =>
      appliedFacts(plain, facts as Record<string, ReachableFacts>, planApply(plain, facts));
    const stopped = run(deployed(daily));
    // Starting a container writes the record again.
    const without = Object.entries(stopped).map(([host, facts]) => [host, { ...facts, containers: [] }]);
    const later = run(Object.fromEntries(without));
    expect(timers(planDestroy(plain, later)).map(({ folder }) => folder)).toEqual(
      Array(3).fill('/opt/consul/snapshots'),
    );
    expect(timers(planDestroy(plain, later, { keepData: true }))).toEqual([]);
  });

  it('overwrites no file that it does not own', () => {
    const bare = bareFacts(daily);
    const docker01 = bare['docker01'] as ReachableFacts;
    const { script } = snapshotPaths(daily.id, daily.workdir);
    const files = [{ path: script, mode: 0o755, sha256: sha256Hex('theirs') }];
    const plan = planApply(daily, {
      ...bare,
      docker01: { ...docker01, workdir: { ...docker01.workdir, files } },
    });
    expect(plan.issues.filter(({ code }) => code === 'foreign-file').map(({ host }) => host)).toEqual([
      'docker01',
    ]);
    expect(plan.steps.filter(({ action }) => action.kind === 'file' && action.path === script)).toHaveLength(
      2,
    );
  });
});

it('gives timers a listener check that never seeks in the socket table', () => {
  expect(withTokenOf('/token', 'true')).not.toContain('< "$list"');
});
