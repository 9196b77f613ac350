/** Plans of encrypted gossip. */

import { describe, expect, it } from 'vitest';
import { desiredNodes, renderSecrets, templateOf, withNextKey } from '../../../src/shared/desired/index.js';
import { backupContainerName } from '../../../src/shared/desired/labels.js';
import { sha256Hex } from '../../../src/shared/digest.js';
import { planDestroy } from '../../../src/shared/operations/destroy/plan.js';
import type { ContainerFacts, Facts, ReachableFacts } from '../../../src/shared/plan/facts.js';
import { changeCount, type PlanSecrets, planApply } from '../../../src/shared/plan/index.js';
import type { Plan, Step } from '../../../src/shared/plan/types.js';
import { english } from '../../../src/shared/text/index.js';
import { bareFacts } from './fixture.js';
import {
  applied,
  at,
  before,
  blockers,
  KNOWN,
  kinds,
  knowing,
  plain,
  secured,
  stepsOfKind,
  VALUES,
} from './secured.js';
import { withDeadMembers } from './six-hosts.js';

/** Returns the facts with the agent of docker02 stopped. */
function stopped(facts: Facts, change: Partial<ContainerFacts> = {}): Facts {
  const { agent: _agent, containers, ...rest } = facts['docker02'] as ReachableFacts;
  const halted = containers.map((one) => ({ ...one, running: false, ...change }));
  return { ...facts, docker02: { ...rest, containers: halted, listeners: [] } };
}

describe('a new cluster with encrypted gossip', () => {
  const plan = planApply(secured, bareFacts(secured), { secrets: KNOWN });

  it('gets its key at the final stage directly, before its container, with no secret in the plan', () => {
    for (const host of secured.hosts) {
      const lane = plan.steps.filter((step) => step.host === host.name).map(({ action }) => action.kind);
      expect(lane.indexOf('secret-file')).toBeGreaterThan(lane.indexOf('record'));
      expect(lane.indexOf('secret-file')).toBeLessThan(lane.indexOf('container-run'));
    }
    for (const { action } of stepsOfKind(plan, 'secret-file'))
      if (action.kind === 'secret-file')
        expect(JSON.parse(renderSecrets(action.template, VALUES))).toEqual({
          encrypt: 'b2xk',
          encrypt_verify_outgoing: true,
          encrypt_verify_incoming: true,
        });
    expect(JSON.stringify(plan)).not.toContain('b2xk');
    expect(stepsOfKind(plan, 'container-restart')).toEqual([]);
  });

  it('is the same plan before the key is made and after', () => {
    const nothingYet: PlanSecrets = { rotate: false, digest: () => undefined };
    expect(planApply(secured, bareFacts(secured), { secrets: nothingYet }).id).toBe(plan.id);
  });

  it('plans nothing the second time, or one file if that was changed', () => {
    const done = at([3, 3, 3], applied(secured));
    expect(changeCount(planApply(secured, done, { secrets: KNOWN }))).toBe(0);
    const other = at([3, 3, 3], applied(secured), { 'gossip-key': 'b3RoZXI=' });
    expect(
      kinds(planApply(secured, other, { secrets: KNOWN })).filter((kind) => kind === 'secret-file'),
    ).toHaveLength(3);
  });

  it('is refused without a store for the key, or if the hosts have a key unknown to this computer', () => {
    expect(blockers(planApply(secured, bareFacts(secured)))).toEqual(['secrets-needed']);
    const done = at([3, 3, 3], applied(secured));
    expect(blockers(planApply(secured, done, { secrets: knowing({}) }))).toEqual(
      secured.hosts.map(() => 'secrets-missing'),
    );
  });

  it('has its files and directories removed on destroy, but only if they were recorded', () => {
    const done = at([3, 3, 3], applied(secured));
    const removed = stepsOfKind(planDestroy(secured, done), 'file-remove').flatMap(({ action, host }) =>
      action.kind === 'file-remove' && host === 'docker01' ? [action.path] : [],
    );
    const order = [
      '/opt/consul/.secret/agent/secret.json',
      '/opt/consul/.secret/agent/docker-entrypoint.sh',
      '/opt/consul/.secret/agent',
      '/opt/consul/.secret',
    ];
    expect(removed.filter((path) => path.includes('.secret'))).toEqual(order);
    expect(
      planDestroy(plain, applied(plain)).steps.some((step) => JSON.stringify(step).includes('.secret')),
    ).toBe(false);
  });
});

describe('enabling encryption on a running cluster', () => {
  const lived = at([0, 0, 0], applied(plain));

  it('re-creates every agent, then restarts each twice, one server at a time and the leader last', () => {
    const plan = planApply(secured, lived, { secrets: KNOWN });
    expect(blockers(plan)).toEqual([]);
    expect(stepsOfKind(plan, 'container-replace')).toHaveLength(3);
    const restarts = stepsOfKind(plan, 'container-restart');
    // The fixture's leader is docker01.
    expect(restarts.map(({ host }) => host)).toEqual([
      'docker02',
      'docker03',
      'docker01',
      'docker02',
      'docker03',
      'docker01',
    ]);
    const replaced = stepsOfKind(plan, 'container-replace').map(({ id }) => id);
    for (const id of replaced) expect(before(plan, restarts[0] as Step)).toContain(id);
    for (const [index, step] of restarts.entries())
      for (const earlier of restarts.slice(0, index)) expect(before(plan, step)).toContain(earlier.id);
    // No file of a later round is written before all agents have finished the previous one.
    const last = stepsOfKind(plan, 'secret-file').filter(({ after }) =>
      english(after).includes('encrypted traffic only'),
    );
    expect(last).toHaveLength(3);
    for (const step of last)
      for (const earlier of restarts.slice(0, 3)) expect(before(plan, step)).toContain(earlier.id);
  });

  it('resumes where it was interrupted', () => {
    const ready = applied(secured);
    const expected: [number[], number][] = [
      [[1, 1, 1], 6],
      [[2, 1, 1], 5],
      [[2, 2, 2], 3],
      [[3, 2, 2], 2],
      [[3, 3, 3], 0],
      // Re-created manually, or never restarted since its container was: all rounds run again.
      [[0, 0, 0], 9],
    ];
    for (const [stages, restarts] of expected) {
      const plan = planApply(secured, at(stages, ready), { secrets: KNOWN });
      expect(blockers(plan)).toEqual([]);
      expect(stepsOfKind(plan, 'container-restart'), stages.join()).toHaveLength(restarts);
    }
  });

  describe('when an agent reports its new file but has not restarted since it was written', () => {
    const ready = applied(secured);
    const STARTED = '2026-11-30T10:00:00.123456789Z';
    /** A host with the marker of a round, and the container start that it refers to. */
    const noted = (stages: readonly number[], host: string, inForce: 0 | 1 | 2, startedAt = STARTED) => {
      const facts = at(stages, ready);
      const found = facts[host] as ReachableFacts;
      const containers = found.containers.map((entry) => ({ ...entry, startedAt: STARTED }));
      const restartDue = { container: containers[0]?.id ?? '', startedAt, inForce: { gossip: inForce } };
      return { ...facts, [host]: { ...found, containers, workdir: { ...found.workdir, restartDue } } };
    };
    const planned = (facts: Facts) => planApply(secured, facts, { secrets: KNOWN });
    const restarted = (plan: Plan) => stepsOfKind(plan, 'container-restart').map(({ host }) => host);
    const notes = (plan: Plan) => plan.issues.filter(({ code }) => code === 'restart-due');

    it('the round is repeated', () => {
      // Its file and reported state are at the second stage; the third would disconnect it.
      const plan = planned(noted([1, 2, 1], 'docker02', 1));
      expect(blockers(plan)).toEqual([]);
      expect(restarted(plan)).toEqual([
        'docker02',
        'docker03',
        'docker01',
        'docker02',
        'docker03',
        'docker01',
      ]);
      expect(notes(plan)).toMatchObject([{ host: 'docker02' }]);
    });

    it('the last round does not count as done', () => {
      const plan = planned(noted([3, 3, 3], 'docker03', 2));
      expect(restarted(plan)).toEqual(['docker03']);
      expect(changeCount(plan)).toBeGreaterThan(0);
    });

    it('the first round does not count as done', () => {
      const plan = planned(noted([1, 1, 1], 'docker01', 0));
      expect(restarted(plan).filter((host) => host === 'docker01')).toHaveLength(3);
    });

    it('its report is trusted after any restart', () => {
      const plan = planned(noted([3, 3, 3], 'docker03', 2, '2026-11-30T09:00:00Z'));
      expect(changeCount(plan)).toBe(0);
      expect(notes(plan)).toEqual([]);
    });

    it('its report is trusted if an older Raftyard left no restart note', () => {
      expect(changeCount(planned(at([3, 3, 3], ready)))).toBe(0);
    });

    it('destroy removes the restart note', () => {
      const removed = stepsOfKind(planDestroy(secured, noted([3, 3, 3], 'docker03', 2)), 'file-remove')
        .filter(({ action }) => action.kind === 'file-remove' && action.path.endsWith('/restart-due.json'))
        .map(({ host }) => host);
      expect(removed).toEqual(['docker03']);
    });
  });

  it('records the active settings only before files that need a restart', () => {
    const inForce = (stages: readonly number[]) =>
      stepsOfKind(planApply(secured, at(stages, applied(secured)), { secrets: KNOWN }), 'secret-file').map(
        ({ action }) => (action.kind === 'secret-file' ? action.due?.inForce : undefined),
      );
    expect(inForce([1, 1, 1])).toEqual([1, 1, 1, 2, 2, 2].map((gossip) => ({ gossip })));
    expect(inForce([0, 0, 0])).toEqual([0, 0, 0, 1, 1, 1, 2, 2, 2].map((gossip) => ({ gossip })));
    // Re-created with the first stage's file.
    const first = planApply(secured, lived, { secrets: KNOWN });
    expect(
      stepsOfKind(first, 'secret-file').map(
        ({ action }) => action.kind === 'secret-file' && action.due?.inForce,
      ),
    ).toEqual([undefined, undefined, undefined, ...[1, 1, 1, 2, 2, 2].map((gossip) => ({ gossip }))]);
    const fresh = planApply(secured, bareFacts(secured), { secrets: KNOWN });
    for (const { action } of stepsOfKind(fresh, 'secret-file')) expect(action).not.toHaveProperty('due');
    expect(stepsOfKind(first, 'secret-file').at(-1)?.action).toMatchObject({
      due: { container: 'consul01', path: '/opt/consul/.raftyard/restart-due.json' },
    });
  });

  it('waits until every agent answers', () => {
    const facts = { ...lived };
    facts['docker03'] = {
      host: 'docker03',
      reachable: false,
      error: { code: 'host-unreachable', message: 'no route', retryable: true },
    };
    expect(blockers(planApply(secured, facts, { secrets: KNOWN }))).toEqual(['everyone-needed']);
    const silent = { ...lived };
    const { agent: _agent, ...rest } = lived['docker02'] as ReachableFacts;
    silent['docker02'] = rest;
    expect(blockers(planApply(secured, silent, { secrets: KNOWN }))).toEqual(['everyone-needed']);
  });

  it.each([
    ['before it was renamed', { restart: 'no' }],
    ['after it was renamed', { restart: 'no', name: backupContainerName('consul02') }],
  ])('continues a re-creation that was interrupted %s', (_when, container) => {
    const plan = planApply(secured, stopped(at([0, 1, 1], applied(secured)), container), { secrets: KNOWN });
    expect(blockers(plan)).toEqual([]);
    const own = plan.steps.filter(
      ({ host, action }) => host === 'docker02' && action.kind.startsWith('container-'),
    );
    expect(own.map(({ action }) => action.kind)).toEqual([
      'container-replace',
      'container-restart',
      'container-restart',
    ]);
  });

  it('starts a stopped agent at the stage of its file, and never takes it back', () => {
    const plan = planApply(secured, stopped(at([2, 3, 3], applied(secured))), { secrets: KNOWN });
    expect(blockers(plan)).toEqual([]);
    expect(stepsOfKind(plan, 'container-start')).toMatchObject([{ host: 'docker02' }]);
    expect(stepsOfKind(plan, 'secret-file')).toMatchObject([{ host: 'docker01' }]);
  });

  it('waits for a stopped agent whose file shows no stage', () => {
    const facts = stopped(at([1, 1, 1], applied(secured), { 'gossip-key': 'b3RoZXI=' }));
    expect(blockers(planApply(secured, facts, { secrets: KNOWN }))).toContain('everyone-needed');
  });

  it('cannot be silently undone', () => {
    const done = at([3, 3, 3], applied(secured));
    expect(blockers(planApply(plain, done))).toEqual(plain.hosts.map(() => 'gossip-off'));
  });
});

describe('rotating the key', () => {
  const done = at([3, 3, 3], applied(secured));

  it('begins only after a stopped client has rejoined', () => {
    const [server, client] = secured.datacenters.flatMap((one) => one.nodes);
    if (server === undefined || client === undefined) throw new Error('the fixture lacks nodes');
    const nodes = [server, { ...client, role: 'client' as const }];
    const withClient = {
      ...secured,
      hosts: secured.hosts.slice(0, 2),
      datacenters: [{ name: 'dc1', nodes }],
    };
    const facts = withDeadMembers(stopped(at([3, 3], applied(withClient))), 'node2');
    const plan = planApply(withClient, facts, { secrets: knowing(VALUES, true) });
    expect(blockers(plan)).toEqual([]);
    expect(plan.issues.map(({ code }) => code)).not.toContain('keyring-queued');
    const awaited = before(plan, stepsOfKind(plan, 'keyring')[0] as Step);
    expect(awaited).toContain('docker02/container-start/1');
    expect(awaited).toContain(stepsOfKind(plan, 'members')[0]?.id);
  });

  it('installs, activates, writes and removes keys in that order, and restarts nothing', () => {
    const plan = planApply(secured, done, { secrets: knowing(VALUES, true) });
    expect(kinds(plan).filter((kind) => kind.startsWith('container-'))).toEqual([]);
    const ops = stepsOfKind(plan, 'keyring').map(({ action, host }) =>
      action.kind === 'keyring' ? `${action.op} ${action.key} ${host}` : '',
    );
    expect(ops).toEqual([
      ...secured.hosts.map(({ name }) => `install gossip-key-next ${name}`),
      ...secured.hosts.map(({ name }) => `use gossip-key-next ${name}`),
      ...secured.hosts.map(({ name }) => `remove gossip-key ${name}`),
    ]);
    const promote = stepsOfKind(plan, 'secret-promote')[0] as Step;
    for (const step of [...stepsOfKind(plan, 'keyring'), ...stepsOfKind(plan, 'secret-file')])
      expect(before(plan, promote)).toContain(step.id);
    const taken = stepsOfKind(plan, 'keyring').at(-3) as Step;
    for (const step of stepsOfKind(plan, 'secret-file')) expect(before(plan, taken)).toContain(step.id);
    expect(stepsOfKind(plan, 'secret-file')).toHaveLength(3);
  });

  it('does not rewrite a file that already holds the new key', () => {
    const half = { ...done };
    const node = desiredNodes(secured)[0];
    const facts = done['docker01'] as ReachableFacts;
    const { secret } = node ?? {};
    if (secret === undefined) throw new Error('no secret file');
    const sha256 = sha256Hex(renderSecrets(withNextKey(templateOf(secret)), VALUES));
    half['docker01'] = {
      ...facts,
      workdir: {
        ...facts.workdir,
        files: facts.workdir.files.map((file) => (file.path === secret.path ? { ...file, sha256 } : file)),
      },
    };
    const plan = planApply(secured, half, { secrets: knowing(VALUES, true) });
    expect(stepsOfKind(plan, 'secret-file').map(({ host }) => host)).toEqual(['docker02', 'docker03']);
  });

  it('is deferred until encryption is on everywhere', () => {
    const plan = planApply(secured, at([3, 2, 3], applied(secured)), { secrets: knowing(VALUES, true) });
    expect(stepsOfKind(plan, 'keyring')).toEqual([]);
  });
});

describe('a computer with an older store', () => {
  const next = VALUES['gossip-key-next'];
  const hostsHave = (key: string): Facts =>
    Object.fromEntries(
      Object.entries(at([3, 3, 3], applied(secured), { 'gossip-key': key })).map(([host, found]) => [
        host,
        found.reachable
          ? {
              ...found,
              workdir: {
                ...found.workdir,
                files: found.workdir.files.map((file) =>
                  file.path.endsWith('secret.json') ? { ...file, gossipKey: sha256Hex(key) } : file,
                ),
              },
            }
          : found,
      ]),
    );

  it('does not overwrite a newer key with its old one', () => {
    const older = knowing({ 'gossip-key': VALUES['gossip-key'] });
    const plan = planApply(secured, hostsHave(next), { secrets: older });
    expect(blockers(plan)).toEqual(Array(3).fill('other-key'));
  });

  it('resumes an interrupted key rotation, and warns that recovery kits will be outdated', () => {
    const plan = planApply(secured, hostsHave(next), { secrets: knowing(VALUES, true) });
    expect(blockers(plan)).toEqual([]);
    expect(plan.issues.map(({ code }) => code)).toContain('kits-outdated');
  });
});
