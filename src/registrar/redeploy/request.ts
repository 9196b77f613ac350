/** The arguments of `redeploy`. The command is not among them: it stays with the caller, and may contain secrets. */
import { parseArgs } from 'node:util';
import { isDnsName } from '../../shared/capabilities/registrar/labels/mapping.js';
import { durationMs } from '../../shared/values/duration.js';
import { messageOf } from '../http.js';

export interface Request {
  readonly services: readonly string[];
  readonly waitMs: number;
  readonly timeoutMs: number;
  readonly last: boolean;
  readonly startFirst: boolean;
}

export class UsageError extends Error {}

export const seconds = (ms: number): string => `${ms / 1000} s`;

const DAY_MS = 86_400_000;

function timeOf(option: string, text: string): number {
  const ms = /^\d+(\.\d+)?$/.test(text) ? Number(text) * 1000 : (durationMs(text) ?? -1);
  if (ms < 0 || ms > DAY_MS)
    throw new UsageError(`--${option} takes a number of seconds up to a day, not "${text}".`);
  return ms;
}

function optionsIn(args: readonly string[]) {
  try {
    return parseArgs({
      args: [...args],
      allowPositionals: true,
      options: {
        wait: { type: 'string', default: '10' },
        timeout: { type: 'string', default: '120' },
        last: { type: 'boolean', default: false },
        'start-first': { type: 'boolean', default: false },
      },
    });
  } catch (error) {
    // Its further sentences are advice for another syntax.
    throw new UsageError(`${messageOf(error).split(/\.\s/)[0]}.`);
  }
}

/** @throws UsageError */
export function parseRequest(args: readonly string[]): Request {
  const { values, positionals } = optionsIn(args);
  const names = positionals.join().split(',');
  const invalid = names.find((name) => !isDnsName(name) || name.toLowerCase() === 'consul');
  if (invalid !== undefined)
    throw new UsageError(`"${invalid}" is not the name of a service that DNS can answer for.`);
  const timeoutMs = timeOf('timeout', values.timeout);
  if (timeoutMs < 1000) throw new UsageError('--timeout must be at least 1 second.');
  return {
    // The catalog and DNS ignore case.
    services: [...new Map(names.map((name) => [name.toLowerCase(), name])).values()],
    waitMs: timeOf('wait', values.wait),
    timeoutMs,
    last: values.last,
    startFirst: values['start-first'],
  };
}
