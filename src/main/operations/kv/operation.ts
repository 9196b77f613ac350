/** An operation on many keys, as it is requested and stored: it names keys and files, and contains no value. */
import { z } from 'zod';

const text = z.string();
const paths = z.array(text).readonly();

const source = z.discriminatedUnion('kind', [
  /** `place`: a file, `host:file`, or a name in the bucket. */
  z.object({ kind: z.literal('snapshot'), place: text, bucket: text.optional() }),
  /** Without a document, the same cluster. */
  z.object({
    kind: z.literal('cluster'),
    document: text.optional(),
    datacenter: text.optional(),
    path: text.optional(),
  }),
]);

export const keyOperation = z.discriminatedUnion('kind', [
  z.object({ kind: z.literal('delete'), paths }),
  z.object({ kind: z.enum(['copy', 'move']), pairs: z.array(z.object({ from: text, to: text })).readonly() }),
  z.object({ kind: z.literal('sync'), source, path: text, prune: z.boolean(), only: paths.optional() }),
  z.object({ kind: z.literal('import'), file: text }),
]);

export type KeyOperation = z.infer<typeof keyOperation>;
export type KeySource = z.infer<typeof source>;
