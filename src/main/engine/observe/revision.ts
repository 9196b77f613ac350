/** Records the revision that a survey has found, if the observed document matches it. */
import { oncePer } from '../../../shared/memo.js';
import { revisionPath } from '../../../shared/plan/lineage/paths.js';
import { visibleIn } from '../../../shared/reading.js';
import { jsonAs } from '../../lib/json.js';
import { runUnprompted } from '../../probes/unprompted.js';
import { journalDirectory } from '../../store/paths.js';
import { LocalRecords } from '../lineage/local-records.js';
import { type MarkedHost, recordIfMatching } from '../lineage/matching.js';
import { revisionSchema } from '../state/lineage-formats.js';
import type { Observer } from './observer.js';
import type { Round } from './round.js';

const PRINT = 'if [ -r "$1" ]; then cat "$1"; else echo file=unreadable; fi';

/** IDs of the revisions that were compared: the live view repeats its survey with the same document. */
const comparedBy = oncePer((_: Observer) => new Set<string>());

export function recordRevision({ observer, signal }: Round, hosts: readonly MarkedHost[]): Promise<void> {
  const { topology } = observer.access;
  const compared = comparedBy(observer);
  const records = new LocalRecords(journalDirectory(), topology.id);
  return recordIfMatching(topology, records, hosts, async (host, id) => {
    if (compared.has(id)) return undefined;
    const text = await observer.on(host, signal, (connection) =>
      runUnprompted(connection, PRINT, [revisionPath(topology.workdir)]),
    );
    const revision = jsonAs(revisionSchema, visibleIn(text));
    if (revision !== undefined) compared.add(revision.id);
    return revision;
  });
}
