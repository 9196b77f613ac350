import { expect, it } from 'vitest';
import { readAcrossElection } from '../../../src/main/engine/preflight/datacenters.js';
import { planApply } from '../../../src/shared/plan/index.js';
import { appliedFacts, bareFacts, threeServers } from '../plan/fixture.js';

const topology = threeServers();
const bare = bareFacts(topology);
const deployed = appliedFacts(topology, bare, planApply(topology, bare));
const moved = {
  ...topology,
  hosts: topology.hosts.map((host, index) => ({ ...host, advertise: `198.51.100.${index + 1}` })),
};

/** @param leaders the number of the server that each server names; 0 for none, and null if its agent does not answer */
function readAgain(leaders: readonly (number | null)[], document = topology): string[] {
  const facts = Object.entries(deployed).map(([host, found], index) => {
    const named = leaders[index];
    const agent = {
      version: '1.20.1',
      nodeName: `node${index + 1}`,
      datacenter: 'dc1',
      server: true,
      leader: named ? `192.0.2.${named}:8300` : '',
      peers: [],
    };
    return [host, named === null ? (bare[host] ?? found) : { ...found, agent }] as const;
  });
  return readAcrossElection(document, Object.fromEntries(facts)).map(({ name }) => name);
}

it.each([
  ['the former leader names its successor, which still named the former one', [2, 1, 1]],
  ['the leader had just stepped down', [0, 1, 1]],
])('reads the servers again, also before they get new addresses, if %s', (_, leaders) => {
  for (const document of [topology, moved])
    expect(readAgain(leaders, document)).toEqual(['docker01', 'docker02', 'docker03']);
});

it.each([
  ['a server answered as the leader', [2, 2, 1]],
  ['there is no leader', [0, 0, 0]],
  ['the leader does not answer', [null, 1, 1]],
  ['the leader is not in the document', [9, 9, 9]],
])('does not wait if %s', (_, leaders) => {
  for (const document of [topology, moved]) expect(readAgain(leaders, document)).toEqual([]);
});
