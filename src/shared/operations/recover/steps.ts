/** The steps that begin, finish and abandon the recovery of one datacenter. */
import type { PlanBuilder } from '../../plan/builder.js';
import { type Outage, peersText, type Survivor } from '../../plan/cluster/outage.js';
import { dataDirectory } from '../../plan/cluster/rejoin-age.js';
import { addQuorum } from '../../plan/cluster/steps.js';
import type { Facts, GoneServer } from '../../plan/facts.js';
import { addRecord } from '../../plan/host/steps.js';
import { addRevokeAgain } from '../../plan/security/revoke-again.js';
import { commandLine } from '../../shell/quote.js';
import { msg } from '../../text/index.js';
import type { Topology } from '../../topology/types.js';
import { type Begun, hasList, policyOf, type Recovery } from './begun.js';

type Ids = readonly string[];

const dataOf = ({ container: { name, id }, mountedAt }: Survivor) => ({ name, container: id, mountedAt });
const enterData = ({ container, mountedAt }: Survivor): string =>
  `cd "$(${dataDirectory(container.name, mountedAt)})"`;
const lastOn = (builder: PlanBuilder, servers: readonly Survivor[]): Ids =>
  servers.flatMap(({ node }) => builder.lane(node).last ?? []);

/** Adds the step that replaces a host's marks of the servers that a recovery excludes. */
function addMarks(
  builder: PlanBuilder,
  { node, found }: Survivor,
  { excludes }: Recovery,
  marks: readonly GoneServer[],
  needs: Ids,
): void {
  if (found.workdir.state === undefined) return;
  const {
    since: _since,
    updated: _updated,
    lastPlan: _plan,
    gone: before = [],
    ...state
  } = found.workdir.state;
  const gone = [...before.filter(({ id }) => !excludes.includes(id)), ...marks];
  addRecord(
    builder.lane(node),
    { node, facts: found },
    { ...state, ...(gone.length > 0 && { gone }) },
    needs,
  );
}

function addStart(builder: PlanBuilder, { node, container: { name, id } }: Survivor, needs: Ids): string {
  return builder.lane(node).add(
    { kind: 'container-start', name, id },
    {
      title: msg`Start ${name} again`,
      before: msg`stopped`,
      after: msg`running`,
      commands: [commandLine(['docker', 'start', name])],
      needs,
    },
  );
}

function addPolicy(builder: PlanBuilder, server: Survivor, recovery: Recovery, needs: Ids): void {
  const { name, id } = server.container;
  const policy = policyOf(server, recovery);
  builder.lane(server.node).add(
    { kind: 'restart-policy', name, id, policy },
    {
      title: msg`Restore the restart policy of ${name}`,
      before: msg`off during the recovery`,
      after: msg`${policy}`,
      commands: [commandLine(['docker', 'update', `--restart=${policy}`, name])],
      needs,
    },
  );
}

/**
 * Stops all remaining servers, copies the data of all, and only then writes the same list on each.
 * @returns the steps that every start must wait for
 */
export function addLists(builder: PlanBuilder, { survivors, voters, missing }: Outage, at: string): Ids {
  const stopped = survivors.map(({ node, found, container: { name, id, running } }) =>
    builder.lane(node).add(
      { kind: 'container-stop', name, id, ...((found.agent ?? found.raftStatus) && { answered: true }) },
      {
        title: msg`Stop ${name}`,
        before: running ? msg`running, without a leader` : msg`stopped`,
        after: msg`stopped until all remaining servers have the new peer list`,
        risk: 'medium',
        commands: [
          commandLine(['docker', 'update', '--restart=no', name]),
          commandLine(['docker', 'stop', name]),
        ],
      },
    ),
  );
  const copy = `raft-before-${at.replace(/\.\d+/, '').replaceAll(':', '')}`;
  const copied = survivors.map((one) =>
    builder.lane(one.node).add(
      { kind: 'raft-copy', ...dataOf(one), copy },
      {
        title: msg`Copy the Raft data of ${one.container.name}`,
        before: msg`absent`,
        after: msg`${one.mountedAt}/${copy} is kept as a copy of the Raft data`,
        needsRoot: true,
        needs: stopped,
        commands: [enterData(one), commandLine(['cp', '-a', 'raft', copy])],
      },
    ),
  );
  const list = peersText(survivors);
  const lost = missing.map(({ name }) => name);
  return survivors.map((one) =>
    builder.lane(one.node).add(
      { kind: 'raft-peers', ...dataOf(one), list, lost, copy },
      {
        title: msg`Write the new peer list on ${one.container.name}`,
        before: msg`its Raft configuration has ${voters} servers`,
        after: msg`${one.mountedAt}/raft/peers.json lists ${survivors.map(({ node }) => node.node)}`,
        risk: 'high',
        note: msg`Consul reads the list at its next start, and deletes it.`,
        needsRoot: true,
        needs: copied,
        commands: [
          enterData(one),
          `${commandLine(['echo', list])} > raft/peers.json`,
          'chmod 644 raft/peers.json',
          ...lost.map((name) => `${commandLine(['echo', `not-alive: ${name}`])} >> serf/local.snapshot`),
        ],
        undo: msg`stop all servers, and replace the raft directories with the copies`,
      },
    ),
  );
}

/** Marks the missing servers as lost, starts the stopped ones with their lists, and verifies the result. */
export function addCompletion(
  builder: PlanBuilder,
  { topology, facts }: { readonly topology: Topology; readonly facts: Facts },
  { recovery, present }: Pick<Begun, 'recovery' | 'present'>,
  stopped: readonly Survivor[],
  needs: Ids,
): void {
  const { datacenter, index, missing, excludes, since } = recovery;
  const marks = missing.flatMap(({ name, id = '' }) =>
    excludes.includes(id) ? { node: name, id, since } : [],
  );
  for (const one of present) addMarks(builder, one, recovery, marks, needs);
  const marked = [...needs, ...lastOn(builder, present)];
  const quorum = addQuorum(
    builder,
    present,
    stopped.map((one) => addStart(builder, one, marked)),
  );
  for (const one of present) addPolicy(builder, one, recovery, [quorum]);
  const [first] = present;
  if (first !== undefined) addRevokeAgain(builder, topology, facts, first.node, [quorum]);
  if (index === undefined || first === undefined) return;
  builder.add(
    first.node.host,
    { kind: 'raft-index', datacenter, index },
    {
      title: msg`Check that ${datacenter} has its data`,
      before: msg`checked with Consul`,
      after: msg`the leader’s Raft log reaches index ${index}`,
      risk: 'none',
      commands: ['consul info'],
      needs: [quorum],
    },
  );
}

/** Removes the unread lists, and starts the servers. The marks stay if the recovery took effect. */
export function addAbandonment(builder: PlanBuilder, { recovery, present, tookEffect }: Begun): void {
  // Marks that are only on hosts without a list would look like those of a finished recovery.
  if (!tookEffect)
    for (const one of present.toSorted((a, b) => Number(hasList(a)) - Number(hasList(b))))
      addMarks(builder, one, recovery, [], lastOn(builder, present));
  const unmarked = lastOn(builder, present);
  const stopped = present.filter((one) => !one.container.running || hasList(one));
  for (const one of stopped.filter(({ container }) => container.hasPeerList !== false))
    builder.lane(one.node).add(
      { kind: 'raft-peers-remove', ...dataOf(one) },
      {
        title: msg`Remove the unread peer list of ${one.container.name}`,
        before: msg`${`${one.mountedAt}/raft/peers.json`} would replace its list of servers at the next start`,
        after: msg`absent`,
        needsRoot: true,
        needs: unmarked,
        commands: [enterData(one), 'rm -f raft/peers.json'],
      },
    );
  const removed = lastOn(builder, present);
  for (const one of present) addPolicy(builder, one, recovery, removed);
  for (const one of stopped) addStart(builder, one, []);
}
