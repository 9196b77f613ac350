/** Decides whether a signal that Docker sent means that a container is stopping. */
import { constants } from 'node:os';
import type { InspectedContainer } from '../shared/capabilities/registrar/labels/types.js';

export const SIGKILL = 9;
const SIGTERM = 15;
/** With Docker’s numbers for the real-time signals; images with systemd stop on `SIGRTMIN+3`. */
const SIGNALS: Readonly<Record<string, number>> = { ...constants.signals, SIGRTMIN: 34, SIGRTMAX: 64 };

/** `docker stop -t` may wait longer than the container's own timeout, which the event does not report. */
const GRACE_SECONDS = 60;

/** A `kill` event. */
export interface SentSignal {
  readonly signal: number;
  /** Milliseconds since 1970. */
  readonly at: number;
}

function signalNumber(text: string): number | undefined {
  if (/^\d+$/.test(text)) return Number(text);
  const [, name = '', offset = '0'] = /^(?:SIG)?(\w+)([+-]\d+)?$/.exec(text.toUpperCase()) ?? [];
  const base = SIGNALS[`SIG${name}`];
  return base === undefined ? undefined : base + Number(offset);
}

/**
 * Returns whether a container is stopping: it got its stop signal, SIGTERM or SIGKILL. Other signals, such as SIGHUP, ask for a reload. A
 * container that outlives its stop timeout by a minute has ignored the signal, and counts as running again.
 */
export function isStopping(
  container: InspectedContainer | undefined,
  sent: readonly SentSignal[],
  now: number,
): boolean {
  if (sent.length === 0) return false;
  const { StopSignal = '', StopTimeout } = container?.Config ?? {};
  const stopping = [SIGKILL, SIGTERM, signalNumber(StopSignal)];
  const timeout = StopTimeout ?? 10;
  const patience = timeout < 0 ? Number.POSITIVE_INFINITY : (timeout + GRACE_SECONDS) * 1000;
  return sent.some(({ signal, at }) => stopping.includes(signal) && now - at < patience);
}

/** Returns the signal of an event; a container that died counts as killed until the engine confirms its state. */
export const signalOf = (action: string, attribute: string | undefined): number =>
  action === 'kill' ? Number(attribute) : SIGKILL;

/** Returns whether a signal can be meant to stop a container. The others ask for a reload, and an exit after one is a crash. */
export const mayStop = (signal: number): boolean =>
  !['HUP', 'USR1', 'USR2'].map(signalNumber).includes(signal);
