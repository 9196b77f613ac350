/** The phases of a plan, each on its own. */
import { describe, expect, it } from 'vitest';
import type { Draft } from '../../../src/shared/plan/draft.js';
import { draftOf } from '../../../src/shared/plan/first-draft.js';
import { APPLY } from '../../../src/shared/plan/phases.js';
import { bareFacts, threeServers } from './fixture.js';
import { applied, at, KNOWN, knowing, plain, secured, VALUES } from './secured.js';

const kinds = ({ steps }: Draft): string[] => steps.map(({ action }) => action.kind);

const DRAFTS: Readonly<Record<string, Draft>> = {
  'a first raise': draftOf(plain, bareFacts(plain)),
  'a cluster as it should be': draftOf(plain, applied(plain)),
  'encryption turned on': draftOf(secured, at([0, 0, 0], applied(secured)), { secrets: KNOWN }),
  'a new gossip key': draftOf(secured, at([3, 3, 3], applied(secured)), { secrets: knowing(VALUES, true) }),
};

describe('phases of a plan', () => {
  it.each(Object.entries(DRAFTS))('only add to the draft that they are given: %s', (_name, first) => {
    let draft = first;
    for (const phase of Object.values(APPLY)) {
      const before = structuredClone({ ...draft, options: {} });
      const after = phase(draft);
      expect({ ...draft, options: {} }).toEqual(before);
      expect(after.steps.slice(0, draft.steps.length)).toEqual(draft.steps);
      expect(after.issues.slice(0, draft.issues.length)).toEqual(draft.issues);
      // Calling a phase again returns the same result.
      expect(phase(draft).steps).toEqual(after.steps);
      draft = after;
    }
  });

  it('prepares hosts without starting anything, then starts agents', () => {
    const prepared = APPLY.prepareHosts(draftOf(plain, bareFacts(plain)));
    expect(new Set(kinds(prepared))).toEqual(
      new Set(['record', 'firewall-open', 'directory', 'file', 'image-pull', 'volume-create']),
    );
    const started = APPLY.startAgents(prepared);
    const own = kinds(started).slice(prepared.steps.length);
    expect(own.filter((kind) => kind === 'container-run')).toHaveLength(3);
    expect(started.ordered.proven).toEqual(['docker01/quorum/1']);
  });

  it('decides the kind of security change once, before the first phase', () => {
    const changes = Object.values(DRAFTS).map(({ rollOut }) => rollOut.change);
    expect(changes).toEqual(['none', 'none', 'roll-out', 'rotation']);
  });

  it('reports the document’s risks without inspecting the hosts', () => {
    const { issues, steps } = APPLY.checkDocument(draftOf(threeServers({ api: 'exposed' }), {}));
    expect(issues.map(({ code }) => code)).toContain('api-exposed');
    expect(steps).toEqual([]);
  });
});
