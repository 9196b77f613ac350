/** The rules of `doctor` on the evidence of real incidents, which `npm run incidents -- --record` saves. */
import { describe, expect, it } from 'vitest';
import { evaluate } from '../../../src/shared/doctor/index.js';
import { parseReport } from '../../../src/shared/doctor/report.js';
import { unsafeAdvice } from '../../incidents/advice.js';
import { recordings } from '../../incidents/recordings.js';
import { shownBy } from '../../incidents/single-agent.js';
import { INCIDENTS } from '../../incidents/table/index.js';
import { formsOf } from '../../incidents/types.js';
import { judge } from '../../incidents/verdict.js';

const all = recordings();

it('has an incident for each recording', () => {
  expect(all.filter((one) => !INCIDENTS.some(({ name }) => name === one.name))).toEqual([]);
});

/** While their repair was recorded, the reading of a log timed out, which leaves health unknown. */
const PARTLY_READ = ['dead-server-removed-by-autopilot 1.16.3 unit', 'heartbeats-too-slow 1.16.3 unit'];

describe.each(INCIDENTS)('$name', (incident) => {
  const own = all.filter(({ name }) => name === incident.name);

  it('is recorded in each form', () => {
    expect(new Set(own.map(({ form }) => form))).toEqual(new Set(formsOf(incident)));
  });

  it.each(own)(
    'is diagnosed on $version as $form, with safe advice from each single agent',
    ({ name, version, form, read }) => {
      const parsed = read().map(({ phase, access, report }) => {
        const text = JSON.stringify(report);
        expect(text).not.toMatch(/raftyard-incident-|id_ed25519|PRIVATE KEY/);
        return { phase, access, evidence: parseReport(text, name).evidence };
      });
      const judged = parsed.map(({ phase, access, evidence }) => ({
        phase,
        access,
        ...judge(incident, phase, evaluate(evidence, [])),
      }));
      expect(judged.at(-1)?.phase).toBe(incident.causes.length === 0 ? 'before' : 'after');
      expect(judged.filter(({ verdict }) => verdict !== 'right')).toMatchObject(
        PARTLY_READ.includes(`${name} ${version} ${form}`)
          ? [{ phase: 'after', access: 'host', got: 'unknown' }]
          : [],
      );

      const views = parsed
        .filter(({ phase }) => phase === 'before')
        .flatMap(({ access, evidence }) => {
          if (access === 'address') return [evidence];
          const sights = access === 'document' ? (['document'] as const) : (['hosts', 'address'] as const);
          return evidence.inspection.agents.flatMap((agent) =>
            sights.map((sight) => shownBy(evidence, agent, sight)),
          );
        });
      expect(views).not.toEqual([]);
      expect(views.flatMap(unsafeAdvice)).toEqual([]);
    },
  );
});
