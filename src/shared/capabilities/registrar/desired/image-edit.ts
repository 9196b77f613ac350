/** Writes the registrar's image into a document. */

import { TopologyDocument } from '../../../topology/index.js';
import { fields } from '../../../topology/lenient.js';
import type { Topology } from '../../../topology/types.js';
import { REGISTRAR_IMAGE } from './image.js';

const KEY = 'registerContainers';

/** Returns the text with this image for the registrar. The default image is not written, so that the document follows later releases. */
export function setRegistrarImage(text: string, _topology: Topology, image: string): string {
  const document = TopologyDocument.open(text);
  const isDefault = image === REGISTRAR_IMAGE;
  if (Object.keys(fields(document.get([KEY]))).every((key) => key === 'image'))
    document.set([KEY], isDefault ? true : { image });
  else if (isDefault) document.delete([KEY, 'image']);
  else document.set([KEY, 'image'], image);
  return document.toString();
}
