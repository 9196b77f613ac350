/** The nodes that a plan adds, moves, removes or starts. */
import { asAgent, msg, namesOr } from '../../text/index.js';
import type { Topology } from '../../topology/types.js';
import { OLD_HOST } from '../cluster/old-hosts.js';
import { agentsByRole } from '../outline.js';
import { aboutAgents, nodesOf, ofKind } from './steps.js';
import type { Planned, PlannedNode, PlanRequest, Purpose } from './types.js';

const placed = ({ datacenters }: Topology) =>
  datacenters.flatMap(({ name: datacenter, nodes }) =>
    nodes.map(({ name, role, host }) => ({ node: { name, datacenter, role }, host })),
  );

export const everyNode = (topology: Topology): PlannedNode[] => placed(topology).map(({ node }) => node);

export function membershipOf({ topology, plan: { steps, issues }, applied }: Planned) {
  const nodes = placed(topology);
  const wanted = new Set(nodes.map(({ node }) => node.name));
  const earlier = applied && new Set(placed(applied).map(({ node }) => node.name));
  const runs = ofKind(steps, 'container-run');
  const created = new Set(nodesOf(runs));
  const leaves = ofKind(steps, 'leave');
  const replaced = ofKind(steps, 'container-replace');
  const movedFrom = new Map([
    ...leaves.flatMap(({ host, action: { member, container, address } }) =>
      created.has(member) ? [[member, container === undefined ? address : host] as const] : [],
    ),
    ...issues.flatMap(({ code, node = '', host = '' }) => (code === OLD_HOST ? [[node, host] as const] : [])),
  ]);
  // An agent whose container was deleted still has its directory.
  const prepared = new Set(ofKind(steps, 'directory').map(({ host }) => host));
  const additions = runs.filter(
    ({ host, node = '' }) => !movedFrom.has(node) && (prepared.has(host) || earlier?.has(node) === false),
  );
  const added = new Set(nodesOf(additions));
  const started = nodesOf([...runs, ...ofKind(steps, 'container-start')]).filter(
    (name) => !added.has(name) && !movedFrom.has(name),
  );
  // A sole server has a temporary name while it moves.
  const temporary = new Set(
    ofKind(steps, 'server-rename').flatMap(({ action }) => (wanted.has(action.from) ? action.to : [])),
  );
  const removed = leaves
    .filter(({ action }) => !wanted.has(action.member) && !temporary.has(action.member))
    .map(
      ({ action: { member: name, datacenter, server } }): PlannedNode => ({
        name,
        datacenter,
        role: server ? 'server' : 'client',
        change: 'removed',
      }),
    );
  const promoted = nodesOf(replaced.filter(({ action }) => action.promoted === true));
  const clients = new Set(nodes.flatMap(({ node }) => (node.role === 'client' ? node.name : [])));
  const demoted = nodesOf(replaced).filter(
    (name) => clients.has(name) && leaves.some(({ action }) => action.member === name),
  );
  const readdressed = replaced.filter(({ action }) => action.addresses !== undefined);
  const onlyInWan = readdressed.filter(({ action }) =>
    action.addresses?.every(({ key }) => key === 'advertiseWan'),
  );
  const otherRole = new Set([...promoted, ...demoted]);
  const moved = nodes.filter(({ node }) => movedFrom.has(node.name));
  const targets = namesOr(
    moved.map(({ host }) => host),
    msg`${moved.length} hosts`,
  );

  const changes: Purpose[] = [
    ...aboutAgents([...added], () => msg`Add ${namesOr([...added], agentsByRole(additions))}`),
    ...aboutAgents(
      moved.map(({ node }) => node.name),
      (which) => msg`Move ${which} to ${targets}{#node}`,
    ),
    ...aboutAgents(promoted, (which) => msg`Change ${which} from client to server`),
    ...aboutAgents(demoted, (which) => msg`Change ${which} from server to client`),
    ...aboutAgents(
      removed.map(({ name }) => name),
      (which) => msg`Remove ${which} from the cluster`,
    ),
  ];
  const before = nodes.flatMap(({ node }): PlannedNode[] => {
    const note = movedFrom.get(node.name);
    if (note !== undefined) return [{ ...node, change: 'changed', note }];
    if (!otherRole.has(node.name)) return added.has(node.name) ? [] : [node];
    return [{ ...node, role: node.role === 'server' ? 'client' : 'server' }];
  });
  const after = nodes.map(({ node, host }): PlannedNode => {
    if (movedFrom.has(node.name)) return { ...node, change: 'changed', note: host };
    if (otherRole.has(node.name))
      return {
        ...node,
        change: 'changed',
        note: node.role === 'server' ? msg`Now a server` : msg`Now a client`,
      };
    return added.has(node.name) ? { ...node, change: 'added' } : node;
  });
  const picture: Pick<PlanRequest, 'nodes'> =
    changes.length === 0 ? {} : { nodes: { before: [...before, ...removed], after } };
  return {
    purposes: [
      ...changes,
      ...aboutAgents(
        nodesOf(readdressed.filter((step) => !onlyInWan.includes(step))),
        (which) => msg`Change the address of ${which}`,
      ),
      ...aboutAgents(nodesOf(onlyInWan), (which) => msg`Change the WAN address of ${which}`),
      ...aboutAgents(started, (which) => msg`Start ${asAgent(which)}`),
    ],
    /** Nodes that need no other description. */
    described: new Set([...added, ...movedFrom.keys(), ...otherRole, ...nodesOf(readdressed)]),
    picture,
  };
}
