import { registrarImage } from '../../../../shared/capabilities/registrar/desired/image.js';
import { setRegistrarImage } from '../../../../shared/capabilities/registrar/desired/image-edit.js';
import { type Message, msg } from '../../../../shared/text/index.js';
import { setField } from '../../../../shared/topology/index.js';
import { withoutDigest } from '../../../../shared/values/index.js';
import type { App } from '../../../cli/app.js';
import { parseTopology } from '../../../cli/documents.js';
import { EXIT } from '../../../cli/exit.js';
import { readText } from '../../../store/input-file.js';
import { writeTopologyFile } from '../../../store/topology-file.js';
import { pinImages } from '../operations.js';
import type { Pinned } from '../pin.js';

export interface PinOptions {
  readonly remove?: boolean;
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
    const next = consul === image ? edited : setField(edited, ['image'], consul);
    if (next !== text) await writeTopologyFile(file, next);
    return next !== text;
  };
  if (remove === true) {
    const plain = withoutDigest(image);
    const registrar = before === undefined ? undefined : withoutDigest(before);
    const changed = await write(plain, registrar);
    if (app.json)
      app.result<'pin'>({ image: plain, ...(registrar === undefined ? {} : { registrar }), changed });
    else {
      app.notify(plain !== image ? msg`${plain} is no longer pinned.` : msg`${image} is not pinned.`);
      if (registrar !== undefined && registrar !== before) app.notify(msg`${registrar} is no longer pinned.`);
    }
    return EXIT.good;
  }
  const { consul: pinned, registrar: second } = await pinImages(await app.cluster(), topology, app.signal);
  const changed = await write(pinned.image, second?.image);
  if (app.json)
    app.result<'pin'>({ ...pinned, ...(second === undefined ? {} : { registrar: second.image }), changed });
  else {
    app.notify(outcome(file, image, pinned));
    if (second !== undefined) app.notify(outcome(file, before, second));
  }
  return EXIT.good;
}

/** @param before the image as the document had it */
function outcome(file: string, before: string | undefined, pinned: Pinned): Message {
  if (pinned.image === before) return msg`${before} is already pinned to its current digest.`;
  return pinned.from === 'registry'
    ? msg`${file} now contains ${pinned.image}, the digest that ${pinned.host} got from the registry; every host uses exactly this image.`
    : msg`${file} now contains ${pinned.image}, the digest of the image on ${pinned.host}; every host uses exactly this image.`;
}
