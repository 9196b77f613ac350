/** Watches a cluster for problems. */

import { offersOf } from '../../../shared/availability.js';
import { type Alert, Alerts } from '../../../shared/live/index.js';
import { NameMemory } from '../../../shared/live/names/memory.js';
import { oncePer } from '../../../shared/memo.js';
import { pendingChanges } from '../../../shared/topology/pending-changes.js';
import type { Topology } from '../../../shared/topology/types.js';
import { type Caller, withReadToken } from '../../engine/index.js';
import { asApplied } from '../../engine/lineage/applied.js';
import type { ClusterOperations } from '../../operations/cluster.js';
import { type BackgroundWatchOptions, watchAlerts } from './background.js';
import { nameMemoryFor } from './dismissals.js';

/** Runs a watch on the cluster as it was applied, and begins it anew, with its memory, when an apply changes that. */
async function followApplies(
  document: Topology,
  signal: AbortSignal,
  { alerts = new Alerts(), names = new NameMemory(), readDocument, ...options }: BackgroundWatchOptions,
  watch: (applied: Topology, signal: AbortSignal, options: BackgroundWatchOptions) => Promise<never>,
): Promise<never> {
  for (let next = asApplied(document); ;) {
    const [watched, outdated] = [next, new AbortController()];
    const readApplied = async (): Promise<Topology> => {
      const current = asApplied((await readDocument?.()) ?? document);
      const isSameCluster = current.id === watched.id && offersOf(current).hosts && offersOf(watched).hosts;
      if (isSameCluster && pendingChanges(watched, current).length > 0) {
        next = current;
        outdated.abort();
      }
      return current;
    };
    try {
      const own = { ...options, alerts, names, readDocument: readApplied };
      return await watch(watched, AbortSignal.any([signal, outdated.signal]), own);
    } catch (error) {
      if (signal.aborted || !outdated.signal.aborted) throw error;
    }
  }
}

/** Reports problems as they occur and resolve, until the signal aborts. @throws RaftyardError cancelled, secrets-needed */
export const watchProblems = (
  cluster: ClusterOperations,
  topology: Topology,
  onAlert: Parameters<typeof watchAlerts>[2],
  signal: AbortSignal,
  options: BackgroundWatchOptions = {},
): Promise<never> =>
  followApplies(topology, signal, options, (applied, signal, own) =>
    cluster.ask(applied, (context) => watchAlerts(applied, context, onAlert, own), {
      signal,
      orAnonymous: true,
    }),
  );

/** The memory of names lasts as long as the alerts, so it outlasts a pause and an edit of the document. */
const memoriesOf = oncePer((_alerts: Alerts) => new Map<string, NameMemory>());

/** Like {@link watchProblems}, with connections of its own that end with it. Unlocks no vault. @param prompts answer without the user */
export async function watchUnattended(
  cluster: ClusterOperations,
  topology: Topology,
  prompts: Caller['prompts'],
  onAlert: (alert: Alert) => void,
  options: BackgroundWatchOptions & { readonly signal: AbortSignal },
): Promise<never> {
  const { alerts = new Alerts() } = options;
  const names = memoriesOf(alerts).get(topology.id) ?? nameMemoryFor(topology.id);
  memoriesOf(alerts).set(topology.id, names);
  const own = cluster.connections.withPrompts(prompts);
  try {
    return await followApplies(
      topology,
      options.signal,
      { ...options, alerts, names },
      async (applied, signal, more) => {
        const secrets = await cluster.secrets.ifUnlocked(applied);
        return await own.use(applied, signal, (context) =>
          watchAlerts(applied, withReadToken(context, secrets, { orAnonymous: true }), onAlert, more),
        );
      },
    );
  } finally {
    await own.close();
  }
}
