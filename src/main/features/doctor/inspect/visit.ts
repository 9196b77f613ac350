/** Logs in to machines and reads them, without letting one that does not answer delay the work on the others. */
import type { InspectedHost } from '../../../../shared/live/inspection.js';
import { mapReading, type Reading, visibleIn } from '../../../../shared/reading.js';
import type { Host } from '../../../../shared/topology/types.js';
import { attempt } from '../../../consul/reading.js';
import type { HostConnection } from '../../../host/types.js';
import { type HostContext, withHosts } from '../../../host/with-host.js';
import { inTime } from '../../../lib/wait.js';
import { readWorkloads, type Workloads } from '../../../probes/workloads.js';
import { isSameMachine, type SurveyedHost, surveyed } from '../../lookup/path/run.js';
import { type Machine, readMachine } from './machine.js';

/** How long the others wait for a login after the first one. A dead host takes 15 seconds to fail. */
const LATE_MS = 3000;

export interface VisitedMachine extends Machine {
  readonly workloads: Promise<Workloads>;
  /** How it resolves names. That is read beside its agents, because it does not depend on them. Only a machine's first host entry has it. */
  readonly survey: Promise<SurveyedHost> | undefined;
}

interface VisitOptions {
  readonly signal: AbortSignal;
  readonly onProgress?: ((waitingFor: readonly string[], total: number) => void) | undefined;
}

async function visit(
  connection: HostConnection,
  isFirst: boolean,
  signal: AbortSignal,
): Promise<VisitedMachine> {
  const machine = readMachine(connection, signal);
  const workloads = readWorkloads(connection);
  const survey = isFirst ? surveyed(connection, signal, workloads) : undefined;
  // They fail only when canceled, and nobody awaits them if the machine cannot be read.
  for (const reading of [workloads, survey]) reading?.catch(() => undefined);
  return { ...(await machine), workloads, survey };
}

/** Returns the result of `work` on all machines that can be read. It runs a second time if one of them logs in late. */
export function visitMachines<T>(
  hosts: readonly Host[],
  context: HostContext,
  { signal, onProgress }: VisitOptions,
  work: (machines: readonly VisitedMachine[]) => Promise<T>,
): Promise<{ readonly hosts: InspectedHost[]; readonly result: T }> {
  return withHosts(hosts, context, async (connectionOf) => {
    const waiting = new Set(hosts.map(({ name }) => name));
    const loggedIn = new Set<string>();
    onProgress?.([...waiting], hosts.length);
    const visits = hosts.map((host) => {
      const { name } = host;
      const isFirst = hosts.find((other) => isSameMachine(other, host)) === host;
      const login = connectionOf(name).finally(() => loggedIn.add(name));
      const machine = attempt(login.then((connection) => visit(connection, isFirst, signal))).finally(() => {
        waiting.delete(name);
        onProgress?.([...waiting], hosts.length);
      });
      return { name, login, machine };
    });
    const read = async (some: typeof visits): Promise<VisitedMachine[]> =>
      (await Promise.all(some.map(({ machine }) => machine))).flatMap((one) => visibleIn(one) ?? []);
    const early = (async () => {
      const logins = visits.map(({ login }) => login);
      await Promise.any(logins).catch(() => undefined);
      await inTime(LATE_MS, Promise.allSettled(logins));
      const machines = await read(visits.filter(({ name }) => loggedIn.has(name)));
      return { count: machines.length, result: await work(machines) };
    })();
    const [first, ...all] = await Promise.all([
      early,
      ...visits.map(({ machine }): Promise<Reading<VisitedMachine>> => machine),
    ]);
    const machines = all.flatMap((one) => visibleIn(one) ?? []);
    return {
      hosts: all.map((one, index) => ({
        name: hosts[index]?.name ?? '',
        address: hosts[index]?.address,
        facts: mapReading(one, ({ facts }) => facts),
      })),
      result: machines.length === first.count ? first.result : await work(machines),
    };
  });
}
