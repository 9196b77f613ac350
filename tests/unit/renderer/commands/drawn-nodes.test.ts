import { afterEach, expect, it } from 'vitest';
import { moveToHost } from '../../../../src/renderer/commands/drawn-nodes.js';
import { useApplied } from '../../../../src/renderer/stores/applied.js';
import { useDocument } from '../../../../src/renderer/stores/document.js';
import { useLive } from '../../../../src/renderer/stores/live.js';
import { addHosts, addNode, readModel, serialiseTopology } from '../../../../src/shared/topology/index.js';
import { threeServers } from '../../plan/fixture.js';

afterEach(() => useApplied.setState(useApplied.getInitialState()));

const hosts = ['spare', 'edge'].map((name, index) => ({ name, address: `192.0.2.2${index}` }));
const before = addHosts(serialiseTopology(threeServers()), hosts);
const { text, ref } = addNode(before, { role: 'client' });

it.each([
  ['is only drawn', before, 'edge'],
  ['has been applied', text, 'spare'],
])('names a node that %s after a move', (_title, applied, name) => {
  useLive.getState().clear();
  useDocument.getState().open({ path: null, text, layout: {} });
  useApplied.setState({ topology: readModel(applied).topology });
  const { draft } = readModel(moveToHost(text, ref, 'edge'));
  expect(draft.datacenters[0]?.nodes[ref.node]).toMatchObject({ name, host: 'edge' });
});

it.each([
  ['is only drawn', before, ['node1']],
  ['has been applied', text, ['node1', 'spare']],
])('moves a deployed node to a host whose client %s', (_title, applied, names) => {
  useLive.getState().clear();
  useDocument.getState().open({ path: null, text, layout: {} });
  useApplied.setState({ topology: readModel(applied).topology });
  const { draft } = readModel(moveToHost(text, { datacenter: 0, node: 0 }, 'spare'));
  const onSpare = draft.datacenters[0]?.nodes.filter(({ host }) => host === 'spare');
  expect(onSpare?.map(({ name }) => name)).toEqual(names);
});
