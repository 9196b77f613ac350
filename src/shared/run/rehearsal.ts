/** The report of a plan that was tried on a twin. Pure. */
import { type Message, msg, durationText } from '../text/index.js';

/** What a writer and a reader noticed. */
export interface Traffic {
  readonly writePauseMs: number;
  readonly readPauseMs: number;
  readonly written: number;
  /** Acknowledged writes that are gone; null if writing or reading did not work in the end. */
  readonly lost: number | null;
}

export interface Rehearsal {
  /** ISO 8601 */
  readonly at: string;
  readonly plan: string;
  /** It ran to its end, lost nothing, and left the twin as the document says. */
  readonly good: boolean;
  readonly ms: number;
  /** null: there was no cluster before the plan. */
  readonly traffic: Traffic | null;
  /** Step in which the run was cut off. */
  readonly cutIn: Message | null;
  readonly failure: Message | null;
  /** Steps that a new plan has afterwards. */
  readonly left: readonly Message[];
  /** What this rehearsal cannot show. */
  readonly limits: readonly Message[];
}

/** Returns the result in one sentence. */
export const verdictOf = ({ good, ms }: Rehearsal): Message =>
  good ? msg`The rehearsal succeeded in ${durationText(ms)}.` : msg`The rehearsal failed.`;

/** Returns what was seen, line by line. */
export function rehearsalLines({ traffic, cutIn, failure, left }: Rehearsal): readonly Message[] {
  return [
    ...(failure === null ? [] : [failure]),
    ...(traffic === null
      ? []
      : [
          msg`Longest write pause: ${durationText(traffic.writePauseMs)}; longest read pause: ${durationText(traffic.readPauseMs)}.`,
          traffic.lost === null
            ? msg`At the end, Consul was not serving both writes and reads.`
            : msg`Acknowledged writes lost: ${traffic.lost} of ${traffic.written}.`,
        ]),
    ...(cutIn === null
      ? []
      : [msg`All connections were cut once, at the start of “${cutIn}”; a second run continued from there.`]),
    ...(failure !== null
      ? []
      : [
          left.length === 0
            ? msg`At the end, the twin matched the document.`
            : msg`At the end, these steps were still pending: ${left}`,
        ]),
  ];
}
