/** The wording of status and kv put. */
import { beforeEach, describe, expect, it } from 'vitest';
import { styleIn, width } from '../../../src/main/cli/print/style.js';
import { notCheckedLines } from '../../../src/main/features/status/cli/not-checked.js';
import { statusLines } from '../../../src/main/features/status/cli/print.js';
import type { Evidence } from '../../../src/shared/live/evidence.js';
import { statusOf } from '../../../src/shared/live/index.js';
import { complete } from '../../../src/shared/reading.js';
import { loadLanguage } from '../../../src/shared/text/index.js';
import {
  failed,
  healthy,
  hostSurvey,
  liveStateOf,
  withHost,
  withReadings,
  withSurvey,
} from '../live/fixture.js';
import { document, reset } from './fake-cluster.js';
import { raftyard } from './fake-io.js';

const plain = styleIn('en', false);

describe('what was not checked', () => {
  const noLogin = failed('no host login', 'no-access');
  const unvisited = withSurvey(
    withHost(healthy(), 'node4', { login: failed('no route'), container: noLogin }),
    {
      hosts: [hostSurvey('node4', { health: noLogin })],
    },
  );
  const withFailure = withReadings(unvisited, { autopilot: failed('timeout') });
  const lines = (seen: Evidence, verbose = false, style = plain): string[] =>
    notCheckedLines(liveStateOf(seen).problems, style, verbose);

  it('is one line without reasons', () => {
    expect(lines(unvisited)).toEqual(['Not checked: containers, disks, clocks, open ports (see --verbose)']);
  });

  it('leaves health unknown if no server’s host shows whether a change is unfinished', () => {
    const timedOut = hostSurvey('node1', { health: failed('timeout'), work: failed('timeout') });
    const isHealthy = (...hosts: (typeof timedOut)[]) =>
      statusOf(liveStateOf(withSurvey(healthy(), { hosts }))).healthy;
    expect([isHealthy(timedOut), isHealthy(timedOut, hostSurvey('node2', { work: complete([]) }))]).toEqual([
      false,
      true,
    ]);
  });

  it('begins with the reads that failed', () => {
    expect(lines(withFailure)).toEqual([
      'Not checked: autopilot (unreadable), containers and 3 more (see --verbose)',
    ]);
  });

  it('is as short in Chinese', async () => {
    await loadLanguage('zh');
    const [line = '', ...more] = lines(withFailure, false, styleIn('zh', false));
    expect([line, width(line) <= 80, more]).toEqual([
      expect.stringMatching(/^未检查：[^、]+（无法读取）、/),
      true,
      [],
    ]);
  });

  it('has every reason with --verbose', () => {
    expect(lines(withFailure, true)).toEqual(
      expect.arrayContaining([
        '  autopilot: timeout',
        '  containers, disks, clocks, open ports on host-node4: no host login',
      ]),
    );
  });
});

it.each([
  ['2999-01-02T12:00:00Z', 'certificate expires Jan 2, 2999'],
  ['2001-01-02T12:00:00Z', 'certificate expired Jan 2, 2001'],
])('says that the certificate ends at %s, and not the encryption', (certificateEnds, text) => {
  const status = statusOf(liveStateOf(healthy()));
  const datacenters = status.datacenters.map((one) => ({
    ...one,
    nodes: one.nodes.map((node) => ({ ...node, security: { gossip: true, tls: true, certificateEnds } })),
  }));
  expect(statusLines({ ...status, datacenters }, plain).join('\n')).toContain(
    `gossip+TLS encrypted, ${text}`,
  );
});

describe('kv put', () => {
  beforeEach(reset);

  it.each([
    ['5', /cannot read 5: no such file — .*printf %s VALUE \| raftyard kv put KEY -/],
    ['.', /it is a directory — .*printf %s VALUE/],
    ['@web.json', /no such file — Name the file without the @/],
  ])('explains how to give the value %s', async (value, expected) => {
    const { code, stderr } = await raftyard(['kv', 'put', document, 'config/size', value]);
    expect([code, stderr]).toEqual([1, expect.stringMatching(expected)]);
  });
});
