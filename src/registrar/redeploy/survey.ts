/** Decides from one reading what a redeploy may take out of DNS. Pure. */

import { isDnsName } from '../../shared/capabilities/registrar/labels/mapping.js';
import { containerOfService } from '../../shared/capabilities/registrar/labels/ownership.js';
import { hostOf, type RegistrarSettings } from '../../shared/capabilities/registrar/labels/settings.js';
import { isClaimId } from '../../shared/values/claims.js';
import type { AgentState, HealthEntry } from '../agent.js';
import { checksAt, type Instance, isCritical, isInstance, isPassing, isSameName } from './instances.js';

/** What is known about one service. */
export interface Survey extends Pick<RegistrarSettings, 'hosts'> {
  readonly name: string;
  readonly node: string;
  /** Its instances on this host, by their labels. */
  readonly instances: readonly Instance[];
  readonly agent: AgentState;
  /** Its entries on this node, which the registrar's token can read. */
  readonly here: readonly HealthEntry[];
  /** Its entries on all nodes, as DNS can read them. */
  readonly visible: readonly HealthEntry[];
}

export const namesIn = (surveys: readonly Pick<Survey, 'name'>[]): string =>
  surveys.map(({ name }) => name).join(', ');

/** Returns whether no host has an instance of a service, not even a failing one. */
export const isNowhere = ({ instances, visible }: Survey): boolean =>
  instances.length === 0 && visible.every(({ Service }) => isClaimId(Service.ID));

/** Returns whether ACLs hide this node's instances from DNS. The run's own claim shows that at any time. */
export function isHidden({ node, here, visible }: Survey): boolean {
  const isOwn = ({ Node }: HealthEntry): boolean => isSameName(Node.Node, node);
  return here.some(isOwn) && !visible.some(isOwn);
}

/** Returns why a redeploy cannot protect a service here, and what to do; undefined if it can. */
export function obstacleOf(survey: Survey): string | undefined {
  const { name, node, agent, here, instances } = survey;
  const registered = [
    ...agent.services.filter(({ Service }) => isSameName(Service, name)),
    ...here.flatMap(({ Node, Service }) => (isSameName(Node.Node, node) ? Service : [])),
  ];
  const foreign = registered.find(({ Meta }) => containerOfService(Meta) === undefined);
  if (foreign !== undefined)
    return `The instance ${foreign.ID} of ${name} was not registered from a container's labels, so the registrar cannot take it out of DNS. Remove that registration, or use "raftyard maintenance" instead.`;
  const paused = registered.find(({ ID }) =>
    agent.checks.some(({ CheckID }) => CheckID === `_service_maintenance:${ID}`),
  );
  if (paused !== undefined)
    return `The instance ${paused.ID} is in maintenance, and replacing it would end that. End it first: raftyard maintenance FILE --node ${hostOf(survey, node)} --service ${paused.ID} --off`;
  if (instances.length > 0 && isHidden(survey))
    return `ACLs hide ${name} on ${hostOf(survey, node)} from requests without a token, such as those of DNS. Allow them to read the service and its nodes; "raftyard lookup FILE ${name}" has the details.`;
  return undefined;
}

/** Returns the instances that get requests. The agent knows of a change before the catalog, so either counts. */
export function servingIn({ instances, agent, here }: Survey): Instance[] {
  const isNodeOut = agent.checks.some((check) => check.ServiceID === '' && isCritical(check));
  return instances.filter(
    (instance) =>
      (!isNodeOut && checksAt(agent, instance)?.some(isCritical) === false) ||
      here.some(({ Service, Checks }) => isInstance(instance, Service) && !Checks.some(isCritical)),
  );
}

/** Returns whether the catalog has any of this host's instances. */
export const isListed = (instances: readonly Instance[], surveys: readonly Survey[]): boolean =>
  surveys.some(({ here }) => here.some(({ Service }) => instances.some((one) => isInstance(one, Service))));

/** Returns the healthy instances on other nodes. One that warns does not count, because DNS may be set to leave it out. */
export const healthyElsewhere = ({ node, visible }: Pick<Survey, 'node' | 'visible'>): HealthEntry[] =>
  visible.filter(
    ({ Node, Service, Checks }) =>
      !isSameName(Node.Node, node) && !isClaimId(Service.ID) && Checks.every(isPassing),
  );

/** Returns the tags for which DNS has no answer without this host's instances. */
export function tagsOnlyHere(survey: Survey): string[] {
  const others = healthyElsewhere(survey).flatMap(({ Service }) => Service.Tags ?? []);
  const own = new Set(servingIn(survey).flatMap(({ service }) => service.Tags.filter(isDnsName)));
  return [...own].filter((tag) => !others.some((other) => isSameName(other, tag)));
}
