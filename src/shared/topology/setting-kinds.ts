/** The kinds of settings. Each turns a declaration into a schema, a reader, a writer and the description of an inspector field. */
import { z } from 'zod';
import { english, type Message } from '../text/message.js';
import { durationWithin, type Rule } from './fields.js';
import { type Fields, fields } from './lenient.js';
import type { OnChange } from './setting-effects.js';
import { text } from './text-shape.js';

export type SectionName =
  | 'image'
  | 'start'
  | 'network'
  | 'security'
  | 'dns'
  | 'containers'
  | 'config'
  | 'data'
  | 'autopilot'
  | 'upkeep';

/** Text below a field. A function gets the field's value, or its default, and the whole document; both may be invalid. */
export type Help = Message | ((value: unknown, document: Fields) => Message);

/** Returns the help text for a value. */
export const helpText = (help: Help | undefined, value: unknown, document: Fields): Message | undefined =>
  typeof help === 'function' ? help(value, document) : help;

interface Placement {
  /** Section of the inspector. Without one, a component has to place the field. */
  readonly section?: SectionName;
  /** Order within the section. Settings without a position follow in document order. */
  readonly position?: number;
  /** Markdown for the reference page and the JSON Schema. Default: the help, if that is a fixed message. */
  readonly description?: string;
}

interface Declaration extends Placement {
  /** What changing it does to a running cluster. */
  readonly onChange: OnChange;
  readonly label: Message;
  readonly help?: Help;
  /** Shown in an empty field. Default: the default value. */
  readonly placeholder?: Message | string;
  /** Glossary entry next to the label. */
  readonly term?: 'bootstrap-expect' | 'raft-multiplier' | 'lan-gossip' | 'data-volume' | 'dns';
  /** The field is hidden while this returns false. */
  readonly visible?: (document: Fields) => boolean;
}

interface Presence<Value, Always extends boolean> {
  /** The value that applies if the document does not have the key. */
  readonly default?: Value;
  /**
   * The topology always has the key: the reader fills in the default, and without a default the key is required. Do not use it for a new
   * top-level key: it would change the ID of every saved plan.
   */
  readonly always?: Always;
}

interface Choice {
  readonly label: Message;
  readonly help: Help;
  /** Shown in the closed section. Default: the label. */
  readonly summary?: Message;
}

interface TextOptions {
  readonly rule: Rule;
  readonly maxLength?: number;
  readonly mono?: boolean;
  readonly suggestions?: readonly string[];
}

/** How the inspector edits a setting. */
export type Field = Declaration &
  (
    | ({ readonly control: 'text'; readonly numeric?: true } & Pick<TextOptions, 'mono' | 'suggestions'>)
    | { readonly control: 'number'; readonly min: number; readonly max: number }
    | { readonly control: 'choice'; readonly choices: Readonly<Record<string, Choice>> }
    | { readonly control: 'lines' | 'ports' }
    | { readonly control: 'switch' | 'yes-no' }
  );

/** A key of the document. `Value` is its type in the topology, and includes undefined if the key can be absent there. */
export interface Setting<Value = unknown> extends Placement {
  /** What changing it does to a running cluster; for a group, what changing its keys does. */
  readonly onChange: OnChange;
  readonly schema: z.ZodType;
  readonly required?: boolean;
  readonly default?: unknown;
  /** Absent for groups, and for settings that have their own component. */
  readonly field?: Field;
  /** The keys of a group. */
  readonly settings?: Settings;
  /** Converts what the schema accepted, or undefined, to the value in the topology. */
  read(written: unknown): Value;
  /** Converts a value of the topology to its form in a document; undefined omits the key. */
  write(value: NonNullable<Value>): unknown;
}

export type Settings = Readonly<Record<string, Setting>>;

export type ValueOf<S extends Setting> = ReturnType<S['read']>;

/** The part of a topology that a table of settings defines. */
export type Values<T extends Settings> = {
  readonly [K in keyof T as undefined extends ValueOf<T[K]> ? never : K]: ValueOf<T[K]>;
} & {
  readonly [K in keyof T as undefined extends ValueOf<T[K]> ? K : never]?: NonNullable<ValueOf<T[K]>>;
};

type Maybe<Value, Always> = Always extends true ? Value : Value | undefined;

function mapSettings<T>(settings: Settings, map: (setting: Setting, key: string) => T | undefined) {
  return Object.fromEntries(
    Object.entries(settings).flatMap(([key, setting]) => {
      const value = map(setting, key);
      return value === undefined ? [] : [[key, value] as const];
    }),
  );
}

/** Returns the zod shape of a table of settings, with descriptions, defaults and effects as metadata. */
export const shapeOf = (settings: Settings): Record<string, z.ZodType> =>
  mapSettings(settings, ({ schema, required, description, default: fallback, onChange }) =>
    (required ? schema : schema.optional()).meta({ description, default: fallback, onChange }),
  );

/** Returns the values of a valid mapping as the topology has them. */
export const readSettings = <T extends Settings>(settings: T, written: Fields): Values<T> =>
  mapSettings(settings, (setting, key) => setting.read(written[key])) as Values<T>;

/** Returns the values as a document has them, in the order of the table. */
export const writeSettings = <T extends Settings>(settings: T, values: Values<T>): Fields =>
  mapSettings(settings, (setting, key) => {
    const value = fields(values)[key];
    return value === undefined || value === null ? undefined : setting.write(value);
  });

function simple<Value>(schema: z.ZodType, field: Field & Presence<unknown, boolean>): Setting<Value> {
  const { help, default: fallback, always = false } = field;
  return {
    ...(typeof help === 'object' ? { description: english(help) } : {}),
    ...field,
    schema,
    field,
    required: always && fallback === undefined,
    read: (written) => (written ?? (always ? fallback : undefined)) as Value,
    write: (value) => (always && JSON.stringify(value) === JSON.stringify(fallback) ? undefined : value),
  };
}

/** Declares a line of text. */
export function string<Always extends boolean = false>(
  declaration: Declaration & Presence<string, Always> & TextOptions,
): Setting<Maybe<string, NoInfer<Always>>> {
  return simple(text(declaration.rule, declaration.maxLength), { ...declaration, control: 'text' });
}

/** Declares a Go duration such as `30s`. */
export function duration(
  declaration: Declaration &
    Presence<string, false> &
    Pick<TextOptions, 'mono'> &
    Record<'min' | 'max', string>,
): Setting<string | undefined> {
  const { min, max } = declaration;
  const setting = string({ ...declaration, rule: durationWithin(min, max), maxLength: 16 });
  return { ...setting, description: `${setting.description} From \`${min}\` to \`${max}\`.` };
}

/** Declares a whole number. Without a default or a placeholder, its field shows 0 while the key is absent. */
export function integer<Always extends boolean = false>(
  declaration: Declaration & Presence<number, Always> & Record<'min' | 'max', number>,
): Setting<Maybe<number, NoInfer<Always>>> {
  return simple(
    z.int().min(declaration.min).max(declaration.max),
    declaration.placeholder === undefined
      ? { ...declaration, control: 'number' }
      : { ...declaration, control: 'text', numeric: true },
  );
}

/** Declares a switch that is off by default. Unless `always` is set, the topology has the key only while it is on. */
export function flag<Always extends boolean = false>(
  declaration: Declaration & Presence<never, Always>,
): Setting<NoInfer<Always> extends true ? boolean : true | undefined> {
  const off = declaration.always ? false : undefined;
  return {
    ...simple(z.boolean(), { ...declaration, default: false, control: 'switch' }),
    read: (written) => (written === true ? true : off) as never,
  };
}

/** Declares a switch that is on by default, or whose default is in the table of defaults.ts. */
export function toggle(declaration: Declaration & Presence<true, false>): Setting<boolean | undefined> {
  return simple(z.boolean(), { ...declaration, control: 'switch' });
}

/** Declares a boolean for which false differs from absent. The placeholder names the absent state. */
export function boolean(
  declaration: Declaration & { readonly placeholder: Message },
): Setting<boolean | undefined> {
  return simple(z.boolean(), { ...declaration, control: 'yes-no' });
}

/** Declares a choice among fixed words. With `always`, new documents spell out the default. */
export function choice<Word extends string, Always extends boolean = false>(
  declaration: Declaration &
    Presence<string, Always> & {
      readonly choices: Readonly<Record<Word, Choice>>;
      readonly default: NoInfer<Word>;
    },
): Setting<Maybe<NoInfer<Word>, NoInfer<Always>>> & {
  readonly default: NoInfer<Word>;
  /** Returns the choice that a value names, or the default one. */
  chosen(written: unknown): Choice & { readonly word: NoInfer<Word> };
} {
  const words = Object.keys(declaration.choices) as Word[];
  const chosen = (written: unknown) => {
    const word = words.find((candidate) => candidate === written) ?? declaration.default;
    return { ...declaration.choices[word], word };
  };
  const help: Help = (value, document) => helpText(chosen(value).help, value, document) ?? declaration.label;
  return {
    ...simple<Maybe<Word, Always>>(z.enum(words), { ...declaration, help, control: 'choice' }),
    default: declaration.default,
    write: (value) => value,
    chosen,
  };
}

/** Declares a list of at most `max` lines of text. */
export function list<Always extends boolean = false>(
  declaration: Declaration &
    Presence<readonly string[], Always> &
    Pick<TextOptions, 'rule' | 'maxLength'> & { readonly max: number },
): { readonly schema: z.ZodType<string[]> } & Setting<Maybe<readonly string[], NoInfer<Always>>> {
  const schema = z.array(text(declaration.rule, declaration.maxLength)).max(declaration.max);
  return {
    ...simple<Maybe<readonly string[], Always>>(schema, { ...declaration, control: 'lines' }),
    schema,
  };
}

/** Declares a mapping of settings. The topology has it only while it is active: by default, while it has a key. */
export function group<T extends Settings>(
  declaration: Placement & {
    readonly onChange: OnChange;
    readonly settings: T;
    readonly active?: (values: Values<T>) => boolean;
  },
): Setting<Values<T> | undefined> & { readonly settings: T } {
  const { settings, active = (values) => Object.keys(values).length > 0 } = declaration;
  return {
    ...declaration,
    schema: z.strictObject(shapeOf(settings)),
    read(written) {
      const values = readSettings(settings, fields(written));
      return active(values) ? values : undefined;
    },
    write: (values) => writeSettings(settings, values),
  };
}

/** Declares a key that has its own schema, conversion and component. By default it is written as the topology has it. */
export function custom<Written, Value>(
  declaration: Placement & {
    readonly onChange: OnChange;
    readonly schema: z.ZodType<Written>;
    readonly required?: boolean;
    readonly read: (written: Written | undefined) => Value;
    readonly write?: (value: NonNullable<Value>) => unknown;
  },
): Setting<Value> {
  return { write: (value) => value, ...declaration } as Setting<Value>;
}
