/** The ports that no label may close, because the SSH logins or the members need them. Pure. */

import type { ReachableFacts } from '../../../plan/facts.js';
import type { PlannedHost } from '../../contract/plan.js';
import { outward } from './port-users.js';
import { neededIn } from './tunnel-issues.js';

const DOCKER_PROGRAMS = ['docker-proxy', 'dockerd'];

function sshPorts(facts: ReachableFacts): number[] {
  const listening = outward(facts).filter(({ process = '' }) => /^(sshd|dropbear)/.test(process));
  return [facts.containerApi?.private?.sshPort ?? [], listening.map(({ port }) => port)].flat();
}

const isHeldByProgram = (facts: ReachableFacts, port: number): boolean =>
  outward(facts).some((one) => one.port === port && !DOCKER_PROGRAMS.includes(one.process ?? ''));

/**
 * Returns the ports of sshd and of the tunnels, in ascending order.
 * A port stays in the list while something listens on it, because another computer may log in by another way. The guard itself leaves the
 * ports of programs alone, so a tunnel that takes a new port at each start need not change the list each time.
 */
export function sparedPorts({ node, facts, all }: PlannedHost): string[] {
  const installed = facts.containerApi?.labeled?.installed?.spared.map(Number);
  const ofTunnels = (neededIn(all).get(node.host) ?? [])
    .flatMap(({ ports }) => ports)
    .filter((port) => installed === undefined || !isHeldByProgram(facts, port));
  const stillInUse = (installed ?? []).filter((port) => outward(facts).some((one) => one.port === port));
  const ofExport = (installed ?? []).filter((port) => node.labeledPorts?.loginPorts.includes(port));
  return [...new Set([...sshPorts(facts), ...ofTunnels, ...stillInUse, ...ofExport])]
    .sort((a, b) => a - b)
    .map(String);
}
