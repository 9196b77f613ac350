/** Decides when the window watches a cluster: only once one is known to exist. */
import type { Presence } from '../../shared/live/index.js';
import { presenceOn } from '../../shared/plan/index.js';
import { readTopology } from '../../shared/topology/index.js';
import { call } from '../lib/ipc.js';
import { onNewClusterId, openClusterId } from '../stores/cluster-id.js';
import { can } from '../stores/connection.js';
import { isDirty, useDocument } from '../stores/document.js';
import { useLive } from '../stores/live.js';
import { type RunState, useRun } from '../stores/run.js';
import { isInView } from '../stores/tabs.js';
import { notifyError } from './notify.js';

/** Watches the cluster of the open document, in its last valid version. */
export async function watch(): Promise<void> {
  const { valid } = useDocument.getState();
  if (valid !== null) await useLive.getState().start(valid.text);
}

/** Discards what was read, locks the Consul UI, and watches again. */
export async function watchAnew(): Promise<void> {
  const { stop, clear } = useLive.getState();
  const ended = [stop(), call('consul-ui:changes', { allow: false })];
  clear();
  await Promise.all(ended).catch(notifyError);
  await watch();
}

/** Returns whether an apply is running on a cluster that can be queried. Until its first tokens exist, agents log an error for each query. */
function isWatchable({ phase, view, steps }: RunState): boolean {
  if (phase !== 'applying' || view?.plan.kind !== 'apply') return false;
  if (!view.plan.steps.some(({ action }) => action.kind === 'acl-bootstrap')) return true;
  return view.plan.steps.some(
    ({ id, action }) => action.kind === 'acl-tokens' && steps[id]?.state === 'done',
  );
}

/**
 * Starts watching once a run or a check has reached agents. Opening a file does not connect to any host, because that could prompt for
 * passwords.
 */
export function startLivePolicy(): void {
  useLive.subscribe((...states) => {
    const [now, before] = states.map(({ liveState }) => liveState?.connection?.identity);
    if (now === undefined || before === undefined) return;
    if (now.accepted !== before.accepted || (now.match === 'other') !== (before.match === 'other'))
      void watchAnew();
  });
  onNewClusterId(() => {
    clearTimeout(timer);
    void useLive.getState().stop();
    useLive.getState().clear();
  });
  useRun.subscribe((state, before) => {
    // The run may have begun before another document was opened.
    const own = state.view?.plan.clusterId === openClusterId();
    if (own && isWatchable(state) && !isWatchable(before)) void watch();
    if (own && state.summary !== before.summary && state.summary !== null) {
      if (state.view?.plan.kind === 'destroy') {
        void useLive.getState().stop();
        useLive.getState().clear();
        if (state.summary.result === 'done') useLive.setState({ hostPresence: 'absent' });
      } else void watch();
    }
    const hostPresence = observedPresence(state, before);
    if (hostPresence === null) return;
    useLive.setState({ hostPresence });
    if (hostPresence === 'present' && !useLive.getState().watching) void watch();
  });
  useDocument.subscribe((state, before) => {
    // A topology change (hosts, nodes) restarts the watch; moving a card does not.
    if (!useLive.getState().watching || state.valid === before.valid) return;
    clearTimeout(timer);
    timer = setTimeout(() => {
      // While the document has errors, the watch goes on as it is.
      if (useLive.getState().watching && useDocument.getState().model.topology !== undefined) void watch();
    }, 1500);
  });
}

let timer: ReturnType<typeof setTimeout> | undefined;

/** A drift check runs a preflight on every host, so the first one waits until the app is idle and later ones are infrequent. */
const FIRST_DRIFT_MS = 20_000;
const DRIFT_MS = 5 * 60_000;

/** Returns whether drift can be distinguished from work in progress: nothing is running and the document is saved. */
const isIdle = (): boolean =>
  useLive.getState().watching &&
  can('drift') &&
  useRun.getState().phase === 'idle' &&
  !isDirty(useDocument.getState()) &&
  isInView();

/** Checks for drift periodically while a cluster is watched, except during a host check, plan or run. */
export function startDriftPolicy(): void {
  let next: ReturnType<typeof setTimeout> | undefined;
  const scheduleCheck = (ms: number): void => {
    clearTimeout(next);
    next = setTimeout(async () => {
      if (isIdle()) await useLive.getState().findDrift();
      scheduleCheck(DRIFT_MS);
    }, ms);
  };
  useLive.subscribe(({ watching }, before) => {
    if (watching && !before.watching) scheduleCheck(FIRST_DRIFT_MS);
  });
  useRun.subscribe(({ phase }, before) => {
    if (phase === before.phase) return;
    // The previous result is stale, or soon will be.
    useLive.setState({ drift: null });
    scheduleCheck(FIRST_DRIFT_MS);
  });
}

/** Returns the result of a check or plan of the open document that has just finished; null if none has. */
function observedPresence({ facts, view, text }: RunState, before: RunState): Presence | null {
  // It may have begun before another document was opened.
  const cluster = openClusterId();
  if (view !== null && view !== before.view)
    return view.plan.clusterId === cluster ? view.hostPresence : null;
  if (facts === null || facts === before.facts || text === null) return null;
  const own = text === useDocument.getState().text || readTopology(text).topology?.id === cluster;
  return own ? presenceOn(facts, cluster) : null;
}
