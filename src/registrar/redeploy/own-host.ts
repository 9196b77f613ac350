/**
 * Keeps two runs for one service on this host apart. The later one joins the queue of the hosts only when the earlier one has ended, so
 * that no failure of the earlier release stops it.
 */
import type { HeldTurn } from '../../shared/values/turn-words.js';
import { Alarm } from '../alarm.js';
import { hostNamed, type Run } from './host.js';

const POLL_MS = 100;

/** Returns the runs that came before this one, have not ended, and name one of its services. */
function earlierRuns(run: Run): Run[] {
  const all = [...run.host.runs];
  return all
    .slice(0, all.indexOf(run))
    .filter(({ caller }) => !caller.signal.aborted)
    .filter(({ hold }) => hold.services.some((name) => run.hold.covers(name)));
}

/** Returns the turn that a run holds, or else the one that it waits for. */
function turnOf({ host, hold, blockage }: Run): HeldTurn | undefined {
  const report = hold.report();
  if (report === undefined) return blockage.turn;
  return { node: host.settings().node, service: hold.services.join(', '), report };
}

/** @throws Failure if a command ahead outlasts the timeout. Every other stage has a limit of its own. */
export async function awaitOwnHost(run: Run): Promise<void> {
  const { host, caller, request, blockage } = run;
  let movedAt = performance.now();
  for (;;) {
    caller.signal.throwIfAborted();
    const [first] = earlierRuns(run);
    if (first === undefined) return blockage.waitFor(undefined);
    const { programPid, machine } = first.hold.processes;
    const isKnown = programPid !== undefined && machine !== undefined;
    const process = isKnown ? ` (process ${programPid} on ${machine})` : '';
    blockage.sayOnce(
      first.hold.claimIds.join(),
      `Waiting for the redeploy on ${hostNamed(host)} that started earlier${process}.`,
    );
    const turn = turnOf(first);
    blockage.waitFor(turn);
    const isInCommand = turn?.report.stage === 'command';
    if (!isInCommand) movedAt = performance.now();
    else if (performance.now() - movedAt > request.timeoutMs) throw blockage.timedOut(turn.node);
    await new Alarm().sleep(POLL_MS);
  }
}
