/** Tells the versions of some containers apart by their images. Pure. */
import { groupBy } from '../group-by.js';

interface Image {
  readonly image: string;
  readonly digests?: readonly string[];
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

/** Equal tags differ only if the registry's digests prove it. Image IDs prove nothing, because each host's build has its own. */
export function versionsOf(images: readonly Image[]): Versions {
  const references = images.map(referenceOf);
  const prefixOf = prefixFor(references);
  const nameOf = ({ repository, tag }: Reference): string => prefixOf(repository) + tag;
  const releases = new Map([...groupBy(references, nameOf)].map(([name, same]) => [name, releasesOf(same)]));
  const labelOf = (reference: Reference): string => {
    const name = nameOf(reference);
    const rivals = releases.get(name) ?? [];
    const [digest] = rivals.find((release) => release.includes(reference.digests[0] ?? '')) ?? [];
    return rivals.length > 1 && digest !== undefined ? `${name}@${shortened(digest)}` : name;
  };
  return {
    labels: references.map(labelOf),
    count: [...releases.values()].reduce((sum, { length }) => sum + Math.max(1, length), 0),
  };
}
