/** The images that capabilities run beside Consul's, for the features that pin, fetch or load them. */

import { RESOLVER_IMAGE, resolverImage } from '../capabilities/dns/desired/image.js';
import { setResolverImage } from '../capabilities/dns/desired/image-edit.js';
import { REGISTRAR_IMAGE, registrarImage } from '../capabilities/registrar/desired/image.js';
import { setRegistrarImage } from '../capabilities/registrar/desired/image-edit.js';
import type { Topology } from '../topology/types.js';

export { environmentFor } from '../capabilities/dns/desired/image-options.js';

/** The programs that run in such an image. JSON output uses these names as keys. */
export type ImageUser = 'registrar' | 'resolver';

/** An image reference for each program that a document runs. */
export type ImageReferences = { readonly [User in ImageUser]?: string };

type ImageSource = Pick<Topology, 'image' | 'pull'>;

interface CapabilityImage {
  readonly user: ImageUser;
  /** The image that runs unless the document names another. */
  readonly official: string;
  /** Returns the image and how to pull it; undefined if the document does not run the program. */
  readonly of: (topology: Topology) => ImageSource | undefined;
  /** Returns the document's text with this image. */
  readonly write: (text: string, topology: Topology, image: string) => string;
}

const IMAGES: readonly CapabilityImage[] = [
  { user: 'registrar', official: REGISTRAR_IMAGE, of: registrarImage, write: setRegistrarImage },
  { user: 'resolver', official: RESOLVER_IMAGE, of: resolverImage, write: setResolverImage },
];

export interface UsedImage extends Pick<CapabilityImage, 'user' | 'official'> {
  readonly source: ImageSource;
}

/** Returns the images that a document needs in addition to Consul's. */
export const capabilityImages = (topology: Topology): readonly UsedImage[] =>
  IMAGES.flatMap(({ user, official, of }) => {
    const source = of(topology);
    return source === undefined ? [] : [{ user, official, source }];
  });

/** Returns the references of {@link capabilityImages}, each passed through `map`. */
export const imageReferences = (
  topology: Topology,
  map: (reference: string) => string = (reference) => reference,
): ImageReferences =>
  Object.fromEntries(capabilityImages(topology).map(({ user, source }) => [user, map(source.image)]));

/** Returns the document's text with these images. It skips those that are unchanged, or whose program the document does not run. */
export function setCapabilityImages(text: string, topology: Topology, references: ImageReferences): string {
  return IMAGES.reduce((edited, { user, of, write }) => {
    const [before, after] = [of(topology)?.image, references[user]];
    return before === undefined || after === undefined || after === before
      ? edited
      : write(edited, topology, after);
  }, text);
}
