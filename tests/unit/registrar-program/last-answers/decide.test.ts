/** The table of last answers in docs/reference/dns.md. Each row is a series of observations by the registrar of `here`. */
import { describe, expect, it } from 'vitest';
import type { AgentCheck, HealthEntry } from '../../../../src/registrar/agent.js';
import {
  decide,
  isForgotten,
  type NameMemory,
  NOTHING,
} from '../../../../src/registrar/last-answers/decide.js';
import { listedIn, ownInstancesOf } from '../../../../src/registrar/last-answers/sightings.js';
import { Mapper } from '../../../../src/registrar/mapper.js';
import { Hold } from '../../../../src/registrar/redeploy/hold.js';
import { instancesOf } from '../../../../src/registrar/redeploy/instances.js';
import type { DockerHealth } from '../../../../src/shared/capabilities/registrar/labels/types.js';
import { claimId } from '../../../../src/shared/values/claims.js';
import { container, idOf } from '../../container-labels/container.js';

const ADDRESSES = { here: '10.0.0.1', a: '10.0.0.2', b: '10.0.0.3' };
type Node = keyof typeof ADDRESSES;
const HOURS = 3600;

const idOn = (node: Node): string => `${node}:db:80`;

const FAULTS = {
  agent: () => ({ CheckID: 'serfHealth', ServiceID: '' }),
  http: (id) => ({ CheckID: `service:${id}`, Type: 'http' }),
  tcp: (id) => ({ CheckID: `service:${id}`, Type: 'tcp' }),
  grpc: (id) => ({ CheckID: `service:${id}`, Type: 'grpc' }),
  ttl: (id) => ({ CheckID: `service:${id}`, Type: 'ttl', Notes: 'starting' }),
  starting: (id) => ({ CheckID: `docker-health:${id}`, Type: 'ttl', Notes: 'starting' }),
  unhealthy: (id) => ({ CheckID: `docker-health:${id}`, Type: 'ttl' }),
  unconfirmed: (id) => ({ CheckID: `unconfirmed:${id}`, Type: 'ttl' }),
  maintenance: (id) => ({ CheckID: `_service_maintenance:${id}`, Type: 'maintenance' }),
  nodeMaintenance: () => ({ CheckID: '_node_maintenance', ServiceID: '', Type: 'maintenance' }),
  nodeCheck: () => ({ CheckID: 'disk', ServiceID: '', Type: 'http' }),
} satisfies Record<string, (id: string) => Partial<AgentCheck>>;
type Fault = keyof typeof FAULTS;

const checksOf = (node: Node, faults: readonly Fault[]): AgentCheck[] =>
  faults.map((fault) => ({ ServiceID: idOn(node), Status: 'critical', ...FAULTS[fault](idOn(node)) }));

const on = (node: Node, ...faults: Fault[]): HealthEntry => ({
  Node: { Node: node, Address: ADDRESSES[node] },
  Service: {
    ID: idOn(node),
    Service: 'db',
    Address: ADDRESSES[node],
    Port: 8080,
    Meta: { 'raftyard-container': idOf('db') },
    CreateIndex: 1,
    ModifyIndex: 1,
  },
  Checks: checksOf(node, faults),
});

const withService = (entry: HealthEntry, change: object): HealthEntry => ({
  ...entry,
  Service: { ...entry.Service, ...change },
});
const replaced = (entry: HealthEntry) => withService(entry, { Meta: { 'raftyard-container': idOf('next') } });
const unlabeled = (entry: HealthEntry) => withService(entry, { Meta: null });
const claimOn = (node: Node, Notes: string): HealthEntry => ({
  ...withService(on(node), { ID: claimId('0'.repeat(16), 0) }),
  Checks: [{ CheckID: 'claim', ServiceID: 'claim', Status: 'critical', Notes }],
});

/** The container on this host. Without `faults`, its agent does not respond. */
interface Local {
  readonly faults?: readonly Fault[];
  readonly health?: DockerHealth;
  readonly redeploy?: 'withdrawn' | 'started';
}

function ownOf({ faults, health, redeploy }: Local) {
  const running = [container('db', { labels: { SERVICE_NAME: 'db' }, ...(health && { health }) })];
  const settings = { node: 'here', address: ADDRESSES.here, agent: '', dockerSocket: '', statusFile: '' };
  const defined = instancesOf(new Mapper(settings).services(running), running);
  const hold = new Hold(['db']);
  if (redeploy !== undefined) hold.enter('command');
  if (redeploy === 'withdrawn') hold.withdrawn = defined;
  const agent = faults && { services: [on('here').Service], checks: checksOf('here', faults) };
  return ownInstancesOf('here', defined, [hold], agent).get('db') ?? [];
}

const NO_SERVER = undefined;
type Step = readonly [seconds: number, catalog: readonly HealthEntry[] | undefined, local?: Local];

/** The memory goes through JSON at every step, as it does across a restart of the registrar. */
function after(steps: readonly Step[], awaited = new Set<string>()) {
  let [memory, nodes]: [NameMemory, string[]] = [NOTHING, []];
  for (const [seconds, catalog, local] of steps) {
    const seen = {
      listed: catalog && listedIn(catalog),
      own: local ? ownOf(local) : [],
      awaited,
      node: 'here',
      now: seconds * 1000,
    };
    const found = decide(JSON.parse(JSON.stringify(memory)), seen);
    [memory, nodes] = [found.memory, found.answer.map(({ node }) => node).sort()];
  }
  return { memory, nodes };
}

const PASSES = { faults: [] };
const WITH_STANDBY: Step[] = [
  [0, [on('a'), on('b', 'http')]],
  [60, [on('a'), on('b', 'http')]],
];

// biome-ignore format: one row of the table on each line
const ROWS: readonly (readonly [title: string, answer: Node[], ...steps: Step[]])[] = [
  ['its agent has failed', ['a'], [0, [on('a')]], [5, [on('a', 'agent')]]],
  ['no server answers', ['a', 'b'], [0, [on('a'), on('b')]], [5, NO_SERVER]],
  ['this host has rebooted, and neither its agent nor a server answers', ['here'], [0, [on('here')], PASSES], [5, []], [90, NO_SERVER, {}]],
  ['its HTTP check fails', ['a'], [0, [on('a')]], [5, [on('a', 'http')]]],
  ['its TCP check fails', ['a'], [0, [on('a')]], [5, [on('a', 'tcp')]]],
  ['its gRPC check fails', ['a'], [0, [on('a')]], [5, [on('a', 'grpc')]]],
  ['all checks fail within a minute', ['a', 'b'], [0, [on('a'), on('b')]], [59, [on('a', 'http'), on('b')]], [600, [on('a', 'http'), on('b', 'http')]]],
  ['it was restarted, and its HEALTHCHECK is starting', ['a'], [0, [on('a')]], [1, []], [2, [on('a', 'starting')]]],
  ['it was restarted here, and is starting', ['here'], [0, [on('here')], PASSES], [1, []], [2, [on('here', 'starting')], { faults: ['starting'], health: 'starting' }]],
  ['it was renamed, and its agent has failed', ['a'], [0, [on('a')]], [5, [withService(on('a', 'agent'), { ID: 'a:other:80' })]]],
  ['no server answers, and it passes here', ['here'], [0, [on('a'), on('here')], PASSES], [5, NO_SERVER, PASSES]],
  ['no server answers, and it passes here for the first time', ['here'], [0, [on('a')]], [5, NO_SERVER, PASSES]],
  ['no server answers, and the instance here has stopped since', ['a'], [0, [on('a')]], [5, NO_SERVER, PASSES], [600, NO_SERVER]],
  ['no server has answered for days, and it passes here', ['here'], [0, [on('here')], PASSES], [80 * HOURS, NO_SERVER, PASSES]],

  ['it never passed', [], [0, [on('a', 'http')]], [5, [on('a', 'http', 'agent')]]],
  ['it never passed, and is starting here without a server', [], [0, NO_SERVER, { faults: [], health: 'starting' }]],
  ['only the container that it replaces has passed', [], [0, [on('a')]], [5, [replaced(on('a', 'starting'))]]],
  ['it has no labels', [], [0, [unlabeled(on('a'))]], [5, [unlabeled(on('a', 'agent'))]]],
  ['it is stopped here, whatever the catalog says', [], [0, [on('here')], PASSES], [5, [on('here', 'agent')]]],
  ['it is stopped here, and no server answers', [], [0, [on('here')], PASSES], [5, NO_SERVER]],
  ['it was stopped before the servers went away', [], [0, [on('a')]], [5, []], [10, NO_SERVER]],
  ['redeploy has withdrawn it here', [], [0, [on('here')], PASSES], [5, NO_SERVER, { faults: [], redeploy: 'withdrawn' }]],
  ['redeploy has restarted it here, and it fails', [], [0, [on('here')], PASSES], [5, NO_SERVER, { faults: ['http'], redeploy: 'started' }], [200, NO_SERVER, { faults: ['http'] }]],
  ['redeploy has restarted it elsewhere, and it fails', [], [0, [on('a')]], [5, [claimOn('a', 'turn')]], [20, [on('a', 'http'), claimOn('a', 'turn')]], [200, [on('a', 'http')]]],
  ['it is in maintenance', [], [0, [on('a')]], [5, [on('a', 'maintenance', 'agent')]]],
  ['its node is in maintenance', [], [0, [on('a')]], [5, [on('a', 'nodeMaintenance')]]],
  ['the catalog shows its maintenance before the agent was read again', [], [0, [on('here')], PASSES], [5, [on('here', 'maintenance')], PASSES]],
  ['it goes into maintenance here without a server, and the agent stops', [], [0, [on('here')], PASSES], [5, NO_SERVER, { faults: ['nodeMaintenance'] }], [9, NO_SERVER, {}]],
  ['a check of its node fails', [], [0, [on('a')]], [5, [on('a', 'nodeCheck')]]],
  ['its HEALTHCHECK fails', [], [0, [on('a')]], [5, [on('a', 'unhealthy')]], [9, NO_SERVER]],
  ['its HEALTHCHECK fails here while the agent is down', [], [0, [on('here')], PASSES], [5, NO_SERVER, { health: 'unhealthy' }]],
  ['a new registrar waits for its first answer, as Consul follows redirects', ['a'], [0, [on('a')]], [5, [on('a', 'http', 'unconfirmed')]]],
  ['its TTL check fails', [], [0, [on('a')]], [5, [on('a', 'ttl')]]],
  ['another instance has entered DNS since it left', ['b'], [0, [on('a')]], [5, [on('a', 'agent')]], [9, [on('a', 'agent'), on('b')]], [12, [on('a', 'agent'), on('b', 'http')]]],
  ['an instance without labels has entered DNS since', [], [0, [on('a')]], [5, [on('a', 'agent'), unlabeled(on('b'))]], [9, [on('a', 'agent')]]],
  ['another instance has outlived it by a minute', ['b'], [0, [on('a'), on('b')]], [60, [on('a', 'agent'), on('b')]], [61, [on('a', 'agent'), on('b', 'agent')]]],
  ['the catalog no longer lists it', [], [0, [on('a')]], [5, []]],
  ['the catalog no longer lists it, although it runs here', [], [0, [on('here')], PASSES], [5, [], PASSES]],
  ['its address is no longer a member’s', [], [0, [on('a')]], [5, [{ ...on('a', 'tcp'), Node: { Node: 'a', Address: '10.0.0.9' } }]], [9, NO_SERVER]],
  ['it last passed 72 hours ago', ['a'], [0, [on('a')]], [72 * HOURS, [on('a', 'agent')]]],
  ['it last passed over 72 hours ago', [], [0, [on('a')]], [72 * HOURS + 1, NO_SERVER]],

  ['it is a primary that was demoted', [], ...WITH_STANDBY, [61, [on('a', 'http'), on('b', 'http')]]],
  ['it is a primary that is cut off', [], ...WITH_STANDBY, [61, [on('a', 'agent'), on('b', 'http')]]],
  ['it is a primary that is cut off here', [], [0, [on('here'), on('b', 'http')], PASSES], [60, [on('here'), on('b', 'http')], PASSES], [61, NO_SERVER, PASSES]],
  ['it is a primary whose standby was away for an hour', [], ...WITH_STANDBY, [61, [on('a')]], [HOURS, [on('a')]], [HOURS + 1, [on('a', 'agent')]]],
  ['it is a primary whose standby passed with it for half a minute', [], ...WITH_STANDBY, [61, [on('a'), on('b')]], [91, [on('a'), on('b')]], [92, [on('a', 'http'), on('b', 'http')]]],
  ['it is a primary, and both were restarted', [], ...WITH_STANDBY, [61, []], [200, []], [201, [on('a')]], [202, [on('a', 'agent')]]],
  ['its name had roles, and all have passed together', ['a', 'b'], ...WITH_STANDBY, [61, [on('a'), on('b')]], [121, [on('a'), on('b')]], [122, NO_SERVER]],
  ['it started slowly, and its predecessor went once both passed', ['b'], ...WITH_STANDBY, [61, [on('a'), on('b')]], [71, [on('b')]], [121, [on('b')]], [122, [on('b', 'agent')]]],
  ['its HEALTHCHECK started slowly while its predecessor went', ['b'], [0, [on('a'), on('b', 'starting')]], [90, [on('a'), on('b', 'starting')]], [91, [on('b')]], [92, [on('b', 'agent')]]],
  ['its standby was removed three days ago', ['a'], ...WITH_STANDBY, [73 * HOURS, [on('a')]], [74 * HOURS, [on('a')]], [74 * HOURS + 1, [on('a', 'agent')]]],
  ['another instance failed for less than a minute', ['a'], [0, [on('a'), on('b', 'http')]], [59, [on('a'), on('b', 'http')]], [60, [on('a', 'agent'), on('b', 'http')]]],
  ['another instance was in maintenance for an hour', ['a'], [0, [on('a'), on('b', 'maintenance')]], [HOURS, [on('a'), on('b', 'maintenance')]], [HOURS + 1, NO_SERVER]],
  ['redeploy has waited for an hour on another host', ['a'], [0, [on('a'), claimOn('b', 'waiting')]], [HOURS, [on('a'), claimOn('b', 'waiting')]], [HOURS + 1, NO_SERVER]],
];

describe('the last answer', () => {
  it.for(ROWS)('if %s: %j', ([, answer, ...steps]) => expect(after(steps).nodes).toEqual(answer));

  it('keeps the instances of a node that a restarted server has forgotten, unless they were gone before', () => {
    const outage: Step[] = [
      [0, [on('a'), on('b')]],
      [5, NO_SERVER],
      [90, []],
    ];
    expect(after(outage, new Set(['a'])).nodes).toEqual(['a']);
    expect(after([...outage, [95, NO_SERVER], [99, []]]).nodes).toEqual([]);
    const { memory } = after([
      [0, [on('a')]],
      [1, []],
    ]);
    const seen = { listed: [], own: [], awaited: new Set(['a']), node: 'here', now: 90_000 };
    expect(decide(memory, seen).answer).toEqual([]);
  });

  it('has the port that a restarted container has now', () => {
    const { memory } = after([
      [0, [on('a')]],
      [5, [withService(on('a', 'tcp'), { Port: 32_769 })]],
    ]);
    expect(memory.instances).toMatchObject([{ port: 32_769 }]);
  });

  it('forgets a name that is gone, with its roles, after 72 hours', () => {
    const isForgottenAt = (seconds: number) =>
      isForgotten(after([...WITH_STANDBY, [61, []], [seconds, []]]).memory, seconds * 1000);
    expect([isForgottenAt(72 * HOURS), isForgottenAt(73 * HOURS)]).toEqual([false, true]);
  });
});
