/**
 * The only server of a datacenter cannot leave before its successor has the data. It is renamed in place instead: to a temporary name if
 * it moves to another host, which frees its name for the successor, or to its new name if it stays.
 */
import { imageFamily } from '../../consul/index.js';
import { NODE_NAME_FILE } from '../../desired/paths.js';
import { commandLine } from '../../shell/quote.js';
import { msg } from '../../text/index.js';
import { sameAddress } from '../../values/index.js';
import type { PlanBuilder } from '../builder.js';
import type { Draft } from '../draft.js';
import type { ContainerFacts, Facts } from '../facts.js';
import { addVolumeRemoval } from '../host/removal.js';
import type { NodeWork } from '../host/work.js';
import { dataVolumeOf, hasAnonymousData } from '../server-data.js';
import type { FormerMember, Membership } from './former-nodes.js';
import { addLeave } from './leaving.js';
import { votersOf } from './migration.js';
import { addQuorum, addRemoval, addStarts } from './steps.js';
import { temporarilyNamed, temporaryName } from './taken-back.js';

type Input = Pick<Draft, 'nodes' | 'facts' | 'membership'>;

/** The only server of its datacenter, and the directory in its container from which it reads a new name. */
export type SoleServer = FormerMember & Required<Pick<FormerMember, 'at'>> & { readonly configDir: string };

/** Members that the renamed server joins; the others learn of it by gossip. */
const MAX_JOINED = 8;

/** Returns the only server of a datacenter if it has to be renamed in place, and can be. */
export function soleServerOf(
  { nodes, facts, membership }: Input,
  datacenter: string,
): SoleServer | undefined {
  const member = membership.leaving.find((one) => one.datacenter === datacenter && one.server);
  const successor = nodes.find(({ node, role }) => node === member?.successor && role === 'server');
  if (member?.at === undefined || successor === undefined) return undefined;
  const { container } = member.at;
  const { family, configDir } = imageFamily(container.image);
  if (family !== 'hashicorp' || configDir === undefined || !container.running) return undefined;
  if (votersOf(datacenter, facts).length !== 1) return undefined;
  const possible = member.moved
    ? !nodes.some(({ node }) => node === temporaryName(member.name))
    : successor.volume !== undefined && dataVolumeOf(container) !== undefined;
  return possible ? { ...member, at: member.at, configDir } : undefined;
}

function otherMembers(
  { datacenter, address }: Pick<SoleServer, 'datacenter' | 'address'>,
  facts: Facts,
): readonly string[] {
  const members = Object.values(facts).flatMap((found) =>
    found.reachable && found.agent?.datacenter === datacenter ? (found.agent.members ?? []) : [],
  );
  return members
    .flatMap((one) => (one.alive && !sameAddress(one.address, address) ? [one.address] : []))
    .slice(0, MAX_JOINED);
}

const nameFile = (configDir: string): string => `${configDir}/raftyard-node-name.json`;

const renameCommands = (container: string, configDir: string, to: string): readonly string[] => [
  `rm -f config/${NODE_NAME_FILE}   # in the working directory, if it has another name`,
  `${commandLine(['docker', 'cp', '-', `${container}:${configDir}`])}   # node_name = "${to}"`,
  commandLine(['docker', 'exec', container, 'consul', 'leave']),
];

/** Adds the step that restarts the server under another name, once every host is prepared. */
function addRename(builder: PlanBuilder, server: SoleServer, to: string, facts: Facts): string {
  const { id, name } = server.at.container;
  const { name: from, datacenter } = server;
  const path = nameFile(server.configDir);
  return builder.lane(server.at.node).add(
    { kind: 'server-rename', container: { id, name }, from, to, path, join: otherMembers(server, facts) },
    {
      title: server.moved
        ? msg`Temporarily rename ${from} to ${to}`
        : msg`Rename ${from} to ${to} and keep its data`,
      before: msg`the only server of ${datacenter}`,
      after: server.moved
        ? msg`the name ${from} is free for the new server`
        : msg`the leader of ${datacenter} under its new name`,
      risk: 'medium',
      note: msg`${datacenter} has no leader for a few seconds while the server restarts.`,
      needsRoot: true,
      commands: renameCommands(name, server.configDir, to),
      needs: builder.steps.map((step) => step.id),
    },
  );
}

/** Adds the steps that give a server its name back after an interrupted move: the agent that took the name leaves first. */
function addNameReturn(
  builder: PlanBuilder,
  draft: Draft,
  work: NodeWork,
  works: readonly NodeWork[],
): NodeWork {
  const { node: to, datacenter, advertise: address } = work.node;
  const container = temporarilyNamed(work.node, draft.facts);
  const configDir = container && imageFamily(container.image).configDir;
  if (container === undefined || configDir === undefined) return work;
  const holder = draft.membership.leaving.find(({ successor, moved }) => moved && successor === to);
  const prepared = builder.steps.map((step) => step.id);
  const left = holder === undefined ? [] : addLeave(builder, holder, works, prepared);
  const { id, name } = container;
  const from = temporaryName(to);
  const join = otherMembers({ datacenter, address }, draft.facts).filter((one) => one !== holder?.address);
  const started = builder.lane(work.node).add(
    { kind: 'server-rename', container: { id, name }, from, to, path: nameFile(configDir), join },
    {
      title: msg`Rename ${from} to ${to} and keep its data`,
      before: msg`it has a temporary name from an interrupted move`,
      after: msg`the leader of ${datacenter} under its new name`,
      risk: 'medium',
      note: msg`${datacenter} has no leader for a few seconds while the server restarts.`,
      commands: renameCommands(name, configDir, to),
      needs: [...prepared, ...left],
    },
  );
  return { ...work, started };
}

/** Adds the steps that start a renamed server on a copy of its data. The original is removed when that server leads. */
function addVolumeChange(
  builder: PlanBuilder,
  work: NodeWork,
  container: ContainerFacts,
  keepData: boolean,
): NodeWork {
  const lane = builder.lane(work.node);
  const { id, name, image } = container;
  const [from, volume] = [dataVolumeOf(container) ?? '', work.node.volume?.name ?? ''];
  lane.add(
    { kind: 'data-copy', container: { id, name }, mountedAt: imageFamily(image).dataDir, volume },
    {
      title: msg`Stop ${name} and copy its data to ${volume}`,
      before: msg`the data is in ${from}`,
      after: msg`both volumes have the data`,
      risk: 'medium',
      note: msg`${work.node.datacenter} has no leader until the new container runs.`,
      needsRoot: true,
      commands: [commandLine(['docker', 'stop', name]), `cp -a   # from ${from} to ${volume}`],
    },
  );
  addRemoval(lane, container, { risk: 'medium' });
  const [started = ''] = addStarts(builder, [work]).values();
  builder.last.set(work.node.host, addQuorum(builder, [work], [started]));
  if (!keepData && !hasAnonymousData(container)) addVolumeRemoval(lane, work.facts, from, 'server');
  return { ...work, started };
}

/**
 * Adds the steps that rename the only servers of datacenters.
 * @returns the membership and the nodes after these steps: a server with a temporary name leaves like any former node
 */
export function addSoleServerRenames(
  builder: PlanBuilder,
  draft: Draft,
  given: readonly NodeWork[],
): { readonly membership: Membership; readonly works: readonly NodeWork[] } {
  let { membership } = draft;
  let works: readonly NodeWork[] = given.map((work) => addNameReturn(builder, draft, work, given));
  for (const { name } of draft.topology.datacenters) {
    const server = soleServerOf(draft, name);
    const work = works.find(({ node, need }) => node.node === server?.successor && need === 'run');
    if (server === undefined || work === undefined) continue;
    const to = server.moved ? temporaryName(server.name) : work.node.node;
    const renamed = addRename(builder, server, to, draft.facts);
    const { successor: _successor, configDir: _configDir, ...member } = server;
    const others = membership.leaving.filter(({ address }) => address !== server.address);
    const { opened = [] } = membership;
    const waiting = { ...work, after: [...opened, renamed] };
    const next = server.moved
      ? waiting
      : addVolumeChange(builder, waiting, server.at.container, draft.options.keepData === true);
    works = works.map((one) => (one === work ? next : one));
    membership = {
      ...membership,
      leaving: server.moved ? [...others, { ...member, name: to, moved: false }] : others,
      gone: server.moved ? membership.gone : [...membership.gone, member],
      // New clients and further servers find a leader only afterwards.
      opened: [...opened, next.started ?? renamed],
    };
  }
  return { membership, works };
}
