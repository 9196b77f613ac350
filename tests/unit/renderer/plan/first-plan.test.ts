import { describe, expect, it } from 'vitest';
import { hostLines, permissionText } from '../../../../src/renderer/features/plan/first-plan.js';
import { obstacleIn } from '../../../../src/renderer/features/plan/reachable.js';
import { HINT_EDITS } from '../../../../src/renderer/lib/hint-edits.js';
import { socketIssue } from '../../../../src/shared/capabilities/registrar/plan/issues.js';
import type { LookupResult } from '../../../../src/shared/live/lookup.js';
import { planApply } from '../../../../src/shared/plan/index.js';
import { editsIn, english } from '../../../../src/shared/text/index.js';
import { named, seen } from '../../plan/dns-fixture.js';

describe('the first plan of a cluster with a busy host', () => {
  const topology = named({ resolver: true, restartDocker: false });
  const facts = Object.entries(seen(topology)).map(([name, host]) => [
    name,
    { ...host, workloads: name === 'docker03' ? ['shop'] : [] },
  ]);
  const plan = planApply(topology, Object.fromEntries(facts));

  it('says in one line what happens to each host', () => {
    expect(
      hostLines(plan)
        .map(({ hosts, text }) => `${hosts}: ${english(text)}`)
        .slice(0, 3),
    ).toEqual([
      'docker01: server · its idle Docker restarts',
      'docker02: server · its idle Docker restarts',
      'docker03: server · Docker keeps running; its containers need `--dns`',
    ]);
  });

  it('offers the restart, but not systemd-resolved, which the hosts lack', () => {
    const offers = plan.issues
      .filter(({ code }) => code === 'dns-opt-in')
      .flatMap(({ hint }) => editsIn(hint));
    expect(offers.map((name) => HINT_EDITS[name].set)).toEqual([{ 'dns.restartDocker': true }]);
  });
});

it.each([
  [{}, true],
  [{ services: ['web'] }, false],
])('says whether the registrar of %j accepts any name, with or without a hint', (settings, expected) => {
  const topology = named({ resolver: true });
  const registerContainers = { image: 'node:22', ...settings };
  const { hint: _hint, ...issue } = socketIssue({ ...topology, registerContainers }, ['docker01']);
  expect(english(permissionText(issue) ?? '').includes('any service name')).toBe(expected);
});

it.each([
  ['only the host’s own name servers fail', 'resolver broken,catalog ok,instance ok', 1, true],
  ['its check fails', 'catalog broken', 0, false],
  ['a firewall drops the connection', 'catalog ok,instance ok,instance broken', 1, false],
  ['the connection could not be tried', 'catalog ok,instance unknown', 1, false],
  ['the host could not be read', 'resolver unknown', 1, false],
  ['DNS has no answer', 'catalog ok,instance ok', 0, false],
])('judges the first service when %s', (_case, written, addresses, isReachable) => {
  const hops = written
    .split(',')
    .map((hop) => ({ kind: hop.split(' ')[0], state: hop.split(' ')[1], message: hop }));
  const result = { dns: { replies: [{ answers: Array(addresses).fill({}) }] }, path: { hops } };
  expect(obstacleIn(result as unknown as LookupResult) === null).toBe(isReachable);
});
