/** The values from which the schemas of the evidence are built. They are bounded, and free of control characters, when a report is read. */
import { z } from 'zod';
import { clean, maskControls, oneLine } from '../clean.js';
import type { Gap, Reading } from '../reading.js';
import { type Message, msg } from '../text/index.js';

const MAX_NAME = 512;
export const MAX_TEXT = 4096;
/** The latest date of a certificate. */
const LATEST = Date.UTC(10_000, 0);

/** A name, address or path. */
export const name = z.string().transform((value) => maskControls(value.slice(0, MAX_NAME)));

/** The output of a program. It may have several lines. */
export const text = z.string().transform((value) => clean(value.slice(0, MAX_TEXT)));

/** A text that is printed, and must not begin a line of its own. */
export const line = text.transform((value) => oneLine(value, MAX_TEXT));

/** A message, which the file has in English. It becomes a value, so that it can be neither a template nor a suggested action. */
export const sentence = line.transform((value): Message => msg`${value}`);

export const flag = z.boolean();
export const number = z.number();
export const time = z.number().min(-LATEST).max(LATEST);
/** ISO 8601. */
export const date = name.refine((value) => value === '' || time.safeParse(Date.parse(value)).success);

/** Stops at the first invalid item, because a file can have millions. */
export const list = <T>(item: z.ZodType<T>, most: number): z.ZodType<readonly T[]> =>
  z
    .array(z.unknown())
    .max(most)
    .transform((all, context) => {
      const items: T[] = [];
      for (const [index, one] of all.entries()) {
        const parsed = item.safeParse(one);
        if (!parsed.success) {
          context.addIssue({ code: 'custom', path: [index, ...(parsed.error.issues[0]?.path ?? [])] });
          return z.NEVER;
        }
        items.push(parsed.data);
      }
      return items;
    });

export const names = list(name, 10_000);

/** What a report leaves out: advice, which must be this program's own. */
type LeftOut = 'hint' | 'remedies' | 'mutes' | 'prune';

/**
 * The path to each value of a type, with the value's kind: `.hosts[].name=string`. Comparing the types themselves would miss deep fields,
 * because the compiler assumes that a recursive type fits after a few levels.
 */
type Paths<T, Path extends string = ''> = T extends undefined
  ? never
  : T extends Message
    ? `${Path}=string`
    : T extends readonly (infer Item)[]
      ? Paths<Item, `${Path}[]`>
      : T extends object
        ? { [K in Exclude<keyof T & string, LeftOut>]: Paths<T[K], `${Path}.${K}`> }[Exclude<
            keyof T & string,
            LeftOut
          >]
        : `${Path}=${Kind<T>}`;

type Kind<T> = string extends T
  ? 'string'
  : number extends T
    ? 'number'
    : T & (string | number | boolean | null);

/** The fields and values that only a schema has, or only its type. */
type Differences<Schema extends z.ZodType, T> =
  Exclude<Paths<T>, Paths<z.output<Schema>>> | Exclude<Paths<z.output<Schema>>, Paths<T>>;

/** Declares the schema of a type that is defined elsewhere. If the two differ, so that a report would lose a field, the call does not compile. */
export const schemaOf =
  <T>() =>
  <Schema extends z.ZodType<T>>(
    schema: Schema,
    ..._differences: [Differences<Schema, T>] extends [never] ? [] : [Differences<Schema, T>]
  ): z.ZodType<T> =>
    schema;

export const gap = schemaOf<Gap>()(
  z.object({
    cause: z.enum(['failed', 'denied', 'filtered', 'sampled', 'unsupported', 'no-access', 'pending']),
    reason: line,
    code: name.exactOptional(),
    answer: z.enum(['rate-limited', 'unknown-token', 'error']).exactOptional(),
  }),
);

export const reading = <T>(data: z.ZodType<T>): z.ZodType<Reading<T>> =>
  z.discriminatedUnion('state', [
    z.object({ state: z.literal('complete'), at: time, value: data }),
    z.object({ state: z.literal('partial'), at: time, visible: data, gap }),
    z.object({ state: z.literal('unavailable'), at: time, gap }),
  ]) as z.ZodType<Reading<T>>;
