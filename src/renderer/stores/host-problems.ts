/** Host checks that failed, kept until a later check, plan or connection test shows that the host is fine. */
import { useMemo } from 'react';
import { create } from 'zustand';
import type { HostTest } from '../../shared/ipc/index.js';
import { hostReach, type LiveProblem, type LiveState } from '../../shared/live/index.js';
import { failedLogin, type HostCheck } from '../../shared/plan/checks/types.js';
import { msg } from '../../shared/text/index.js';
import { useDocument } from './document.js';
import { useLive } from './live.js';
import { useRun } from './run.js';

/** The latest results for each host: those of the last check or plan, updated by connection tests. */
export const useHostChecks = create<{ readonly checks: readonly HostCheck[] }>(() => ({ checks: [] }));

const isLogin = ({ check }: HostCheck): boolean => check === 'reachable';

const isFailedLogin = (one: HostCheck): boolean => isLogin(one) && one.severity === 'blocker';

/** Replaces a host's login check with the result of a connection test. Its other checks are kept. */
export function noteHostTest({ host, error }: HostTest): void {
  if (error?.code === 'cancelled') return;
  const login: HostCheck =
    error === undefined
      ? { host, check: 'reachable', severity: 'ok', message: msg`The connection test passed` }
      : failedLogin(host, error);
  useHostChecks.setState(({ checks }) => ({
    checks: [...checks.filter((one) => one.host !== host || !isLogin(one)), login],
  }));
}

const LOGIN_FIELDS: Partial<Record<NonNullable<HostCheck['cause']>, readonly string[]>> = {
  'auth-failed': ['ssh', 'user'],
  'host-key-unknown': ['ssh', 'hostKeys'],
  'host-key-changed': ['ssh', 'hostKeys'],
  'host-key-revoked': ['ssh', 'hostKeys'],
  'sudo-denied': ['ssh', 'sudoPassword'],
};

/** Returns the field that can correct a failed check, as a path below the host's entry; empty if the host itself must be changed. */
export function fieldOfCheck({ check, cause = 'host-unreachable' }: HostCheck): readonly string[] {
  if (check === 'reachable') return LOGIN_FIELDS[cause] ?? ['address'];
  if (check === 'address') return ['advertise'];
  return check === 'root' ? ['ssh', 'sudoPassword'] : [];
}

/** Keeps the results up to date. Returns a function that unsubscribes. */
export function followHostChecks(): () => void {
  const subscriptions = [
    useRun.subscribe(({ checks, summary }, before) => {
      if (checks !== before.checks && checks !== null) useHostChecks.setState({ checks });
      // A successful run has resolved its blockers, for example by adopting a container.
      if (summary !== before.summary && summary?.result === 'done')
        useHostChecks.setState((state) => ({ checks: state.checks.filter(isLogin) }));
    }),
    // A host that the live view reaches anew has accepted a login.
    useLive.subscribe(({ liveState }, before) => {
      const { checks } = useHostChecks.getState();
      if (liveState === before.liveState || !checks.some(isFailedLogin)) return;
      const nodes = useDocument.getState().shown.draft.datacenters.flatMap((one) => one.nodes);
      const reaches = (state: LiveState | null, { host }: HostCheck): boolean =>
        state !== null &&
        hostReach(state, host, nodes.find((one) => one.host === host)?.name) === 'reachable';
      const left = checks.filter(
        (one) => !isFailedLogin(one) || !reaches(liveState, one) || reaches(before.liveState, one),
      );
      if (left.length < checks.length) useHostChecks.setState({ checks: left });
    }),
    useDocument.subscribe(({ key }, before) => {
      if (key !== before.key) useHostChecks.setState({ checks: [] });
    }),
  ];
  return () => {
    for (const stop of subscriptions) stop();
  };
}

/**
 * Returns the failed checks of hosts that are still in the document.
 * @param live a watched cluster, which has newer information on whether a host and its Docker answer
 */
export function failedChecks(
  checks: readonly HostCheck[],
  { hosts, datacenters }: ReturnType<typeof useDocument.getState>['shown']['draft'],
  live: LiveState | null,
): readonly HostCheck[] {
  const isWatched = (host: string): boolean => {
    const node = datacenters.flatMap(({ nodes }) => nodes).find((one) => one.host === host);
    return live !== null && hostReach(live, host, node?.name) !== undefined;
  };
  return checks.filter(
    (one) =>
      one.severity === 'blocker' &&
      hosts.some(({ name }) => name === one.host) &&
      !((isLogin(one) || one.check === 'docker') && isWatched(one.host)),
  );
}

/** Returns the failed checks of the open document's hosts. */
export function useFailedChecks(): readonly HostCheck[] {
  const checks = useHostChecks((state) => state.checks);
  const draft = useDocument((state) => state.shown.draft);
  const any = useMemo(() => checks.some(({ severity }) => severity === 'blocker'), [checks]);
  const live = useLive(({ watching, liveState }) => (any && watching ? liveState : null));
  return useMemo(() => failedChecks(checks, draft, live), [checks, draft, live]);
}

const lostHost = ({ watching, liveState }: ReturnType<typeof useLive.getState>, host: string | undefined) =>
  watching && host !== undefined
    ? liveState?.problems.find((one) => one.code === 'host-unreachable' && one.host === host)
    : undefined;

/** Prefers the result of a check, which knows the cause, and can fail while an older connection still works. */
const loginFailure = (checks: readonly HostCheck[], host = '', lost?: LiveProblem): HostCheck | undefined =>
  checks.find((one) => one.host === host && isFailedLogin(one)) ??
  (lost && { host, check: 'reachable', severity: 'blocker', message: lost.message });

/** Returns the field to correct if the live view cannot reach a host; otherwise an empty path. */
export function fieldOfLostHost(host: string): readonly string[] {
  const login = loginFailure(useHostChecks.getState().checks, host, lostHost(useLive.getState(), host));
  return login === undefined ? [] : fieldOfCheck(login);
}

/** Returns what the form of a host marks: its failed checks, and a login that fails in the live view. */
export function useHostFailures(host: string | undefined): readonly HostCheck[] {
  const checks = useHostChecks((state) => state.checks);
  const lost = useLive((live) => lostHost(live, host));
  const others = useFailedChecks().filter((one) => one.host === host && !isLogin(one));
  const login = loginFailure(checks, host, lost);
  return login === undefined ? others : [login, ...others];
}
