/** The format of the runs in a host's state and in the journal. The app reads them at its start, so this file must not load the document parser. */
import { z } from 'zod';
import { OPERATIONS } from '../../../shared/plan/operation.js';
import type { NamedRun, RecordedRun } from '../../../shared/run/history.js';
import { msg } from '../../../shared/text/message.js';
import { messageSchema } from '../../store/message-schema.js';

/** Raftyard never records longer texts. */
const text = z.string().max(1000);
const pastRun = z.object({
  run: text,
  at: text,
  who: text,
  kind: z.enum(['apply', 'destroy']),
  /** A later version of Raftyard may record operations that this one does not know. */
  operation: z.enum(OPERATIONS).catch('apply').exactOptional(),
  plan: text,
  image: text,
  what: z.array(text).max(10),
  titles: z.array(messageSchema).max(10).exactOptional(),
  request: messageSchema.exactOptional(),
  deployment: z.literal(true).exactOptional(),
  mainStep: text.exactOptional(),
  agents: z.number().exactOptional(),
  end: z
    .object({
      at: text,
      result: z.enum(['done', 'partial', 'failed', 'cancelled']),
      changed: z.number(),
    })
    .exactOptional(),
});

/** What releases up to b22984ab stored instead of `deployment`. */
const STORED_DEPLOYMENT = 'Deploy {0}: {1}';

/** Fills in what earlier releases did not record. */
const currentRun = pastRun.transform(
  (run): NamedRun => ({
    operation: run.kind,
    titles: run.what.map((title) => msg`${title}`),
    ...(run.request?.template === STORED_DEPLOYMENT && { deployment: true }),
    ...run,
  }),
);

/** Parses a list of runs from a host or a journal, skipping invalid entries. */
export const parseRuns = (value: unknown): readonly RecordedRun[] =>
  Array.isArray(value) ? value.flatMap((entry) => currentRun.safeParse(entry).data ?? []) : [];
