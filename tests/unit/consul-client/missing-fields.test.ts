/** Each field of `/v1/agent/self` that Raftyard reads, removed in turn from the responses of real agents. */
import { describe, expect, it } from 'vitest';
import { SELF } from '../../../src/main/consul/fields.js';
import { dnsAnswer, requireReported, selfAnswer, setupAnswer } from '../../../src/main/consul/self.js';
import type { ReportedPart, Unreported } from '../../../src/shared/consul/unreported.js';
import type { Facts } from '../../../src/shared/plan/facts.js';
import { blockingIssues, planApply } from '../../../src/shared/plan/index.js';
import type { Plan } from '../../../src/shared/plan/types.js';
import { english } from '../../../src/shared/text/index.js';
import { recordedCluster } from '../plan/recorded.js';
import { applied, at, KNOWN, plain, secured } from '../plan/secured.js';
import { FORMS, jsonOf, VERSIONS } from './stand-in.js';

/** Returns a response with another value at a path; undefined if it has none there. */
function withValue(answer: unknown, [key, ...rest]: readonly string[], value: unknown): unknown {
  if (key === undefined) return value;
  const block = answer as Record<string, unknown>;
  if (!Object.hasOwn(block, key)) return undefined;
  const inner = withValue(block[key], rest, value);
  return inner === undefined && rest.length > 0 ? undefined : { ...block, [key]: inner };
}

const PARTS: readonly (readonly [RegExp, ReportedPart])[] = [
  [/encrypt/i, 'gossip'],
  [/Verify|CAFile/, 'tls'],
  [/ACL/, 'acl'],
  [/PrimaryDatacenter/, 'primary'],
  [/(log|applied)_index/, 'raft'],
];

describe.each(VERSIONS.flatMap((version) => FORMS.map((form) => [version, form] as const)))(
  'Consul %s, %s',
  (version, form) => {
    const whole = jsonOf(version, form, 'self-server');
    const [self, setup] = [selfAnswer.parse(whole), setupAnswer.parse(whole)];
    const paths = Object.values(SELF).flatMap(
      ({ rows }) =>
        rows.findLast((row) => !row.at.startsWith('Config.') && withValue(whole, row.at.split('.'), 0))?.at ??
        [],
    );

    it('loses only the part that depends on a missing or changed field, and names the field', () => {
      expect(paths.length).toBeGreaterThan(25);
      expect(self.unreported).toBeUndefined();
      for (const path of paths)
        for (const value of [undefined, { changed: true }]) {
          const answer = withValue(whole, path.split('.'), value);
          const part = PARTS.find(([pattern]) => pattern.test(path))?.[1];
          const found = selfAnswer.parse(answer);
          expect(found.unreported, path).toEqual(part && { [part]: [path] });
          if (part !== undefined) expect(() => requireReported(found, part)).toThrow(path);
          for (const other of ['gossip', 'tls'] as const)
            expect(found[other]).toEqual(part === other ? null : self[other]);
          expect(found.acl?.deny).toBe(part === 'acl' ? undefined : self.acl?.deny);
          expect(dnsAnswer.parse(answer)).toEqual(dnsAnswer.parse(whole));
          const { data, error } = setupAnswer.safeParse(answer);
          if (/encrypt|Verify|CAFile|ACL|DataDir|AddrWAN/i.test(path))
            expect(error?.issues[0]?.path.join('.')).toBe(path);
          else expect({ ...data, http: setup.http, prometheus: setup.prometheus }, path).toEqual(setup);
        }
    });

    it('is readable without DebugConfig', () => {
      expect(selfAnswer.parse(withValue(whole, ['DebugConfig'], undefined))).toMatchObject({
        nodeName: 'node1',
        raft: self.raft,
        tls: null,
      });
    });
  },
);

describe('a plan for agents that do not report a field', () => {
  const hiding = (facts: Facts, unreported: Unreported): Facts =>
    Object.fromEntries(
      Object.entries(facts).map(([host, found]) => {
        if (!found.reachable || found.agent === undefined) return [host, found];
        const agent = { ...found.agent, unreported };
        for (const part of ['gossip', 'tls', 'acl'] as const) if (part in unreported) delete agent[part];
        return [host, { ...found, agent }];
      }),
    );
  const blockers = (plan: Plan): string =>
    blockingIssues(plan)
      .map(({ message }) => english(message))
      .join();

  it.each([
    ['plain', 'option'],
    ['secured', 'unchanged'],
    ['secured', 'option'],
    ['secured-datacenters', 'unchanged'],
  ] as const)('has the usual steps: %s, %s', (form, situation) => {
    const { topology, facts, options } = recordedCluster(form, situation);
    const unreported = { gossip: ['A'], tls: ['B'], acl: ['C'], primary: ['D'], raft: ['E'] };
    const plan = planApply(topology, hiding(facts, unreported), options);
    expect(plan.steps).toEqual(planApply(topology, facts, options).steps);
    expect(blockers(plan)).toBe('');
    expect(plan.issues).toContainEqual(
      expect.objectContaining({ severity: 'note', code: 'agent-unreadable' }),
    );
  });

  it.each([0, 1, 2])('enables encryption from stage %i only with the gossip fields', (stage) => {
    const facts = at([stage, stage, stage], applied(plain));
    const without = (unreported: Unreported) =>
      blockers(planApply(secured, hiding(facts, unreported), { secrets: KNOWN }));
    expect(without({ gossip: ['Stats.serf_lan.encrypted'] })).toContain(
      'does not report Stats.serf_lan.encrypted',
    );
    expect(without({ tls: ['DebugConfig.CAFile'] })).toBe('');
  });
});
