/**
 * The files on a host that record unfinished changes, one for each run. They are outside the working directory, which a first apply has not
 * created yet and `destroy` removes, and they are readable without root, for `status`.
 */
import { z } from 'zod';
import { cleanField, maskControls } from '../../../shared/clean.js';
import { lockPath, workPrefix } from '../../../shared/desired/lock-paths.js';
import { RaftyardError } from '../../../shared/errors.js';
import { WORK_KINDS } from '../../../shared/plan/open-work/record.js';
import type { OpenWork } from '../../../shared/plan/open-work/rules.js';
import type { RecordedRun } from '../../../shared/run/history.js';
import { flushFile } from '../../../shared/shell/flush.js';
import { quote } from '../../../shared/shell/quote.js';
import { msg } from '../../../shared/text/index.js';
import { type Sections, sections } from '../../host/script-sections.js';
import type { HostConnection } from '../../host/types.js';
import { jsonAs } from '../../lib/json.js';
import { isHere, isOver, parseHolder } from './lock-holder.js';
import { parseRuns } from './recorded-runs.js';

/** A record with the history entry that its run had at its start. */
export interface StoredWork extends OpenWork {
  readonly entry?: RecordedRun | undefined;
}

/** Returns the script that prints a cluster's records and the holder of its lock. Without records, it starts no process. */
export const printWork = (clusterId: string): string => `work_prefix=${quote(workPrefix(clusterId))}
for work_file in "$work_prefix"*.open "$work_prefix"*.closed; do
  [ -f "$work_file" ] || continue
  work_line=$(head -n 1 -- "$work_file" 2>/dev/null) || [ -f "$work_file" ] || continue
  printf 'work=%s %s\\nwork-lock=%s\\n' "\${work_file#"$work_prefix"}" "$work_line" "$(cat ${quote(lockPath(clusterId))}/holder 2>/dev/null)"
done
`;

const word = z
  .string()
  .max(4096)
  .transform((text) => maskControls(text));
const stored = z.object({
  version: z.literal(1),
  operation: z.enum(WORK_KINDS),
  who: word,
  at: z.iso.datetime(),
  hosts: z.array(word),
  scope: z.string().optional(),
  arguments: z.array(word).optional(),
  values: z.unknown().optional(),
  onlyApplyLeft: z.boolean().optional(),
  entry: z
    .unknown()
    .transform((run) => parseRuns([run])[0])
    .optional(),
});

const UNKNOWN = { operation: 'unknown', who: '', at: '', hosts: [] } as const;

/** Parses the output of {@link printWork}. */
export function parseWork(all: Sections): StoredWork[] {
  const holder = parseHolder(all.get('work-lock')?.[0] ?? '');
  const stateOf = ({ who, at }: Pick<OpenWork, 'who' | 'at'>): OpenWork['state'] => {
    // A lock that was taken after the record belongs to a later run.
    if (holder === null || holder.who !== who || holder.since > at || isOver(holder)) return 'stopped';
    return isHere(holder) ? 'running' : 'locked';
  };
  return (all.get('work') ?? []).map((line) => {
    const [, run = '', suffix, json = ''] = /^(.*?)\.(open|closed) (.*)$/s.exec(line) ?? [];
    const record = jsonAs(stored, json) ?? UNKNOWN;
    return { ...record, run, state: suffix === 'closed' ? 'closed' : stateOf(record) };
  });
}

/** Reads the records of a host. @throws errors of the connection */
export const readWork = async (
  connection: HostConnection,
  clusterId: string,
  options?: Parameters<HostConnection['script']>[2],
): Promise<StoredWork[]> =>
  parseWork(sections((await connection.script(printWork(clusterId), [], options)).stdout));

/** Arguments: the record's path without its suffix, and its content. */
const WRITE = `umask 022
printf '%s\\n' "$2" > "$1.new" && { ${flushFile('"$1.new"')}; } && mv -f -- "$1.new" "$1.open" || { rm -f -- "$1.new"; exit 1; }
sync "\${1%/*}" 2>/dev/null || true`;

/** Arguments: the records' paths without their suffix. Renaming works on a full disk. */
const CLOSE = `for record; do [ ! -f "$record.open" ] || mv -f -- "$record.open" "$record.closed" || exit 1; done
sync "\${1%/*}" 2>/dev/null || true`;

const ERASE = `for record; do rm -f -- "$record.open" "$record.closed" || exit 1; done
sync "\${1%/*}" 2>/dev/null || true`;

async function change(connection: HostConnection, script: string, args: readonly string[]): Promise<void> {
  const { code, stderr } = await connection.script(script, args, { root: true, moreFollow: true });
  if (code !== 0)
    throw new RaftyardError('io', msg`cannot record the change in /var/lib: ${cleanField(stderr, 200)}`, {
      host: connection.host.name,
    });
}

/** Creates or replaces a record. @throws RaftyardError io; errors of the connection */
export const writeWork = (
  connection: HostConnection,
  clusterId: string,
  { run, state: _state, onlyOn: _onlyOn, ...record }: StoredWork,
): Promise<void> =>
  change(connection, WRITE, [workPrefix(clusterId) + run, JSON.stringify({ version: 1, ...record })]);

/** Marks records as closed, or deletes them at once. @throws RaftyardError io; errors of the connection */
export const closeWork = (
  connection: HostConnection,
  clusterId: string,
  runs: readonly string[],
  { erase = false } = {},
): Promise<void> =>
  change(
    connection,
    erase ? ERASE : CLOSE,
    runs.map((run) => workPrefix(clusterId) + run),
  );

/** Returns the script that deletes closed records. */
export const deleteWork = (clusterId: string, runs: readonly string[]): string =>
  runs.map((run) => `rm -f -- ${quote(`${workPrefix(clusterId)}${run}.closed`)}\n`).join('');
