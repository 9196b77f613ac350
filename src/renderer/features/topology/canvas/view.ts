/** What the canvas knows about a cluster besides its document. Pure. */
import type { SeenContainers } from '../../../../shared/capabilities/registrar/live/crashes.js';
import type { ProblemRow } from '../../../../shared/doctor/overview.js';
import type { Finding as Fault } from '../../../../shared/doctor/types.js';
import type { LastObservation, LiveDatacenter } from '../../../../shared/live/index.js';
import type { StepKind } from '../../../../shared/plan/types.js';
import type { DraftHost } from '../../../../shared/topology/index.js';
import type { NodeOperation } from '../../../commands/nodes.js';
import type { PlacedArea } from './arrange.js';

export interface Activity {
  readonly host: string;
  /** undefined: the activity concerns the whole host. */
  readonly node: string | undefined;
  readonly kind: StepKind;
  readonly state: 'running' | 'failed';
  /** 0..100; null if unknown. */
  readonly percent: number | null;
}

export interface View extends LastObservation {
  /** false: the live state is no longer updated. */
  readonly watching?: boolean;
  readonly hosts: readonly DraftHost[];
  readonly doing: readonly Activity[];
  /** Number of errors by path, e.g. `datacenters.0.nodes.1`. */
  readonly errors: Readonly<Record<string, number>>;
  /** Names of the hosts with a failed check. */
  readonly failedHosts?: readonly string[];
  /** The cluster's problems, without the changes that are not applied yet. */
  readonly problems?: readonly ProblemRow[];
  /** Running operations by node name. */
  readonly operations?: ReadonlyMap<string, NodeOperation>;
  /** What a diagnosis found, and still holds. */
  readonly faults?: readonly Fault[];
  /** The containers of the hosts whose cards are in view, by host. */
  readonly containers?: ReadonlyMap<string, SeenContainers | 'failed'>;
}

/** Returns the live data of an area; undefined if there is none. */
export function liveOf(view: View, area: PlacedArea): LiveDatacenter | undefined {
  return view.liveState?.datacenters.find((dc) => dc.name === area.draft.name);
}

export const staleIn = (view: View, area: PlacedArea): boolean =>
  view.liveState !== null &&
  (view.watching === false ||
    view.liveState.staleSince !== null ||
    (liveOf(view, area)?.staleSince ?? null) !== null);
