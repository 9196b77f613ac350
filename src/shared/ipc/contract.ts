/**
 * The IPC contract between the renderer and the main process: one map of channels with request schemas and response types. Events are
 * in events.ts. A feature declares its channels in a file of its own; main validates every request against its schema.
 */

import { z } from 'zod';
import type { AutopilotValues } from '../consul/index.js';
import type { ErrorEnvelope } from '../errors.js';
import { EXPORT_FORMATS } from '../export/types.js';
import { LAB_PARTS, type LabSetup } from '../lab/types.js';
import type { KnownCluster } from '../live/glance.js';
import type { KeyChange, KeyEdit, KeySession } from '../live/keys.js';
import type { LookupResult } from '../live/lookup.js';
import type { HostCheck } from '../plan/checks/index.js';
import type { Facts } from '../plan/facts.js';
import type { ClusterWay, Drift, UpgradeTask } from '../plan/index.js';
import type { History } from '../run/history.js';
import type { Rehearsal } from '../run/rehearsal.js';
import type { ApplySummary } from '../run/types.js';
import type {
  DrillReport,
  PlannedRestore,
  Restored,
  SnapshotContent,
  StoredSnapshot,
} from '../snapshots/index.js';
import type { Text } from '../text/index.js';
import { applicationChannels } from './applications.js';
import { ask } from './channel.js';
import { dailyChannels } from './daily.js';
import type { EventName, Events } from './events.js';
import {
  bounds,
  bucket,
  cells,
  consul,
  documentText,
  host,
  layout,
  name,
  nothing,
  options,
  path,
  prefix,
  snapshot,
  sshClient,
  task,
  value,
} from './fields.js';
import { registrarChannels } from './registrar.js';
import type {
  AppInfo,
  ConsulUiState,
  DatacenterReading,
  HostTest,
  KvListing,
  KvValue,
  OpenedDocument,
  PlanView,
  Recoverable,
  Settings,
  SshConfigHost,
  UpdateState,
} from './types.js';

/** Every request of the renderer: the schema that main validates, and the response type. */
export const channels = {
  ...applicationChannels,
  ...registrarChannels,
  ...dailyChannels,

  'app:info': ask(nothing).answers<AppInfo>(),
  'app:set-settings': ask(
    z.strictObject({
      theme: z.enum(['system', 'light', 'dark']).optional(),
      language: z.enum(['system', 'en', 'zh']).optional(),
      lookForUpdates: z.boolean().optional(),
      sshClient: sshClient.optional(),
    }),
  ).answers<Settings>(),
  'app:reveal-logs': ask(nothing),
  /** Opens one of our own pages by name; the renderer cannot pass a URL. */
  'app:open-page': ask(z.enum(['guide', 'issues', 'consul-docs', 'releases'])),
  /** The renderer listens to events. Returns what the app was started with: a file, or a demo range to create (`demo`). */
  'app:ready': ask(nothing).answers<{
    readonly open: OpenedDocument | null;
    readonly applyAtOnce: boolean;
  }>(),
  'app:set-menu-state': ask(
    z.strictObject({
      document: z.boolean(),
      canUndo: z.boolean(),
      canRedo: z.boolean(),
      selection: z.boolean(),
      /** Label of the action that runs the displayed plan; absent if no plan can be run now. */
      apply: z.string().max(300).optional(),
    }),
  ),
  /** The answer to the `app:close-requested` event. */
  'app:close': ask(z.enum(['close', 'stay'])),
  /** Performs the next update step: check, download, or quit and install. */
  'app:update': ask(z.enum(['check', 'download', 'install'])).answers<UpdateState>(),
  'app:write-clipboard': ask(z.string().max(4 * 1024 * 1024)),

  /** Shows a file dialog if there is no path. null if it was dismissed. */
  'document:open': ask(z.strictObject({ path: path.optional() })).answers<OpenedDocument | null>(),
  /** Shows a save dialog if there is no path. null if it was dismissed. */
  'document:save': ask(
    z.strictObject({
      path: path.optional(),
      suggestedName: name.optional(),
      text: documentText,
      layout,
    }),
  ).answers<{ readonly path: string; readonly copyOf?: string } | null>(),
  'document:forget-recent': ask(z.strictObject({ path: path.optional() })),
  /** Autosave; `text: null` discards the draft. While `dirty` is set, closing the window asks for confirmation. */
  'document:draft': ask(
    z.strictObject({
      key: task,
      path: path.nullable(),
      text: documentText.nullable(),
      layout,
      dirty: z.boolean(),
    }),
  ),
  'document:recoverable': ask(nothing).answers<readonly Recoverable[]>(),
  'document:recover': ask(
    z.strictObject({ key: task, discard: z.boolean().optional() }),
  ).answers<OpenedDocument | null>(),

  'yard:list': ask(nothing).answers<readonly KnownCluster[]>(),
  /** Turns the watch of a known document in the background on or off. */
  'yard:watch': ask(z.strictObject({ path, on: z.boolean() })),

  'task:cancel': ask(z.strictObject({ task })),
  'question:answer': ask(
    z.strictObject({
      id: task,
      answer: z
        .union([
          z.strictObject({ accept: z.boolean() }),
          z.strictObject({ secret: z.string().max(4096), keep: z.boolean() }),
        ])
        .nullable(),
    }),
  ),

  'hosts:ssh-config': ask(nothing).answers<{
    readonly hosts: readonly SshConfigHost[];
    readonly notes: readonly Text[];
  }>(),
  'hosts:test': ask(
    z.strictObject({ task, host, others: z.array(host).max(64).optional() }),
  ).answers<HostTest>(),
  'hosts:forget-secrets': ask(z.strictObject({})),
  'hosts:choose-identity': ask(nothing).answers<{ readonly path: string } | null>(),

  'cluster:preflight': ask(z.strictObject({ task, text: documentText })).answers<{
    readonly facts: Facts;
    readonly checks: readonly HostCheck[];
  }>(),
  'cluster:plan': ask(z.strictObject({ task, text: documentText, options })).answers<PlanView>(),
  'cluster:plan-destroy': ask(
    z.strictObject({ task, text: documentText, keepData: z.boolean(), snapshot: z.boolean().optional() }),
  ).answers<PlanView>(),
  /** Applies a plan held by main. */
  'cluster:apply': ask(
    z.strictObject({ task, plan: name, breakLock: z.boolean().optional() }),
  ).answers<ApplySummary>(),
  /** Returns the way to a version of Consul, and what is done on it, in order. Changes nothing. */
  'cluster:upgrade': ask(z.strictObject({ task, text: documentText, version: name })).answers<{
    readonly way: ClusterWay;
    readonly tasks: readonly UpgradeTask[];
  }>(),
  'cluster:rehearse': ask(z.strictObject({ task, plan: name, consul })).answers<Rehearsal>(),
  'cluster:history': ask(z.strictObject({ task, text: documentText })).answers<History>(),
  'cluster:import': ask(
    z.strictObject({
      task,
      hosts: z.array(host).min(1).max(64),
      /** The cluster has ACLs: prompt for a token. */
      token: z.boolean().optional(),
    }),
  ).answers<{
    readonly text: string;
    readonly notes: readonly Text[];
    /** Why the document is not valid yet; empty if it is. */
    readonly errors: readonly Text[];
  }>(),
  'cluster:choose-archive': ask(nothing).answers<{ readonly path: string } | null>(),
  'cluster:pin': ask(z.strictObject({ task, text: documentText })).answers<{
    readonly image: string;
    readonly host: string;
    readonly from: 'registry' | 'host';
    /** The registrar's pinned image; absent if the document has no registrar. */
    readonly registrar?: string;
  }>(),
  /**
   * Returns the full versions in the registry, newest first. `thorough`: may ask for the password and query through hosts; `host`: the host
   * that queried the registry, null for this computer.
   */
  'cluster:versions': ask(
    z.strictObject({ task, text: documentText, thorough: z.boolean().optional() }),
  ).answers<{
    readonly registry: string;
    readonly versions: readonly string[];
    readonly host: string | null;
  }>(),
  /** Pulls the plan’s image with the local Docker; progress is reported as `task:note`. */
  'cluster:fetch-image': ask(z.strictObject({ task, plan: name })).answers<{ readonly path: string }>(),

  /** Asks for a file and a passphrase. null if dismissed. */
  'secrets:kit': ask(z.strictObject({ text: documentText })).answers<{ readonly path: string } | null>(),
  'secrets:restore': ask(z.strictObject({ text: documentText })).answers<{
    readonly secrets: number;
  } | null>(),
  /** Asks for the CA’s files. null if dismissed; `ends`: expiry, ISO 8601. */
  'secrets:ca': ask(z.strictObject({ text: documentText })).answers<{ readonly ends: string } | null>(),

  /** Snapshots of Consul’s state on this computer, and with the document also on its hosts; newest first. `unread`: hosts without an answer. */
  'snapshots:list': ask(z.strictObject({ cluster: z.uuid(), text: documentText.optional() })).answers<{
    readonly snapshots: readonly StoredSnapshot[];
    readonly unread: readonly string[];
  }>(),
  /** Copies a snapshot from a host or a bucket to this computer, and verifies it. */
  'snapshots:download': ask(
    z.strictObject({ ...snapshot, bucket: bucket.optional() }),
  ).answers<StoredSnapshot>(),
  'snapshots:upload': ask(z.strictObject({ ...snapshot, bucket })).answers<string>(),
  'snapshots:in-bucket': ask(z.strictObject({ task, text: documentText, bucket })).answers<
    readonly string[]
  >(),
  'snapshots:verify': ask(z.strictObject(snapshot)).answers<SnapshotContent>(),
  'snapshots:drill': ask(z.strictObject({ ...snapshot, consul })).answers<DrillReport>(),
  'snapshots:delete': ask(z.strictObject(snapshot)),
  /** Verifies that a snapshot can be restored; one on a host is downloaded. Changes nothing on hosts. */
  'snapshots:plan-restore': ask(z.strictObject(snapshot)).answers<PlannedRestore>(),
  /** Restores the snapshot planned last. @param cluster its name, as typed by the user */
  'snapshots:restore': ask(
    z.strictObject({ task, archive: path, cluster: name, breakLock: z.boolean() }),
  ).answers<Restored>(),
  /** Saves and verifies a snapshot of a datacenter, by default the document’s first. */
  'snapshots:save': ask(
    z.strictObject({ task, text: documentText, datacenter: name.optional() }),
  ).answers<StoredSnapshot>(),

  /** `consul`: the Consul image on the range's hosts. */
  'range:status': ask(nothing).answers<{
    readonly up: boolean;
    readonly hosts: number;
    readonly text: string | null;
    readonly consul: string | null;
  }>(),
  'range:choose-consul': ask(nothing).answers<{ readonly paths: readonly string[] } | null>(),
  /** `consul`: selected image files; `consulImages`: registry references; default: the current images. Returns the hosts' document. */
  'range:up': ask(
    z.strictObject({
      task,
      hosts: z.number().int().min(1).max(16).optional(),
      consul,
      consulImages: z.array(z.string().min(1).max(512)).max(8).optional(),
    }),
  ).answers<{ readonly text: string }>(),
  'range:down': ask(z.strictObject({ task })).answers<{ readonly removed: boolean }>(),

  /** Starts the hosts of the lab, and keeps them until the task is cancelled. */
  'lab:visit': ask(z.strictObject({ task, consul: consul.unwrap().exactOptional() })),
  /** Ends the experiment before it. `round` names the news of this one. */
  'lab:set-up': ask(z.strictObject({ experiment: name, round: task })).answers<LabSetup>(),
  /** Returns whether every step showed what it claims. */
  'lab:run': ask(z.strictObject({ part: z.enum(LAB_PARTS) })).answers<boolean>(),
  'lab:open-terminal': ask(z.strictObject({ terminal: task, host: name })),
  'lab:input': ask(
    z.strictObject({
      terminal: task,
      keys: z
        .string()
        .max(1 << 20)
        .optional(),
      size: z.strictObject({ columns: cells, rows: cells }).optional(),
    }),
  ),

  /** One watch per window; a second one replaces the first. */
  'live:start': ask(z.strictObject({ text: documentText })),
  /** Includes a node in `live:figures` from now on. */
  'live:sample': ask(z.strictObject({ node: name })),
  'live:stop': ask(nothing),
  'live:operate': ask(
    z.strictObject({
      task,
      node: name,
      datacenter: name,
      operation: z.enum(['start', 'stop', 'restart']),
      /** Also if the other servers would lose quorum. */
      anyway: z.boolean().optional(),
    }),
  ),
  'live:maintenance': ask(
    z.strictObject({
      task,
      node: name,
      /** ID of one of the node's services; absent: the node itself. */
      service: z.string().min(1).max(1024).optional(),
      on: z.boolean(),
      reason: z.string().max(400),
    }),
  ).answers<{ readonly changed: boolean; readonly told: boolean }>(),
  /** Returns what differs from the document that is being watched; never prompts. */
  'live:drift': ask(nothing).answers<Drift>(),
  'live:autopilot': ask(z.strictObject({ datacenter: name })).answers<AutopilotValues>(),
  /** Returns services and checks of a datacenter, queried through the agent of a node in any datacenter. */
  'live:read': ask(z.strictObject({ datacenter: name, through: name })).answers<DatacenterReading>(),
  /** Looks up a name. `node`: whose agent is queried; `about`: the datacenter, if the name has none. */
  'live:look-up': ask(
    z.strictObject({
      task,
      name: z.string().max(1024),
      node: name.optional(),
      about: name.optional(),
    }),
  ).answers<LookupResult>(),
  'logs:start': ask(
    z.strictObject({
      stream: task,
      datacenter: name,
      node: name,
      tail: z.number().int().min(0).max(10_000),
    }),
  ),
  'logs:stop': ask(z.strictObject({ stream: task })),
  'kv:list': ask(
    z.strictObject({
      datacenter: name,
      prefix,
      search: prefix.optional(),
      through: name.optional(),
    }),
  ).answers<KvListing>(),
  'kv:value': ask(
    z.strictObject({
      datacenter: name,
      key: z.string().min(1).max(4096),
      through: name.optional(),
    }),
  ).answers<KvValue | null>(),
  /** Returns until when keys may be changed, in milliseconds since the epoch; null: they are read-only. */
  'kv:allow': ask(z.strictObject({ allow: z.boolean().optional() })).answers<number | null>(),
  /** Returns what a wish would change. `text: null` deletes; an import asks for its file, and returns null if that is dismissed. */
  'kv:plan': ask(
    z.strictObject({
      datacenter: name,
      wish: z.discriminatedUnion('kind', [
        z.strictObject({ kind: z.literal('set'), key: path, text: value, seen: value }),
        z.strictObject({ kind: z.literal('undo'), edit: task }),
        z.strictObject({ kind: z.literal('import') }),
      ]),
    }),
  ).answers<{ readonly id: string; readonly changes: readonly KeyChange[] } | null>(),
  'kv:write': ask(z.strictObject({ id: task })),
  'kv:edits': ask(z.strictObject({ datacenter: name })).answers<readonly KeyEdit[]>(),
  'kv:sessions': ask(z.strictObject({ datacenter: name, prefix })).answers<readonly KeySession[]>(),
  /** Asks for a file, and returns its path; null if dismissed. */
  'kv:export': ask(z.strictObject({ datacenter: name, prefix })).answers<string | null>(),

  'consul-ui:show': ask(
    z.strictObject({
      text: documentText,
      bounds,
      node: name.optional(),
      datacenter: name.optional(),
    }),
  ).answers<ConsulUiState>(),
  'consul-ui:hide': ask(nothing),
  'consul-ui:bounds': ask(z.strictObject({ bounds })),
  'consul-ui:go': ask(z.enum(['back', 'forward', 'reload', 'home'])),
  'consul-ui:open-in-browser': ask(nothing),
  'consul-ui:changes': ask(z.strictObject({ allow: z.boolean() })),

  /** Asks for a folder (a file with `zip`) and writes the export to it. null if dismissed. */
  'export:save': ask(
    z.strictObject({
      text: documentText,
      format: z.enum(EXPORT_FORMATS),
      style: z.enum(['robust', 'classic']).optional(),
      zip: z.boolean(),
    }),
  ).answers<{ readonly path: string; readonly files: number } | null>(),
  'export:save-image': ask(
    z.strictObject({
      kind: z.enum(['png', 'svg']),
      name,
      /** SVG text, or PNG in base64. */
      data: z.string().max(32 * 1024 * 1024),
    }),
  ).answers<{ readonly path: string } | null>(),
};

export type Channel = keyof typeof channels;
export type Request<C extends Channel> = z.infer<(typeof channels)[C]['request']>;
export type Response<C extends Channel> = NonNullable<(typeof channels)[C]['answer']>[0];

/** Result of every request: a thrown exception would lose its code across IPC. */
export type Envelope<T> =
  | { readonly ok: true; readonly value: T }
  | { readonly ok: false; readonly error: ErrorEnvelope };

/** The API that preload exposes as `window.raftyard`. */
export interface RaftyardBridge {
  invoke<C extends Channel>(channel: C, request: Request<C>): Promise<Envelope<Response<C>>>;
  /** Subscribes to an event. Returns the unsubscribe function. */
  on<E extends EventName>(event: E, listener: (payload: Events[E]) => void): () => void;
  /** Returns the path of a file dropped onto the window; empty if it has none. */
  pathOf(file: unknown): string;
}
