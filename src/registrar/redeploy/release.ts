/** Decides whether the containers that a command has left pass. Pure. */
import { asRunning } from '../../shared/capabilities/registrar/labels/as-running.js';
import type { ContainerExit } from '../../shared/capabilities/registrar/labels/exits.js';
import { mapContainers } from '../../shared/capabilities/registrar/labels/mapping.js';
import { namesOf } from '../../shared/capabilities/registrar/labels/names.js';
import {
  healthCheckId,
  labelCheckId,
  unconfirmedCheckId,
} from '../../shared/capabilities/registrar/labels/ownership.js';
import { containerName } from '../../shared/capabilities/registrar/labels/ports.js';
import type {
  InspectedContainer,
  MappingOptions,
  Reason,
} from '../../shared/capabilities/registrar/labels/types.js';
import type { AgentCheck } from '../agent.js';
import type { ContainerView } from '../containers.js';
import { adviceFor } from './check-advice.js';
import { checksAt, type Instance, isInstance, isPassing, isSameName, subjectOf } from './instances.js';
import type { Survey } from './survey.js';

const MAX_OUTPUT = 500;

/** A container that has exited since the command began. */
export interface Ended {
  readonly container: InspectedContainer;
  readonly exit: ContainerExit;
}

/** Why a release has not passed. A final reason cannot change by waiting. */
export interface Pending {
  readonly text: string;
  readonly isFinal?: boolean;
  /** It is worth telling at once, although the release may still pass. */
  readonly isUrgent?: boolean;
}

type Local = Pick<Survey, 'name' | 'instances' | 'agent' | 'here'>;

/** By default, an HTTP check stores only the last character of the body. */
const outputOf = ({ Output = '' }: AgentCheck): string =>
  Output.replace(/ Output: .?$/su, '')
    .trim()
    .slice(0, MAX_OUTPUT);

function whyNotPassing({ agent, here }: Local, instance: Instance): string | undefined {
  const { service, container } = instance;
  const subject = subjectOf(instance);
  const checks = checksAt(agent, instance);
  const has = (id: string): boolean => checks?.some(({ CheckID }) => CheckID === id) === true;
  if (checks === undefined || !service.Checks.every(({ CheckID }) => has(CheckID)))
    return `${subject} is not registered. "raftyard containers FILE" says why.`;
  const allFailing = checks.filter((check) => !isPassing(check));
  const failing = allFailing.find(({ CheckID }) => CheckID !== unconfirmedCheckId(service.ID));
  if (failing?.CheckID === healthCheckId(service.ID))
    return `${subject} has not passed its HEALTHCHECK. See: docker inspect -f '{{json .State.Health}}' ${container.name}`;
  if (failing !== undefined)
    return `${subject} does not pass its check: ${outputOf(failing) || 'it has no result yet.'}`;
  if (allFailing.length > 0)
    return `${subject} passes its check only by a redirect, or has not been asked yet.`;
  // The node's own checks, such as its maintenance, say nothing about the release.
  const isListed = here.some(
    ({ Service, Checks }) =>
      isInstance(instance, Service) && Checks.every((check) => check.ServiceID === '' || isPassing(check)),
  );
  return isListed ? undefined : `${subject} passes, but the catalog does not show that yet.`;
}

/** Returns whether a container, which need not run, was meant to provide a service. */
export function wasOf(name: string, container: InspectedContainer, options: MappingOptions): boolean {
  const [mapping] = mapContainers([asRunning(container)], options);
  if (mapping === undefined) return false;
  if (mapping.services.length > 0) return mapping.services.some(({ Name }) => isSameName(Name, name));
  const isLeftOut = mapping.reasons.some(({ code }) => ['not-labelled', 'ignored', 'one-off'].includes(code));
  return !isLeftOut && namesOf(container).includes(name.toLowerCase());
}

export const passingIn = (survey: Local): Instance[] =>
  survey.instances.filter((instance) => whyNotPassing(survey, instance) === undefined);

/** Returns the instances that have a failing check at the agent. */
export const failingIn = ({ agent, instances }: Local): Instance[] =>
  instances.filter((instance) => checksAt(agent, instance)?.every(isPassing) === false);

function adviceIn({ agent, instances }: Local): string[] {
  return instances.flatMap((instance) =>
    (checksAt(agent, instance) ?? [])
      .filter((check) => check.CheckID === labelCheckId(instance.service.ID) && !isPassing(check))
      .flatMap(({ Output = '' }) => adviceFor(instance.service, Output) ?? []),
  );
}

export interface Release {
  readonly surveys: readonly Local[];
  /** The services that had an instance here before the command. */
  readonly expected: readonly string[];
  /** Only containers that the command started. */
  readonly ended: readonly Ended[];
  /** Returns whether the command created or started a container. */
  readonly isNew: (id: string) => boolean;
  readonly view: ContainerView;
  readonly options: MappingOptions;
}

function exitsOf({ surveys, ended, view, options }: Release): Pending[] {
  return ended.flatMap(({ container, exit }) => {
    const survey = surveys.find(({ name }) => wasOf(name, container, options));
    if (survey === undefined) return [];
    const own = survey.instances.filter((one) => one.container.id === container.Id);
    const hasRecovered = own.length > 0 && own.every((one) => whyNotPassing(survey, one) === undefined);
    const isCrash = !exit.requested && exit.code !== 0;
    if (hasRecovered || (!isCrash && survey.instances.length > 0)) return [];
    const mayReturn =
      view.unsettled.has(container.Id) ||
      [...view.running, ...view.stopping].some(({ Id }) => Id === container.Id);
    // A job from the same image ends without an error too, and the container that follows it may not be inspected yet.
    const hasQuit = !exit.requested && view.unsettled.size === 0;
    return {
      text: `The container ${containerName(container)} exited with code ${exit.code}.`,
      isFinal: (isCrash || hasQuit) && !mayReturn,
      isUrgent: isCrash,
    };
  });
}

/** Returns what is wrong with a label, if that is the reason. A container's labels never change. */
function labelFaultIn(reason: Reason): string | undefined {
  switch (reason.code) {
    case 'invalid-value':
      return `${reason.key} has an invalid value`;
    case 'reserved':
    case 'script-check':
    case 'check-protocol':
    case 'credentials-required':
      return `${reason.key} is refused`;
    case 'name-not-allowed':
      return `registerContainers.services does not list ${reason.name}`;
    default:
      return undefined;
  }
}

const hasInvalidName = (reason: Reason): boolean =>
  reason.code === 'invalid-value' && reason.expected === 'name';

/** Returns the new containers that were meant to provide a service, and whose labels prevent that. */
function labelFaultsOf({ surveys, view, options, isNew }: Release): Pending[] {
  const providing = surveys.flatMap(({ instances }) => instances.map(({ container }) => container.id));
  const suspects = view.running.filter(({ Id }) => isNew(Id) && !providing.includes(Id));
  if (suspects.length === 0) return [];
  return mapContainers(view.running, options).flatMap((mapping) => {
    const container = suspects.find(({ Id }) => Id === mapping.id);
    const [fault] = mapping.reasons.flatMap((reason) => labelFaultIn(reason) ?? []);
    if (container === undefined || fault === undefined) return [];
    const isMeantFor = ({ name, instances }: Local): boolean =>
      namesOf(container).includes(name.toLowerCase()) ||
      (instances.length === 0 && mapping.reasons.some(hasInvalidName));
    if (!surveys.some(isMeantFor)) return [];
    const text = `The container ${mapping.name} cannot be registered: ${fault}. "raftyard containers FILE" says more.`;
    return { text, isFinal: true };
  });
}

/** Returns why a service has no instance, by the running containers that seem to be meant. */
function absenceOf(name: string, { view, options, isNew }: Release): string {
  const named = mapContainers(view.running, options).filter((_, index) => {
    const container = view.running[index];
    return container !== undefined && namesOf(container).includes(name.toLowerCase());
  });
  const meant = named.find(({ id }) => isNew(id)) ?? named[0];
  if (meant === undefined) return `No running container here has the label SERVICE_NAME=${name}.`;
  return meant.services.length > 0
    ? `The container ${meant.name} provides ${meant.services.map(({ Name }) => Name).join(', ')}, but not ${name}.`
    : `The container ${meant.name} cannot be registered (${meant.reasons[0]?.code}). "raftyard containers FILE" says why.`;
}

/** Returns what keeps a release from passing; empty if nothing does. */
export function pendingIn(release: Release): Pending[] {
  const { surveys, expected } = release;
  const faults = [...exitsOf(release), ...labelFaultsOf(release)];
  const hasNone = surveys.every(({ instances }) => instances.length === 0);
  const absent = surveys.filter(
    ({ name, instances }) => instances.length === 0 && (hasNone || expected.includes(name)),
  );
  const texts = [
    ...(faults.length > 0 ? [] : absent.map(({ name }) => absenceOf(name, release))),
    ...surveys.flatMap((survey) => survey.instances.flatMap((one) => whyNotPassing(survey, one) ?? [])),
    ...new Set(surveys.flatMap(adviceIn)),
  ];
  return [...faults, ...texts.map((text) => ({ text }))];
}
