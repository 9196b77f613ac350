/** The formats of a document, which its key `raftyard` names. They differ in what an absent key means. */
import { fields } from './lenient.js';

/** The format of new documents. */
export const DOCUMENT_VERSION = 2;
export const FORMATS = [1, DOCUMENT_VERSION] as const;
export type Format = (typeof FORMATS)[number];

/** Returns the format of a topology, or of a document as written, which may be invalid. */
export function formatOf(document: unknown): Format {
  const { raftyard, version } = fields(document);
  return (raftyard ?? version) === 1 ? 1 : DOCUMENT_VERSION;
}
