import type { ErrorEnvelope } from '../errors.js';
import type { KnownCluster } from '../live/cluster-summary.js';
import type { NodeMetrics } from '../live/metrics.js';
import type { Patch } from '../live/patch.js';
import type { LiveEvent, LiveState } from '../live/types.js';
import type { ProgressEvent } from '../run/types.js';
import type { Text } from '../text/index.js';
import type { Start, TabList } from './tabs.js';
import type {
  ConsulUiState,
  LabEvent,
  LogLine,
  MenuCommand,
  OpenedDocument,
  Opening,
  Question,
  Settings,
  UpdateState,
} from './types.js';

/** Events that main sends to the renderer. */
export interface Events {
  'menu:command': { readonly command: MenuCommand };
  'tabs:changed': TabList;
  'tabs:close-requested': undefined;
  'tabs:start-requested': { readonly start: Start };
  'document:open-requested': OpenedDocument;
  /** The document of this tab was opened again. */
  'document:begin-requested': Opening;
  /** The user closes the window with unsaved changes or running tasks. */
  'app:close-requested': undefined;
  'app:settings': Settings;
  'app:update-state': UpdateState;
  'task:progress': { readonly task: string; readonly event: ProgressEvent };
  /** Progress of tasks without steps, such as the range. */
  'task:note': {
    readonly task: string;
    readonly title: Text;
    readonly detail?: Text;
    readonly progress?: number;
    readonly waiting?: true;
  };
  question: Question;
  /** The question was answered elsewhere, or its connection is closed. */
  'question:withdrawn': { readonly id: string };
  'connection:warning': { readonly text: Text };
  'cluster-list:changed': readonly KnownCluster[];
  'lab:opened': { readonly task: string };
  'lab:event': LabEvent & { readonly round: string };
  /** null when the shell has exited. Not sent as text, because IPC strips control characters from strings. */
  'lab:output': { readonly terminal: string; readonly base64: string | null };
  'live:state': LiveState;
  /** The next state of a cluster connected by address, which can be large, relative to the last one sent. */
  'live:patch': Patch;
  /** The result of the low-rate watch, which replaces the live one while another tab is shown; null if it has failed. */
  'live:background': { readonly liveState: LiveState } | null;
  'live:metrics': readonly (readonly [node: string, NodeMetrics])[];
  /** Docker's list of a host's containers has changed. */
  'live:containers-changed': { readonly host: string };
  'live:events': readonly LiveEvent[];
  /** The period in which repairs may change a cluster has ended. */
  'doctor:forbidden': undefined;
  'logs:lines': { readonly stream: string; readonly lines: readonly LogLine[] };
  'logs:ended': { readonly stream: string; readonly error?: ErrorEnvelope };
  'consul-ui:state': ConsulUiState;
}
export type EventName = keyof Events;
