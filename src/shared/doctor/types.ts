/** The evidence and the findings of `doctor`. */
import type { z } from 'zod';
import type { Evidence } from '../live/evidence.js';
import type { LiveProblem } from '../live/types.js';
import type { Message, Text } from '../text/index.js';
import type { Mute } from '../values/mutes.js';
import type { FindingCode } from './codes.js';
import type { evidenceSchema } from './report-evidence.js';

export type InspectedEvidence = z.output<typeof evidenceSchema> & Pick<Evidence, 'mutes'>;

export interface FindingPlace {
  /** Empty for a host without a node. */
  readonly datacenter: string;
  readonly node?: string;
  readonly host?: string;
  readonly service?: string;
}

/** Something that was seen, and supports a finding. */
export interface Observation {
  /** A host, or the address of a cluster without hosts. */
  readonly host: string;
  /** ISO 8601 */
  readonly at: string;
  readonly text: Text;
}

export interface Finding extends FindingPlace {
  readonly code: FindingCode;
  /** `fault`: harm was observed, and it continues. `risk`: something can fail or be abused, or is wrong only if it is not intended. */
  readonly severity: 'fault' | 'risk';
  /** Present if the evidence suggests the cause, but does not prove it. */
  readonly likely?: true;
  /** Present if the next step could split or empty the cluster, and the other servers were not read. It then begins with how to check them. */
  readonly unconfirmed?: true;
  readonly message: Message;
  /** The nodes at fault, if there are several. */
  readonly nodes?: readonly string[];
  /** The blocked directions between nodes. */
  readonly links?: readonly { readonly from: string; readonly to: string }[];
  /** What a repair acts on; the table of codes says what they are. */
  readonly targets?: readonly string[];
  /** The old registrations of a service. Another node may have a current instance with the same ID. */
  readonly instances?: readonly { readonly node: string; readonly id: string }[];
  readonly evidence: readonly Observation[];
  readonly next: Message;
  /** The entries of a document's `mute` that would accept the state of its service or its nodes. */
  readonly mutes?: readonly Mute[];
  /** For `mute-outdated` and `mute-unused`: the entries to remove from the document's `mute`. */
  readonly prune?: readonly Mute[];
  /** The problems of `status` that follow from it. */
  readonly symptoms: readonly LiveProblem[];
}

/** Something that is worth knowing, and has no effect on the health. */
export interface Note extends Omit<Finding, 'severity'> {
  readonly severity: 'note';
}
