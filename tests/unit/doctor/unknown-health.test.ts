/** Which missing readings leave the health of a cluster unknown. */
import { readFileSync } from 'node:fs';
import { brotliDecompressSync } from 'node:zlib';
import { expect, it } from 'vitest';
import { evaluate } from '../../../src/shared/doctor/index.js';
import { pathsText } from '../../../src/shared/doctor/paths/text.js';
import { parseReport } from '../../../src/shared/doctor/report.js';
import type { InspectedEvidence } from '../../../src/shared/doctor/types.js';
import { type Gap, mapReading, unavailable } from '../../../src/shared/reading.js';
import { english, msg } from '../../../src/shared/text/index.js';

const reports = JSON.parse(
  brotliDecompressSync(readFileSync('tests/fixtures/doctor-paths.json.br')).toString(),
);
const { evidence } = parseReport(JSON.stringify(reports['healthy-containers']), 'healthy-containers');
const { inspection, paths } = evidence;

const missing = (cause: Gap['cause']) => unavailable({ cause, reason: msg`${'no answer'}` });
const withoutLogs = (cause: Gap['cause']): InspectedEvidence => ({
  ...evidence,
  inspection: { ...inspection, agents: inspection.agents.map((one) => ({ ...one, log: missing(cause) })) },
});
const withoutLocks: InspectedEvidence = {
  ...evidence,
  inspection: {
    ...inspection,
    datacenters: inspection.datacenters.map((one) => ({ ...one, endlessLocks: missing('failed') })),
  },
};

it.each<[string, InspectedEvidence, string]>([
  ['nothing is missing', evidence, 'healthy'],
  ['the logs could not be read', withoutLogs('failed'), 'unknown'],
  ['the logs need root', withoutLogs('no-access'), 'unknown'],
  ['the agents store no logs', withoutLogs('unsupported'), 'healthy'],
  ['only a reading of risks has failed', withoutLocks, 'healthy'],
])('if %s', (_, read, health) => {
  expect(evaluate(read).health).toBe(health);
});

it('does not claim that no container uses DNS if it could not enter them', () => {
  if (paths === undefined) throw new Error('the report has no paths');
  const hosts = paths.hosts.map(({ name, setup }) => ({
    name,
    setup: mapReading(setup, (host) => ({
      ...host,
      containers: host.containers.map(({ resolver: _resolver, ...container }) => container),
    })),
  }));
  const result = evaluate({ ...evidence, paths: { ...paths, hosts, trips: [] } });
  expect(result.health).toBe('unknown');
  expect(result.paths && english(pathsText(result.paths))).toContain(
    'could not read which containers use it',
  );
});
