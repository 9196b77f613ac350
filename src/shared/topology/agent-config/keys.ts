/** The document's `config`, `serverConfig`, `clientConfig` and `logLimit`: settings of the agents beyond Raftyard's own keys. */
import { z } from 'zod';
import { msg } from '../../text/message.js';
import type { Rule } from '../fields.js';
import { custom, type Setting, string } from '../setting-kinds.js';
import { show } from '../text.js';
import { refuse } from '../text-shape.js';
import { type ConsulConfig, consulConfig, mergeConfigs } from './values.js';

/** Each key is absent if it is empty. */
export interface AgentSettings {
  /** Consul's own configuration, for every agent. */
  readonly config?: ConsulConfig;
  /** The same for servers, and for clients; it overrides `config`, and a node's `config` overrides both. */
  readonly serverConfig?: ConsulConfig;
  readonly clientConfig?: ConsulConfig;
}

/** The keys with a configuration at the top of a document, least specific first. */
export const CONFIG_KEYS = ['config', 'serverConfig', 'clientConfig'] as const;

export const DEFAULT_LOG_LIMIT = '100MB';

/** Returns a `logLimit` in megabytes; NaN if it is malformed. */
export function megabytesOf(limit: string): number {
  const [, amount, unit] = /^([1-9]\d{0,5})(MB|GB)$/.exec(limit) ?? [];
  return Number(amount) * (unit === 'GB' ? 1000 : 1);
}

/** Validates a `logLimit`. */
const logLimit: Rule = (v) =>
  megabytesOf(v) >= 5 && megabytesOf(v) <= 100_000
    ? undefined
    : { code: 'bad-size', message: msg`"${show(v)}" is not a size from 5MB to 100GB, such as 100MB` };

export const logLimitSetting: Setting<string | undefined> = {
  ...string({
    onChange: 'restart',
    rule: logLimit,
    mono: true,
    section: 'config',
    placeholder: msg`Docker default`,
    label: msg`Log size limit`,
    help: msg`Disk space for each agent’s log, such as ${DEFAULT_LOG_LIMIT}.`,
    description:
      "Disk space that each agent's log may use, from `5MB` to `100GB`. With `false`, Docker's setting applies.",
  }),
  schema: z
    .unknown()
    .superRefine((written, context) => {
      const problem =
        written === false
          ? undefined
          : logLimit(typeof written === 'string' ? written : JSON.stringify(written));
      if (problem !== undefined) refuse(context, problem);
    })
    .meta({ anyOf: [{ type: 'string' }, { const: false }] }),
  read: (written) => (typeof written === 'string' ? written : undefined),
};

/** Returns whether a configuration has a key. */
export const isFilled = (config: ConsulConfig | undefined): config is ConsulConfig =>
  Object.keys(config ?? {}).length > 0;

/** Returns a node's `config` as a key, for reading and for writing; no key if it is empty. */
export const configOf = (config: ConsulConfig | undefined): { readonly config?: ConsulConfig } =>
  isFilled(config) ? { config } : {};

/** Declares one of the top-level keys with a configuration. */
export const configSetting = (description: string) =>
  custom({
    onChange: ['reload', 'restart'],
    schema: consulConfig,
    read: (config) => configOf(config).config,
    write: (config) => configOf(config).config,
    section: 'config',
    position: 1,
    description,
  });

/** Returns the configuration that the document gives one agent: the cluster's, its role's and its own. */
export const effectiveConfig = (
  { config, serverConfig, clientConfig }: AgentSettings,
  node: { readonly role: 'server' | 'client'; readonly config?: ConsulConfig },
): ConsulConfig => mergeConfigs([config, node.role === 'server' ? serverConfig : clientConfig, node.config]);
