/** Checks whether a host has the document's image, and plans its pull or upload. */

import type { CapabilityName } from '../../capabilities/contract/index.js';
import { imageFamily } from '../../consul/index.js';
import { verifiedImagePath } from '../../desired/index.js';
import type { DesiredImage, DesiredNode } from '../../desired/types.js';
import { commandLine } from '../../shell/quote.js';
import { type Message, msg, offering, suggest, type Text } from '../../text/index.js';
import { isGone, registryOf, versionNamed } from '../../values/index.js';
import { RECOMMENDED } from '../../versions/index.js';
import type { Lane } from '../builder.js';
import type { ContainerFacts, Facts, ReachableFacts } from '../facts.js';
import type { PlanIssue } from '../types.js';
import { type HostInput, uploadPath } from './steps.js';

/** Information about the image archive that is available to a plan. */
export interface ArchiveKnown extends ArchivedImages {
  /** Why it cannot be verified to contain the pinned image; absent if it can, or if nothing is pinned. */
  readonly unproven?: Text;
}

/** The capabilities whose image an archive contains, verified if it is pinned. Hosts pull the others. */
export type ArchivedImages = { [Name in CapabilityName]?: true };

const major = (version: string): number => Number.parseInt(version, 10);

/**
 * Returns whether an image matches a digest: the engine pulled it by that digest, or it was loaded from an archive that was verified to
 * contain it. The digest that an engine reports for a pulled image is reliable: it is computed from the content.
 */
function isVerified(
  digest: string,
  image: { readonly id: string; readonly digests: readonly string[] },
  facts: ReachableFacts,
): boolean {
  const { proven } = facts.workdir;
  return (
    image.id === digest ||
    image.digests.includes(digest) ||
    (proven?.digest === digest && proven.id === image.id)
  );
}

/** Returns whether the host has the image; if it is pinned, by digest. */
export function hasImage(node: Pick<DesiredNode, 'image'>, facts: ReachableFacts): boolean {
  const { image } = facts;
  if (image?.present !== true) return false;
  const { digest } = node.image;
  return (
    digest === undefined || isVerified(digest, { id: image.id ?? '', digests: image.digests ?? [] }, facts)
  );
}

/**
 * Returns the Consul version that a new container will run: from the image on the host, or else from the tag in repositories whose tags are
 * Consul versions. Undefined if unknown.
 */
export function versionToCome({ image, container }: DesiredNode, facts: ReachableFacts): string | undefined {
  const { family, version } = imageFamily(container.image);
  // Its tags are frozen, but the image was rebuilt with another Consul.
  if (family === 'progrium') return undefined;
  const reported = hasImage({ image }, facts) ? facts.image?.consulVersion : undefined;
  return reported ?? (family === 'hashicorp' ? version : undefined);
}

/** Returns why a container's image is not the pinned one; null if it is, or if nothing is pinned. */
export function notPinned(
  node: Pick<DesiredNode, 'image'>,
  facts: ReachableFacts,
  existing: ContainerFacts,
): Message | null {
  const { digest } = node.image;
  if (digest === undefined) return null;
  if (isVerified(digest, { id: existing.imageId, digests: existing.imageDigests ?? [] }, facts)) return null;
  return msg`the image ${existing.image} could not be verified as ${short(digest)}`;
}

const short = (digest: string): string => digest.slice(0, digest.indexOf(':') + 13);

/**
 * Returns a blocker for an image that a host cannot pull in any case, otherwise null: a tag that Docker Hub's former official image never
 * had, or one with a schema 1 manifest, such as progrium/consul, which engines from 28 on refuse.
 */
export function imageBlocker(node: DesiredNode, facts: ReachableFacts, archive: boolean): PlanIssue | null {
  if (hasImage(node, facts) || archive || facts.docker === undefined) return null;
  if (isGone(node.image.from) && facts.image?.pullable !== true) {
    const successor = `hashicorp/consul:${versionNamed(node.image.from) ?? RECOMMENDED}`;
    return {
      severity: 'blocker',
      code: 'image-gone',
      host: node.host,
      message: msg`${node.image.from} does not exist: Docker Hub’s official image consul ended with Consul 1.15`,
      hint: msg`Use its successor, as in ${successor}, or load a saved image${suggest('image-archive')}.`,
    };
  }
  const old = facts.image?.schema1 === true || imageFamily(node.container.image).family === 'progrium';
  if (!old || major(facts.docker.version) < 28) return null;
  return {
    severity: 'blocker',
    code: 'schema-1-image',
    host: node.host,
    message: msg`Docker ${facts.docker.version} can no longer pull ${node.container.image} (image manifest schema 1)`,
    hint: msg`Use a current image such as hashicorp/consul, or load a saved image${suggest('image-archive')}.`,
  };
}

/** Returns a blocker if a host would load the pinned image from an archive that cannot be verified; otherwise null. */
export function archiveBlocker(
  nodes: readonly DesiredNode[],
  facts: Facts,
  archive: ArchiveKnown | undefined,
): PlanIssue | null {
  if (archive?.unproven === undefined) return null;
  const loads = nodes.some((node) => {
    const found = facts[node.host];
    return found?.reachable === true && !hasImage(node, found);
  });
  if (!loads) return null;
  return {
    severity: 'blocker',
    code: 'archive-unproven',
    message: msg`the image is pinned, and ${archive.unproven}`,
    hint: offering(
      msg`Create the archive on this computer${suggest('fetch-image')}, let the hosts pull the image, or remove the digest from the document.`,
      'image',
    ),
  };
}

/**
 * Returns a warning for hosts that have to pull and whose engine did not find the image in the registry; otherwise null. It is not a
 * blocker: the check bypasses mirrors, and the engine's mirror may have the image.
 */
export function pullWarning(nodes: readonly DesiredNode[], facts: Facts, archive: boolean): PlanIssue | null {
  if (archive) return null;
  const vain = nodes.flatMap((node) => {
    const found = facts[node.host];
    if (found?.reachable !== true || hasImage(node, found)) return [];
    const { image } = found;
    return image?.pullable === false && image.schema1 !== true
      ? [{ host: node.host, reference: node.image.from, problem: image.pullProblem ?? msg`no reason given` }]
      : [];
  });
  const [first] = vain;
  if (first === undefined) return null;
  const hosts = [...new Set(vain.map(({ host }) => host))];
  return {
    severity: 'warning',
    code: 'image-unavailable',
    message: msg`${hosts}: Docker could not query the registry for ${first.reference}, and the pull may fail: ${first.problem}`,
    hint: msg`Pull it once on this computer and send it over SSH, or load a saved image${suggest('image-archive')}.`,
  };
}

/** Adds the step that pulls or loads Consul's image, if the host does not have it. */
export function addImage(
  lane: Lane,
  { facts, node, archive }: Pick<HostInput, 'facts' | 'node' | 'archive'>,
): void {
  if (hasImage(node, facts)) return;
  addImageStep(lane, {
    reference: node.container.image,
    image: node.image,
    present: facts.image?.present === true,
    archive,
    proven: verifiedImagePath(node.workdir),
  });
}

interface ImageNeed {
  /** Name that containers run. */
  readonly reference: string;
  readonly image: DesiredImage;
  /** The host has another image of that name. */
  readonly present: boolean;
  /** Load it from the archive instead of pulling it. */
  readonly archive: boolean;
  /** Path of the file that records which loaded image was verified against the digest. */
  readonly proven: string;
}

/** Adds the step that pulls or loads an image. */
export function addImageStep(lane: Lane, { reference, image, present, archive, proven }: ImageNeed): void {
  const upload = uploadPath(lane.node.workdir);
  const isTagged = image.from !== reference;
  const { digest, user } = image;
  const known = digest === undefined ? {} : { digest };
  const common = {
    before: present
      ? msg`${reference} is a different image, or could not be verified as the pinned one`
      : msg`the image is not on the host`,
    after: digest === undefined ? msg`${reference}` : msg`${reference} is ${digest}`,
    risk: 'low' as const,
  };
  if (archive) {
    lane.add(
      { kind: 'image-load', reference, upload, ...(digest === undefined ? {} : { digest, proven }) },
      {
        ...common,
        title: msg`Load ${reference} from this computer`,
        needsRoot: true,
        commands: [
          `cat >> ${commandLine([upload])}   # upload the archive over SSH; resumes after a lost connection`,
          commandLine(['docker', 'load', '-i', upload]),
          ...(digest === undefined
            ? []
            : [
                `${commandLine(['docker', 'tag'])} ID ${commandLine([reference])}   # only if the archive lacks this tag`,
                `write ${proven}   # record the image whose digest was verified`,
              ]),
          commandLine(['rm', '-f', upload]),
        ],
        note: msg`Layers that the host already has are not sent again if its Docker Engine supports that.`,
      },
    );
  } else {
    lane.add(
      {
        kind: 'image-pull',
        reference,
        ...(isTagged ? { from: image.from } : {}),
        ...known,
        ...(user === undefined ? {} : { user }),
      },
      {
        ...common,
        title: msg`Pull ${image.from}`,
        commands: [
          commandLine(['docker', 'pull', image.from]),
          ...(isTagged ? [commandLine(['docker', 'tag', image.from, reference])] : []),
        ],
        ...(user === undefined
          ? {}
          : {
              note: msg`Logs in as ${user} at ${registryOf(image.from)}: the password is sent with this request only, and is not stored on the host.`,
            }),
      },
    );
  }
}
