/** Reads what any server can tell about its datacenter. All throw only when canceled. */
import { READ_TOKEN } from '../../../shared/desired/acl.js';
import { ALL_PERMISSIONS, DENIED, UNKNOWN_PERMISSIONS } from '../../../shared/live/access.js';
import {
  answers,
  type DatacenterEvidence,
  failureOf,
  lastKnown,
  PENDING,
  updateDatacenter,
} from '../../../shared/live/evidence.js';
import { leaderIn } from '../../../shared/live/merge.js';
import { lacks } from '../../../shared/live/sight.js';
import {
  complete,
  mapReading,
  partial,
  type Reading,
  unavailable,
  visibleIn,
} from '../../../shared/reading.js';
import { msg } from '../../../shared/text/index.js';
import { addressOf, sameAddress } from '../../../shared/values/index.js';
import type { Self } from '../../consul/client.js';
import { hasNoAcls, permissionsOf } from '../access/connected-agent.js';
import { readServices, toCheck } from '../agents/answers.js';
import { readUnhealthy } from './autopilot.js';
import type { Observer, Source } from './observer.js';
import { askLeader, noteLeader, noteSelf, RAFT_DENIED, readMembership } from './servers.js';

/** Such requests would wait for a leader. */
export const withoutLeader = (datacenter: string) =>
  unavailable({ cause: 'failed', reason: msg`${datacenter} has no leader` });

/** Returns the servers that respond. The leader is first, because a follower's copy of the catalog can be behind. */
export function responding(observer: Observer, datacenter: string): Source[] {
  const rank = (source: Source): number => {
    const leader = leaderIn(observer.view(source));
    return leader === '' ? 2 : Number(!sameAddress(addressOf(leader), source.link.host.advertise));
  };
  return observer
    .servers(datacenter)
    .filter((source) => answers(observer.view(source)))
    .sort((a, b) => rank(a) - rank(b));
}

/** Returns the first reading that does not fail; otherwise the first server's failure. */
export async function fromAny<S, T>(
  sources: readonly S[],
  read: (source: S) => Promise<Reading<T>>,
): Promise<Reading<T>> {
  let failure: Reading<T> | undefined;
  for (const source of sources) {
    const reading = await read(source);
    if (reading.state !== 'unavailable' || reading.gap.cause === 'unsupported') return reading;
    failure ??= reading;
  }
  return failure ?? unavailable({ cause: 'failed', reason: msg`no server responds` });
}

/** Like {@link fromAny}, for a request that needs a leader. */
export async function fromLed<T>(
  observer: Observer,
  datacenter: string,
  read: (source: Source) => Promise<Reading<T>>,
): Promise<Reading<T>> {
  const led = observer.servers(datacenter).filter((source) => leaderIn(observer.view(source)) !== '');
  return led.length === 0 ? withoutLeader(datacenter) : await fromAny(led, read);
}

export const selectReader = (observer: Observer, datacenter: string, readingFrom: string | null): void =>
  observer.update(updateDatacenter(observer.evidence, datacenter, (seen) => ({ ...seen, readingFrom })));

/** @param self the agent's report; one without ACLs would log the question as an error */
export async function readPermissions(
  observer: Observer,
  source: Source,
  self: Reading<Self>,
  signal: AbortSignal,
): Promise<DatacenterEvidence['permissions']> {
  const isOpen = hasNoAcls(visibleIn(self)) && !observer.datacenter(source.datacenter).forwarded;
  const read = isOpen ? complete(ALL_PERMISSIONS) : await observer.read(source, signal, permissionsOf);
  const granted = visibleIn(read);
  const { token, secrets } = observer.access;
  if (token === 'own') {
    const isThere = granted?.includes('operator:read') || (await secrets())?.token(READ_TOKEN) != null;
    observer.update({ token: isThere ? 'own' : 'missing' });
  }
  return granted
    ? complete(granted)
    : unavailable(
        failureOf(read) ?? { cause: 'filtered', reason: DENIED.services.message, hint: UNKNOWN_PERMISSIONS },
      );
}

/** Reads the instances of all services. @param names from the catalog */
export async function readInstances(
  observer: Observer,
  source: Source,
  names: Reading<readonly string[]>,
  signal: AbortSignal,
): Promise<DatacenterEvidence['instances']> {
  if (names.state === 'unavailable') return unavailable(names.gap);
  const read = await observer.read(source, signal, (api) =>
    readServices(visibleIn(names) ?? [], (name) => api.serviceInstances(name)),
  );
  return read.state === 'complete' && names.state === 'partial' ? partial(read.value, names.gap) : read;
}

/** Reads the instances on the nodes for which the document has services. */
const readDeclared = (
  observer: Observer,
  source: Source,
  signal: AbortSignal,
): Promise<DatacenterEvidence['instances']> =>
  observer.read(source, signal, async (api) => {
    const found = (observer.datacenter(source.datacenter).planned ?? [])
      .filter(({ services = [] }) => services.length > 0)
      .map(async ({ name: node }) =>
        (await api.registeredServices(node)).map(({ name, id, address, port, tags }) => ({
          service: name,
          node,
          id,
          address,
          port,
          tags,
        })),
      );
    return (await Promise.all(found)).flat();
  });

export async function readAutopilot(
  observer: Observer,
  source: Source,
  signal: AbortSignal,
): Promise<DatacenterEvidence['autopilot']> {
  if (leaderIn(observer.view(source)) === '') return withoutLeader(source.datacenter);
  if (lacks(observer.datacenter(source.datacenter), 'operator:read')) return unavailable(RAFT_DENIED);
  const read = await observer.read(source, signal, (api) => api.autopilotHealth());
  const health = visibleIn(read);
  if (!health)
    return unavailable(
      failureOf(read) ?? { cause: 'denied', reason: msg`denied by ACLs, or not reported by this Consul` },
    );
  return complete(await readUnhealthy(observer, source, health, signal));
}

/** Reads whether a datacenter sees the others in WAN gossip, and can query them. */
export async function readFederation(observer: Observer, source: Source, signal: AbortSignal): Promise<void> {
  const { datacenters, address } = observer.evidence;
  const own = source.datacenter;
  const noServer = unavailable({ cause: 'no-access', reason: msg`no direct access to a server of ${own}` });
  if (observer.datacenter(own).forwarded) return observer.set(own, { wanAlive: noServer, reaches: noServer });
  const isServer = source.role === 'server' || lastKnown(address?.agent ?? PENDING)?.server;
  const [known, members] = await Promise.all([
    observer.read(source, signal, (api) => api.datacenters()),
    isServer && datacenters.length > 1
      ? observer.read(source, signal, (api) => api.members({ wan: true }), { of: 'nodes' })
      : noServer,
  ]);
  const alive = mapReading(members, (all) =>
    [...new Set(all.flatMap(({ datacenter, status }) => (status === 'alive' ? datacenter : [])))].sort(),
  );
  observer.set(own, {
    wanAlive:
      visibleIn(alive)?.length === 0
        ? unavailable({ cause: 'filtered', reason: DENIED.nodes.message })
        : alive,
  });
  const runsIn = lastKnown(observer.view(source).self)?.datacenter;
  const others = (visibleIn(known) ?? [])
    .filter((name, _, all) => all.length > 1 && name !== own.toLowerCase() && name !== runsIn)
    .sort();
  const reaches = await Promise.all(
    others.map(async (datacenter) => ({
      datacenter,
      leader: await twice(() =>
        observer.read(source, signal, (api) => api.leader({ datacenter }), FORWARDED),
      ),
    })),
  );
  observer.set(own, { reaches: mapReading(known, () => reaches) });
}

/** A blocked port gives no answer at all. */
export const FORWARDED = { timeoutMs: 5000 };

/** Repeats a failed request that an agent forwards: it chooses another server then. */
export async function twice<T>(read: () => Promise<Reading<T>>): Promise<Reading<T>> {
  const first = await read();
  return visibleIn(first) ? first : await read();
}

/**
 * Reads a datacenter once.
 * @param selfOf returns an agent's report on itself
 * @param instances reads the services; default: those that the document has
 */
export async function readDatacenter(
  observer: Observer,
  name: string,
  selfOf: (source: Source) => Promise<Reading<Self>>,
  signal: AbortSignal,
  instances = readDeclared,
): Promise<void> {
  await Promise.all(
    observer
      .servers(name)
      .flatMap((source) => [
        selfOf(source),
        askLeader(observer, source, signal).then((leader) => noteLeader(observer, source, leader)),
      ]),
  );
  const sources = responding(observer, name);
  const [first] = sources;
  selectReader(observer, name, first?.node ?? null);
  if (first === undefined) return;
  const record = async <K extends 'permissions' | 'checks' | 'instances' | 'autopilot'>(
    key: K,
    read: (source: Source) => Promise<DatacenterEvidence[K]>,
  ) => observer.set(name, { [key]: await fromAny<Source, unknown>(sources, read) });
  const checks = record('checks', (source) =>
    observer.read(source, signal, async (api) => (await api.checks()).value.map(toCheck)),
  );
  const membership = () => fromAny(sources, (source) => readMembership(observer, source, signal));
  await Promise.all([
    checks,
    observer.datacenter(name).forwarded ? checks.then(membership) : membership(),
    record('permissions', async (source) => readPermissions(observer, source, await selfOf(source), signal)),
    record('instances', (source) => instances(observer, source, signal)),
    record('autopilot', (source) => readAutopilot(observer, source, signal)),
    readFederation(observer, first, signal),
    ...sources.map(async (source) => noteSelf(observer, source, await selfOf(source), signal)),
  ]);
}
