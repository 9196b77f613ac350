/** Names the machines in problems and events by their hosts. Pure. */
import type { ProblemRow } from '../../shared/doctor/overview.js';
import type { LiveEvent } from '../../shared/live/index.js';
import { byHost, type Hosts } from '../../shared/text/by-host.js';

export { byHost, type Hosts };

/** Hints stay as they are, because keys of the document take the names of nodes. */
export function rowsByHost(rows: readonly ProblemRow[], hosts: Hosts): ProblemRow[] {
  return rows.map((row) => {
    const summary = byHost(row.summary, hosts);
    // The list omits a detail that is the same object as the summary.
    const problems = row.problems.map((one) => ({
      ...one,
      message: one.message === row.summary ? summary : byHost(one.message, hosts),
    }));
    return { ...row, summary, problems };
  });
}

export function eventByHost(event: LiveEvent, hosts: Hosts): LiveEvent {
  const { kind, node, from, to } = event;
  // In other events, `to` is a datacenter.
  const isOfLeader = kind.startsWith('leader-');
  return {
    ...event,
    ...(node && { node: hosts.get(node) ?? node }),
    ...(isOfLeader && from && { from: hosts.get(from) ?? from }),
    ...(isOfLeader && to && { to: hosts.get(to) ?? to }),
  };
}
