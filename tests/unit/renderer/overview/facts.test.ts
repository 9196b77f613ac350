import { expect, it } from 'vitest';
import {
  certificateFact,
  type Fact,
  toleranceFact,
  versionFact,
} from '../../../../src/renderer/features/overview/facts.js';
import { type Outline, outlineOf } from '../../../../src/shared/live/outline.js';
import { english } from '../../../../src/shared/text/index.js';
import { quorumOf } from '../../../../src/shared/values/index.js';
import { RECOMMENDED, RELEASES_AS_OF } from '../../../../src/shared/versions/index.js';
import { healthy, liveStateOf } from '../../live/fixture.js';

const outline = (change: Partial<Outline>) =>
  ({ ...outlineOf(liveStateOf(healthy()), false), ...change }) as Outline;
const shown = ({ value, tone }: Fact) => [english(value), tone];

it.each([
  [5, 5, '2 servers can fail', undefined],
  [3, 2, 'No redundancy', 'warn'],
  [3, 1, 'Quorum lost', 'bad'],
])('states the tolerance of %i voters with %i alive', (voters, alive, ...expected) => {
  expect(
    shown(toleranceFact(outline({ weakest: { name: 'dc1', ...quorumOf(voters, alive) } }), String)),
  ).toEqual(expected);
});

it.each([
  [1, 0, 'If host-node1 fails, everything stops.'],
  [1, 1, 'If host-node1 fails, Consul stops, and names are no longer updated.'],
  [2, 0, 'If either host fails, Consul stops, and names are no longer updated.'],
])('says without a warning what %i servers and %i clients do not survive', (servers, clients, loss) => {
  const state = outline({ servers, clients, weakest: { name: 'dc1', ...quorumOf(servers, servers) } });
  const { note, tone, isNoteShown } = toleranceFact(state, (node) => `host-${node}`);
  expect(english(note)).toBe(`${loss} With three hosts, Consul survives the loss of one.`);
  expect([tone, isNoteShown]).toEqual([undefined, true]);
});

it('warns about mixed and unsupported versions only', () => {
  const of = (...versions: string[]) => shown(versionFact(outline({ versions }), 0));
  expect(of(RECOMMENDED)).toEqual([RECOMMENDED, undefined]);
  expect(of('1.8.7')).toEqual(['1.8.7', 'warn']);
  expect(of('1.21.4', RECOMMENDED)).toEqual([`1.21.4 – ${RECOMMENDED}`, 'warn']);
});

it('says when its knowledge of the releases is old, without a warning', () => {
  const later = Date.parse(RELEASES_AS_OF) + 366 * 86_400_000;
  const { note, tone } = versionFact(outline({ versions: [RECOMMENDED] }), later);
  expect([english(note), tone]).toEqual([expect.stringContaining(`dates from ${RELEASES_AS_OF}`), undefined]);
});

it('does not call TLS off because no certificate was reported', () => {
  const of = (certificate: Outline['certificate'], tls: boolean) =>
    shown(certificateFact(outline({ certificate }), tls, (at) => at));
  expect(of(null, true)).toEqual(['Unknown', undefined]);
  expect(of(null, false)).toEqual(['TLS is off', undefined]);
  expect(of({ ends: 'May 1', state: 'expired' }, true)).toEqual(['Expired on May 1', 'bad']);
});
