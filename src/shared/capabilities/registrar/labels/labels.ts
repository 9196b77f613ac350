/** Reads a container's `SERVICE_*` labels and environment variables by registrator's rules. */
import type { InspectedContainer, MappingOptions } from './types.js';

export interface Setting {
  /** The label or variable as written, such as `SERVICE_80_NAME`. */
  readonly key: string;
  /** In lower case, without prefix and port, such as `name`. */
  readonly name: string;
  readonly value: string;
  /** The container port that it is limited to. */
  readonly port?: number;
  readonly source: 'label' | 'environment';
}

/** The settings that apply to one port, by {@link Setting.name}. */
export type PortSettings = ReadonlyMap<string, Setting>;

function parse(key: string, value: string, source: Setting['source']): Setting[] {
  const [, port, name] = /^SERVICE_(?:(\d+)_)?(.+)$/s.exec(key) ?? [];
  if (name === undefined) return [];
  return [
    { key, name: name.toLowerCase(), value, source, ...(port === undefined ? {} : { port: Number(port) }) },
  ];
}

/** Returns a container's labels sorted by key, so that the result does not depend on the engine's order. */
export const sortedLabels = (container: InspectedContainer): [string, string][] =>
  Object.entries(container.Config?.Labels ?? {}).sort(([a], [b]) => (a < b ? -1 : 1));

/** Returns all settings of a container: variables first, then the labels that override them. */
export function readSettings(
  container: InspectedContainer,
  { labelsOnly }: Pick<MappingOptions, 'labelsOnly'>,
): Setting[] {
  const variables = (container.Config?.Env ?? []).flatMap((entry) => {
    const equals = entry.indexOf('=');
    return equals < 0 ? [] : parse(entry.slice(0, equals), entry.slice(equals + 1), 'environment');
  });
  // A container that asks to be left out always is.
  const counted = variables.filter(({ name }) => !labelsOnly || name === 'ignore');
  return [...counted, ...sortedLabels(container).flatMap(([key, value]) => parse(key, value, 'label'))];
}

/** Returns the settings of a port. A setting for the port overrides a general one, and an empty value unsets. */
export function settingsOfPort(all: readonly Setting[], port: number | undefined): PortSettings {
  const general = all.filter((setting) => setting.port === undefined);
  const own = all.filter((setting) => port !== undefined && setting.port === port);
  const merged = new Map([...general, ...own].map((setting) => [setting.name, setting]));
  for (const [name, { value }] of merged) if (value === '') merged.delete(name);
  return merged;
}

/**
 * Splits `SERVICE_TAGS` at commas, and trims the tags; `\,` is a comma within a tag. A setting of Traefik also begins after a space or line
 * break, and a comma between the values of a rule belongs to the rule.
 */
export function splitTags(text: string): string[] {
  const tags: string[] = [];
  for (const part of text.split(/(?<!\\),|\s(?=traefik\.[\w.[\]-]+=)/)) {
    const continues = /^\s*[`"]/.test(part) && /^\s*traefik\.[^=]+\.rule=/i.test(tags.at(-1) ?? '');
    tags.push(continues ? `${tags.pop()},${part}` : part);
  }
  return tags.map((tag) => tag.replaceAll('\\,', ',').trim()).filter((tag) => tag !== '');
}
