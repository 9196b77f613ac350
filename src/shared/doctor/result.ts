/** The result of `doctor` for a cluster. */
import type { ExpectedState } from '../live/expected/types.js';
import type { LiveProblem } from '../live/types.js';
import type { HistorySummary } from './history/index.js';
import type { LoadSummary } from './load/index.js';
import type { PathsSummary } from './paths/index.js';
import type { Finding, Note } from './types.js';

export interface DoctorResult {
  readonly cluster: string;
  /** ISO 8601 */
  readonly asOf: string;
  /** `unknown`: no fault was seen, but the leader, voters, members or service health could not be read, or another reading failed that could have shown one. */
  readonly health: 'healthy' | 'faulty' | 'unknown';
  /** The entries of the document's `expect`; absent if it has none. */
  readonly expected?: readonly ExpectedState[];
  /** Present if the cluster was examined by its address, where many faults are not visible. */
  readonly apiOnly?: true;
  /** Faults first, the most fundamental leading; then risks. */
  readonly findings: readonly Finding[];
  readonly notes: readonly Note[];
  /** The number of risks that the document mutes. */
  readonly muted: number;
  /** What could not be checked. */
  readonly unchecked: readonly LiveProblem[];
  /** Which paths from applications to services were tried. */
  readonly paths?: PathsSummary;
  readonly load?: LoadSummary;
  readonly history?: HistorySummary;
}
