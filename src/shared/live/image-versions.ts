/** Tells the versions of some containers apart by their images. Pure. */
import { groupBy } from '../group-by.js';

interface Image {
  readonly image: string;
  readonly digests?: readonly string[];
  readonly imageId?: string;
  /** Only the IDs of one host can be compared. */
  readonly host?: string;
}

interface Reference {
  readonly repository: string;
  /** The tag, or the beginning of a digest or ID that takes its place. */
  readonly tag: string;
  /** Empty if the image was built on its host, or its digests were not read. */
  readonly digests: readonly string[];
}

const SHORT_DIGEST = 7;
const IMAGE_ID = /^(sha256:)?[\da-f]{64}$/;
const DOCKER_HUB = /^((index\.)?docker\.io\/)?(library\/)?/;

const shortened = (digest: string): string => digest.replace(/^\w+:/, '').slice(0, SHORT_DIGEST);

function referenceOf({ image, digests = [] }: Image): Reference {
  if (IMAGE_ID.test(image)) return { repository: '', tag: shortened(image), digests };
  const [name = '', pinned] = image.split('@');
  // A colon before the last slash belongs to the registry's port.
  const [, repository = name, tag] = /^(.*):([^/]*)$/.exec(name) ?? [];
  return {
    repository: repository.replace(DOCKER_HUB, ''),
    tag: tag ?? (pinned === undefined ? 'latest' : shortened(pinned)),
    digests: pinned === undefined ? digests : [pinned, ...digests],
  };
}

export const tagOf = (image: Image): string => referenceOf(image).tag;

/** Returns the digests of each distinct image. An image has several if it was pulled from several registries, or through several indexes. */
function releasesOf(references: readonly Reference[]): (readonly string[])[] {
  let releases: (readonly string[])[] = [];
  for (const { digests } of references) {
    if (digests.length === 0) continue;
    const overlaps = (release: readonly string[]): boolean =>
      release.some((digest) => digests.includes(digest));
    const merged = new Set([...releases.filter(overlaps).flat(), ...digests]);
    releases = [...releases.filter((release) => !overlaps(release)), [...merged].sort()];
  }
  return releases;
}

/** Returns what precedes a tag to tell repositories apart: nothing, the last part of the name, or all of it. */
function prefixFor(references: readonly Reference[]): (repository: string) => string {
  const lastPart = (repository: string): string => repository.slice(repository.lastIndexOf('/') + 1);
  const repositories = new Set(references.map(({ repository }) => repository).filter(Boolean));
  const lastPartsDiffer = new Set([...repositories].map(lastPart)).size === repositories.size;
  return (repository) => {
    if (repositories.size < 2 || repository === '') return '';
    return `${lastPartsDiffer ? lastPart(repository) : repository}:`;
  };
}

interface Versions {
  /** The shortest name of each image that tells it from the others, in the order of the images. */
  readonly labels: readonly string[];
  /** The number of versions that are known to differ. */
  readonly count: number;
}

type Described = Reference & Pick<Image, 'imageId' | 'host'>;

/** Returns how many different images each host has among these. */
const imagesPerHost = (same: readonly Described[]): Map<string | undefined, number> =>
  new Map(
    [...groupBy(same, ({ host }) => host)].map(([host, own]) => [
      host,
      host === undefined ? 1 : new Set(own.flatMap(({ imageId }) => imageId ?? [])).size,
    ]),
  );

/** Returns the number of versions among images of one name, and a function that returns what tells one from the others. */
function versionsOfName(same: readonly Described[]) {
  const releases = releasesOf(same);
  const perHost = imagesPerHost(same);
  const count = Math.max(1, releases.length, ...perHost.values());
  const markOf = ({ digests, imageId, host }: Described): string | undefined => {
    const [digest] = releases.find((release) => release.includes(digests[0] ?? '')) ?? [];
    if (count > 1 && digest !== undefined) return digest;
    return (perHost.get(host) ?? 0) > 1 ? imageId : undefined;
  };
  return { count, markOf };
}

/** Equal tags differ if the registry's digests do, or the image IDs on one host. Between hosts, IDs prove nothing: each build has its own. */
export function versionsOf(images: readonly Image[]): Versions {
  const references = images.map((image): Described => ({ ...image, ...referenceOf(image) }));
  const prefixOf = prefixFor(references);
  const nameOf = ({ repository, tag }: Reference): string => prefixOf(repository) + tag;
  const names = new Map([...groupBy(references, nameOf)].map(([name, same]) => [name, versionsOfName(same)]));
  const labelOf = (reference: Described): string => {
    const name = nameOf(reference);
    const mark = names.get(name)?.markOf(reference);
    return mark === undefined ? name : `${name}@${shortened(mark)}`;
  };
  return {
    labels: references.map(labelOf),
    count: [...names.values()].reduce((sum, { count }) => sum + count, 0),
  };
}
