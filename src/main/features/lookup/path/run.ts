/** Gathers the evidence for some paths, by sending the probes that walking them asks for. */

import type { DnsAgent, PathsEvidence, Probe, Target } from '../../../../shared/doctor/paths/evidence.js';
import { Network, probeKey } from '../../../../shared/doctor/paths/network.js';
import { walk } from '../../../../shared/doctor/paths/walk.js';
import { groupBy } from '../../../../shared/group-by.js';
import { firstBroken } from '../../../../shared/live/lookup-path.js';
import { mapReading, type Reading, visibleIn } from '../../../../shared/reading.js';
import { isForAllContainers } from '../../../../shared/topology/container-dns.js';
import type { Host, Topology } from '../../../../shared/topology/types.js';
import { attempt } from '../../../consul/reading.js';
import type { HostConnection } from '../../../host/types.js';
import { stopIfAborted } from '../../../lib/wait.js';
import type { Workloads } from '../../../probes/workloads.js';
import { type Sender, sendFrom, UNTESTED } from './probes.js';
import { type Survey, surveyHost } from './survey.js';

/** How long a probe waits at first, and when it confirms a failure. */
const SECONDS = { first: 1, patient: 4 };
/** Each round can reveal the next hop. */
const MAX_ROUNDS = 5;

type Senders = ReadonlyMap<string, Sender>;

export interface SurveyedHost {
  readonly connection: HostConnection;
  readonly survey: Reading<Survey>;
}

/** Returns the evidence before any path is chosen, and the means to send probes. */
export function beginEvidence(
  topology: Topology,
  hosts: readonly SurveyedHost[],
  agents: readonly DnsAgent[],
): { readonly evidence: PathsEvidence; readonly senders: Senders } {
  const domains = agents.flatMap((agent) => agent.domains);
  return {
    evidence: {
      at: Date.now(),
      dialsOutside: false,
      ...(isForAllContainers(topology) && { forAllContainers: true }),
      ...(topology.dns?.resolver === true && { hasResolver: true }),
      ...(topology.wanServices && { hasWanServices: true }),
      hosts: hosts.map(({ connection, survey }) => ({
        name: connection.host.name,
        setup: mapReading(survey, ({ setup }) => setup(domains)),
      })),
      agents,
      catalogs: [],
      targets: [],
      trips: [],
      probes: [],
    },
    senders: new Map(
      hosts.map(({ connection, survey }) => [
        connection.host.name,
        { connection, pids: visibleIn(survey)?.pids ?? new Map() },
      ]),
    ),
  };
}

/** A document has one host entry for each agent, even if several agents share a machine. */
export const isSameMachine = (a: Host, b: Host): boolean =>
  a.address === b.address &&
  a.ssh.port === b.ssh.port &&
  JSON.stringify(a.ssh.jump) === JSON.stringify(b.ssh.jump);

export const surveyed = async (
  connection: HostConnection,
  signal: AbortSignal | undefined,
  workloads?: Promise<Workloads>,
): Promise<SurveyedHost> => ({
  connection,
  survey: await attempt(surveyHost(connection, signal, workloads)),
});

async function send(
  probes: readonly Probe[],
  senders: Senders,
  seconds: number,
  signal: AbortSignal | undefined,
) {
  const sent = [...groupBy(probes, ({ host }) => host)].map(async ([host, own]) => {
    const sender = senders.get(host);
    const outcomes = sender && visibleIn(await attempt(sendFrom(sender, own, seconds, signal)));
    return own.map((probe, index) => ({ probe, outcome: outcomes?.[index] ?? UNTESTED }));
  });
  return (await Promise.all(sent)).flat();
}

async function settle(
  start: PathsEvidence,
  senders: Senders,
  seconds: number,
  signal: AbortSignal | undefined,
): Promise<PathsEvidence> {
  let evidence = start;
  for (let round = 0; round < MAX_ROUNDS; round++) {
    const net = new Network(evidence);
    for (const trip of evidence.trips) walk(net, trip);
    for (const { probe } of evidence.probes) net.asked.delete(probeKey(probe));
    if (net.asked.size === 0) break;
    evidence = {
      ...evidence,
      probes: [...evidence.probes, ...(await send([...net.asked.values()], senders, seconds, signal))],
    };
    stopIfAborted({ signal });
  }
  return evidence;
}

/**
 * Tries the paths of the evidence. Those that fail are tried once more, with more patience and with their instances read again, so that
 * neither a busy host nor an instance that has just stopped counts as a fault.
 * @throws RaftyardError cancelled
 */
export async function tryPaths(
  start: PathsEvidence,
  senders: Senders,
  reread: (target: Target) => Promise<readonly Target[]>,
  signal: AbortSignal | undefined,
): Promise<PathsEvidence> {
  const first = await settle(start, senders, SECONDS.first, signal);
  const net = new Network(first);
  const doubted = new Map<string, Probe>();
  const targets = new Set<Target | undefined>();
  for (const trip of first.trips) {
    net.asked.clear();
    if (firstBroken(walk(net, trip)) === undefined) continue;
    targets.add(net.target(trip.name, trip.datacenter));
    for (const [key, probe] of net.asked) doubted.set(key, probe);
  }
  if (targets.size === 0) return first;
  // An instance that has accepted a connection gets no second one.
  const kept = first.probes.filter(
    ({ probe, outcome }) => outcome.result === 'open' || !doubted.has(probeKey(probe)),
  );
  for (const { probe } of kept) doubted.delete(probeKey(probe));
  const probes = [...kept, ...(await send([...doubted.values()], senders, SECONDS.patient, signal))];
  const fresh = await Promise.all(
    first.targets.map(async (target) =>
      targets.has(target) ? ((await reread(target))[0] ?? target) : target,
    ),
  );
  return await settle({ ...first, targets: fresh, probes }, senders, SECONDS.patient, signal);
}
