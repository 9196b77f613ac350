/** Report of a rehearsal: a plan applied to a twin cluster on practice hosts. Pure. */
import { durationText, type Message, msg } from '../text/index.js';

/** Results of the test writes and reads during the rehearsal. */
export interface Traffic {
  readonly writePauseMs: number;
  readonly readPauseMs: number;
  readonly written: number;
  /** Number of acknowledged writes that were lost; null if writes or reads still failed at the end. */
  readonly lost: number | null;
}

export interface Rehearsal {
  /** ISO 8601 */
  readonly at: string;
  readonly plan: string;
  /** The run completed, lost no writes, and left the twin cluster matching the document. */
  readonly good: boolean;
  readonly ms: number;
  /** null: there was no cluster before the plan. */
  readonly traffic: Traffic | null;
  /** Step at which the run was interrupted. */
  readonly cutIn: Message | null;
  readonly failure: Message | null;
  /** Steps remaining in a new plan afterwards. */
  readonly left: readonly Message[];
  /** Limitations of this rehearsal. */
  readonly limits: readonly Message[];
}

/** Returns the result in one sentence. */
export const verdictOf = ({ good, ms }: Rehearsal): Message =>
  good ? msg`The rehearsal succeeded in ${durationText(ms)}.` : msg`The rehearsal failed.`;

/** Returns the report's details, one per line. */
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
