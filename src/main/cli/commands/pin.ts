import { msg } from '../../../shared/text/index.js';
import { TopologyDocument } from '../../../shared/topology/index.js';
import { withoutDigest } from '../../../shared/values/index.js';
import { writeTopologyFile } from '../../store/topology-file.js';
import type { App } from '../app.js';
import { parseTopology, readText } from '../documents.js';
import { EXIT } from '../exit.js';

export interface PinOptions {
  readonly remove?: boolean;
}

/** Replaces the image in the document; comments and every other byte are kept. @throws RaftyardError io */
export async function writeImage(file: string, text: string, image: string): Promise<void> {
  const document = TopologyDocument.open(text);
  document.set(['image'], image);
  await writeTopologyFile(file, document.toString());
}

/** `raftyard pin FILE`: writes the image's current digest into the document. Does not change hosts. */
export async function pin(app: App, file: string, { remove }: PinOptions): Promise<number> {
  const text = await readText(file);
  const topology = parseTopology(file, text);
  const { image } = topology;
  if (remove === true) {
    const plain = withoutDigest(image);
    const changed = plain !== image;
    if (changed) await writeImage(file, text, plain);
    if (app.json) app.result<'pin'>({ image: plain, changed });
    else app.tell(changed ? msg`${plain} is no longer pinned.` : msg`${image} is not pinned.`);
    return EXIT.good;
  }
  const pinned = await (await app.cluster()).images.pin(topology, app.signal);
  const changed = pinned.image !== image;
  if (changed) await writeImage(file, text, pinned.image);
  if (app.json) app.result<'pin'>({ ...pinned, changed });
  else if (!changed) app.tell(msg`${image} is already pinned to its current digest.`);
  else
    app.tell(
      pinned.from === 'registry'
        ? msg`${file} now contains ${pinned.image}, the digest that ${pinned.host} got from the registry; every host uses exactly this image.`
        : msg`${file} now contains ${pinned.image}, the digest of the image on ${pinned.host}; every host uses exactly this image.`,
    );
  return EXIT.good;
}
