/** The report of `doctor`: a file with the findings and their evidence, which holds no secret and no KV value. */
import { z } from 'zod';
import { RaftyardError } from '../errors.js';
import { list, name } from '../live/fields.js';
import { type Message, msg, renderMessages, type Text } from '../text/index.js';
import { MUTED_STATES, type Mute } from '../values/mutes.js';
import { migrated, withAnswer } from './earlier-reports.js';
import { evaluate } from './index.js';
import { evidenceSchema } from './report-evidence.js';
import { redacted } from './report-redaction.js';
import type { InspectedEvidence } from './types.js';

const FORMAT = 'raftyard-doctor-report';
const VERSION = 1;

export interface Report {
  readonly evidence: InspectedEvidence;
  readonly mutes: readonly Mute[];
}

const part = name.exactOptional();
const head = z.object({ format: z.literal(FORMAT), version: z.int().min(1).max(9999) });
/** The findings in the file are for people. The reader evaluates the evidence again. */
const body: z.ZodType<Report> = z.object({
  evidence: evidenceSchema,
  mutes: list(
    z.object({
      code: part,
      state: z.enum(MUTED_STATES).exactOptional(),
      tag: part,
      datacenter: part,
      node: part,
      host: part,
      service: part,
      instance: part,
      check: z.literal('warning').exactOptional(),
    }),
    1000,
  ),
});

/** Returns where a report does not fit its schema. Keys and indexes come from the schema, never from the file. */
const placeOf = ({ issues }: z.ZodError): string => z.core.toDotPath(issues[0]?.path ?? []);

/** Returns the text of a report. Passing the evidence through the reader's schema leaves out every field that it does not list. */
export function reportText(evidence: InspectedEvidence, mutes: readonly Mute[] = []): string {
  const plain: unknown = JSON.parse(JSON.stringify(renderMessages({ evidence, mutes })));
  const { data, error } = body.safeParse(redacted(plain));
  if (data === undefined)
    throw new RaftyardError('internal', msg`the evidence does not fit into a report: ${placeOf(error)}`);
  const report = { format: FORMAT, version: VERSION, result: evaluate(data.evidence, data.mutes), ...data };
  return `${JSON.stringify(renderMessages(report), null, 1)}\n`;
}

export const damagedReport = (file: string, why: Text, cause?: unknown): RaftyardError =>
  new RaftyardError('usage', msg`${file} is damaged: ${why}`, {
    hint: msg`Ask for the report again, as a file: raftyard doctor --report FILE.`,
    cause,
  });

function jsonOf(text: string, file: string): unknown {
  try {
    return JSON.parse(text, withAnswer);
  } catch {
    // The parser's message quotes the file.
    if (text.includes(FORMAT)) throw damagedReport(file, msg`it is not valid JSON, or is incomplete`);
    return undefined;
  }
}

/** Reads a report, which may come from anyone. Its texts are only ever data. @throws RaftyardError usage */
export function parseReport(text: string, file: string): Report {
  const json = jsonOf(text, file);
  const version = head.safeParse(json).data?.version;
  const refuse = (message: Message, hint: Message) => new RaftyardError('usage', message, { hint });
  if (version === undefined)
    throw refuse(
      msg`${file} is not a report of raftyard doctor`,
      msg`Create one with --report FILE. The output of --json has no evidence to evaluate.`,
    );
  if (version > VERSION)
    throw refuse(
      msg`${file} is a report of version ${version}, but this Raftyard reads version ${VERSION}`,
      msg`Update Raftyard.`,
    );
  const { data, error } = body.safeParse(json);
  if (data === undefined) throw damagedReport(file, msg`${placeOf(error)} is missing or not valid`);
  return { ...data, evidence: migrated(data.evidence) };
}
