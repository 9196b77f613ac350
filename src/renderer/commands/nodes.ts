/** Actions on a running node, shared by its card's menu, the inspector and other views. */
import { create } from 'zustand';
import { type ErrorEnvelope, toEnvelope } from '../../shared/errors.js';
import type { LiveNode, LiveState } from '../../shared/live/index.js';
import { applicationWarnings, verifiedLine } from '../../shared/run/applications.js';
import { type Message, msg, type Text } from '../../shared/text/index.js';
import { has } from '../../shared/versions/index.js';
import { call, newTask } from '../lib/ipc.js';
import { can, offers } from '../stores/connection.js';
import { useDocument } from '../stores/document.js';
import { machineOf } from '../stores/machines.js';
import { notify, notifyError, notifyWarning } from './notify.js';
import { planNodeRestart, showLog } from './pages.js';

export type NodeOperation = 'start' | 'stop' | 'restart' | 'transfer';
export type NodeAction = NodeOperation | 'logs';

export interface NodeName {
  readonly datacenter: string;
  readonly node: string;
}

export interface NodeConfirmation extends NodeName {
  readonly operation: Exclude<NodeOperation, 'start'>;
  /** Why the first attempt was refused; the user can override it. */
  readonly refusal?: ErrorEnvelope;
}

interface NodeOperations {
  /** The operation that waits for the user's confirmation. */
  readonly confirming: NodeConfirmation | null;
  /** Running operations by node name. */
  readonly pending: ReadonlyMap<string, NodeOperation>;
}

const IDLE: NodeOperations = { confirming: null, pending: new Map() };

export const useNodeOperations = create<NodeOperations>(() => IDLE);

// Another cluster can have nodes with the same names.
useDocument.subscribe(({ key }, before) => {
  if (key !== before.key) useNodeOperations.setState(IDLE);
});

/** Returns the operation that is running on a node. */
export const usePendingOperation = (node: string): NodeOperation | undefined =>
  useNodeOperations((state) => state.pending.get(node));

export const ACTION_LABELS: Readonly<Record<NodeAction, Message>> = {
  start: msg`Start`,
  stop: msg`Stop`,
  restart: msg`Restart`,
  transfer: msg`Transfer leadership`,
  logs: msg`Logs`,
};

/** Returns the labels that include the node's host. They name Consul, because the host and its containers keep running. */
export function actionTitles(node: string): Readonly<Record<NodeAction, Message>> {
  const host = machineOf(node);
  return {
    start: msg`Start Consul on ${host}`,
    stop: msg`Stop Consul on ${host}`,
    restart: msg`Restart Consul on ${host}`,
    transfer: msg`Transfer leadership from ${host}`,
    logs: msg`Consul’s log on ${host}`,
  };
}

const doneLabels = (host: string) => ({
  start: msg`Consul was started on ${host}.`,
  stop: msg`Consul was stopped on ${host}.`,
  restart: msg`Consul was restarted on ${host}.`,
});

const nodesOf = (liveState: LiveState | null, datacenter: string): readonly LiveNode[] =>
  liveState?.datacenters.find(({ name }) => name === datacenter)?.nodes ?? [];

/** Returns a node's live state; undefined if it is not watched. */
export const liveNode = (liveState: LiveState | null, { datacenter, node }: NodeName): LiveNode | undefined =>
  nodesOf(liveState, datacenter).find(({ name }) => name === node);

function possibleActions(liveState: LiveState | null, name: NodeName): readonly NodeAction[] {
  const found = liveNode(liveState, name);
  if (found !== undefined && !offers(name.node).agent)
    return found.inTopology && can('restart') ? ['restart', 'logs'] : [];
  if (found === undefined || found.container === null || found.container === 'missing') return [];
  if (found.container !== 'running' && found.container !== 'restarting') return ['start', 'logs'];
  const canTransfer =
    found.leader &&
    has(found.version, 'endpoint', 'POST /v1/operator/raft/transfer-leader') &&
    nodesOf(liveState, name.datacenter).some(
      (other) => other !== found && other.voter === true && other.status === 'alive' && !other.notWorking,
    );
  return canTransfer ? ['restart', 'stop', 'logs', 'transfer'] : ['restart', 'stop', 'logs'];
}

interface OfferedAction {
  readonly action: NodeAction;
  readonly label: Message;
  /** The label with the node's host. */
  readonly title: Message;
  /** Runs the action, or opens its confirmation. */
  run(): void;
}

/** Returns the actions that are currently possible on a node; none unless it has a container or an imported agent. */
export function nodeActions(liveState: LiveState | null, name: NodeName): readonly OfferedAction[] {
  return possibleActions(liveState, name).map((action) => ({
    action,
    label: ACTION_LABELS[action],
    title: actionTitles(name.node)[action],
    run: () => {
      if (action === 'logs') showLog(name.node);
      else if (action === 'start') void operateNode(name, action);
      else if (!offers(name.node).agent) planNodeRestart(name.node);
      else useNodeOperations.setState({ confirming: { ...name, operation: action } });
    },
  }));
}

async function request({ datacenter, node }: NodeName, operation: NodeOperation, anyway: boolean) {
  const task = newTask('operate');
  if (operation === 'transfer') {
    const { leader } = await call('live:transfer-leadership', { task, node });
    return msg`${machineOf(leader)} is now the leader.`;
  }
  const summary = await call('live:operate', { task, datacenter, node, operation, anyway });
  const verified = summary && verifiedLine(summary);
  if (verified !== undefined) notify(verified);
  for (const warning of summary === undefined ? [] : applicationWarnings(summary)) notifyWarning(warning);
  return doneLabels(machineOf(node))[operation];
}

/**
 * Runs an operation without confirmation, and reports the result. If the cluster needs the server for quorum, asks whether to continue.
 * @param anyway skips that check
 */
export async function operateNode(name: NodeName, operation: NodeOperation, anyway = false): Promise<void> {
  const { datacenter, node } = name;
  const { getState, setState } = useNodeOperations;
  if (getState().pending.has(node)) return;
  const { key } = useDocument.getState();
  const isOpen = (): boolean => useDocument.getState().key === key;
  setState(({ pending }) => ({ pending: new Map(pending).set(node, operation) }));
  try {
    notify(await request(name, operation, anyway));
  } catch (error) {
    const refusal = toEnvelope(error);
    if (
      refusal.code === 'blocked' &&
      !anyway &&
      (operation === 'stop' || operation === 'restart') &&
      isOpen()
    )
      setState({ confirming: { datacenter, node, operation, refusal } });
    else notifyError(error);
  } finally {
    if (isOpen())
      setState(({ pending }) => ({ pending: new Map([...pending].filter(([other]) => other !== node)) }));
  }
}

export interface MaintenanceTarget extends NodeName {
  /** ID of one service of the node; absent: the node itself. */
  readonly service?: string;
}

declare module '../stores/ui.js' {
  interface FeatureDialogs {
    readonly maintenance: { readonly kind: 'maintenance'; readonly target: MaintenanceTarget };
  }
}

const subjectOf = (node: string, service: string | undefined): Text =>
  service === undefined ? machineOf(node) : msg`${service} on ${machineOf(node)}`;

export function maintenanceTitle({ node, service }: MaintenanceTarget, on: boolean): Message {
  const what = subjectOf(node, service);
  return on ? msg`Put ${what} into maintenance` : msg`Take ${what} out of maintenance`;
}

/**
 * Starts or ends maintenance mode of a node, or of one service instance on it.
 * @param reason null ends it
 */
export async function setMaintenance(
  node: string,
  service: string | undefined,
  reason: string | null,
): Promise<void> {
  const on = reason !== null;
  const of = service === undefined ? {} : { service };
  await call('live:maintenance', { task: newTask('maintenance'), node, ...of, on, reason: reason ?? '' });
  const what = subjectOf(node, service);
  notify(on ? msg`${what} is in maintenance.` : msg`${what} is out of maintenance.`);
}
