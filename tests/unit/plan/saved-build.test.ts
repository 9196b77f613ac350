/** Which differences outdate a saved plan, by the build that saved it. */
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { parseSavedPlan, writeSavedPlan } from '../../../src/main/operations/apply/saved-plan.js';
import { sha256Hex } from '../../../src/shared/digest.js';
import { planId } from '../../../src/shared/plan/identity.js';
import { isStillValid, planApply } from '../../../src/shared/plan/index.js';
import type { Plan, PlanIssue } from '../../../src/shared/plan/types.js';
import { msg } from '../../../src/shared/text/index.js';
import { bareFacts, threeServers } from './fixture.js';

const folder = mkdtempSync(join(tmpdir(), 'raftyard-plan-'));
afterAll(() => rmSync(folder, { recursive: true }));

const topology = threeServers();
const plan = planApply(topology, bareFacts(topology));
const withId = (changed: Plan): Plan => ({ ...changed, id: planId(changed) });

const withIssue = (severity: PlanIssue['severity'], code: string): Plan =>
  withId({ ...plan, issues: [...plan.issues, { severity, code, message: msg`new` } as PlanIssue] });

/** Returns the plan with a line added to each script, and with the scripts' new digests in the hosts' records. */
function withLine(line: string): Plan {
  const scripts = plan.steps.flatMap(({ action }) =>
    action.kind === 'file' && action.content.startsWith('#!') ? action.content : [],
  );
  const json = scripts.reduce((text, script) => {
    const edited = script.replace('\n', `\n${line}\n`);
    return text
      .replaceAll(JSON.stringify(script), () => JSON.stringify(edited))
      .replaceAll(sha256Hex(script), sha256Hex(edited));
  }, JSON.stringify(plan));
  return withId(JSON.parse(json));
}

it.each([
  ['nothing', plan, [true, true, true]],
  ['a note with a new code', withIssue('note', 'added-later'), [true, true, true]],
  ['a warning with a new code', withIssue('warning', 'added-later'), [true, true, true]],
  ['a warning with a released code', withIssue('warning', 'edited-file'), [true, true, true]],
  ['a confirmation', withIssue('confirm', 'added-later'), [false, false, false]],
  ['a confirmation that the ID omits', withIssue('confirm', 'dns-cut-off'), [false, false, false]],
  ['a blocker', withIssue('blocker', 'added-later'), [false, false, false]],
  ['other facts', withId({ ...plan, factsDigest: 'other' }), [true, true, true]],
  ['another document', withId({ ...plan, documentDigest: 'other' }), [false, false, false]],
  ['a comment in a script', withLine('  # A comment.'), [false, true, true]],
  ['a command in a script', withLine('reboot # A comment.'), [false, false, false]],
  ['fewer steps', withId({ ...plan, steps: plan.steps.slice(0, 3) }), [true, true, true]],
])(
  'judges %s in a plan of this build, another one, and one that recorded none',
  async (_change, current, expected) => {
    const file = join(folder, 'plan.json');
    await writeSavedPlan(file, { file, document: '', options: {}, plan });
    const written = JSON.parse(readFileSync(file, 'utf8'));
    const verdicts = [written.build, 'another', undefined].map((build) => {
      const saved = parseSavedPlan(file, JSON.stringify({ ...written, build }));
      return saved && isStillValid(saved.plan, current);
    });
    expect(verdicts).toEqual(expected);
  },
);
