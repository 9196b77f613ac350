/** Autopilot's settings, by their names in a document, in the HTTP API and on Consul's command line. */
import type { AutopilotSettings } from '../topology/types.js';
import { durationMs } from '../values/index.js';

/** The document's settings, plus MinQuorum, which is derived from the number of servers. */
export type AutopilotValues = AutopilotSettings & { readonly minQuorum?: number };

/** https://developer.hashicorp.com/consul/commands/operator/autopilot#set-config */
const SETTINGS = [
  ['minQuorum', 'MinQuorum', '-min-quorum'],
  ['cleanupDeadServers', 'CleanupDeadServers', '-cleanup-dead-servers'],
  ['lastContactThreshold', 'LastContactThreshold', '-last-contact-threshold'],
  ['maxTrailingLogs', 'MaxTrailingLogs', '-max-trailing-logs'],
  ['serverStabilizationTime', 'ServerStabilizationTime', '-server-stabilization-time'],
] as const;

/** Consul normalizes durations: it returns `1m0s` for `60s`. */
const comparable = (value: unknown): unknown => (typeof value === 'string' ? durationMs(value) : value);

/** Returns the desired settings that differ from the current ones, each with its names and both values. */
export const autopilotChanges = (wanted: AutopilotValues, now: AutopilotValues = {}) =>
  SETTINGS.flatMap(([key, field, option]) => {
    const [value, before] = [wanted[key], now[key]];
    return value === undefined || comparable(value) === comparable(before)
      ? []
      : [{ key, field, option, value, before }];
  });

/** Extracts the settings from the type-checked fields of a response. */
export const autopilotValues = (fields: Readonly<Record<string, unknown>>): AutopilotValues =>
  Object.fromEntries(
    SETTINGS.flatMap(([key, field]) => (fields[field] === undefined ? [] : [[key, fields[field]]])),
  );
