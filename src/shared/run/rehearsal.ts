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
  good ? msg`The rehearsal ended well, after ${durationText(ms)}.` : msg`The rehearsal did not end well.`;

/** Returns what was seen, line by line. */
export function rehearsalLines({ traffic, cutIn, failure, left }: Rehearsal): readonly Message[] {
  return [
    ...(failure === null ? [] : [failure]),
    ...(traffic === null
      ? []
      : [
          msg`Longest pause of writes: ${durationText(traffic.writePauseMs)}; of reads: ${durationText(traffic.readPauseMs)}.`,
          traffic.lost === null
            ? msg`In the end, Consul did not take both writes and reads.`
            : msg`Acknowledged writes that were lost: ${traffic.lost} of ${traffic.written}.`,
        ]),
    ...(cutIn === null
      ? []
      : [msg`All connections were cut once, as “${cutIn}” began; a second run went on from there.`]),
    ...(failure !== null
      ? []
      : [
          left.length === 0
            ? msg`In the end, the twin was as the document says.`
            : msg`In the end, this was still to do: ${left}`,
        ]),
  ];
}
