import {
  CircleCheck,
  CircleDashed,
  CircleHelp,
  CirclePlay,
  CircleStop,
  CircleX,
  type LucideIcon,
  RefreshCw,
  TriangleAlert,
} from 'lucide-react';
import type { WorkloadState } from '../../../shared/capabilities/registrar/live/workloads.js';
import type { Tone } from '../parts.js';

const MARKS: Readonly<Record<WorkloadState, readonly [Tone, LucideIcon]>> = {
  crashed: ['bad', CircleX],
  exited: ['bad', CircleX],
  unhealthy: ['bad', CircleX],
  critical: ['bad', CircleX],
  gone: ['bad', CircleX],
  unregistered: ['warn', TriangleAlert],
  restarted: ['warn', TriangleAlert],
  warning: ['warn', TriangleAlert],
  unknown: ['muted', CircleHelp],
  muted: ['muted', CircleDashed],
  maintenance: ['muted', CircleDashed],
  redeploying: ['muted', RefreshCw],
  waiting: ['muted', CircleDashed],
  planned: ['muted', CircleDashed],
  none: ['muted', CirclePlay],
  running: ['good', CirclePlay],
  passing: ['good', CircleCheck],
  stopped: ['muted', CircleStop],
};

export const toneOfState = (state: WorkloadState): Tone => MARKS[state][0];

/** Shows a state by its shape as well as its color. Screen readers get the text beside it. */
export function StateMark({ state, size = 13 }: { readonly state: WorkloadState; readonly size?: number }) {
  const [tone, Icon] = MARKS[state];
  return <Icon size={size} style={{ flex: 'none', color: `var(--ry-${tone})` }} aria-hidden />;
}
