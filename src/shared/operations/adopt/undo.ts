/** Plans the return to the agents that an adoption replaced. Pure. */

import type { DesiredNode } from '../../desired/types.js';
import type { AdoptedHost, Origin } from '../../plan/adopted/types.js';
import { PlanBuilder } from '../../plan/builder.js';
import { PLAN_PARTS } from '../../plan/capabilities.js';
import { reportPeerLists } from '../../plan/cluster/peer-lists.js';
import { writesStop } from '../../plan/cluster/rolling.js';
import { desiredOn } from '../../plan/discovered.js';
import type { Facts, ReachableFacts } from '../../plan/facts.js';
import { isOurs } from '../../plan/host/compare.js';
import { hostBlockers } from '../../plan/host/issues.js';
import { addRecord, securedParts } from '../../plan/host/steps.js';
import { finishPlan } from '../../plan/plan.js';
import { dataVolumeOf } from '../../plan/server-data.js';
import type { Plan, PlanIssue } from '../../plan/types.js';
import { commandLine } from '../../shell/quote.js';
import { type Message, msg, nameList, suggest } from '../../text/index.js';
import { isSecured, type Topology } from '../../topology/index.js';
import { identityChanges } from './readiness.js';
import { addRevocation } from './revocation.js';
import {
  type AdoptionOptions,
  addInTurn,
  dropInPath,
  IN_TURN,
  isInterrupted,
  originText,
  retiredName,
  stateOn,
  unreachableBlockers,
} from './steps.js';

interface Turn extends AdoptedHost {
  readonly node: DesiredNode;
  readonly facts: ReachableFacts;
}

const containerOf = ({ node, facts }: Pick<Turn, 'node' | 'facts'>) =>
  facts.containers.find((one) => isOurs(one, node));

const refusal = (message: Message, hint: Message, host?: string): PlanIssue => ({
  severity: 'blocker',
  code: 'adoption-undo',
  ...(host === undefined ? {} : { host }),
  message,
  hint,
});

/** Returns why the old agent could not take over from the node as it is now. */
function obstacles(turn: Turn): PlanIssue[] {
  const { node, facts, record } = turn;
  const own = containerOf(turn);
  // The document may be older than the container.
  const version =
    facts.agent?.version ??
    (own === undefined || own.image === node.container.image ? node.version : own.image);
  const changes = [
    ...identityChanges(record.agent, node, version),
    ...securedParts(facts.workdir.state).flatMap((part) =>
      record.agent.secured.includes(part) ? [] : `secure.${part}`,
    ),
    ...(own === undefined || dataVolumeOf(own) === node.volume?.name ? [] : ['data']),
    ...([undefined, record.agent.nodeId].includes(facts.agent?.nodeId) ? [] : ['node-id']),
  ];
  const hint = msg`To run Consul without Raftyard, set up a new cluster and restore a snapshot into it.`;
  if (changes.length > 0)
    return [
      refusal(
        msg`The old agent of ${node.node} cannot take over after these changes: ${changes}`,
        hint,
        node.host,
      ),
    ];
  if (turn.stage !== 'original' && facts.docker !== undefined && facts.volume === undefined)
    return [
      refusal(
        msg`The current data of ${node.node} is gone, and that of the old agent is stale`,
        hint,
        node.host,
      ),
    ];
  return hostBlockers(node, facts, undefined);
}

function startCommands(origin: Origin): string[][] {
  if (origin.form === 'process') return [];
  if (origin.form === 'unit')
    return [
      ['rm', dropInPath(origin.unit)],
      ['systemctl', 'daemon-reload'],
      ['systemctl', '--job-mode=ignore-dependencies', 'restart', origin.unit],
    ];
  return [
    ['docker', 'rename', retiredName(origin.name), origin.name],
    ['docker', 'update', `--restart=${origin.restart.Name}`, origin.name],
    ['docker', 'start', origin.name],
  ];
}

function addReturn(builder: PlanBuilder, { node, record }: Turn, needs: readonly string[]): string {
  const { origin, dataDir } = record.agent;
  const [{ name }, volume] = [node.container, node.volume?.name ?? ''];
  return builder.lane(node).add(
    { kind: 'agent-return', record: JSON.stringify(record), volume },
    {
      title: msg`Go back to the old agent of ${node.node}`,
      before: msg`the old agent is stopped, and its data is stale`,
      after: msg`${originText(origin)} runs on the current data; ${name} and its volume are removed`,
      risk: 'medium',
      note: IN_TURN,
      needsRoot: true,
      commands: [
        `${commandLine(['docker', 'stop', name])} && ${commandLine(['docker', 'rm', name])}`,
        `cp -a "$(docker volume inspect -f '{{.Mountpoint}}' ${volume})/." ${commandLine([dataDir])}   # after setting its contents aside`,
        ...[...startCommands(origin), ['docker', 'volume', 'rm', volume]].map(commandLine),
      ],
      needs,
      undo: msg`if the old agent or its applications fail, the container is started again`,
    },
  );
}

/** @param topology the document of the adopted cluster */
export function planUndo(
  topology: Topology,
  facts: Facts,
  { hosts, issues, snapshot, tokensInOldFiles, caReplaced }: AdoptionOptions,
): Plan {
  const builder = new PlanBuilder();
  for (const issue of issues) builder.issue(issue);
  // The old agents are then unknown, and would be reported as missing.
  if (issues.some(({ severity }) => severity === 'blocker'))
    return finishPlan('apply', topology, facts, builder);
  const cluster = { topology, facts, nodes: desiredOn(topology, facts) };
  const reached = cluster.nodes.flatMap((node) => {
    const found = facts[node.host];
    return found?.reachable === true ? [{ node, facts: found }] : [];
  });
  const all = reached.flatMap((on): Turn[] => {
    const host = hosts[on.node.host];
    return host === undefined ? [] : [{ ...on, ...host }];
  });
  const turns = all
    .filter(({ stage }) => stage !== undefined)
    .map((turn) => ({ ...turn, mayBeDown: isInterrupted(turn) || containerOf(turn)?.running !== true }));
  const added = reached.flatMap((on) =>
    hosts[on.node.host] === undefined && containerOf(on) !== undefined ? on.node.node : [],
  );
  for (const issue of [...unreachableBlockers(cluster), ...turns.flatMap(obstacles)]) builder.issue(issue);
  const names = new Set(cluster.nodes.map(({ node }) => node));
  const unlisted = new Set(
    turns
      .flatMap((turn) => turn.facts.workdir.state?.nodes ?? [])
      .flatMap(({ name }) => (names.has(name) ? [] : name)),
  );
  if (unlisted.size > 0)
    builder.issue(
      refusal(
        msg`The cluster has nodes that are not in the document: ${nameList([...unlisted])}`,
        msg`Apply the document to remove them, or get the current one${suggest('pull')}.`,
      ),
    );
  if (added.length > 0 && isSecured(topology.secure))
    builder.issue(
      refusal(
        msg`These nodes have no old agent, and Raftyard cannot manage only a part of a secured cluster: ${nameList(added)}`,
        msg`Remove them from the document and apply it first.`,
      ),
    );
  if (turns.length > 0)
    builder.issue({
      severity: 'confirm',
      code: 'adoption-undo',
      message: msg`The old agents of ${nameList(turns.map(({ node }) => node.node))} start with the current data and their old configuration files. Settings and services that were added to the document since then no longer apply`,
      hint: msg`Their certificates and tokens must still be valid. Docker, the management token, and the files and firewall rules that Raftyard created are kept.`,
    });
  if (turns.length > 0 && caReplaced === true)
    builder.issue({
      severity: 'confirm',
      code: 'ca-clients',
      message: msg`The CA was replaced since the adoption. With their old files, the old agents trust the old CA again, and the other agents refuse them`,
      hint: msg`First give them the current CA and certificates${suggest('save-certificates')}.`,
    });
  const recorded = all.flatMap((turn) => {
    const state = stateOn(turn.facts);
    return state?.clusterId === topology.id ? [{ ...turn, state, lane: builder.lane(turn.node) }] : [];
  });
  const wasFinished = recorded.every(
    ({ facts: { workdir } }) => workdir.state?.adopting !== true || workdir.state.returning === true,
  );
  const marks = {
    adopting: true,
    adopted: true,
    ...(wasFinished && ({ returning: true } as const)),
  } as const;
  if (turns.length > 0) for (const one of recorded) addRecord(one.lane, one, { ...one.state, ...marks });
  const returned = addInTurn(builder, cluster, turns, {
    snapshot: snapshot !== false,
    add: (turn, needs) => addReturn(builder, turn, needs),
  });
  const last = addRevocation(builder, cluster, tokensInOldFiles, returned);
  for (const { lane, state, record, ...on } of recorded) {
    addRecord(lane, on, { ...state, adopted: true, dataIn: record.agent.dataDir, secured: [] }, last);
    // The timer needs a container, and Raftyard's tokens.
    if (record.agent.origin.form !== 'container' || topology.secure.acl)
      PLAN_PARTS['scheduled-snapshots'].removeFromHost?.(lane, on.facts, { keepData: true, needs: [] });
  }
  writesStop(builder, cluster.nodes, facts);
  reportPeerLists(builder, topology, facts, (host) => builder.stepsOn(host).length > 0);
  return finishPlan('apply', topology, facts, builder);
}
