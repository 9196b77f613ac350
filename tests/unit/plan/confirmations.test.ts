/** A saved plan is outdated once a confirmation covers more than it did. */
import { describe, expect, it } from 'vitest';
import { resolverName } from '../../../src/shared/capabilities/dns/desired/resolver.js';
import { toJson } from '../../../src/shared/json.js';
import type { DnsFacts } from '../../../src/shared/plan/capability-data/dns.js';
import { unreviewedConfirmations } from '../../../src/shared/plan/confirmations.js';
import type { Facts } from '../../../src/shared/plan/facts.js';
import { differencesFrom, isStillValid, planApply } from '../../../src/shared/plan/index.js';
import type { Plan, PlanIssue } from '../../../src/shared/plan/types.js';
import { msg, type Rendered, renderMessages } from '../../../src/shared/text/index.js';
import { changed } from '../capabilities/registrar/fixture.js';
import { named, seen } from './dns-fixture.js';
import { appliedFacts, bareFacts, threeServers } from './fixture.js';

const saved = (plan: Plan): Rendered<Plan> => JSON.parse(toJson(plan));

/** Releases recorded no scopes. */
const savedByRelease = (plan: Plan): Rendered<Plan> => ({
  ...saved(plan),
  issues: saved(plan).issues.map(({ scope: _scope, ...issue }) => issue),
});

describe('the confirmation of a restart of Docker', () => {
  const topology = named();
  const planWith = (...running: DnsFacts['running']): Plan =>
    planApply(topology, seen(topology, { running }));
  const web = { name: 'web', returns: true };
  const postgres = { name: 'postgres', returns: true };

  describe.each([
    ['this build', saved],
    ['an earlier release', savedByRelease],
  ])('in a plan of %s', (_name, save) => {
    it('holds while the same containers run', () => {
      expect(isStillValid(save(planWith(web)), planWith(web))).toBe(true);
    });

    it('does not cover another container, and names it', () => {
      const [before, now] = [save(planWith(web)), planWith(web, postgres)];
      expect(isStillValid(before, now)).toBe(false);
      expect(renderMessages(differencesFrom(before, now))[0]).toEqual({
        kind: 'issue',
        host: 'docker01',
        message: 'docker01: Docker Engine is restarted, which also restarts consul01, web, postgres.',
      });
    });

    it.each([{ paused: true }, { stopSeconds: 600 }])(
      'does not cover a container that now has %o',
      (more) => {
        expect(isStillValid(save(planWith(web)), planWith({ ...web, ...more }))).toBe(false);
      },
    );
  });

  it('covers fewer containers, and the resolver that an interrupted run has started', () => {
    const resolver = { name: resolverName(topology.id), returns: true };
    expect(isStillValid(saved(planWith(web, postgres)), planWith(postgres, resolver))).toBe(true);
  });
});

describe('the confirmation of a lost edit', () => {
  const topology = threeServers();
  const bare = bareFacts(topology);
  const deployed = appliedFacts(topology, bare, planApply(topology, bare));
  const editedTo = (sha256: string): Facts =>
    changed(deployed, ({ workdir }) => ({
      workdir: { ...workdir, files: workdir.files.map((file) => ({ ...file, sha256 })) },
    }));

  it('does not cover a later edit of the same file', () => {
    const [first, second] = [planApply(topology, editedTo('a')), planApply(topology, editedTo('b'))];
    expect(unreviewedConfirmations(saved(first).issues, first.issues)).toEqual([]);
    expect(unreviewedConfirmations(saved(first).issues, second.issues)).toContainEqual(
      expect.objectContaining({ code: 'edited-file', host: 'docker01' }),
    );
  });
});

describe('any confirmation', () => {
  const about = (names: string, more: Partial<PlanIssue> = {}): PlanIssue => ({
    severity: 'confirm',
    code: 'unknown-token',
    message: msg`These are revoked: ${names}`,
    ...more,
  });

  // biome-ignore format: one case per line
  it.each<[string, readonly PlanIssue[], PlanIssue, boolean]>([
    ['the same text without a scope', [about('a')], about('a'), true],
    ['another text without a scope', [about('a')], about('a, b'), false],
    ['a second one of the same code', [about('a'), about('b')], about('c'), false],
    ['the same text on another host', [about('a', { host: 'one' })], about('a', { host: 'two' }), false],
    ['what was only a warning', [about('a', { severity: 'warning' })], about('a'), false],
    ['another text with the same scope', [about('a', { scope: ['a'] })], about('A', { scope: ['a'] }), true],
    ['a wider scope that the text abbreviates', [about('…', { scope: ['a'] })], about('…', { scope: ['b'] }), false],
    ['a scope that several have shared', [about('a', { scope: ['a'] }), about('b', { scope: ['b'] })], about('a, b', { scope: ['a', 'b'] }), true],
    ['an empty scope after an earlier wording', [about('a')], about('A', { scope: [] }), true],
    ['an empty scope that was never shown', [], about('a', { scope: [] }), false],
  ])('is judged for %s', (_name, reviewed, issue, isCovered) => {
    expect(unreviewedConfirmations(renderMessages(reviewed), [issue])).toEqual(isCovered ? [] : [issue]);
  });

  it('is not covered by a damaged record', () => {
    const issue = about('a', { scope: ['a'] });
    expect(unreviewedConfirmations([{ ...issue, scope: 'a', message: 1 }], [issue])).toEqual([issue]);
  });
});
