import type { ErrorEnvelope } from '../errors.js';
import type { NodeFigures } from '../live/figures.js';
import type { KnownCluster } from '../live/glance.js';
import type { LiveEvent, LiveSnapshot } from '../live/types.js';
import type { ProgressEvent } from '../run/types.js';
import type { Text } from '../text/index.js';
import type {
  ConsulUiState,
  LabNews,
  LogLine,
  MenuCommand,
  OpenedDocument,
  Question,
  Settings,
  UpdateState,
} from './types.js';

/** Events that main sends to the renderer. */
export interface Events {
  'menu:command': { readonly command: MenuCommand };
  /** A file opened by the operating system, a second instance of the app, or the recent menu. */
  'document:open-requested': OpenedDocument;
  /** The user closes the window with unsaved changes or running tasks. */
  'app:close-requested': { readonly running: boolean };
  'app:settings': Settings;
  'app:update-state': UpdateState;
  'task:progress': { readonly task: string; readonly event: ProgressEvent };
  /** Progress of tasks without steps, such as the range. */
  'task:note': {
    readonly task: string;
    readonly title: Text;
    readonly detail?: Text;
    readonly progress?: number;
  };
  question: Question;
  /** The question was answered elsewhere, or its connection is closed. */
  'question:withdrawn': { readonly id: string };
  'yard:changed': readonly KnownCluster[];
  'lab:opened': { readonly task: string };
  'lab:news': LabNews & { readonly round: string };
  /** null when the shell has exited. Not sent as text, because IPC strips control characters from strings. */
  'lab:output': { readonly terminal: string; readonly base64: string | null };
  'live:snapshot': LiveSnapshot;
  'live:figures': readonly (readonly [node: string, NodeFigures])[];
  'live:events': readonly LiveEvent[];
  /** The period in which keys may be changed has ended. */
  'kv:forbidden': undefined;
  'logs:lines': { readonly stream: string; readonly lines: readonly LogLine[] };
  'logs:ended': { readonly stream: string; readonly error?: ErrorEnvelope };
  'consul-ui:state': ConsulUiState;
}
export type EventName = keyof Events;
