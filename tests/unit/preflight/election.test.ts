import { expect, it } from 'vitest';
import { readAcrossElection } from '../../../src/main/engine/preflight/datacenters.js';
import { bareFacts, threeServers } from '../plan/fixture.js';

const topology = threeServers();

/** @param leaders the number of the server that each server names; 0 for none, and null if its agent does not answer */
function readAgain(...leaders: readonly (number | null)[]): string[] {
  const facts = Object.entries(bareFacts(topology)).map(([host, found], index) => {
    const named = leaders[index];
    const agent = {
      version: '1.20.1',
      nodeName: `node${index + 1}`,
      datacenter: 'dc1',
      server: true,
      leader: named ? `192.0.2.${named}:8300` : '',
      peers: [],
    };
    return [host, named === null ? found : { ...found, agent }] as const;
  });
  return readAcrossElection(topology, Object.fromEntries(facts)).map(({ name }) => name);
}

it.each([
  ['the former leader names its successor, which still named the former one', [2, 1, 1]],
  ['the leader had just stepped down', [0, 1, 1]],
])('reads the servers again if %s', (_, leaders) => {
  expect(readAgain(...leaders)).toEqual(['docker01', 'docker02', 'docker03']);
});

it.each([
  ['a server answered as the leader', [2, 2, 1]],
  ['there is no leader', [0, 0, 0]],
  ['the leader does not answer', [null, 1, 1]],
  ['the leader is not in the document', [9, 9, 9]],
])('does not wait if %s', (_, leaders) => {
  expect(readAgain(...leaders)).toEqual([]);
});
