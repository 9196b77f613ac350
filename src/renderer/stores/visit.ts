/** The last known state of the open cluster, which the app keeps together with the open page until its next start. */
import { create } from 'zustand';
import { sha256Hex } from '../../shared/digest.js';
import type { OpenedDocument } from '../../shared/ipc/index.js';
import { clusterPresence, type LiveState } from '../../shared/live/index.js';
import { type Outline, outlineOf } from '../../shared/live/outline.js';
import type { ExpectedService } from '../../shared/values/expected.js';
import { call } from '../lib/ipc.js';
import { appliedVersion, restoreApplied, useApplied } from './applied.js';
import { onNewClusterId, openClusterId } from './cluster-id.js';
import { offers } from './connection.js';
import { useDocument } from './document.js';
import { useLive } from './live.js';
import { diagnosisOf } from './problems.js';
import { useUi, VIEWS, type View } from './ui.js';

interface Visit {
  /** The current state while the cluster is watched, otherwise the last known one; null if it has not been seen running. */
  readonly state: Outline | null;
  /** Whether `state` is from the current watch. */
  readonly current: boolean;
  /** The cluster was seen running, or was deployed from this computer. */
  readonly isDeployed: boolean;
  readonly nextStepsHidden: boolean;
  /** What ran when the user chose not to expect it. */
  readonly declined: readonly ExpectedService[];
  /** The document has been open since New cluster created it. */
  readonly isNew: boolean;
}

const UNSEEN: Visit = {
  state: null,
  current: false,
  isDeployed: false,
  nextStepsHidden: false,
  declined: [],
  isNew: false,
};

export const useVisit = create<Visit>(() => UNSEEN);

/** How often an unchanged state is stored again, so that its age stays correct. */
const REFRESH_MS = 30_000;

const isDegraded = (liveState: LiveState): boolean =>
  diagnosisOf(liveState).problems.some(({ severity }) => severity === 'error');

const visitOf = ({ lastVisit }: OpenedDocument) =>
  lastVisit?.cluster.toLowerCase() === openClusterId() ? lastVisit : undefined;

/** Restores the last visit of the document that was just opened. Returns its first page: the Overview if its cluster was running or deployed. */
export function beginVisit(document: OpenedDocument): View {
  const { state = null, nextStepsHidden = false, declined = [], applied } = visitOf(document) ?? {};
  const isDeployed = state !== null || document.appliedAt !== undefined || !offers().agents;
  useVisit.setState({ state, current: false, isDeployed, nextStepsHidden, declined, isNew: false });
  restoreApplied(applied, document.appliedAt);
  return isDeployed && useDocument.getState().model.topology !== undefined ? 'overview' : 'topology';
}

/** Returns the page on which the open document was left; undefined for a plan, which is not kept. */
export const lastView = (document: OpenedDocument): View | undefined =>
  VIEWS.find((view) => view !== 'plan' && view === visitOf(document)?.view);

/** Returns whether the app was connected to the hosts of exactly this text when it quit. */
export function wasConnected(document: OpenedDocument): boolean {
  const digest = visitOf(document)?.connected;
  return digest != null && digest === sha256Hex(document.text);
}

/** Keeps the last known state current, and stores each change of the visit. Returns a function that unsubscribes. */
export function followVisit(): () => void {
  let stored = { content: '', at: 0 };
  let hashed = { text: '', digest: '' };
  let queued = false;
  const store = (): void => {
    queued = false;
    const { path, savedText } = useDocument.getState();
    const { state, nextStepsHidden, declined } = useVisit.getState();
    const connected = useLive.getState().watching && state !== null && savedText !== null;
    if (connected && hashed.text !== savedText) hashed = { text: savedText, digest: sha256Hex(savedText) };
    const visit = {
      cluster: openClusterId(),
      view: useUi.getState().view,
      connected: connected ? hashed.digest : null,
      state,
      nextStepsHidden,
      declined,
      applied: state === null ? undefined : appliedVersion(),
    };
    const content = JSON.stringify(path && [path, { ...visit, state: state && { ...state, at: '' } }]);
    const at = state === null ? 0 : Date.parse(state.at);
    if (content === stored.content && at - stored.at < REFRESH_MS) return;
    stored = { content, at };
    // At worst, the next start shows an older state or the first screen.
    if (path !== null) call('document:remember', { path, visit }).catch(() => undefined);
  };
  // Opening a document changes several stores in turn; only the result is stored.
  const later = (): void => {
    if (!queued) queueMicrotask(store);
    queued = true;
  };
  const subscriptions = [
    useLive.subscribe((live, before) => {
      const { liveState, hostPresence, watching } = live;
      if (
        liveState === before.liveState &&
        hostPresence === before.hostPresence &&
        watching === before.watching
      )
        return;
      const presence = clusterPresence(live);
      const state =
        watching && liveState !== null && presence === 'present'
          ? outlineOf(liveState, isDegraded(liveState))
          : null;
      if (presence !== 'unseen') useVisit.setState({ isDeployed: presence === 'present' });
      if (presence === 'absent') useVisit.setState({ state: null, current: false });
      else useVisit.setState(state === null ? { current: false } : { state, current: true });
    }),
    onNewClusterId(() => useVisit.setState(UNSEEN)),
    useVisit.subscribe(later),
    useApplied.subscribe(later),
    useDocument.subscribe(later),
    useUi.subscribe(later),
  ];
  later();
  return () => {
    for (const stop of subscriptions) stop();
  };
}
