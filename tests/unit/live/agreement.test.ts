/** Servers whose catalog differs from the leader's, voters without contact, and rejected tokens of agents. */
import { describe, expect, it } from 'vitest';
import { autopilotAnswer } from '../../../src/main/consul/schemas.js';
import { differences } from '../../../src/main/engine/observe/agreement.js';
import { type Memory, stalledIn, unhealthyServers } from '../../../src/main/engine/observe/autopilot.js';
import {
  type Evidence,
  NO_LOGIN,
  PENDING,
  type UnhealthyServer,
  updateDatacenter,
} from '../../../src/shared/live/evidence.js';
import { statusOf } from '../../../src/shared/live/index.js';
import { gapsOver } from '../../../src/shared/live/rules/index.js';
import { unsafeActions } from '../../../src/shared/live/server-sets.js';
import type { AgentSurvey, CatalogComparison } from '../../../src/shared/live/survey.js';
import { complete } from '../../../src/shared/reading.js';
import { english } from '../../../src/shared/text/index.js';
import { jsonOf } from '../consul-client/stand-in.js';
import { healthy, liveStateOf, withSurvey } from './fixture.js';

const statusIn = (seen: Evidence) => statusOf(liveStateOf(seen));
const errorsIn = (seen: Evidence) => statusIn(seen).problems.map(({ message }) => english(message));
const withUnhealthy = (seen: Evidence, flags: Partial<UnhealthyServer>): Evidence =>
  updateDatacenter(seen, 'dc1', (one) => ({
    ...one,
    autopilot: complete([{ name: 'node3', address: '10.0.0.3:8300', ...flags }]),
  }));

describe('a difference between two catalogs', () => {
  const copy = (states: Record<string, string>) =>
    new Map(Object.entries(states).map(([name, state]) => [name, { name, state }]));
  const first = differences(copy({ same: '', own: '', db: 'up' }), copy({ same: '', new: '', db: 'down' }));

  it('is an entry that either lacks, or has in another state', () => {
    expect([...first.keys()].sort()).toEqual(['db', 'new', 'own']);
  });

  it('lasts only while the server keeps its entry, and the leader has another', () => {
    const again = (own: Record<string, string>, leader: Record<string, string>) => [
      ...differences(copy(own), copy(leader), first).keys(),
    ];
    expect(again({ own: '', db: 'up' }, { new: '', db: 'warning', later: '' })).toEqual(['own', 'db', 'new']);
    // The server follows a check that flaps, one change behind.
    expect(again({ new: '', db: 'down' }, { new: '', db: 'up' })).toEqual([]);
  });
});

describe('a server that differs from the leader', () => {
  const compared = (differing: CatalogComparison['differing'], seen = healthy()): Evidence =>
    withSurvey(seen, {
      comparisons: [
        { datacenter: 'dc1', node: 'node2', differing: complete({ names: [] }) },
        { datacenter: 'dc1', node: 'node3', differing },
      ],
    });
  const DIFFERS = compared(complete({ names: ['consul', 'web'] }));
  const BEHIND = complete({ names: ['web'], behind: true as const });

  it('fails the verdict, and withholds the advice to apply', () => {
    expect(errorsIn(DIFFERS)).toEqual([
      'the servers of dc1 disagree: the catalog on node3 differs from the leader’s for web',
    ]);
    expect(unsafeActions(statusIn(DIFFERS).problems)).toContain('apply');
  });

  it('is only noted while it catches up, for two minutes', () => {
    expect(statusIn(compared(BEHIND))).toMatchObject({ healthy: true, notes: [{ code: 'unchecked' }] });
    expect(statusIn(compared(BEHIND, withUnhealthy(healthy(), {}))).healthy).toBe(true);
    expect(statusIn(compared(BEHIND, withUnhealthy(healthy(), { lasts: true }))).problems).toMatchObject([
      { code: 'servers-disagree' },
    ]);
  });

  it('is not taken for repaired while it cannot be compared', () => {
    const [problem] = statusIn(DIFFERS).problems;
    const hiding = (seen: Evidence) => problem && gapsOver(seen, liveStateOf(seen).datacenters)(problem);
    expect(hiding(compared(PENDING))).toHaveLength(1);
    expect(hiding(compared(complete({ names: [] })))).toEqual([]);
  });
});

describe('an unhealthy voter', () => {
  const report = autopilotAnswer.parse(jsonOf('1.21.4', 'plain', 'autopilot-health'));
  const answeredAt = Date.UTC(2026, 11);
  const ago = (seconds: number): string => new Date(answeredAt - seconds * 1000).toISOString();
  const follower = report.servers.find(({ leader }) => !leader);
  const changed = (change: object) => ({
    ...report,
    answeredAt,
    servers: report.servers.map((one) => (one === follower ? { ...one, healthy: false, ...change } : one)),
  });
  const flagsOf = (change: object, silent: string[] = []): string[] =>
    Object.keys(unhealthyServers(changed(change), silent)[0] ?? {}).slice(2);

  it.each([
    [{ stableSince: ago(110), lastContactMs: null }, []],
    [{ stableSince: ago(120), lastContactMs: null }, ['lasts', 'cutOff']],
    [{ stableSince: ago(5), lastContactMs: 120_000 }, ['lasts', 'cutOff']],
    [{ stableSince: ago(120), lastTerm: 0 }, ['lasts', 'cutOff']],
    [{ stableSince: '0001-01-01T00:00:00Z', lastContactMs: null }, []],
    // It is only far from the leader.
    [{ stableSince: ago(3600), lastContactMs: 300 }, ['lasts']],
  ])('with %j is %j', (change, flags) => {
    expect(flagsOf(change)).toEqual(flags);
  });

  it('is cut off if a watch sees its figures stand still, even if autopilot calls them healthy', () => {
    const memory: Memory = new Map();
    const stalled = (lastIndex: number, seconds: number) =>
      stalledIn(changed({ healthy: true, lastIndex }), memory, seconds * 1000);
    expect([stalled(1, 0), stalled(2, 100), stalled(2, 219)]).toEqual([[], [], []]);
    expect(flagsOf({ healthy: true }, stalled(2, 220))).toEqual(['cutOff']);
    expect(stalled(3, 221)).toEqual([]);
  });

  it('is a problem once it is cut off, unless it answers for itself', () => {
    const unasked = updateDatacenter(healthy(), 'dc1', (one) => ({
      ...one,
      servers: one.servers.slice(0, 1),
    }));
    expect(errorsIn(withUnhealthy(unasked, { lasts: true }))).toEqual([]);
    expect(errorsIn(withUnhealthy(unasked, { lasts: true, cutOff: true }))).toEqual([
      'node3 is a voter, but has had no contact with the leader for at least two minutes',
    ]);
    expect(errorsIn(withUnhealthy(healthy(), { lasts: true, cutOff: true }))).toEqual([]);
  });
});

it('fails for a rejected token of any agent, also beside one that cannot be read', () => {
  const agents = (...tokens: NonNullable<AgentSurvey['rejectedToken']>[]): Evidence =>
    withSurvey(healthy(), {
      agents: tokens.map((rejectedToken, index) => ({
        datacenter: 'dc1',
        node: `node${index + 1}`,
        silent: false,
        unsynced: complete([]),
        dnsDenied: complete(false),
        rejectedToken,
      })),
    });
  expect(statusIn(agents(complete(null), NO_LOGIN))).toMatchObject({
    healthy: true,
    notes: [{ code: 'unchecked' }],
  });
  expect(
    statusIn(agents(complete(null), NO_LOGIN, complete('default'), complete('dns'))).problems,
  ).toMatchObject([
    { code: 'dns-token-rejected', nodes: ['node3'] },
    { code: 'dns-token-rejected', nodes: ['node4'] },
  ]);
});
