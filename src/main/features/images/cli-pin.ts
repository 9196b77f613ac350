import { registrarImage } from '../../../shared/features/registrar/image.js';
import { setRegistrarImage } from '../../../shared/features/registrar/image-edit.js';
import { type Message, msg } from '../../../shared/text/index.js';
import { TopologyDocument } from '../../../shared/topology/index.js';
import { withoutDigest } from '../../../shared/values/index.js';
import type { App } from '../../cli/app.js';
import { parseTopology, readText } from '../../cli/documents.js';
import { EXIT } from '../../cli/exit.js';
import type { ClusterOperations } from '../../cluster/index.js';
import { writeTopologyFile } from '../../store/topology-file.js';

export interface PinOptions {
  readonly remove?: boolean;
}

/** Replaces the image in the document; comments and every other byte are kept. @throws RaftyardError io */
export async function writeImage(file: string, text: string, image: string): Promise<void> {
  const document = TopologyDocument.open(text);
  document.set(['image'], image);
  await writeTopologyFile(file, document.toString());
}

/** `raftyard pin FILE`: writes the current digests of Consul's image and the registrar's into the document. Does not change hosts. */
export async function pin(app: App, file: string, { remove }: PinOptions): Promise<number> {
  const text = await readText(file);
  const topology = parseTopology(file, text);
  const { image } = topology;
  const before = registrarImage(topology)?.image;
  /** @returns whether anything differs */
  const write = async (consul: string, registrar: string | undefined): Promise<boolean> => {
    const edited =
      registrar === undefined || registrar === before ? text : setRegistrarImage(text, topology, registrar);
    if (consul !== image) await writeImage(file, edited, consul);
    else if (edited !== text) await writeTopologyFile(file, edited);
    return consul !== image || edited !== text;
  };
  if (remove === true) {
    const plain = withoutDigest(image);
    const registrar = before === undefined ? undefined : withoutDigest(before);
    const changed = await write(plain, registrar);
    if (app.json)
      app.result<'pin'>({ image: plain, ...(registrar === undefined ? {} : { registrar }), changed });
    else {
      app.tell(plain !== image ? msg`${plain} is no longer pinned.` : msg`${image} is not pinned.`);
      if (registrar !== undefined && registrar !== before) app.tell(msg`${registrar} is no longer pinned.`);
    }
    return EXIT.good;
  }
  const { images } = await app.cluster();
  const pinned = await images.pin(topology, app.signal);
  const second = await images.pinRegistrar(topology, app.signal);
  const changed = await write(pinned.image, second?.image);
  if (app.json)
    app.result<'pin'>({ ...pinned, ...(second === undefined ? {} : { registrar: second.image }), changed });
  else {
    app.tell(outcome(file, image, pinned));
    if (second !== undefined) app.tell(outcome(file, before, second));
  }
  return EXIT.good;
}

/** @param before the image as the document had it */
function outcome(
  file: string,
  before: string | undefined,
  pinned: Awaited<ReturnType<ClusterOperations['images']['pin']>>,
): Message {
  if (pinned.image === before) return msg`${before} is already pinned to its current digest.`;
  return pinned.from === 'registry'
    ? msg`${file} now contains ${pinned.image}, the digest that ${pinned.host} got from the registry; every host uses exactly this image.`
    : msg`${file} now contains ${pinned.image}, the digest of the image on ${pinned.host}; every host uses exactly this image.`;
}
