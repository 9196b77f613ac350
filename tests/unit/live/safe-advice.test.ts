/** While data is lost or the cluster is split, nothing advises a plain apply. */
import { readFileSync } from 'node:fs';
import ts from 'typescript';
import { describe, expect, it } from 'vitest';
import { untaggedAdviceIn } from '../../../scripts/lib/advice.mjs';
import { withoutApply } from '../../../src/main/features/lookup/safe-advice.js';
import { whyNotJoined } from '../../../src/shared/consul/index.js';
import { evaluate } from '../../../src/shared/doctor/index.js';
import { parseReport } from '../../../src/shared/doctor/report.js';
import { type LookupResult, noteText, problem } from '../../../src/shared/live/index.js';
import { ownRemedies, remedyTest } from '../../../src/shared/live/remedies.js';
import { publicFindings } from '../../../src/shared/live/rules/public-services.js';
import { DATA_FIRST, withSafeHints } from '../../../src/shared/live/server-sets.js';
import { complete } from '../../../src/shared/reading.js';
import { actionsOf, english, msg, renderMessages, suggest } from '../../../src/shared/text/index.js';

const place = { datacenter: 'dc1' };
const MANAGED = { hosts: true, agent: true, agents: true, secrets: true };

describe.each(['data-lost', 'split-servers'] as const)('beside %s', (code) => {
  const first = problem(code, place, msg`the reason`);

  it('a public port has neither its hint nor its button', () => {
    const found = publicFindings('docker01', [{ service: 'redis', ports: ['6379'], muted: false }]).map(
      (one) => ({
        ...problem('service-public', place, one.message, one.hint),
        privatePorts: one.privatePorts,
      }),
    );
    const buttons = (all: Parameters<typeof remedyTest>[0]) =>
      found.flatMap(ownRemedies).filter(remedyTest(all, () => MANAGED));
    expect(withSafeHints(found)[0]?.hint).toBeDefined();
    expect(buttons(found)).toEqual([{ kind: 'keep-private', entries: ['6379'] }]);
    expect(withSafeHints([...found, first])[0]).not.toHaveProperty('hint');
    expect(buttons([...found, first])).toEqual([]);
  });

  it('a cause from an agent’s log has no hint', () => {
    const cause = whyNotJoined('[ERROR] agent: Coordinate update error: error="ACL not found"', 'node1');
    const found = problem('not-joined', place, msg`not joined`, cause?.hint);
    expect(actionsOf(found.hint ?? '')).toEqual(['apply']);
    expect(withSafeHints([found, first])[0]).not.toHaveProperty('hint');
  });

  it('a lookup names that problem in place of its advice', () => {
    const hop = { kind: 'agent', state: 'broken', subject: 'node1', message: 'denied' } as const;
    const other = { ...hop, next: msg`Start the application.` };
    const result = {
      notes: [
        { code: 'dns-limited', certain: true, hint: msg`Apply${suggest('apply')}.` },
        { code: 'container-dns-off', name: 'web', setting: 'dns: {}' },
        { code: 'query-own-rules' },
      ],
      path: { hops: [{ ...hop, next: msg`Apply${suggest('apply')}.` }, other] },
    } as unknown as LookupResult;
    expect(withoutApply(result, [problem('no-leader', place, msg`no leader`)])).toBe(result);
    const { notes, path } = withoutApply(result, [first]);
    expect(notes.map(({ code }) => code)).toEqual(['data-first', 'query-own-rules']);
    expect(notes.map(noteText).map(english)[0]).toMatch(/^the reason\. .*\(raftyard status\)\.$/);
    expect(path?.hops).toEqual([{ ...hop, next: DATA_FIRST }, other]);
  });
});

it('doctor advises no apply for a stopped resolver while the cluster is split', () => {
  const file = 'tests/fixtures/stored-by/4c2b636b/doctor-report.json';
  const { evidence } = parseReport(readFileSync(file, 'utf8'), file);
  const printed = (result: unknown): string => JSON.stringify(renderMessages(result));
  expect(printed(evaluate(evidence))).toContain('(raftyard apply)');

  const set = (host: string) => ({
    servers: [{ node: 'node1', host }],
    inDocument: true,
    since: null,
    keys: 1,
  });
  const serverSets = complete([{ datacenter: 'dc1', sets: [set('new'), set('old')] }]);
  const result = evaluate({ ...evidence, survey: { ...evidence.survey, serverSets } });
  expect(result.findings.map(({ code }) => code)).toContain('split-servers');
  expect(result.findings.map(({ next }) => english(next))).toContain(english(DATA_FIRST));
  expect(printed(result)).not.toContain('(raftyard apply)');
});

describe('the lint', () => {
  const count = (text: string, file = 'src/shared/live/rules/new.ts'): number =>
    untaggedAdviceIn(ts.createSourceFile(file, `msg\`${text}\``, ts.ScriptTarget.Latest, true)).length;
  const value = (code: string): string => `\${${code}}`;

  it.each([
    'Apply the document.',
    `Set ${value('key')}, and apply it.`,
    'The next apply does this.',
    'Check that the document is applied.',
    'Run raftyard apply.',
    `Check the status${value("suggest('status')")}, and apply.`,
  ])('finds "%s"', (text) => expect(count(text)).toBe(1));

  it.each([
    `Apply the document${value("suggest('apply')")}.`,
    `Apply it with the option${value("suggest('start-empty', name)")}.`,
    'Restart the application.',
  ])('accepts "%s"', (text) => expect(count(text)).toBe(0));

  it.each([
    ['src/shared/doctor/rules/new.ts', 1],
    ['src/shared/consul/log-causes.ts', 1],
    ['src/main/features/lookup/resolve.ts', 1],
    ['src/main/capabilities/dns/health.ts', 1],
    ['src/renderer/features/overview/facts.ts', 1],
    ['src/main/engine/apply/gate.ts', 0],
  ])('in %s finds %i', (file, expected) => expect(count('Apply again.', file)).toBe(expected));
});
