/** Says what a command has changed, by comparing the instances before and after it. Pure. */
import { hostOf } from '../../shared/capabilities/registrar/labels/settings.js';
import { differingObjects } from '../../shared/capabilities/registrar/labels/traefik-objects.js';
import { isClaimId } from '../../shared/values/claims.js';
import { type Instance, isCritical, isSameName } from './instances.js';
import type { Survey } from './survey.js';

export interface Outcome {
  /** This host's instances at the start of the turn, without those of other services that changed for reasons of their own. */
  readonly before: readonly Instance[];
  /** All of this host's instances now. */
  readonly after: readonly Instance[];
  /** Of the named services, now. */
  readonly surveys: readonly Survey[];
}

const distinct = <T>(all: readonly T[]): T[] => [...new Set(all)];

const ofService = (name: string, instances: readonly Instance[]): Instance[] =>
  instances.filter(({ service }) => isSameName(service.Name, name));

const inOtherContainers = (instances: readonly Instance[], others: readonly Instance[]): Instance[] =>
  instances.filter(({ container }) => !others.some((other) => other.container.id === container.id));

const imagesOf = (instances: readonly Instance[]): string =>
  distinct(instances.map(({ image }) => image)).join(', ');

function imageLine(name: string, before: readonly Instance[], after: readonly Instance[]): string {
  const removed = inOtherContainers(before, after);
  const added = inOtherContainers(after, before);
  if (after.length === 0) return `${name} has no instance here now. Its old image was ${imagesOf(before)}.`;
  if (before.length === 0) return `${name} was not running here. Its new image is ${imagesOf(after)}.`;
  if (added.length === 0) {
    const wasRestarted = after.some(({ key }) => !before.some((old) => old.key === key));
    const state = wasRestarted ? 'was restarted, and still has' : 'still has';
    return `No container of ${name} was replaced: it ${state} the image ${imagesOf(after)}.`;
  }
  if (removed.length === 0)
    return `${name} has a new container with the image ${imagesOf(added)}. Those with ${imagesOf(before)} still run.`;
  const change =
    imagesOf(removed) === imagesOf(added)
      ? `${name} was replaced, and has the same image as before: ${imagesOf(added)}.`
      : `${name} was replaced. Its old image was ${imagesOf(removed)}, and its new image is ${imagesOf(added)}.`;
  const kept = distinct(inOtherContainers(after, added).map(({ container }) => container.name));
  return kept.length === 0 ? change : `${change} The command left ${kept.join(', ')} in place.`;
}

/** Returns a line for each named service that has or had an instance here. */
export const imageLines = ({ before, surveys }: Outcome): string[] =>
  surveys.flatMap(({ name, instances }) => {
    const old = ofService(name, before);
    const wasNeverHere = old.length === 0 && instances.length === 0;
    return wasNeverHere ? [] : imageLine(name, old, instances);
  });

function portWarnings({ name, instances }: Survey, before: readonly Instance[]): string[] {
  const portsOf = (all: readonly Instance[]): number[] => distinct(all.map(({ service }) => service.Port));
  const old = ofService(name, before);
  const [oldPorts, newPorts] = [portsOf(old), portsOf(instances)];
  // Callers cannot rely on a port that Docker chooses anew at each start.
  const reliable = portsOf(old.filter(({ hasChosenPort }) => !hasChosenPort));
  const closed = reliable.filter((port) => !newPorts.includes(port));
  const opened = newPorts.filter((port) => !oldPorts.includes(port));
  const hasMoved = closed.length > 0 && opened.length > 0;
  if (!hasMoved) return [];
  return [
    `The port of ${name} has changed from ${closed.join(', ')} to ${opened.join(', ')}. Callers that use the old port fail on this host.`,
  ];
}

function traefikWarnings({ node, hosts, instances, visible }: Survey): string[] {
  const servingElsewhere = visible.filter(
    ({ Node, Service, Checks }) =>
      !isSameName(Node.Node, node) && !isClaimId(Service.ID) && !Checks.some(isCritical),
  );
  const conflicts = servingElsewhere.flatMap(({ Node, Service }) =>
    instances
      .flatMap(({ service }) => differingObjects(service.Tags, Service.Tags ?? []))
      .map((object) => ({ object, rival: hostOf({ hosts }, Node.Node) })),
  );
  return distinct(conflicts.map(({ object }) => object)).map((object) => {
    const rivals = distinct(
      conflicts.flatMap((conflict) => (conflict.object === object ? conflict.rival : [])),
    );
    return `traefik.${object} now differs from that on ${rivals.join(', ')}, so Traefik drops it and answers 404 until all hosts agree. Redeploy there now. Next time, rename it when you change it.`;
  });
}

/** Returns the services that the command has replaced, restarted or stopped, although they were not named. */
function unnamedIn({ before, after, surveys }: Outcome): string[] {
  const isNamed = ({ service }: Instance): boolean =>
    surveys.some(({ name }) => isSameName(name, service.Name));
  const stillRuns = ({ key }: Instance): boolean => after.some((instance) => instance.key === key);
  return distinct(
    before.filter((old) => !isNamed(old) && !stillRuns(old)).map(({ service }) => service.Name),
  );
}

export const warningsAbout = (outcome: Outcome): string[] => [
  ...outcome.surveys.flatMap((survey) => portWarnings(survey, outcome.before)),
  ...unnamedIn(outcome).map((name) => {
    const verb = ofService(name, outcome.after).length > 0 ? 'replaced' : 'stopped';
    return `${name} was also ${verb} meanwhile, and may have lost requests. If the command did that, name it too, or limit the command.`;
  }),
  ...outcome.surveys.flatMap(traefikWarnings),
];

/** Returns why a name in a list was wrong: this host does not have it, and the command has replaced a service that was not named. */
export function mistakenName(outcome: Outcome): string | undefined {
  const absent = outcome.surveys.find(({ instances }) => instances.length === 0);
  const [replaced] = unnamedIn(outcome);
  if (absent === undefined || replaced === undefined) return undefined;
  return `This host has no instance of ${absent.name}, but the command has replaced ${replaced}, which was not named.`;
}
