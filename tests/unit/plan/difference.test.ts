import { expect, it } from 'vitest';
import { differenceOf } from '../../../src/shared/plan/difference.js';
import type { Facts, ReachableFacts } from '../../../src/shared/plan/facts.js';
import { planApply } from '../../../src/shared/plan/index.js';
import { english, msg } from '../../../src/shared/text/index.js';
import { threeServers } from './fixture.js';
import { applied } from './secured.js';

const before = applied(threeServers()) as Record<string, ReachableFacts>;
const planned = (facts: Facts) => ({
  facts,
  plan: planApply(threeServers({ image: 'hashicorp/consul:1.20.2' }), facts),
});
const onSecond = (change: (facts: ReachableFacts) => object) => (facts: ReachableFacts) =>
  facts.host === 'docker02' ? change(facts) : {};

it.each([
  [/^docker02: .*Docker/, onSecond(() => ({ docker: undefined }))],
  [
    /^docker02 now needs the step “Write /,
    onSecond(({ workdir }) => ({ workdir: { ...workdir, files: [] } })),
  ],
  [
    /^containers, files or settings on docker02 /,
    onSecond(({ docker }) => ({ docker: { ...docker, version: '27.0.0' } })),
  ],
  [
    /^another server is the leader/,
    ({ agent }: ReachableFacts) => ({ agent: { ...agent, leader: '192.0.2.2:8300' } }),
  ],
])('says why a plan is outdated: %s', (expected, change) => {
  const now = Object.values(before).map((facts) => [facts.host, { ...facts, ...change(facts) }]);
  expect(english(differenceOf(planned(before), planned(Object.fromEntries(now))))).toMatch(expected);
});

it('names a note that has come or gone, unless no plan depends on it', () => {
  const { plan } = planned(before);
  const noting = (code: 'orphan' | 'locks-held') => ({
    plan: { ...plan, issues: [...plan.issues, { severity: 'note' as const, code, message: msg`a note` }] },
  });
  expect(english(differenceOf({ plan }, noting('orphan')))).toBe('a note');
  expect(english(differenceOf(noting('orphan'), { plan }))).toBe('the plan no longer says “a note”');
  expect(english(differenceOf(noting('locks-held'), { plan }))).toMatch(/^the details or the order/);
});
