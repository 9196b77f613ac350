/** Plans of a document in format 2 that leaves out `secure`. */
import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { sha256Hex } from '../../../src/shared/digest.js';
import type { Facts, ReachableFacts } from '../../../src/shared/plan/facts.js';
import { planApply } from '../../../src/shared/plan/index.js';
import { english } from '../../../src/shared/text/index.js';
import { readTopology, serialiseTopology } from '../../../src/shared/topology/index.js';
import { bareFacts } from './fixture.js';
import { applied, at, KNOWN, plain, secured } from './secured.js';

const topologyOf = (text: string) => readTopology(text).topology ?? expect.unreachable(text);

/** Returns the blockers about `secure` when the document of the plain cluster changes to format 2, and gets this line. */
function blockers(facts: Facts, line = '', wanted = 'blocker'): string[] {
  const topology = topologyOf(serialiseTopology(plain).replace('raftyard: 1', `raftyard: 2\n${line}`));
  return planApply(topology, facts, { secrets: KNOWN }).issues.flatMap(({ severity, code, hint }) =>
    severity === wanted && code === 'secure-unstated' ? english(hint ?? '') : [],
  );
}

const BOTH_CHOICES = 'To secure it, write `secure: true`. To keep it as it is, write `secure: false`.';

it('secures a new cluster', () => {
  expect(blockers(bareFacts(plain))).toEqual([]);
});

it('is blocked on an unsecured cluster until the document states its choice', () => {
  const facts = applied(plain);
  expect(blockers(facts)).toEqual([BOTH_CHOICES]);
  expect([blockers(facts, 'secure: true'), blockers(facts, 'secure: false')]).toEqual([[], []]);
});

it('is blocked while the agents of an unsecured cluster are stopped', () => {
  const stopped = Object.entries(applied(plain)).map(([name, host]) => {
    if (!host.reachable) return [name, host];
    const { agent: _agent, containers, ...rest } = host;
    return [name, { ...rest, containers: containers.map((one) => ({ ...one, running: false })) }];
  });
  expect(blockers(Object.fromEntries(stopped))).toEqual([BOTH_CHOICES]);
});

describe('without containers', () => {
  const left = (facts: Facts, workdir: (own: ReachableFacts['workdir']) => ReachableFacts['workdir']) =>
    Object.fromEntries(
      Object.entries(facts).map(([name, host]) => {
        if (!host.reachable) return [name, host];
        const { agent: _agent, ...rest } = host;
        return [name, { ...rest, containers: [], workdir: workdir(host.workdir) }];
      }),
    );
  const asked = (facts: Facts, line = '') => [blockers(facts, line), blockers(facts, line, 'confirm')];
  const CONFIRMATION = [[], ['If it was not secured and should stay so, write `secure: false`.']];

  it('is blocked by the records of an unsecured cluster, but not of a secured one', () => {
    expect(asked(left(applied(plain), (own) => own))).toEqual([[BOTH_CHOICES], []]);
    expect(
      asked(
        left(applied(secured), (own) => own),
        'secure: { tls: false, acl: false }',
      ),
    ).toEqual([[], []]);
  });

  it('needs a confirmation if only the volumes are left, until the document states its choice', () => {
    const facts = left(applied(plain), () => ({ exists: false, files: [] }));
    expect(asked(facts)).toEqual(CONFIRMATION);
    expect(asked(facts, 'secure: true')).toEqual([[], []]);
  });

  it('learns nothing from the record of what a destroy has left', () => {
    const facts = left(applied(secured), ({ state }) => {
      const { secured: _secured, ...rest } = state ?? expect.unreachable();
      return { exists: true, files: [], state: { ...rest, files: [] } };
    });
    expect(asked(facts)).toEqual(CONFIRMATION);
  });

  it('records the parts with the first record of a new cluster, so that an interrupted run is not blocked', () => {
    const topology = topologyOf(serialiseTopology(plain).replace('raftyard: 1', 'raftyard: 2'));
    const bare = bareFacts(topology);
    const plan = planApply(topology, bare, { secrets: KNOWN });
    const states = plan.steps.flatMap(({ action }) => (action.kind === 'record' ? action.state : []));
    expect(new Set(states.map(({ secured }) => secured?.length))).toEqual(new Set([3]));
  });
});

it('is blocked only for the parts that the cluster lacks', () => {
  const withGossip = at([3, 3, 3], applied(secured));
  expect(blockers(withGossip, 'secure: { gossip: true }')).toEqual([
    expect.stringContaining('write `secure: { gossip: true, tls: false, acl: false }`'),
  ]);
  expect(blockers(withGossip, 'secure: { tls: false, acl: false }')).toEqual([]);
});

it('finishes a rollout that has begun', () => {
  expect(blockers(at([1, 1, 1], applied(secured)), 'secure: { tls: false, acl: false }')).toEqual([]);
});

it('plans nothing of its own for the cluster that init wrote in format 1', () => {
  const { document, facts, digests } = JSON.parse(
    readFileSync('tests/fixtures/deployed-by/cd7077732/default.json', 'utf8'),
  ) as { document: string; facts: Facts; digests: Record<string, string | null> };
  const secrets = { rotate: false, digest: (template: string) => digests[sha256Hex(template)] ?? undefined };
  const planned = (text: string) => {
    const { steps, issues } = planApply(topologyOf(text), facts, { secrets });
    return { steps, issues };
  };
  const changed = document.replace('raftyard: 1', 'raftyard: 2');
  const shortened = changed.replace(
    /^(defaults|privatePorts|logLimit|secure| {2}(gossip|tls|acl)):.*\n/gm,
    '',
  );
  expect(topologyOf(shortened).secureByOmission).toHaveLength(3);
  expect([planned(changed), planned(shortened)]).toEqual([planned(document), planned(document)]);
});
