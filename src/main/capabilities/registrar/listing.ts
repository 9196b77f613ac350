/** Compares the containers of a host with the services of its agent. Pure. */

import { reasonMessage, reasonSeverity } from '../../../shared/capabilities/registrar/labels/messages.js';
import { containerOfService } from '../../../shared/capabilities/registrar/labels/ownership.js';
import type { RegistrarStatus } from '../../../shared/capabilities/registrar/labels/status.js';
import type {
  ContainerMapping,
  ServiceDefinition,
} from '../../../shared/capabilities/registrar/labels/types.js';
import { USE_LABELS } from '../../../shared/capabilities/registrar/labels/variables.js';
import type {
  ContainerService,
  ListedContainer,
  StaleInstance,
} from '../../../shared/capabilities/registrar/live/containers.js';
import { failureAdvice } from '../../../shared/live/container-advice.js';
import { isMaintenanceCheck } from '../../../shared/live/maintenance.js';
import type { ObservedCheck } from '../../../shared/live/observations.js';
import { checkCount, worstOf } from '../../../shared/live/service-health.js';
import { firstOf, type Message, msg } from '../../../shared/text/index.js';
import { show } from '../../../shared/topology/text.js';
import { defined } from '../../../shared/values/defined.js';
import { addressOf, isLoopback } from '../../../shared/values/index.js';
import type { NodeInstance } from '../../consul/instances.js';
import { type Failure, failureText, listedFailure } from './crashes.js';

/** A node's instances at its agent and in the catalog. */
export interface AgentView {
  readonly instances: readonly NodeInstance[];
  readonly checks: readonly Pick<ObservedCheck, 'id' | 'serviceId' | 'status' | 'output'>[];
  /** The node's instances in the catalog; empty without a leader. */
  readonly catalog: readonly NodeInstance[];
}

/** A container with the services that its labels define. */
export type Mapped = ContainerMapping &
  Pick<
    ListedContainer,
    | 'image'
    | 'state'
    | 'remarks'
    | 'own'
    | 'project'
    | 'composeService'
    | 'imageId'
    | 'exitCode'
    | 'defines'
    | 'worker'
    | 'noRestartPolicy'
  > & {
    readonly failure?: Failure | undefined;
    readonly ignoredVariables?: readonly string[];
  };

function healthOf(
  container: string,
  id: string,
  agent: AgentView | undefined,
): Pick<ContainerService, 'status' | 'checkCount' | 'maintenance'> {
  if (agent === undefined) return { status: 'unknown' };
  if (!agent.instances.some((one) => one.id === id && containerOfService(one.meta) === container))
    return { status: 'unregistered' };
  const checks = agent.checks.filter(({ serviceId }) => serviceId === id);
  const has = (status: string): boolean => checks.some((one) => one.status === status);
  return {
    status: has('critical') ? 'critical' : has('warning') ? 'warning' : 'passing',
    checkCount: checkCount(checks),
    ...(worstOf(checks) === 'maintenance' && { maintenance: true }),
  };
}

/**
 * Returns a container as it is listed.
 * @param agent undefined if it does not answer
 * @param registrar `off` if the document has none; otherwise its status file, if it has a current one
 */
export function listed(
  mapped: Mapped,
  agent: AgentView | undefined,
  registrar: RegistrarStatus | 'off' | undefined,
): ListedContainer {
  const { id, name, image, state, remarks = [], own, project, failure, ignoredVariables = [] } = mapped;
  const { composeService, imageId, exitCode, defines, worker, noRestartPolicy } = mapped;
  const reasons = [
    ...mapped.reasons,
    ...(typeof registrar === 'object' ? (registrar.containers[id] ?? []) : []),
  ];
  const services = mapped.services.map(
    ({ ID, Name, Address, Port, Tags }: ServiceDefinition): ContainerService => ({
      id: ID,
      name: Name,
      address: Address,
      port: Port,
      tags: Tags,
      ...healthOf(id, ID, agent),
      ...(reasons.some((one) => one.code === 'redeploying' && one.id === ID) && { redeploying: true }),
    }),
  );
  const sentences = [
    ...(failure === undefined
      ? []
      : [msg`${failureText(name, failure)}. ${failureAdvice(name, failure.state)}`]),
    ...reasons
      .filter(
        ({ code }) =>
          failure === undefined || !['not-running', 'not-labelled', 'network-lost'].includes(code),
      )
      .map((reason) =>
        own && reason.code === 'not-labelled' ? msg`Raftyard manages it.` : reasonMessage(reason),
      ),
    ...(ignoredVariables.length === 0
      ? []
      : [
          msg`These environment variables are ignored: ${firstOf(
            ignoredVariables.map((key) => show(key)),
            5,
          )}.`,
          USE_LABELS,
        ]),
    ...(registrar === 'off' && services.length > 0
      ? [msg`The document does not set registerContainers.`]
      : []),
  ];
  const [first, ...others] = sentences;
  return {
    id,
    name,
    image,
    ...defined({ imageId, project, composeService }),
    state,
    services,
    ...defined({ exitCode, defines, worker, noRestartPolicy }),
    ...(first === undefined ? {} : { reason: others.reduce((all, one) => msg`${all} ${one}`, first) }),
    refused: reasons.some((reason) => reasonSeverity(reason) === 'error'),
    ...(remarks.length === 0 ? {} : { remarks }),
    ...(failure && listedFailure(failure)),
    ...(own ? { own } : {}),
  };
}

/** Returns whether a failed check suggests that its service is gone: not if something answered, or if it asked another address. */
function suggestsGone(output: string, address: string): boolean {
  if (/^HTTP \S+ \S+ \d{3}\b|x509:|tls:|HTTP response/.test(output)) return false;
  const name = /\blookup ([^\s:]+)/.exec(output)?.[1];
  if (name !== undefined) return name === address;
  const isLocal = (one: string): boolean => one === '' || one === 'localhost' || isLoopback(one);
  return isLocal(address) || !isLoopback(addressOf(/dial tcp (\S+:\d+):/.exec(output)?.[1] ?? ''));
}

/**
 * Returns the instances of a node that are probably left over: the registrar's without a container, those that only the catalog has, and
 * others whose check finds nothing at their address.
 * @param declared IDs of the node's services in the document, which are never stale
 */
export function staleInstances(
  containers: readonly ContainerMapping[],
  agent: AgentView,
  declared: readonly string[],
): readonly StaleInstance[] {
  const atAgent = ({ id, meta, address }: NodeInstance): Message | undefined => {
    const owner = containerOfService(meta);
    if (owner === undefined) {
      const failing = agent.checks.some(
        (check) =>
          check.serviceId === id &&
          check.status === 'critical' &&
          !isMaintenanceCheck(check.id) &&
          suggestsGone(check.output, address),
      );
      return failing ? msg`It was registered through the agent's API, and its check is critical.` : undefined;
    }
    const container = containers.find((one) => one.id === owner);
    if (container === undefined) return msg`Its container no longer exists.`;
    return container.services.some(({ ID }) => ID === id)
      ? undefined
      : msg`Its container ${container.name} no longer provides it.`;
  };
  const local = new Set(agent.instances.map(({ id }) => id));
  return [
    ...agent.instances.map((one) => ({ ...one, reason: atAgent(one) })),
    ...agent.catalog
      .filter(({ id }) => !local.has(id))
      .map((one) => ({ ...one, reason: msg`It is in the catalog, but its agent does not have it.` })),
  ].flatMap(({ id, name, address, port, reason }) =>
    reason === undefined || name === 'consul' || declared.includes(id)
      ? []
      : [{ id, name, address, port, reason }],
  );
}
