/** Summary of a plan, shown before its steps. Pure. */
import {
  asAgent,
  durationText,
  type Message,
  type MessageValue,
  msg,
  nameList,
  plural,
  serversIn,
} from '../text/index.js';
import { OLD_HOST } from './cluster/old-hosts.js';
import { NO_SNAPSHOT } from './safety-snapshots.js';
import { STEP_KINDS, type StepTraits, traitsOf } from './step-kinds.js';
import type { Plan, Step, StepAction, StepKind } from './types.js';

export interface OutlineLine {
  readonly text: Message;
  /** Whether this cannot be undone. */
  readonly lasting: boolean;
}

const MAX_NAMED = 3;

/** Returns `node1, node2`, or `64 agents (node1 … node64)`. */
const agentsNamed = (names: readonly string[]): MessageValue =>
  names.length <= MAX_NAMED ? asAgent(nameList(names)) : msg`${names.length} agents (${nameList(names)})`;

const isOne =
  (...kinds: readonly StepKind[]) =>
  ({ kind }: StepAction): boolean =>
    kinds.includes(kind);

const does =
  (...effects: readonly StepTraits['agent'][]) =>
  ({ kind }: StepAction): boolean =>
    effects.includes(STEP_KINDS[kind].agent);

/** Returns `3 servers and 1 client` for the steps that create containers. */
export function agentsByRole(steps: readonly Step[]): Message {
  const servers = steps.filter(startsServer).length;
  return rolesIn(servers, steps.length - servers);
}

export const startsServer = ({ action }: Step): boolean =>
  action.kind === 'container-run' && action.container.command.includes('-server');

/** Returns `3 servers and 1 client`. */
export function rolesIn(servers: number, count: number): Message {
  const clients = plural(count, msg`1 client`, msg`${count} clients`);
  if (servers === 0) return clients;
  return count === 0 ? serversIn(servers) : msg`${serversIn(servers)} and ${clients}`;
}

/** Returns the hosts or nodes of the matching steps. Steps on a node's old host do not affect the node. */
function placesOf(
  { steps, issues }: Plan,
  test: (action: StepAction) => boolean,
  name: 'host' | 'node',
): string[] {
  const old = name === 'node' ? issues.filter(({ code }) => code === OLD_HOST) : [];
  const matching = steps.filter(
    (step) => test(step.action) && !old.some(({ host, node }) => host === step.host && node === step.node),
  );
  return [...new Set(matching.map((step) => step[name] ?? step.host))];
}

/** Returns the hosts whose containers outlast the restart of Docker. The plan reports their live-restore in a note. */
export const liveRestoreHosts = ({ issues }: Plan): ReadonlySet<string> =>
  new Set(
    issues.flatMap(({ code, severity, host = '' }) =>
      code === 'engine-restart' && severity === 'note' ? [host] : [],
    ),
  );

/** Returns the agents that a plan starts, restarts and stops, and the hosts where it restarts Docker with all containers. */
export function interruptionsOf(plan: Plan) {
  const begun = placesOf(plan, does('create', 'start'), 'node');
  // An old container that is being replaced has no running agent.
  const ended = new Set(
    placesOf(
      plan,
      (action) =>
        action.kind === 'container-stop' ||
        (action.kind === 'container-remove' && action.successor === undefined),
      'node',
    ),
  );
  const replaced = placesOf(plan, does('recreate', 'restart'), 'node');
  const restarted = new Set([...replaced, ...begun.filter((name) => ended.has(name))]);
  const kept = liveRestoreHosts(plan);
  return {
    started: begun.filter((name) => !restarted.has(name)),
    restarted: [...restarted],
    stopped: [...ended].filter((name) => !restarted.has(name)),
    docker: placesOf(plan, isOne('engine-dns', 'engine-dns-undo'), 'host').filter((host) => !kept.has(host)),
  };
}

/** Returns the hosts whose Docker restarts, by whether that interrupts containers. */
function dockerRestartsOf(plan: Plan) {
  const { docker } = interruptionsOf(plan);
  // A restart that interrupts nothing has no issue.
  const warned = new Set(
    plan.issues
      .filter(({ code }) => code === 'engine-restart' || code === 'engine-restart-blocked')
      .map(({ host }) => host),
  );
  const inUse = docker.filter((host) => warned.has(host));
  const idle = docker.filter((host) => !warned.has(host));
  return { inUse, idle };
}

/**
 * Returns what a plan starts, what it interrupts, what cannot be undone, and how long it took last time.
 * @param lastMs duration of the last run with the same purpose; undefined if unknown
 * @param hasHostLines the caller itself says what starts, stops and is deleted on each host, and offers the choice of a snapshot
 */
export function outlineOf(plan: Plan, lastMs?: number, hasHostLines = false): readonly OutlineLine[] {
  const { steps, issues } = plan;
  const old = issues.filter(({ code }) => code === OLD_HOST);
  const where = (test: (action: StepAction) => boolean, name: 'host' | 'node') => placesOf(plan, test, name);
  const { started, restarted, stopped } = interruptionsOf(plan);
  const { inUse, idle } = dockerRestartsOf(plan);
  const created = steps.filter(({ action }) => action.kind === 'container-run');
  const byRole = started.length > MAX_NAMED && created.length === started.length && restarted.length === 0;
  const open = where(isOne('firewall-disable'), 'host');
  const wiped = where(isOne('volume-remove'), 'node');
  const lost = where((action) => action.kind === 'snapshot-timer' && action.folder !== undefined, 'host');
  const copied = issues.flatMap(({ code, host }) => (code === 'last-copy' ? (host ?? []) : []));
  const line = (names: readonly string[], text: Message, lasting = false): readonly OutlineLine[] =>
    names.length === 0 ? [] : [{ text, lasting }];
  const hostLine: typeof line = hasHostLines ? () => [] : line;
  const emptied = where(isOne('volume-remove'), 'host');
  // A step has the name of the node that is to run on its host, which has no data yet after a rename.
  const isReplaced = wiped.some((node) => started.includes(node) || restarted.includes(node));
  const wiping = isReplaced
    ? msg`Deletes Consul’s data on ${nameList(emptied)}: this cannot be undone.`
    : msg`Deletes Consul’s data of ${agentsNamed(wiped)}: this cannot be undone.`;
  return [
    ...issues.flatMap(({ code, message }) =>
      code === 'data-lost' ? [{ text: msg`${message}.`, lasting: false }] : [],
    ),
    ...issues.flatMap(({ code, message }) =>
      code === NO_SNAPSHOT || code === 'split-servers' ? [{ text: msg`${message}.`, lasting: true }] : [],
    ),
    ...steps.flatMap(({ action, title }) =>
      action.kind === 'data-backup' ||
      (!hasHostLines && action.kind === 'snapshot' && action.source !== undefined)
        ? [{ text: msg`First: ${title}.`, lasting: false }]
        : [],
    ),
    ...line(
      copied,
      msg`Downloads the last copies of the data from ${nameList(copied)} before it deletes their snapshots.`,
    ),
    ...hostLine(started, msg`Starts ${byRole ? agentsByRole(created) : agentsNamed(started)}.`),
    ...hostLine(restarted, msg`Restarts ${agentsNamed(restarted)}.`),
    ...hostLine(stopped, msg`Stops ${agentsNamed(stopped)}.`),
    ...hostLine(inUse, msg`Restarts Docker, with all its containers, on ${nameList(inUse)}.`),
    ...hostLine(idle, msg`Restarts Docker on ${nameList(idle)}, where no container runs yet.`),
    ...hostLine(open, msg`Turns the firewall off on ${nameList(open)}.`),
    ...hostLine(wiped, wiping, true),
    ...(hasHostLines ? [] : old).map(({ host = '', node = '' }) =>
      emptied.includes(host)
        ? {
            text: msg`Cleans up ${host}, the old host of ${node}, and deletes Consul’s data there: this cannot be undone.`,
            lasting: true,
          }
        : { text: msg`Cleans up ${host}, the old host of ${node}.`, lasting: false },
    ),
    ...hostLine(lost, msg`Deletes the daily snapshots on ${nameList(lost)}: this cannot be undone.`, true),
    ...line(hasHostLines ? [...emptied, ...lost] : [], msg`The deletions above cannot be undone.`, true),
    ...(issues.some(({ code }) => code === 'upgrade')
      ? [{ text: msg`The Consul upgrade cannot be undone.`, lasting: true }]
      : []),
    ...(lastMs === undefined
      ? []
      : [{ text: msg`Last time, this took ${durationText(lastMs)}.`, lasting: false }]),
  ];
}

/** Returns whether a plan stops an agent, opens a port or destroys something: in production, the user has to type the cluster's name. */
export const needsName = (plan: Plan): boolean =>
  plan.steps.some((step) => plan.kind === 'destroy' || traitsOf(step).confirmInProduction) ||
  outlineOf(plan).some(({ lasting }) => lasting);
