/** Documents as people type and paste them: spellings that are accepted, and invisible causes of errors. */
import { z } from 'zod';
import { type Message, msg } from '../text/message.js';
import { consulConfig } from './agent-config/values.js';
import { isFields } from './lenient.js';
import type { Finding } from './report.js';
import { documentSchema } from './schema.js';

/** The ports in Consul's own configuration. Its other values are passed on as written, because their types are not known here. */
const CONSUL_PORTS = z.object({ ports: z.record(z.string(), z.int()) });

/** Returns the schema of the value under a key; undefined if there is none. */
function schemaUnder(schema: unknown, key: string): unknown {
  if (schema instanceof z.ZodObject) return Object.hasOwn(schema.shape, key) ? schema.shape[key] : undefined;
  if (!(schema instanceof z.ZodRecord)) return undefined;
  return schema.valueType === consulConfig.valueType ? schemaUnder(CONSUL_PORTS, key) : schema.valueType;
}

function respelled(text: string, schema: unknown): string | number {
  if (schema instanceof z.ZodEnum)
    return schema.options.includes(text.toLowerCase()) ? text.toLowerCase() : text;
  const isNumeric = schema instanceof z.ZodNumber || schema instanceof z.ZodLiteral;
  return isNumeric && /^(0|[1-9]\d{0,14})$/.test(text) ? Number(text) : text;
}

function accepted(value: unknown, schema: unknown): unknown {
  if (schema === undefined) return value;
  if (schema instanceof z.ZodOptional || schema instanceof z.ZodExactOptional)
    return accepted(value, schema.unwrap());
  if (schema instanceof z.ZodPipe) return accepted(accepted(value, schema.in), schema.out);
  if (schema instanceof z.ZodUnion && isFields(value))
    return accepted(
      value,
      schema.options.find((option) => option instanceof z.ZodObject),
    );
  if (typeof value === 'string') return respelled(value, schema);
  if (Array.isArray(value))
    return schema instanceof z.ZodArray ? value.map((item) => accepted(item, schema.element)) : value;
  if (isFields(value))
    for (const key of Object.keys(value))
      Reflect.set(value, key, accepted(value[key], schemaUnder(schema, key)));
  return value;
}

/** Corrects freshly parsed values in place, wherever the schema has a choice (`role: Server`) or a number (`port: "8080"`). */
export const acceptSpellings = (value: unknown): unknown => accepted(value, documentSchema);

/** Each pattern ends at the character to blame. */
const CAUSES: readonly (readonly [RegExp, Message])[] = [
  [/^ *(?=```|~~~)./, msg`this line is a Markdown code fence; delete it`],
  [
    /^[ -]*(?:[\w-]+: *)?[\u00a0\u2000-\u200b\u202f]/,
    msg`this is a non-breaking or invisible space, as web pages use; replace it with an ordinary space`,
  ],
  [/^[ -]*(?:[\w-]+: *)?\u3000/, msg`this is a full-width space; replace it with ordinary spaces`],
  [/^ *(?:- +)?[\w-]+\uff1a/, msg`this is a full-width colon; replace it with : and a space`],
];

const MAX_CAUSES = 20;

/** Puts the characters that probably caused the errors of a document before those errors. */
export function withTypingCauses(text: string, findings: readonly Finding[]): readonly Finding[] {
  if (!/```|~~~|[\u00a0\u2000-\u200b\u202f\u3000\uff1a]/.test(text)) return findings;
  const failed = new Set(findings.flatMap(({ severity, line }) => (severity === 'error' ? [line] : [])));
  if (failed.size === 0) return findings;
  const unparsed = findings.some(({ code }) => code === 'yaml-syntax' || code === 'not-a-topology');
  const causes: Finding[] = [];
  for (const [index, content] of text.split(/\r\n|\r|\n/).entries()) {
    const line = index + 1;
    if (causes.length === MAX_CAUSES) break;
    if (!unparsed && !failed.has(line)) continue;
    for (const [pattern, message] of CAUSES) {
      const column = pattern.exec(content.slice(0, 200))?.[0].length;
      if (column !== undefined)
        causes.push({ code: 'yaml-syntax', severity: 'error', message, path: [], line, column });
    }
  }
  // After a syntax error, the parser's own findings only describe its confusion.
  return causes.length === 0 ? findings : [...causes, ...(unparsed ? [] : findings)];
}
