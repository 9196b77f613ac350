/**
 * Reads and writes `<workdir>/.raftyard/state.json` on hosts: the resources that Raftyard created there, and the runs that changed the
 * host.
 */

import { z } from 'zod';
import type { FileSettings } from '../../../shared/desired/file-settings.js';
import type { FileFacts, HostState } from '../../../shared/plan/facts.js';
import type { Lineage, RevisionMark } from '../../../shared/plan/lineage/types.js';
import type { RecordedState } from '../../../shared/plan/types.js';
import { type RecordedRun, withRun } from '../../../shared/run/history.js';
import { SECURE_PARTS } from '../../../shared/topology/index.js';
import type { HostConnection } from '../../host/types.js';
import { jsonAs } from '../../lib/json.js';
import { inTime } from '../../lib/wait.js';
import { lineageSchema, markSchema } from './lineage-formats.js';
import { replacedFiles, withUnwrittenFiles } from './pending-files.js';
import { parseRuns } from './recorded-runs.js';

/** Bytes of the state file that the scripts print. */
export const MAX_STATE_BYTES = 2 * 1024 * 1024;

/** Prints the state file, whose path is in `$state`, as the section `state`. It needs `$newline`. */
export const PRINT_STATE = `printf %s state= $(head -c ${MAX_STATE_BYTES} -- "$state" | base64) "$newline"`;

const kind = z.enum(['firewalld', 'ufw', 'nftables', 'iptables', 'none']);
const texts = z.array(z.string());
const dnsRecord = z.object({
  upstream: texts,
  search: texts,
  rules: texts,
  engine: z
    .object({
      file: z.enum(['daemon-json', 'docker-opts']),
      path: z.string(),
      existed: z.boolean(),
      dns: texts,
      search: texts,
      displaced: texts.exactOptional(),
    })
    .exactOptional(),
  optIn: z.literal(true).exactOptional(),
  neverDefault: z.literal(true).exactOptional(),
  resolver: z.object({ path: z.string(), sha256: z.string() }).exactOptional(),
});
const fileSettings = z.object({
  raftMultiplier: z.number(),
  disableUpdateCheck: z.literal(true).exactOptional(),
  serverRejoinAgeMax: z.string().exactOptional(),
  prometheus: z.literal(true).exactOptional(),
} satisfies Record<keyof FileSettings, z.ZodType>);
const hostState = z.looseObject({
  version: z.literal(1),
  clusterId: z.string(),
  clusterName: z.string(),
  node: z.string(),
  since: z.string(),
  updated: z.string(),
  lastPlan: z.string(),
  firewallBefore: z.object({ kind, active: z.boolean(), enabledAtBoot: z.boolean() }).exactOptional(),
  rules: texts,
  firewallDisabled: z.boolean(),
  files: z.array(z.object({ path: z.string(), sha256: z.string() })),
  fileSettings: fileSettings.exactOptional(),
  secretFiles: texts.exactOptional(),
  services: texts.exactOptional(),
  /** Ignores parts that a later version of Raftyard may write. */
  secured: texts.transform((parts) => SECURE_PARTS.filter((part) => parts.includes(part))).exactOptional(),
  dns: dnsRecord.exactOptional(),
  nodes: z
    .array(z.object({ name: z.string(), address: z.string(), container: z.string().exactOptional() }))
    .exactOptional(),
  madeWorkdir: z.boolean(),
  adopted: z.boolean().exactOptional(),
  returning: z.literal(true).exactOptional(),
  adopting: z.literal(true).exactOptional(),
  beyond: texts.exactOptional(),
  dataIn: z.string().exactOptional(),
  minQuorum: z.boolean().exactOptional(),
  snapshots: z.literal(true).exactOptional(),
  movesData: z.literal(true).exactOptional(),
  movedFrom: z.string().exactOptional(),
  movedTo: z.string().exactOptional(),
  gone: z.array(z.object({ node: z.string(), id: z.string(), since: z.string() })).exactOptional(),
});

/** Kept in the state file beside the state: it changes with every apply, so plans do not depend on it. */
export interface Identity {
  readonly lineage?: Lineage;
  /** The revision that a server's host has. */
  readonly revision?: RevisionMark;
  /** The last revision that changed a client's host. */
  readonly changedBy?: RevisionMark;
}

const identity = z.object({
  lineage: lineageSchema.optional().catch(undefined),
  revision: markSchema.optional().catch(undefined),
  changedBy: markSchema.optional().catch(undefined),
});

/** The oldest states have no `secured`, because gossip was the only part. */
function withSecuredParts<State extends Pick<HostState, 'secured' | 'secretFiles'>>(state: State): State {
  const hasOnlyGossip = state.secured === undefined && (state.secretFiles ?? []).length > 0;
  return hasOnlyGossip ? { ...state, secured: ['gossip'] } : state;
}

/** Parses the state file as the preflight's script returns it; `state` is undefined if it is absent or invalid. */
export function parseStateFile(
  base64: string | undefined,
  files: readonly FileFacts[] = [],
): {
  readonly state: HostState | undefined;
  readonly runs: readonly RecordedRun[];
  readonly identity: Identity;
} {
  const {
    history,
    lineage: own,
    revision: mark,
    changedBy: by,
    replacedFiles: replaced,
    ...found
  } = contentOf(Buffer.from(base64 ?? '', 'base64'));
  const { lineage, revision, changedBy } = identity.parse({ lineage: own, revision: mark, changedBy: by });
  const state = hostState.transform(withSecuredParts).safeParse(found).data;
  return {
    state: state && withUnwrittenFiles(state, replaced, files),
    runs: parseRuns(history),
    identity: { ...(lineage && { lineage }), ...(revision && { revision }), ...(changedBy && { changedBy }) },
  };
}

/** Returns only the state of {@link parseStateFile}. */
export const parseState = (base64: string | undefined): HostState | undefined => parseStateFile(base64).state;

/** Returns the object in a state file; an empty one if it is absent or broken. */
function contentOf(file: Buffer | null): Readonly<Record<string, unknown>> {
  return jsonAs(z.record(z.string(), z.unknown()), file) ?? {};
}

/** Reads the state on a host, as root; undefined if it is absent or invalid. */
export const readState = async (connection: HostConnection, path: string): Promise<HostState | undefined> =>
  parseState((await connection.readFile(path))?.toString('base64'));

/** Returns the ID of the lineage that a host records; undefined if it has none. */
export const readLineageId = async (connection: HostConnection, path: string): Promise<string | undefined> =>
  parseStateFile((await connection.readFile(path))?.toString('base64')).identity.lineage?.id;

/** Returns the runs recorded on a host; none if there is no state, or a broken one. */
export const readRuns = async (connection: HostConnection, path: string): Promise<readonly RecordedRun[]> =>
  parseRuns(contentOf(await connection.readFile(path))['history']);

/**
 * Writes the state of a host with the current time. Keeps `since` of the first record, which describes the host's original state, the
 * history and the {@link Identity}. A broken file is replaced: the preflight already treated it as absent.
 * @throws RaftyardError io
 */
export async function writeState(
  connection: HostConnection,
  path: string,
  recorded: RecordedState,
  run: RecordedRun,
  signal: AbortSignal,
): Promise<void> {
  const before = contentOf(await connection.readFile(path));
  const { since, history, lineage, revision, changedBy } = before;
  const updated = new Date().toISOString();
  const state: HostState = {
    ...recorded,
    since: typeof since === 'string' ? since : updated,
    updated,
    lastPlan: run.plan,
  };
  const kept = { lineage, revision, changedBy, replacedFiles: replacedFiles(before, state.files), history };
  await write(connection, path, { ...state, ...kept }, run, { parents: true, signal });
}

/** How long the end of a run waits for a host to answer. */
const ANSWER_MS = 5_000;
/** A disk under load can take minutes to write a file. */
const WRITE_MS = 10 * 60_000;

/**
 * Adds a run or an identity to a host's state file. The host must stay locked until this returns, or a late write would overwrite the next run's
 * record. Does nothing if the host does not respond or has no state file (after destroy, and on hosts that were only inspected).
 */
export async function amendState(
  connecting: Promise<HostConnection>,
  path: string,
  run: RecordedRun | undefined,
  identityOf?: (connection: HostConnection) => Promise<Identity>,
): Promise<void> {
  const before = await inTime(
    ANSWER_MS,
    connecting.then((connection) => connection.readFile(path)),
  );
  const state = contentOf(before ?? null);
  if (Object.keys(state).length === 0) return;
  const connection = await connecting;
  const written = run?.end?.result === 'done' && run.end.changed > 0 ? { replacedFiles: undefined } : {};
  await write(connection, path, { ...state, ...written, ...(await identityOf?.(connection)) }, run, {
    timeoutMs: WRITE_MS,
  });
}

/** Writes a state file, with the run added to its history or changed there. */
async function write(
  connection: HostConnection,
  path: string,
  state: Readonly<Record<string, unknown>>,
  run: RecordedRun | undefined,
  options: Parameters<HostConnection['writeFile']>[3],
): Promise<void> {
  const history = run === undefined ? state['history'] : withRun(parseRuns(state['history']), run);
  await connection.writeFile(path, `${JSON.stringify({ ...state, history }, null, 2)}\n`, 0o644, options);
}
