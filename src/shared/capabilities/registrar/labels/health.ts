/** Parses a registrar's status file and evaluates its health. */
import { exitsIn } from './exits.js';
import { FAILURE_CODES, PASS_INTERVAL_MS, type RegistrarFailure, type RegistrarStatus } from './status.js';
import type { RuntimeReason } from './types.js';

export type RegistrarProblem =
  RegistrarFailure | { readonly code: 'no-status' } | { readonly code: 'lagging'; readonly seconds: number };

const LAG_LIMIT_MS = 3 * PASS_INTERVAL_MS;

const CODES_WITH_ID = [
  'id-taken',
  'redeploying',
  'check-ends-nowhere',
  'replacement-not-listening',
  'replacement-redirected',
] as const;

const fieldsOf = (value: unknown): Readonly<Record<string, unknown>> =>
  typeof value === 'object' && value !== null ? { ...value } : {};

const textOf = (value: unknown): string => (typeof value === 'string' ? value.slice(0, 300) : '');

function reasonsOf(value: unknown): RuntimeReason[] {
  const { code, id, detail } = fieldsOf(value);
  if (code === 'stopping') return [{ code }];
  const withId = CODES_WITH_ID.find((known) => known === code);
  if (withId !== undefined) return [{ code: withId, id: textOf(id) }];
  if (code === 'unreadable') return [{ code, detail: textOf(detail) }];
  if (code === 'refused' || code === 'removal-refused')
    return [{ code, id: textOf(id), detail: textOf(detail) }];
  return [];
}

/** Parses a status file; undefined if the text is not one. Reasons that only a newer registrar knows are left out. */
export function parseRegistrarStatus(text: string): RegistrarStatus | undefined {
  let json: unknown;
  try {
    json = JSON.parse(text);
  } catch {
    return undefined;
  }
  const { startedAt, writtenAt, syncedAt, failure, services, containers, exits } = fieldsOf(json);
  if (typeof startedAt !== 'number' || typeof writtenAt !== 'number' || typeof services !== 'number')
    return undefined;
  const code = FAILURE_CODES.find((known) => known === fieldsOf(failure).code);
  return {
    startedAt,
    writtenAt,
    ...(typeof syncedAt === 'number' ? { syncedAt } : {}),
    ...(code === undefined ? {} : { failure: { code, detail: textOf(fieldsOf(failure).detail) } }),
    services,
    ...(exits === undefined ? {} : { exits: exitsIn(exits) }),
    containers: Object.fromEntries(
      Object.entries(fieldsOf(containers)).map(([id, list]) => [
        id,
        Array.isArray(list) ? list.flatMap(reasonsOf) : [],
      ]),
    ),
  };
}

/**
 * Returns a registrar's problem; undefined if it is healthy.
 * @param hostTime the current time by the host's clock, in milliseconds since 1970
 */
export function registrarProblem(
  status: RegistrarStatus | undefined,
  hostTime: number,
): RegistrarProblem | undefined {
  if (status === undefined) return { code: 'no-status' };
  if (status.failure !== undefined && hostTime - status.writtenAt <= LAG_LIMIT_MS) return status.failure;
  const lag = hostTime - (status.syncedAt ?? status.startedAt);
  return lag > LAG_LIMIT_MS ? { code: 'lagging', seconds: Math.round(lag / 1000) } : undefined;
}
