/** Daily snapshots: which hosts get a timer, what becomes of it, and what its script keeps. */

import { execFileSync } from 'node:child_process';
import {
  chmodSync,
  copyFileSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  statSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { desiredNodes, snapshotPaths } from '../../../src/shared/desired/index.js';
import { sha256Hex } from '../../../src/shared/digest.js';
import { planDestroy } from '../../../src/shared/operations/destroy/plan.js';
import type { Facts, ReachableFacts } from '../../../src/shared/plan/facts.js';
import { changeCount, outlineOf, planApply } from '../../../src/shared/plan/index.js';
import { STEP_KINDS } from '../../../src/shared/plan/step-kinds.js';
import type { Plan } from '../../../src/shared/plan/types.js';
import { english } from '../../../src/shared/text/index.js';
import { NOT_SECURED, readTopology, serialiseTopology } from '../../../src/shared/topology/index.js';
import type { Topology } from '../../../src/shared/topology/types.js';
import { temporaryFolder } from '../../temporary.js';
import { REAL } from '../store/real-snapshot.js';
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

  it('accepts the script that versions without tokens wrote, so that an update plans no change', () => {
    expect(sha256Hex(Object.values(desiredNodes(daily)[0]?.snapshots?.released ?? {})[0] ?? '')).toBe(
      '6737974f405c4a18811eea08045639d312d935f26b503e8d6d3deaf55c70106f',
    );
  });

  const released = JSON.parse(
    readFileSync(join(import.meta.dirname, '../../fixtures/released-snapshot-timers.json'), 'utf8'),
  ) as { form: string; document: string; files: { path: string; content: string }[] }[];

  it.each(released)('accepts the files of the last release: $form', ({ document, files }) => {
    const { snapshots } = desiredNodes(readTopology(document).topology as Topology)[0] ?? {};
    expect(snapshots?.files.map(({ path, content }) => snapshots.released[path] ?? content)).toEqual(
      files.map(({ content }) => content),
    );
  });

  it('replaces those files only with another change on their host', () => {
    const facts = deployed(daily);
    const { workdir, containers } = facts['docker01'] as ReachableFacts;
    const files = workdir.files.map((file) => {
      const content = released[0]?.files.find(({ path }) => path === file.path)?.content;
      return content === undefined ? file : { ...file, sha256: sha256Hex(content) };
    });
    const old = { ...(facts['docker01'] as ReachableFacts), workdir: { ...workdir, files } };
    expect(changeCount(planApply(daily, { ...facts, docker01: old }))).toBe(0);
    const stopped = { ...old, containers: containers.map((container) => ({ ...container, running: false })) };
    const { script, service } = snapshotPaths(daily.id, daily.workdir);
    const { steps } = planApply(daily, { ...facts, docker01: stopped });
    expect(steps.flatMap(({ action }) => (action.kind === 'file' ? action.path : []))).toEqual([
      script,
      service,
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

describe('its script', () => {
  const workdir = temporaryFolder('raftyard timer $HOME-');
  const tools = join(workdir, 'bin');
  const folder = join(workdir, 'snapshots');
  const [node] = desiredNodes({ ...daily, workdir, dailySnapshots: 3, snapshotDays: 10 });
  const script = node?.snapshots?.files[0];
  mkdirSync(tools);
  mkdirSync(folder);
  copyFileSync(REAL, join(workdir, 'real'));
  writeFileSync(join(workdir, 'run.sh'), script?.content ?? '');
  const run = (docker: string, ...args: string[]): void => {
    writeFileSync(join(tools, 'docker'), `#!/bin/sh\n${docker}\n`);
    chmodSync(join(tools, 'docker'), 0o755);
    const env = {
      ...process.env,
      PATH: `${tools}:${process.env['PATH'] ?? ''}`,
      REAL: join(workdir, 'real'),
    };
    execFileSync('sh', [join(workdir, 'run.sh'), ...args], { env, stdio: 'pipe' });
  };
  const names = ['2026-01-01T03-00-00Z', '2026-01-02T03-00-00Z', '2026-01-03T03-00-00Z'].map(
    (name) => `${name}.snap`,
  );

  it.skipIf(process.platform === 'win32')(
    'keeps the latest ones, readable for root only, and other files',
    () => {
      for (const name of [...names, 'mine.snap']) writeFileSync(join(folder, name), 'old');
      run('cat "$REAL"');
      const left = readdirSync(folder).sort();
      expect(left).toHaveLength(4);
      expect(left.slice(0, 2)).toEqual(names.slice(1));
      expect(left[3]).toBe('mine.snap');
      expect(statSync(join(folder, left[2] ?? '')).mode & 0o777).toBe(0o600);
    },
  );

  it.skipIf(process.platform === 'win32')('deletes its own expired snapshots', () => {
    const then = Date.now() / 1000 - 11 * 86_400;
    for (const name of readdirSync(folder)) utimesSync(join(folder, name), then, then);
    run('cat "$REAL"');
    expect(readdirSync(folder).sort()).toEqual([expect.not.stringMatching(/^2026-01-0/), 'mine.snap']);
  });

  it.skipIf(process.platform === 'win32')('keeps nothing of a failed or truncated snapshot', () => {
    const before = readdirSync(folder).sort();
    expect(() => run('echo no leader >&2; exit 1')).toThrow(/no leader/);
    expect(() => run('head -c 2000 "$REAL"')).toThrow();
    expect(readdirSync(folder).sort()).toEqual(before);
    expect(existsSync(join(folder, '.new'))).toBe(false);
  });

  it.skipIf(process.platform === 'win32')(
    'keeps the folder’s timestamp at the last snapshot when it fails',
    () => {
      for (const name of readdirSync(folder)) utimesSync(join(folder, name), 1_700_000_000, 1_700_000_000);
      expect(() => run('exit 1')).toThrow();
      expect(statSync(folder).mtimeMs).toBe(1_700_000_000_000);
    },
  );

  it.skipIf(process.platform === 'win32')('waits for Docker and a leader when systemd runs it', () => {
    const unit = node?.snapshots?.files[1]?.content ?? '';
    expect(unit).toContain('After=docker.service');
    writeFileSync(join(tools, 'sleep'), '#!/bin/sh\n', { mode: 0o755 });
    const third = 'echo >> "$REAL.tries"; [ "$(wc -l < "$REAL.tries")" -ge 3 ] && cat "$REAL"';
    run(third, /^ExecStart=.* (\d+)$/m.exec(unit)?.[1] ?? '');
    expect(statSync(folder).mtimeMs).toBeGreaterThan(Date.now() - 60_000);
    expect(() => run('exit 1', '3')).toThrow();
  });
});
