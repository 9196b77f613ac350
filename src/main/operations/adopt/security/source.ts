/** An agent before its adoption, as the readers of its security settings see it. */
import type { SecretValues } from '../../../../shared/desired/index.js';
import type { PlanIssue } from '../../../../shared/plan/types.js';
import { type Message, msg } from '../../../../shared/text/index.js';
import { type ConsulConfig, entriesOf } from '../../../../shared/topology/agent-config/values.js';
import type { KeptSettings } from '../../../../shared/topology/kept-security.js';
import type { Role } from '../../../../shared/topology/types.js';

/** An agent's configuration. It records which keys were asked for, so that the others can be reported. */
export class Configuration {
  readonly #values: ReadonlyMap<string, unknown>;
  readonly #asked = new Set<string>();

  /** @param overrides values by dotted key */
  constructor(
    readonly whole: ConsulConfig,
    overrides: ReadonlyMap<string, unknown> = new Map(),
  ) {
    const named = [...entriesOf(whole)].filter(({ path }) => typeof path.at(-1) === 'string');
    this.#values = new Map([...named.map(({ path, value }) => [dotted(path), value] as const), ...overrides]);
  }

  /** Returns the value of the first of these dotted keys that is set. */
  get(...keys: readonly string[]): unknown {
    for (const key of keys) this.#asked.add(key);
    return keys.map((key) => this.#values.get(key)).find((value) => value !== undefined && value !== '');
  }

  text(...keys: readonly string[]): string | undefined {
    return this.get(...keys)?.toString();
  }

  flag(...keys: readonly string[]): boolean | undefined {
    const value = this.text(...keys);
    return value === undefined ? undefined : /^(1|t|true)$/i.test(value);
  }

  wasAsked(key: string): boolean {
    return this.#asked.has(key);
  }
}

/** Returns a path as a key: Consul ignores case, and reads a list of mappings as one. */
export const dotted = (path: readonly (string | number)[]): string =>
  path
    .filter((part) => typeof part === 'string')
    .join('.')
    .toLowerCase();

export interface Source {
  readonly node: string;
  readonly host: string;
  readonly role: Role;
  readonly version: string | undefined;
  readonly config: Configuration;
  readonly dataDir: string | undefined;
  /** Returns a file, or all files of a directory, as the agent sees them; empty if there is none. @throws if it cannot be read */
  read(path: string): Promise<string>;
  /** Returns the token that the agent uses for requests without one: null if there is none, undefined if that is unknown. */
  defaultToken(): Promise<string | null | undefined>;
}

/** One part of `secure` in a running cluster. */
export interface Inherited {
  /** The settings of each node that uses this part. */
  readonly kept: ReadonlyMap<string, KeptSettings>;
  readonly secrets: SecretValues;
  readonly issues: readonly PlanIssue[];
}

export const NOT_USED: Inherited = { kept: new Map(), secrets: {}, issues: [] };

/** Returns the blocker for something in an agent's configuration that cannot be carried over. */
export const cannotKeep = ({ node, host }: Source, reason: Message): PlanIssue => ({
  severity: 'blocker',
  code: 'adoption-security',
  host,
  message: msg`the security settings of ${node} cannot be kept: ${reason}`,
  hint: msg`Change the agent’s configuration and restart it, then adopt again.`,
});

/** Returns a JSON file of the data directory: undefined if there is none, null if it is damaged. */
export async function dataFile({ dataDir, read }: Source, name: string): Promise<unknown> {
  const text = dataDir === undefined ? '' : await read(`${dataDir}/${name}`);
  try {
    return text.trim() === '' ? undefined : JSON.parse(text);
  } catch {
    return null;
  }
}
