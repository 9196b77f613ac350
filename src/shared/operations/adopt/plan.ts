/** Plans an adoption: an apply in which each node's first container replaces a running agent. Pure. */
import { templateOf } from '../../desired/index.js';
import { CLUSTER_LABEL } from '../../desired/labels.js';
import type { AdoptedHost, Origin } from '../../plan/adopted/types.js';
import { PlanBuilder, stepWith } from '../../plan/builder.js';
import { addReplacements, atOnceBy } from '../../plan/cluster/rolling.js';
import { addQuorum, addStarts, runLine } from '../../plan/cluster/steps.js';
import { desiredOn } from '../../plan/discovered.js';
import { type Draft, findingPhase, nodeWorkOf, type Phase, phase } from '../../plan/draft.js';
import type { Facts, ReachableFacts } from '../../plan/facts.js';
import { draftOf } from '../../plan/first-draft.js';
import { addRecord } from '../../plan/host/steps.js';
import type { NodeWork } from '../../plan/host/work.js';
import { APPLY } from '../../plan/phases.js';
import { finishPlan } from '../../plan/plan.js';
import type { Plan } from '../../plan/types.js';
import { commandLine } from '../../shell/quote.js';
import { msg, nameList, suggest } from '../../text/index.js';
import { PROTOCOLS, portOf } from '../../topology/listen.js';
import type { Topology } from '../../topology/types.js';
import { readinessIssues } from './readiness.js';
import {
  type AdoptionOptions,
  addInTurn,
  IN_TURN,
  isInterrupted,
  originText,
  retiredName,
  stateOn,
} from './steps.js';

/** Returns a host as its first container finds it: without the old agent, and without a container that never became healthy. */
function vacated(found: ReachableFacts, { record: { agent } }: AdoptedHost, cluster: string): ReachableFacts {
  const { origin, listen } = agent;
  const ports = [8300, 8301, 8302, ...PROTOCOLS.flatMap((protocol) => listen[protocol] ?? []).map(portOf)];
  const { keyring: _keyring, certificate: _certificate, ...rest } = found;
  const { adopted: _adopted, beyond: _beyond, dataIn: _dataIn, ...state } = found.workdir.state ?? {};
  return {
    ...rest,
    containers: found.containers.filter(
      ({ id, labels }) =>
        labels[CLUSTER_LABEL] !== cluster && !(origin.form === 'container' && id === origin.id),
    ),
    listeners: found.listeners.filter(({ port, process }) => process !== 'consul' && !ports.includes(port)),
    workdir: { ...found.workdir, ...('version' in state ? { state } : {}) },
  };
}

/** Returns the facts with every host that is still to be adopted {@link vacated}. */
export const withoutOldAgents = ({ id }: Topology, facts: Facts, hosts: AdoptionOptions['hosts']): Facts =>
  Object.fromEntries(
    Object.entries(facts).map(([name, found]) => {
      const host = hosts[name];
      return [
        name,
        !found.reachable || host === undefined || host.stage === 'adopted' ? found : vacated(found, host, id),
      ];
    }),
  );

function stopCommands(origin: Origin): string[][] {
  if (origin.form === 'unit')
    return [
      ['systemctl', 'edit', origin.unit],
      ['systemctl', 'kill', origin.unit],
    ];
  if (origin.form === 'process') return [['kill', String(origin.pid)]];
  return [
    ['docker', 'update', '--restart=no', origin.name],
    ['docker', 'stop', origin.name],
    ['docker', 'rename', origin.name, retiredName(origin.name)],
  ];
}

function addAdoption(
  builder: PlanBuilder,
  { node, record }: NodeWork & AdoptedHost,
  needs: readonly string[],
): string {
  const { origin, dataDir, version } = record.agent;
  const volume = node.volume?.name ?? '';
  return builder.lane(node).add(
    { kind: 'agent-adopt', record: JSON.stringify(record), container: node.container, volume },
    {
      title: msg`Adopt ${node.role} ${node.node}`,
      before: msg`Consul ${version} runs in ${originText(origin)}`,
      after: msg`${node.container.name} runs on a copy of ${dataDir}; the old agent is stopped and kept`,
      risk: 'medium',
      note: IN_TURN,
      needsRoot: true,
      commands: [
        ...stopCommands(origin).map(commandLine),
        `${commandLine(['cp', '-a', `${dataDir}/.`])} "$(docker volume inspect -f '{{.Mountpoint}}' ${volume})"`,
        runLine(node.container),
      ],
      needs,
      undo: msg`if the new agent does not become healthy, the old one is started again; you can also go back later${suggest('adoption-undo')}`,
    },
  );
}

/** Replaces the old agents, once every host is prepared. */
const replaceAgents = ({ hosts, snapshot }: AdoptionOptions): Phase =>
  findingPhase((builder, draft) => {
    const turns = nodeWorkOf(draft).flatMap((work) => {
      const host = hosts[work.node.host];
      return host === undefined || host.stage === 'adopted'
        ? []
        : [{ ...work, ...host, mayBeDown: isInterrupted(host) }];
    });
    const isOurs = (work: NodeWork): boolean => !turns.some(({ node }) => node === work.node);
    addStarts(builder, nodeWorkOf(draft).filter(isOurs));
    if (turns.length > 0)
      builder.issue({
        severity: 'confirm',
        code: 'adoption',
        message: msg`Raftyard replaces the agents of ${nameList(turns.map(({ node }) => node.node))} with its own containers, and then updates the document. The old agents are stopped and disabled; their files and data are kept`,
        hint: msg`Remove Consul from whatever deployed it, such as Ansible, Puppet or a Compose file, so that it does not start the old agents again.`,
      });
    let last = addInTurn(builder, draft, turns, {
      snapshot: snapshot !== false,
      add: (turn, needs) => addAdoption(builder, turn, needs),
    });
    for (const { works, leadership } of draft.datacenters.filter((one) => one.works.length > 0)) {
      const replaced = addReplacements(
        builder,
        works.filter(isOurs),
        leadership,
        atOnceBy(draft.topology),
        last,
      );
      last = [addQuorum(builder, works, [...last, ...replaced])];
    }
    return { ordered: { proven: last, ended: last, given: last } };
  });

/** Gives servers their token at once, which a new server gets only after its start. */
const withTokens: Phase = (draft) => {
  const secrets = new Map(draft.nodes.map(({ host, secret }) => [host, secret]));
  return {
    ...draft,
    steps: draft.steps.map((step) => {
      const [{ action }, secret] = [step, secrets.get(step.host)];
      return action.kind === 'secret-file' && action.path === secret?.path
        ? stepWith(step, { action: { ...action, template: templateOf(secret) } })
        : step;
    }),
  };
};

/** Marks the hosts from their first record until all steps have succeeded. Meanwhile an old container is no conflict. */
const markHosts: Phase = (draft) => {
  const returning = nodeWorkOf(draft).some(({ facts }) => facts.workdir.state?.returning);
  const steps = draft.steps.map((step) =>
    step.action.kind === 'record'
      ? stepWith(step, {
          action: {
            ...step.action,
            state: { ...step.action.state, adopting: true, adopted: true, ...(returning && { returning }) },
          },
        })
      : step,
  );
  const all = steps.map(({ id }) => id);
  const recorded = new Map(
    draft.steps.flatMap(({ host, action }) =>
      action.kind === 'record' ? [[host, action.state] as const] : [],
    ),
  );
  return phase((builder) => {
    for (const work of nodeWorkOf(draft)) {
      const marked = work.facts.workdir.state?.adopting === true;
      const state = recorded.get(work.node.host) ?? (marked ? stateOn(work.facts) : undefined);
      if (state !== undefined) addRecord(builder.lane(work.node), work, state, all);
    }
  })({ ...draft, steps });
};

const skip: Phase = (draft) => draft;

/** @param topology the document of the adopted cluster */
export function planAdoption(topology: Topology, observed: Facts, options: AdoptionOptions): Plan {
  const facts = withoutOldAgents(topology, observed, options.hosts);
  const first = draftOf(topology, facts, options);
  // The servers keep their data and their security settings, so none is new and nothing is rolled out.
  const draft: Draft = {
    ...first,
    nodes: desiredOn(topology, facts),
    rollOut: { ...first.rollOut, change: 'none', active: new Set() },
    issues: options.issues,
  };
  // Without all old agents, the other phases would report them as conflicts.
  if (options.issues.some(({ severity }) => severity === 'blocker'))
    return finishPlan('apply', topology, observed, new PlanBuilder(draft));
  const phases: typeof APPLY = {
    ...APPLY,
    checkAdoption: phase((builder, now) => {
      for (const issue of readinessIssues(now, options.hosts)) builder.issue(issue);
    }),
    startAgents: replaceAgents(options),
    // Membership and keys change only in a later apply.
    checkFormerNodes: skip,
    checkDataLoss: skip,
    repairKeyrings: skip,
    reregisterNodes: skip,
    moveNodes: skip,
    removeFormerNodes: skip,
    revokeFormerAccess: skip,
    // Preflight's gaps date from before the old agents were queried.
    reportUnread: skip,
  };
  const done = [...Object.values(phases), withTokens, markHosts].reduce(
    (before, next) => next(before),
    draft,
  );
  return finishPlan('apply', topology, observed, new PlanBuilder(done));
}
