/** Decides which containers `--start-first` may remove. Pure. */
import { containerName } from '../../shared/capabilities/registrar/labels/ports.js';
import type {
  InspectedContainer as Container,
  MappingOptions,
} from '../../shared/capabilities/registrar/labels/types.js';
import { passingIn, wasOf } from './release.js';
import { type Survey, servingIn } from './survey.js';

export const composeLabel = ({ Config }: Container, key: string): string =>
  Config?.Labels?.[`com.docker.compose.${key}`] ?? '';

export const isOfCompose = (container: Container): boolean => composeLabel(container, 'project') !== '';

/** Two containers without a project are siblings too. */
export const areSiblings = (a: Container, b: Container): boolean =>
  ['project', 'service'].every((key) => composeLabel(a, key) === composeLabel(b, key));

const isSameVersion = (a: Container, b: Container): boolean =>
  a.Image === b.Image && composeLabel(a, 'config-hash') === composeLabel(b, 'config-hash');

export const createdAt = ({ Created = '' }: Container): number => Date.parse(Created);

export const isAmong = (containers: readonly Container[], id: string): boolean =>
  containers.some(({ Id }) => Id === id);

export const containerNames = (containers: readonly Container[]): string[] => containers.map(containerName);

function passes({ Id }: Container, surveys: readonly Survey[]): boolean {
  const own = surveys.flatMap(({ instances }) => instances).filter(({ container }) => container.id === Id);
  return own.length > 0 && own.every((instance) => surveys.flatMap(passingIn).includes(instance));
}

/** Returns those that a release replaces. Compose would start a stopped replica again; any other may have been kept on purpose. */
export function oldOf(containers: readonly Container[]): Container[] {
  const running = containers.filter(({ State }) => State?.Running);
  const isReplica = (container: Container): boolean =>
    isOfCompose(container) && (running.length === 0 || running.some((one) => areSiblings(one, container)));
  return containers.filter((container) => running.includes(container) || isReplica(container));
}

/** Returns the containers that were meant for a service, and their replicas in Compose, whose labels may be wrong. */
export function containersOf(name: string, all: readonly Container[], options: MappingOptions): Container[] {
  const meant = all.filter((container) => wasOf(name, container, options));
  const isReplica = (container: Container): boolean =>
    isOfCompose(container) &&
    composeLabel(container, 'oneoff').toLowerCase() !== 'true' &&
    meant.some((one) => areSiblings(one, container));
  return all.filter((container) => meant.includes(container) || isReplica(container));
}

/** Docker names an anonymous volume by 64 random digits. */
export const anonymousVolumeOf = ({ Mounts }: Container): string | undefined =>
  Mounts?.find(({ Type, Name = '' }) => Type === 'volume' && /^[0-9a-f]{64}$/.test(Name))?.Destination;

/** Returns why a container's data would not outlast its removal; undefined if it would. */
export function dataRiskOf(container: Container): string | undefined {
  const [name, path] = [containerName(container), anonymousVolumeOf(container)];
  if (path !== undefined)
    return `The container ${name} has an anonymous volume at ${path}, which a container beside it would not get. Move its data to a named volume.`;
  if (container.HostConfig?.AutoRemove === true)
    return `The container ${name} was started with --rm, so Docker deletes it when it stops. Start it without that option.`;
  return undefined;
}

/** Gives each successor that passes one sibling to replace: first those that fail, and then the oldest. */
export function replacedBy(
  successors: readonly Container[],
  old: readonly Container[],
  surveys: readonly Survey[],
): Container[] {
  const inOrder = [...old].sort(
    (a, b) => Number(passes(a, surveys)) - Number(passes(b, surveys)) || createdAt(a) - createdAt(b),
  );
  const replaced: Container[] = [];
  for (const successor of successors.filter((one) => passes(one, surveys))) {
    const next = inOrder.find((one) => areSiblings(one, successor) && !replaced.includes(one));
    if (next !== undefined) replaced.push(next);
  }
  return replaced;
}

/**
 * Returns what an interrupted run has left. Only that gives a service of Compose two versions, of which the newest that works stays. The
 * other would fill the place of the next container, or be started again as if it were new. Among several projects, the one that the
 * command means is not known yet.
 * @param containers those of one service
 */
export function leftoversIn(containers: readonly Container[], surveys: readonly Survey[]): Container[] {
  const [best] = containers.filter((one) => passes(one, surveys)).sort((a, b) => createdAt(b) - createdAt(a));
  if (best === undefined || !isOfCompose(best) || !containers.every((one) => areSiblings(one, best)))
    return [];
  const kept = containers.filter((one) => isSameVersion(one, best));
  const others = containers.filter((one) => !kept.includes(one));
  return replacedBy(kept, others, surveys);
}

/** Returns whether the clients of leftovers may rely on the other instances. Only a request shows at once that one can be reached. */
export function areProvenWithout(leftovers: readonly Container[], surveys: readonly Survey[]): boolean {
  const left = surveys.filter((survey) =>
    servingIn(survey).some(({ container }) => isAmong(leftovers, container.id)),
  );
  return left.every((survey) =>
    passingIn(survey).some(
      ({ container, service }) =>
        !isAmong(leftovers, container.id) && service.Checks.some(({ HTTP, GRPC }) => HTTP ?? GRPC),
    ),
  );
}

/** Returns those of the containers whose services are also served by a container that stays. */
export function dispensableOf(leaving: readonly Container[], surveys: readonly Survey[]): Container[] {
  const hasSubstitute = (survey: Survey): boolean =>
    passingIn(survey).some(({ container }) => !isAmong(leaving, container.id));
  const needed = surveys.filter((survey) => !hasSubstitute(survey)).flatMap(servingIn);
  return leaving.filter(({ Id }) => !needed.some(({ container }) => container.id === Id));
}
