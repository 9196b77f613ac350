/**
 * The record of an adoption on a host. It is outside the working directory, which can move or be destroyed while the old agent is still
 * disabled.
 */

import { z } from 'zod';
import { RaftyardError } from '../../../shared/errors.js';
import { oldFilesShape } from '../../../shared/plan/adopted/old-files.js';
import type { AdoptedHost, AdoptionStage } from '../../../shared/plan/adopted/types.js';
import { LIBRARY } from '../../../shared/shell/program.js';
import { quote } from '../../../shared/shell/quote.js';
import { type Message, msg } from '../../../shared/text/index.js';
import { SECURE_PARTS } from '../../../shared/topology/index.js';
import { listenShape } from '../../../shared/topology/listen.js';
import { runtimeShape } from '../../../shared/topology/runtime.js';
import type { HostConnection } from '../../host/types.js';

export const directoryOf = (cluster: string): string => `/var/lib/raftyard-adoption-${cluster.slice(0, 8)}`;

const value = z.json();
const keys = z.record(z.string(), value);
const origin = z.discriminatedUnion('form', [
  z.object({
    form: z.literal('container'),
    id: z.string(),
    name: z.string(),
    uid: z.int(),
    restart: z.object({ Name: z.string(), MaximumRetryCount: z.number() }),
  }),
  z.object({ form: z.literal('unit'), unit: z.string(), enabled: z.boolean() }),
  z.object({ form: z.literal('process'), pid: z.int().min(2) }),
]);
const soleLog = z.object({
  lastIndex: z.number(),
  term: z.number().nullable(),
  /** Identifies the log in the volume, once it is copied. */
  file: z.string().exactOptional(),
  /** Set when the new agent has lost that log: the directory that keeps its data. */
  damaged: z.string().startsWith('/').exactOptional(),
});

/** The log of a datacenter's only server; recorded until a new agent has shown that it continues it. */
export type SoleLog = z.output<typeof soleLog>;

export const stored = z.object({
  sole: soleLog.exactOptional(),
  stage: z.enum(['original', 'copied', 'adopted']).exactOptional(),
  record: z.object({
    agent: z.object({
      node: z.string(),
      nodeId: z.string(),
      datacenter: z.string(),
      server: z.boolean(),
      advertise: z.string(),
      version: z.string(),
      secured: z.array(z.enum(SECURE_PARTS)),
      origin,
      dataDir: z.string().startsWith('/'),
      wal: z.literal(true).exactOptional(),
      leaves: z.boolean(),
      listen: listenShape.unwrap(),
      options: z.array(z.string()),
      announced: z.array(z.string()).exactOptional(),
      runtime: runtimeShape.unwrap().exactOptional(),
      oldFiles: oldFilesShape.exactOptional(),
      nodeKeys: keys,
      keepsCheckNames: z.literal(true).exactOptional(),
      clusterKeys: keys,
    }),
    imported: keys,
    security: z.array(z.object({ path: z.array(z.union([z.string(), z.number()])), value })),
  }),
});

export const parseRecord = (text: string): AdoptedHost['record'] =>
  stored.shape.record.parse(JSON.parse(text));

/** Returns a host's record; undefined if it has none. @throws RaftyardError io if it is damaged */
export async function readRecord(
  connection: HostConnection,
  cluster: string,
): Promise<(AdoptedHost & { readonly sole?: SoleLog }) | undefined> {
  const path = `${directoryOf(cluster)}/record.json`;
  const file = await connection.readFile(path);
  try {
    return file === null ? undefined : stored.parse(JSON.parse(file.toString('utf8')));
  } catch (cause) {
    throw new RaftyardError(
      'io',
      msg`${path} is damaged, so it is unknown which agent has the current data`,
      {
        host: connection.host.name,
        cause,
      },
    );
  }
}

/** A host on which one agent replaces another. */
export interface Site extends Pick<AdoptedHost, 'record'> {
  readonly connection: HostConnection;
  readonly cluster: string;
  /** The ID under which the host's watchdog knows this run. */
  readonly run?: string;
}

/** Has the ID of the run and the state of the old agent, for as long as a handover is watched. */
export const WATCHED = 'watched';

const TAKEN_OVER = 97;

/** Sets `$home`. The watchdog, or a script of a killed run, may be running, hence the lock. */
const PREAMBLE = `set -eu
home=$1 run=$2; shift 2
mkdir -p -m 700 -- "$home"
if command -v flock >/dev/null 2>&1; then exec 9<"$home"; flock 9; fi
[ -z "$run" ] || grep -qs "^$run " "$home/${WATCHED}" || exit ${TAKEN_OVER}
`;

/** A large Raft log takes a while to copy. */
const SCRIPT_MS = 30 * 60_000;

/** Runs a script as root. Not cancellable: one of the two agents must run in the end. @throws RaftyardError command-failed */
export async function runOn(
  { connection, cluster, run = '' }: Site,
  script: string,
  args: readonly string[],
  failure: Message,
): Promise<string> {
  const options = { root: true, timeoutMs: SCRIPT_MS };
  const { code, stdout, stderr } = await connection.script(
    PREAMBLE + script,
    [directoryOf(cluster), run, ...args],
    options,
  );
  if (code === 0) return stdout.trim();
  const reason =
    code === TAKEN_OVER
      ? msg`the host lost contact with this run, and has started an agent by itself`
      : stderr.trim().slice(-400);
  throw new RaftyardError('command-failed', msg`${failure}: ${reason}`, {
    host: connection.host.name,
  });
}

const WRITE = `${LIBRARY}write_file "$home/record.json" printf '%s\\n' "$record"\n`;

/** Records durably which data is current. Without a stage, the old agent runs as before. */
export async function writeStage(
  site: Site,
  stage: AdoptionStage | undefined,
  sole?: SoleLog,
): Promise<void> {
  const text = JSON.stringify({ stage, sole, record: site.record }, null, 2);
  await runOn(site, `record=${quote(text)}\n${WRITE}`, [], msg`cannot record the adoption`);
}
