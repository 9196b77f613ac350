/** Decides where maintenance and deregistration of an instance can take effect, and what would undo them. Pure. */
import { type Message, msg } from '../text/index.js';
import { RPC_PORT } from '../values/index.js';
import { SERF } from './lookup.js';
import { isMaintenanceCheck } from './maintenance.js';

export type InstanceAction = 'start-maintenance' | 'end-maintenance' | 'deregister';

export interface InstanceName {
  readonly datacenter: string;
  readonly service: string;
  readonly node: string;
  readonly id: string;
}

/** Where an instance is changed: at its own agent, or in the catalog. */
export type Via = 'agent' | 'catalog';

export interface Verdict {
  /** null: it is left as it is. */
  readonly via: Via | null;
  /** Why it is left, or what can undo the change. It names no instance, so that equal notes can be grouped. */
  readonly note?: Message;
}

export interface InstancesReview {
  readonly instances: readonly (InstanceName & Verdict)[];
  readonly risks: readonly Message[];
}

export interface InstanceFacts {
  /** As the catalog has it, with the checks of its node; undefined if it is not there. */
  readonly entry:
    | {
        readonly port: number;
        readonly checks: readonly {
          readonly check: string;
          readonly serviceId: string;
          readonly status: string;
        }[];
      }
    | undefined;
  /** Whether requests can be sent to the agent of its node. */
  readonly hasRoute: boolean;
  readonly inDocument: boolean;
  /** Set if the registrar registered it. `unknown`: its host's containers were not read. */
  readonly container?: 'running' | 'gone' | 'unknown' | undefined;
}

/** Only agents have the gossip check, and the catalog has it for every datacenter, unlike the member list. */
export function agentIn(entry: InstanceFacts['entry']): 'alive' | 'failed' | 'none' {
  const gossip = entry?.checks.find(({ check }) => check === SERF);
  if (gossip === undefined) return 'none';
  return gossip.status === 'passing' ? 'alive' : 'failed';
}

const left = (note: Message): Verdict => ({ via: null, note });

/** An agent restores its node's catalog entries: https://developer.hashicorp.com/consul/docs/concept/consistency */
function deregistration({ entry, hasRoute, inDocument, container }: InstanceFacts): Verdict {
  const agent = agentIn(entry);
  if (agent === 'none')
    return {
      via: 'catalog',
      note: msg`Its node has no agent. It returns only if a program registers it in the catalog again.`,
    };
  if (agent === 'failed')
    return { via: 'catalog', note: msg`Its agent is down, and registers it again if it comes back.` };
  if (inDocument)
    return left(
      msg`The document defines it, so its agent would register it again. Remove its definition instead.`,
    );
  if (container === 'running')
    return left(msg`The registrar would register it again. Stop its container, or use maintenance mode.`);
  if (!hasRoute)
    return left(
      msg`Its agent would register it again, and Raftyard cannot reach that agent. Run consul services deregister on its node.`,
    );
  if (container === 'unknown')
    return { via: 'agent', note: msg`The registrar registers it again if its container is running.` };
  return container === 'gone'
    ? { via: 'agent' }
    : {
        via: 'agent',
        note: msg`If a configuration file defines it, its agent registers it again at the next reload or restart. Its program can also register it again.`,
      };
}

function maintenance({ entry, hasRoute, container }: InstanceFacts, on: boolean): Verdict {
  const paused = entry?.checks.filter(({ check }) => isMaintenanceCheck(check)) ?? [];
  const ofNode = paused.some(({ serviceId }) => serviceId === '')
    ? msg`Its node is in maintenance, which is ended separately.`
    : undefined;
  if (paused.some(({ serviceId }) => serviceId !== '') === on)
    return left(on ? msg`It is already in maintenance.` : (ofNode ?? msg`It is not in maintenance.`));
  const agent = agentIn(entry);
  if (agent !== 'alive') return left(msg`Maintenance mode needs a running agent on its node.`);
  if (!hasRoute) return left(msg`Raftyard cannot reach its agent. Run consul maint on its node.`);
  const note =
    on && container !== undefined
      ? msg`If its container stops and starts, the registrar registers it again without maintenance mode.`
      : ofNode;
  return { via: 'agent', ...(note && { note }) };
}

/** Returns what an action does to an instance. */
export function verdictOn(
  action: InstanceAction,
  { service, id }: InstanceName,
  facts: InstanceFacts,
): Verdict {
  if (facts.entry === undefined) return left(msg`It is no longer registered, or the token cannot read it.`);
  // A user's service may have the same ID or name.
  if (service === 'consul' && id === 'consul' && facts.entry.port === RPC_PORT)
    return left(msg`The Consul servers maintain this entry themselves.`);
  return action === 'deregister' ? deregistration(facts) : maintenance(facts, action === 'start-maintenance');
}
