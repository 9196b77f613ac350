/** The document's `mute`. */
import { describe, expect, it } from 'vitest';
import { planApply } from '../../../src/shared/plan/index.js';
import { english } from '../../../src/shared/text/index.js';
import { readTopology, serialiseTopology } from '../../../src/shared/topology/index.js';
import { withMutes } from '../../../src/shared/topology/mute-edits.js';
import { pendingChanges } from '../../../src/shared/topology/pending-changes.js';
import { addressDocument } from '../../../src/shared/topology/serialise.js';
import type { Topology } from '../../../src/shared/topology/types.js';
import { type Mute, muteText } from '../../../src/shared/values/mutes.js';
import { deployedWith } from '../plan/moving.js';
import { servers } from '../plan/six-hosts.js';

const WITH_HOSTS = serialiseTopology(servers(3));
const BY_ADDRESS = addressDocument({
  id: servers(3).id,
  name: 'shop',
  connection: { address: 'http://127.0.0.1:8500' },
});
const MUTE = 'mute: [{ code: api-open, node: node1 }, { code: quorum-at-risk }]\n';

function read(text: string): Topology {
  const { topology, findings } = readTopology(text);
  if (topology === undefined) throw new Error(JSON.stringify(findings));
  return topology;
}

describe.each([
  ['with hosts', WITH_HOSTS],
  ['by address', BY_ADDRESS],
])('in a document %s', (_kind, text) => {
  it('is read and written', () => {
    const topology = read(text + MUTE);
    expect(topology.mute).toEqual([{ code: 'api-open', node: 'node1' }, { code: 'quorum-at-risk' }]);
    expect(read(serialiseTopology(topology)).mute).toEqual(topology.mute);
  });

  it.each(['master', '1', '1e3', 'true', 'Null', '-'])(
    'reads and writes the offered mute of the tag %s',
    (tag) => {
      const mute = { service: 'a: b', tag, state: 'down' } as const;
      expect(read(serialiseTopology(read(`${text}mute: [${muteText(mute)}]\n`))).mute).toEqual([mute]);
    },
  );

  it.each<Mute>([
    { node: '1', state: 'down' },
    { datacenter: 'dc1', service: 'db', tag: 'a', state: 'down', node: 'n', instance: 'db: #1, [a]' },
    { service: 'db', state: 'degraded', node: 'n', instance: '0x1', check: 'warning' },
    { code: 'instance-name-unresolved', service: 'db', node: 'n', instance: 'db' },
  ])('reads the exact entry %j as it was added', (mute) => {
    expect(read(withMutes(text, { add: [mute] })).mute).toEqual([mute]);
  });

  it('accepts the code of a fault that can be a risk', () => {
    expect(read(`${text}mute: [{ code: instance-blocked }]\n`).mute).toEqual([{ code: 'instance-blocked' }]);
  });

  it.each([
    ['{ code: disk-full }', 'disk-full is a fault, and only risks can be muted'],
    ['{ code: api_opn }', 'did you mean api-open?'],
    ['{ code: constructor }', '"constructor" is not the code of a risk'],
    ['{ code: api-open, nod: a }', 'node'],
    ['{ node: a }', 'code'],
    ['{ code: api-open, state: down, service: a }', 'either the code'],
    ['{ code: name-down }', 'write state: down'],
    ['{ code: service-down, tag: a }', 'needs a state'],
    ['{ state: down }', 'needs a service or a tag'],
    ['{ state: gone, service: a }', 'degraded'],
    ['{ state: down, service: a, node: b }', 'cannot have a node'],
    ['{ code: node-failed }', 'write its name and state: down'],
    ['{ node: a, state: degraded }', 'only be muted with state: down'],
    ['{ host: a, state: down }', 'name the node instead'],
    ['{ state: down, service: a, instance: b }', 'needs its service and its node'],
    ['{ state: down, node: a, instance: b }', 'needs its service and its node'],
    ['{ state: down, service: a, node: b, instance: c, check: warning }', 'state: degraded'],
    ['{ code: api-open, service: a, node: b, instance: c }', 'needs a state, or one of the codes'],
    ['{ code: instance-name-unresolved, service: a }', 'needs a service, a node and an instance'],
    ['{ state: down, tag: a=b }', 'not a DNS label'],
  ])('refuses %s', (entry, reason) => {
    const errors = readTopology(`${text}mute: [${entry}]\n`).findings.filter(
      ({ severity }) => severity === 'error',
    );
    expect(errors.map(({ message }) => english(message))).toEqual([expect.stringContaining(reason)]);
  });
});

it('changes no plan, and is no pending change', () => {
  const [before, after] = [
    read(WITH_HOSTS),
    read(withMutes(WITH_HOSTS + MUTE, { add: [{ node: 'node1', state: 'down' }] })),
  ];
  const facts = deployedWith(before);
  expect(planApply(after, facts)).toEqual(planApply(before, facts));
  expect(pendingChanges(before, after)).toEqual([]);
});

describe('an edit', () => {
  const [a, b, c] = [...'abc'].map((node): Mute => ({ node, state: 'down' })) as [Mute, Mute, Mute];
  const [A, B, C] = [a, b, c].map(muteText);

  it.each<[string, string, Parameters<typeof withMutes>[1], string]>([
    ['begins the list', 'name:   x # own', { add: [a, b] }, `name:   x # own\nmute:\n  - ${A}\n  - ${B}\n`],
    ['opens an empty list', 'mute: [] # own\nid: 1\n', { add: [a] }, `mute: # own\n  - ${A}\nid: 1\n`],
    ['adds nothing twice', `mute: [${A}]\n`, { add: [{ state: 'down', node: 'a' }] }, `mute: [${A}]\n`],
    [
      'leaves each comment with its entry',
      `mute:\n# all\n- ${A} # of a\n- ${B} # of b\n\n# next\nid: 1\n`,
      { add: [c], remove: [a] },
      `mute:\n# all\n- ${B} # of b\n- ${C}\n\n# next\nid: 1\n`,
    ],
    [
      'removes an entry of several lines',
      `mute:\r\n    - state: down\r\n      node: a\r\n    - ${B}\r\n`,
      { add: [c], remove: [a] },
      `mute:\r\n    - ${B}\r\n    - ${C}\r\n`,
    ],
    [
      'removes the list with its last entry',
      `mute:\n  # why\n  - ${A}\nid: 1\n`,
      { remove: [a] },
      '  # why\nid: 1\n',
    ],
    ['keeps the comment of an emptied list', `mute: # own\n  - ${A}\n`, { remove: [a] }, 'mute: [] # own\n'],
    [
      'stays within brackets',
      `mute: [ ${A}, ${B} ] # own\n`,
      { add: [c], remove: [a] },
      `mute: [ ${B}, ${C} ] # own\n`,
    ],
  ])('%s', (_title, before, change, after) => expect(withMutes(before, change)).toBe(after));

  it('adds to a document that ends with a marker', () => {
    expect(read(withMutes(`${BY_ADDRESS}...\n`, { add: [a] })).mute).toEqual([a]);
  });
});
