/** Reads the evidence of a cluster. `status` and the background watch read it once; the live view renews it with the same readers. */
import PQueue from 'p-queue';
import { type Evidence, failureOf, PENDING } from '../../../shared/live/evidence.js';
import type { Survey } from '../../../shared/live/survey.js';
import { complete, mapReading, visibleIn } from '../../../shared/reading.js';
import { isInFuture, ownSnapshots } from '../../../shared/snapshots/label.js';
import { readSnapshots } from '../../store/snapshots/index.js';
import { savedElsewhere } from '../../store/snapshots/saved-elsewhere.js';
import { snapshotsToRestore } from '../../store/snapshots/to-restore.js';
import type { ClusterAccess } from '../access/index.js';
import { surveyAgents } from './agents.js';
import { compareServers } from './agreement.js';
import { containerReaders } from './containers.js';
import { fromLed, readDatacenter } from './datacenter.js';
import { discover } from './discover.js';
import { withNames } from './names.js';
import { Observer, type ObserverOptions } from './observer.js';
import { aliveIn, newRound, type Round } from './round.js';
import { visitSites } from './sites.js';

/** Their requests share the few connections to one agent. */
export const FORWARDED_AT_ONCE = 2;

async function readNodeIds(
  { observer, signal, ready }: Round,
  datacenter: string,
): Promise<Survey['nodeIds'][number]> {
  await ready;
  const catalog = await fromLed(observer, datacenter, (source) =>
    observer.read(source, signal, (api) => api.catalogNodes(), { of: 'nodes' }),
  );
  const alive = aliveIn(observer.datacenter(datacenter));
  const differing = mapReading(catalog, (nodes) =>
    nodes.flatMap(({ name: node, id: registered }) => {
      const id = alive?.get(node)?.id;
      return id && registered && id !== registered ? { node, id, registered } : [];
    }),
  );
  return { datacenter, differing };
}

/** @throws RaftyardError cancelled */
export async function readSurvey(round: Round): Promise<Survey> {
  const { access, evidence, options } = round.observer;
  const direct = evidence.datacenters.flatMap(({ name, forwarded }) => (forwarded ? [] : name));
  const [onHosts, agents, snapshots, comparisons, ...nodeIds] = await Promise.all([
    access.hosts === null || options.skipsHosts
      ? { hosts: [], rejectedTokens: complete([]), serverSets: complete([]) }
      : import('./hosts.js').then(({ surveyHosts }) => surveyHosts(round)),
    surveyAgents(round),
    readSnapshots(access.topology.id),
    Promise.all(options.skipsLabeled ? [] : direct.map((name) => compareServers(round, name))),
    ...direct.map((name) => readNodeIds(round, name)),
  ]);
  const now = Date.now();
  return {
    ...onHosts,
    agents,
    nodeIds,
    comparisons: comparisons.flat(),
    snapshots: mapReading(snapshots, (all) =>
      [
        ...ownSnapshots(all).map(({ datacenter, takenAt, reason }) => ({
          datacenter,
          takenAt,
          backup: !reason?.startsWith('before-'),
        })),
        ...savedElsewhere(access.topology.id).map((one) => ({ ...one, backup: true })),
      ].filter((one) => !isInFuture(one, now)),
    ),
    toRestore: snapshotsToRestore(visibleIn(snapshots) ?? [], now),
  };
}

/** Gossip needs at least this long to declare a member failed. */
const DETECTION_MS = 3000;

/** Reads a datacenter again if a login to a client that was alive took long to fail. Consul may have noticed its loss meanwhile. */
async function renewAfterLostHosts({ observer, selfOf, signal }: Round): Promise<void> {
  const { hosts, datacenters, startedAt } = observer.evidence;
  const lost = new Set(
    hosts.flatMap(({ name, login }) => (failureOf(login) && login.at - startedAt > DETECTION_MS ? name : [])),
  );
  const outdated = datacenters.filter((seen) => {
    const nodes = seen.planned?.filter(({ host }) => lost.has(host)) ?? [];
    // A lost server is a problem already, and would cost another timeout.
    return nodes.every(({ role }) => role === 'client') && nodes.some(({ name }) => aliveIn(seen)?.has(name));
  });
  await Promise.all(outdated.map(({ name }) => readDatacenter(observer, name, selfOf, signal)));
}

/**
 * Reads a cluster once. What fails to respond is recorded in the evidence.
 * @throws RaftyardError cancelled; auth-failed and io if the document's address may not be contacted
 */
export async function observe(
  access: ClusterAccess,
  options: Pick<
    ObserverOptions,
    'timeoutMs' | 'skipsLabeled' | 'skipsHosts' | 'visitsSites' | 'remembered'
  > = {},
): Promise<Evidence> {
  const signal = AbortSignal.any(access.context.signal === undefined ? [] : [access.context.signal]);
  const observer = new Observer(access, options);
  try {
    await observer.sources('')[0]?.link.use(signal, async () => undefined);
    await discover(observer, signal);
    const round = newRound(observer, signal);
    const forwarding = new PQueue({ concurrency: FORWARDED_AT_ONCE });
    const ready = Promise.all([
      ...observer.evidence.datacenters.map(({ name, forwarded }) => {
        const read = () => readDatacenter(observer, name, round.selfOf, signal);
        return forwarded ? forwarding.add(read) : read();
      }),
      ...[...containerReaders(observer, round.containers).values()].map((read) => read(signal)),
    ]);
    const afterLogins = async (): Promise<Evidence> => {
      await Promise.any(
        [...observer.links.values()].map((link) => link.use(signal, async () => undefined)),
      ).catch(() => undefined);
      return observer.evidence;
    };
    const [survey, sites] = await Promise.all([
      readSurvey({ ...round, ready }),
      visitSites(options.visitsSites ? access.topology.expect : [], signal, afterLogins),
      ready,
    ]);
    await renewAfterLostHosts(round);
    const evidence = { ...observer.evidence, survey, ...(sites.length > 0 && { sites }) };
    if (!options.skipsLabeled) return await withNames(round, evidence);
    return { ...evidence, datacenters: evidence.datacenters.map((seen) => ({ ...seen, troubled: PENDING })) };
  } finally {
    observer.close();
  }
}
