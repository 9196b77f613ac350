/** Autopilot's settings, by their names in a document, in the HTTP API and on Consul's command line. */
import type { AutopilotSettings } from '../topology/types.js';
import { durationMs } from '../values/index.js';

/** The settings of a document, and the one that follows from its number of servers. */
export type AutopilotValues = AutopilotSettings & { readonly minQuorum?: number };

/** https://developer.hashicorp.com/consul/commands/operator/autopilot#set-config */
const SETTINGS = [
  ['minQuorum', 'MinQuorum', '-min-quorum'],
  ['cleanupDeadServers', 'CleanupDeadServers', '-cleanup-dead-servers'],
  ['lastContactThreshold', 'LastContactThreshold', '-last-contact-threshold'],
  ['maxTrailingLogs', 'MaxTrailingLogs', '-max-trailing-logs'],
  ['serverStabilizationTime', 'ServerStabilizationTime', '-server-stabilization-time'],
] as const;

/** Consul answers `1m0s` where it was told `60s`. */
const comparable = (value: unknown): unknown => (typeof value === 'string' ? durationMs(value) : value);

/** Returns the wanted settings that are not in force, each with its names and both values. */
export const autopilotChanges = (wanted: AutopilotValues, now: AutopilotValues = {}) =>
  SETTINGS.flatMap(([key, field, option]) => {
    const [value, before] = [wanted[key], now[key]];
    return value === undefined || comparable(value) === comparable(before)
      ? []
      : [{ key, field, option, value, before }];
  });

/** Returns the settings among the fields of an answer whose types are verified. */
export const autopilotValues = (fields: Readonly<Record<string, unknown>>): AutopilotValues =>
  Object.fromEntries(
    SETTINGS.flatMap(([key, field]) => (fields[field] === undefined ? [] : [[key, fields[field]]])),
  );
