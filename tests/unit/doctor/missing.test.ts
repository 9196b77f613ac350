/** Members, datacenters and roles that are gone, on recordings with one change each. */
import { expect, it } from 'vitest';
import { evaluate } from '../../../src/shared/doctor/index.js';
import { parseReport } from '../../../src/shared/doctor/report.js';
import { mapReading } from '../../../src/shared/reading.js';
import { recordings } from '../../incidents/recordings.js';

const all = recordings().filter(({ version, form }) => version === '1.16.3' && form === 'unit');
const reportOf = (name: string): string =>
  JSON.stringify(all.find((one) => one.name === name)?.read()[0]?.report);

function missingIn(report: string, lines: readonly string[] = []): string[] {
  const { evidence } = parseReport(report, 'report');
  const agents = evidence.inspection.agents.map((agent) => ({
    ...agent,
    log: mapReading(agent.log, (old) => [
      ...old,
      ...lines.map((text, index) => ({ at: evidence.inspection.at + index, text })),
    ]),
  }));
  const { findings } = evaluate({ ...evidence, inspection: { ...evidence.inspection, agents } });
  return findings.flatMap(({ severity, code }) =>
    severity === 'fault' || code.endsWith('-missing') ? `${severity} ${code}` : [],
  );
}

const event = (pool: string, what: string): string =>
  `[INFO]  agent.server.serf.${pool}: serf: EventMember${what} 192.0.2.9`;

it.each([
  ['a client that failed', [event('lan', 'Failed: web9')], ['risk member-missing']],
  ['a client that left', [event('lan', 'Leave: web9')], []],
  ['a client that was removed', [event('lan', 'Failed: web9'), event('lan', 'Leave (forced): web9')], []],
  ['a datacenter that failed', [event('wan', 'Failed: far.dc2')], ['risk datacenter-missing']],
  ['a datacenter that left', [event('wan', 'Leave: far.dc2')], []],
])('judges %s', (_, lines, expected) => {
  expect(missingIn(reportOf('healthy-with-service'), lines)).toEqual(expected);
});

it('misses the datacenter in retry_join_wan, unless it has left', () => {
  const report = reportOf('healthy-with-service').replaceAll('"joinWan":[]', '"joinWan":["192.0.2.9"]');
  expect(missingIn(report)).toEqual(['risk datacenter-missing']);
  expect(missingIn(report, [event('wan', 'Leave: far.dc2')])).toEqual([]);
});

it('misses a dead server until someone removes it', () => {
  const report = reportOf('dead-server-removed-by-autopilot');
  expect(missingIn(report)).toEqual(['fault server-missing']);
  expect(missingIn(report, ['[INFO]  agent: Force leaving node: node=node3'])).toEqual([]);
});

it('does not take a database without a primary for one on standby', () => {
  const report = reportOf('standby-roles').replaceAll(
    /("id":"service:pg-primary","name":"[^"]*","status":)"passing"/g,
    '$1"critical"',
  );
  expect(missingIn(report)).toEqual(['fault service-down']);
});
