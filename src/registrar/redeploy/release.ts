/** Decides whether the containers that a command has left pass. Pure. */
import { asRunning } from '../../shared/capabilities/registrar/labels/as-running.js';
import type { ContainerExit } from '../../shared/capabilities/registrar/labels/exits.js';
import { mapContainers } from '../../shared/capabilities/registrar/labels/mapping.js';
import { namesOf } from '../../shared/capabilities/registrar/labels/names.js';
import { healthCheckId, labelCheckId } from '../../shared/capabilities/registrar/labels/ownership.js';
import { containerName } from '../../shared/capabilities/registrar/labels/ports.js';
import type { InspectedContainer, MappingOptions } from '../../shared/capabilities/registrar/labels/types.js';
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
  const failing = checks.find((check) => !isPassing(check));
  if (failing?.CheckID === healthCheckId(service.ID))
    return `${subject} has not passed its HEALTHCHECK. See: docker inspect -f '{{json .State.Health}}' ${container.name}`;
  if (failing !== undefined)
    return `${subject} does not pass its check: ${outputOf(failing) || 'it has no result yet.'}`;
  // The node's own checks, such as its maintenance, say nothing about the release.
  const isListed = here.some(
    ({ Service, Checks }) =>
      isInstance(instance, Service) && Checks.every((check) => check.ServiceID === '' || isPassing(check)),
  );
  return isListed ? undefined : `${subject} passes, but the catalog does not show that yet.`;
}

/** Returns whether a container that no longer runs was meant to provide a service. */
function wasOf(name: string, container: InspectedContainer, options: MappingOptions): boolean {
  const [mapping] = mapContainers([asRunning(container)], options);
  if (mapping === undefined) return false;
  if (mapping.services.length > 0) return mapping.services.some(({ Name }) => isSameName(Name, name));
  const isLeftOut = mapping.reasons.some(({ code }) => ['not-labelled', 'ignored', 'one-off'].includes(code));
  return !isLeftOut && namesOf(container).includes(name.toLowerCase());
}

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
    const name = containerName(container);
    const mayReturn =
      view.unsettled.has(container.Id) ||
      [...view.running, ...view.stopping].some(({ Id }) => Id === container.Id);
    return {
      text: `The container ${name} exited with code ${exit.code}. See: docker logs ${name}`,
      isFinal: isCrash && !mayReturn,
    };
  });
}

/** Returns why a service has no instance, by the running containers that seem to be meant. */
function absenceOf(name: string, { view, options }: Release): string {
  const meant = mapContainers(view.running, options).find((_, index) => {
    const container = view.running[index];
    return container !== undefined && namesOf(container).includes(name.toLowerCase());
  });
  if (meant === undefined) return `No running container here has the label SERVICE_NAME=${name}.`;
  return meant.services.length > 0
    ? `The container ${meant.name} provides ${meant.services.map(({ Name }) => Name).join(', ')}, but not ${name}.`
    : `The container ${meant.name} cannot be registered (${meant.reasons[0]?.code}). "raftyard containers FILE" says why.`;
}

/** Returns what keeps a release from passing; empty if nothing does. */
export function pendingIn(release: Release): Pending[] {
  const { surveys, expected } = release;
  const exits = exitsOf(release);
  const hasNone = surveys.every(({ instances }) => instances.length === 0);
  const absent = surveys.filter(
    ({ name, instances }) => instances.length === 0 && (hasNone || expected.includes(name)),
  );
  const texts = [
    ...(exits.length > 0 ? [] : absent.map(({ name }) => absenceOf(name, release))),
    ...surveys.flatMap((survey) => survey.instances.flatMap((one) => whyNotPassing(survey, one) ?? [])),
    ...new Set(surveys.flatMap(adviceIn)),
  ];
  return [...exits, ...texts.map((text) => ({ text }))];
}
