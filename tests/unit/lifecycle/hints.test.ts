import { describe, expect, it } from 'vitest';
import { english, type HintAction, msg, suggest } from '../../../src/shared/text/index.js';
import { adviceIn, type Finding } from '../../lifecycle/hints.js';

/** Returns a finding whose hint offers these alternatives, as the command line prints it. */
const offering = (...actions: HintAction[]): Finding => ({
  message: 'something is wrong',
  hint: actions.map((action) => english(msg`Try this${suggest(action)}.`)).join(' '),
});

describe('the advice that the lifecycle test follows', () => {
  it.each([
    ['apply', 'apply'],
    ['wipe-returned', 'recover'],
    ['rotate', 'rotate'],
    ['acl-reset', 'acl-reset'],
    ['restore-kit', 'secrets restore'],
    ['replace-kit', 'secrets restore --force'],
  ] as const)('includes the action %s', (action, advice) => {
    expect(adviceIn([offering(action)], true)).toEqual([advice]);
  });

  it('is the first alternative of each finding, once', () => {
    const findings = [offering('apply', 'recover'), offering('apply'), offering('status', 'rotate')];
    expect(adviceIn(findings, false)).toEqual(['apply', 'rotate']);
  });

  it('is the recovery kit only if there is a newer one', () => {
    expect(adviceIn([offering('acl-reset', 'restore-kit')], true)).toEqual(['secrets restore']);
    expect(adviceIn([offering('replace-kit', 'acl-reset')], false)).toEqual(['acl-reset']);
  });

  it.each([
    ['recover FILE --gone a b --break-lock', 'recover --gone a b'],
    ['snapshot restore FILE /tmp/a.snap', 'snapshot restore /tmp/a.snap'],
    ['destroy FILE', 'destroy'],
  ])('includes %s only to finish unfinished work', (command, advice) => {
    const message = `Finish it (raftyard ${command}).`;
    expect(adviceIn([{ message, code: 'work-unfinished' }], false)).toEqual([advice]);
    expect(adviceIn([{ message }], false)).toEqual([]);
  });

  it('never waives a safeguard', () => {
    const overriding = { message: 'Go on (raftyard apply --overwrite), or pull (raftyard pull FILE).' };
    expect(adviceIn([offering('gone', 'no-snapshot', 'adoption'), overriding], true)).toEqual(['pull']);
  });
});
