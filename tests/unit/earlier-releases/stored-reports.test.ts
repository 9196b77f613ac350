/** This version reads the reports that `doctor` of earlier releases saved. */
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { evaluate } from '../../../src/shared/doctor/index.js';
import { parseReport } from '../../../src/shared/doctor/report.js';
import { renderMessages } from '../../../src/shared/text/index.js';
import { raftyard } from '../cli/fake-io.js';
import { storedBy } from './stored-by.js';

describe.each([
  ['1836d1a4', 'agent-stopped'],
  ['4c2b636b', 'resolver-down'],
  ['652b9840', 'service-down'],
])('the doctor report of %s', (release, cause) => {
  const { folder, text, json } = storedBy(release);
  const REPORT = 'doctor-report.json';

  it('is read whole', () => {
    const { evidence, mutes } = json(REPORT);
    expect(renderMessages(parseReport(text(REPORT), REPORT))).toMatchObject({ evidence, mutes });
  });

  it('does not complain of a reading that its release never took', () => {
    const { unchecked } = evaluate(parseReport(text(REPORT), REPORT).evidence);
    expect(JSON.stringify(renderMessages(unchecked))).not.toContain('the addresses of instances');
  });

  it('has the same cause', async () => {
    const { code, stdout } = await raftyard(['doctor', '--from', join(folder, REPORT), '--json']);
    expect([code, JSON.parse(stdout).findings[0].code]).toEqual([1, cause]);
  });
});
