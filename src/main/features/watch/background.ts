/** Watches a cluster in the background: polls one server per datacenter, and checks all hosts only when needed. */
import { offersOf } from '../../../shared/availability.js';
import { toEnvelope } from '../../../shared/errors.js';
import { groupBy } from '../../../shared/group-by.js';
import { type Evidence, failureOf, PENDING } from '../../../shared/live/evidence.js';
import {
  type Alert,
  Alerts,
  type ClusterSummary,
  hasError,
  keyOf,
  summariseCluster,
} from '../../../shared/live/index.js';
import { NameMemory } from '../../../shared/live/names/memory.js';
import { nameTags } from '../../../shared/live/names/verdict.js';
import { NewChecks } from '../../../shared/live/new-checks.js';
import { lastSaved } from '../../../shared/live/rules/backups.js';
import { awaitsChange, nodesBeingChanged } from '../../../shared/live/rules/being-changed.js';
import { servesAgain } from '../../../shared/live/rules/expected.js';
import { gapsOver } from '../../../shared/live/rules/index.js';
import { goneNote } from '../../../shared/live/rules/names.js';
import { liveStateSteps } from '../../../shared/live/state.js';
import type { LiveEvent, LiveProblem, LiveState } from '../../../shared/live/types.js';
import { allNodes } from '../../../shared/topology/index.js';
import type { Topology } from '../../../shared/topology/types.js';
import { expectedServices } from '../../../shared/values/expected.js';
import { saysTokenIsUnknown } from '../../consul/refusals.js';
import { type AccessContext, type AgentRoute, openCluster } from '../../engine/access/index.js';
import { observe } from '../../engine/observe/index.js';
import { HostLink, REFUSALS } from '../../engine/observe/link.js';
import { isInDocker } from '../../engine/observe/observer.js';
import { SiteWatch } from '../../engine/observe/sites.js';
import type { HostConnector, HostLease } from '../../host/types.js';
import { inSteps, letOthersRun } from '../../lib/wait.js';
import { HEARTBEAT_MS, Schedule } from './schedule.js';
import { REST_PER_HOST_MS } from './survey.js';

/** Up to this size, a watch logs in to every host each minute, which costs more than keeping the connections. */
const MAX_LISTENED_HOSTS = 30;
const REFUSED_MS = 60 * 60_000;
/** Interval between full checks while the polled state is unchanged: disks, clocks and certificates change slowly. */
const FULL_CHECK_MS = { healthy: 10 * 60_000, unhealthy: 60_000, withoutLogins: 15_000 };

const watchesContainers = ({ registerContainers, expect }: Topology): boolean =>
  registerContainers !== undefined || expectedServices(expect).length > 0;

/**
 * Returns how long a full check stays valid while the heartbeat is unchanged. A failing registrar or client changes nothing on the servers, so only a full
 * check finds it.
 */
export function fullCheckMs(topology: Topology, healthy: boolean): number {
  const { hosts } = topology;
  if (hosts.length === 0) return FULL_CHECK_MS.withoutLogins;
  if (!healthy) return FULL_CHECK_MS.unhealthy;
  if (!watchesContainers(topology) && allNodes(topology).every(({ node }) => node.role === 'server'))
    return FULL_CHECK_MS.healthy;
  const rest = 4 * hosts.length * REST_PER_HOST_MS;
  return Math.min(FULL_CHECK_MS.healthy, Math.max(FULL_CHECK_MS.unhealthy, rest));
}

export interface BackgroundWatchOptions {
  /** Alerts reported before this watch; default: none. */
  readonly alerts?: Alerts;
  /** What an earlier watch remembers of names. */
  readonly names?: NameMemory;
  /** Returns the current document, of which only `mute` and `expect` count; default: the one given. */
  readonly readDocument?: () => Promise<Topology>;
  /** Called with the events of the names that have gone. */
  readonly onGone?: (events: readonly LiveEvent[]) => void;
  /** Called after each full check of the hosts. */
  readonly onSummary?: (summary: ClusterSummary, liveState: LiveState, evidence: Evidence) => void;
}

/** Does not retry a host for an hour after it refused the login, to avoid getting this computer banned. */
function withoutRetries(connector: HostConnector): HostConnector {
  const refused = new Map<string, { readonly error: unknown; readonly at: number }>();
  return {
    close: () => connector.close(),
    connect: async (host, signal) => {
      const before = refused.get(host.name);
      if (before !== undefined && Date.now() - before.at < REFUSED_MS) throw before.error;
      try {
        return await connector.connect(host, signal);
      } catch (error) {
        if (REFUSALS.has(toEnvelope(error).code)) refused.set(host.name, { error, at: Date.now() });
        throw error;
      }
    },
  };
}

/**
 * Opens an address once: a token file that is being replaced must not end the watch, nor a rejected token cause a prompt.
 * @param isUnreachable it is then opened again, which reads renewed TLS files
 */
function keptOpen(connector: HostConnector, isUnreachable: () => boolean): HostConnector {
  let lease: HostLease | undefined;
  return {
    close: () => connector.close(),
    connect: async (host, signal) => {
      const known = lease;
      if (known === undefined) lease = await connector.connect(host, signal);
      else lease = isUnreachable() ? await connector.connect(host, signal).catch(() => known) : known;
      return lease;
    },
  };
}

/** Polls one server of a datacenter for early signs of change, failing over to the next one. */
class Heartbeat {
  #link: HostLink | undefined;
  #turn = 0;

  constructor(
    readonly servers: readonly AgentRoute[],
    readonly connector: HostConnector,
    readonly federated: boolean,
    readonly mayHaveAcls: boolean,
  ) {}

  /** Returns a fingerprint of the leader, the members, the names, the checks that do not pass and the default token; empty without a response. */
  async take(signal: AbortSignal): Promise<string> {
    const server = this.servers[this.#turn % this.servers.length];
    if (server === undefined) return '';
    this.#link ??= new HostLink(server.via, { connector: this.connector });
    const link = this.#link;
    try {
      return await link.use(signal, async (connection, own) => {
        const options = {
          ...(server.node && { container: server.node.container }),
          timeoutMs: HEARTBEAT_MS,
          signal: own,
        };
        const api = link.api(connection, options);
        const rejectsDefault = () =>
          link
            .api(connection, { ...options, anonymous: true })
            .serviceInstances('consul')
            .then(() => false, saysTokenIsUnknown);
        const checksIn = async (state: 'critical' | 'warning') =>
          (await api.checks(undefined, undefined, state)).value.map(
            ({ node, check }) => `${node} ${check} ${state}`,
          );
        return [
          await api.leader(),
          this.mayHaveAcls && (await rejectsDefault()),
          ...(await api.members()).map(({ name, status }) => `${name} ${status}`),
          ...(await checksIn('critical')),
          ...(await checksIn('warning')),
          ...Object.entries((await api.catalogServices()).value).map(
            ([name, tags]) => `${name} ${nameTags(tags).sort()}`,
          ),
          ...(this.federated ? await api.members({ wan: true }) : []).map(
            ({ name, status }) => `${name} ${status}`,
          ),
        ]
          .sort()
          .join();
      });
    } catch {
      this.close();
      this.#turn += 1;
      return '';
    }
  }

  close(): void {
    this.#link?.close();
    this.#link = undefined;
  }
}

/**
 * Watches a cluster until the signal aborts, and reports problems as they occur and resolve. @throws RaftyardError cancelled; it never
 * returns otherwise
 */
export async function watchAlerts(
  topology: Topology,
  context: AccessContext,
  onAlert: (alert: Alert, current: readonly LiveProblem[]) => void,
  {
    alerts = new Alerts(),
    names = new NameMemory(),
    readDocument,
    onGone,
    onSummary,
  }: BackgroundWatchOptions = {},
): Promise<never> {
  const { signal = new AbortController().signal } = context;
  let isUnreachable = false;
  const patient = withoutRetries(context.connector);
  const connector = offersOf(topology).hosts ? patient : keptOpen(patient, () => isUnreachable);
  const access = openCluster(topology, { ...context, connector, signal });
  const servers = groupBy(
    access.routes.filter(({ node }) => node?.role !== 'client'),
    ({ node }) => node?.datacenter ?? '',
  );
  // An address has its full checks often enough.
  const { hosts, agents } = offersOf(topology);
  const mayHaveAcls = hosts && (topology.secure.acl || !agents);
  const heartbeats = [...servers.values()].map(
    (routes) => new Heartbeat(routes, connector, servers.size > 1, mayHaveAcls),
  );
  const newChecks = new NewChecks();
  const schedule = new Schedule(topology.hosts.length * REST_PER_HOST_MS);
  const listens = watchesContainers(topology) && topology.hosts.length <= MAX_LISTENED_HOSTS;
  const links = (listens ? access.routes : []).flatMap(({ node, via }) =>
    node !== null && isInDocker(via) ? new HostLink(via, { connector }) : [],
  );
  const over = new AbortController();
  const sites = new SiteWatch(AbortSignal.any([signal, over.signal]));
  let listening: Promise<unknown> | undefined;
  let polled: readonly string[] = [];
  let lastHeartbeat = '';
  try {
    for (; ; await schedule.wait(alerts.unsettled, context)) {
      const began = performance.now();
      const { mute = [], expect = [] } = (await readDocument?.()) ?? topology;
      // After the alarm, a check is due whatever the servers say.
      if (!schedule.alarm.hasRung) polled = await Promise.all(heartbeats.map((one) => one.take(signal)));
      const heartbeat = JSON.stringify([mute, expect, sites.visits, polled]);
      if (!schedule.isDue(heartbeat !== lastHeartbeat || alerts.unsettled || newChecks.waiting)) continue;
      const current = { ...access, topology: { ...topology, mute, expect } };
      const observed = await observe(current, { remembered: names.followed });
      // This follows the first check, so that a host that refuses the login is asked only once.
      listening ??= Promise.all(links.map((link) => schedule.alarm.listen(link, over.signal)));
      sites.noteContact(observed);
      // Only now, because that check fails if the user declines the document's connection.
      await sites.follow(expect);
      // Ends the watch after an interruption, when hosts appear unreachable. It also lets the window's input through.
      await letOthersRun(context);
      const remembered = names.next({ ...observed, sites: sites.visits }, Date.now());
      onGone?.(remembered.events);
      const evidence = newChecks.without(remembered.evidence, performance.now(), alerts.reported);
      isUnreachable = failureOf(evidence.address?.agent ?? PENDING)?.code === 'host-unreachable';
      const liveState = await inSteps(liveStateSteps(evidence, null, Date.now()), context);
      lastHeartbeat = heartbeat;
      // The end of a change can turn its warnings into errors, and the servers would not show that.
      const isCalm = !hasError(liveState.problems) && nodesBeingChanged(evidence).size === 0;
      schedule.checked(began, fullCheckMs(current.topology, isCalm));
      schedule.alarm.knowOf(liveState.problems);
      await letOthersRun(context);
      const told = new Set(alerts.reported.map(keyOf));
      const problems = liveState.problems.filter(
        (one) => told.has(keyOf(one)) || !awaitsChange(one, evidence),
      );
      const alert = alerts.next(
        { ...liveState, problems },
        began,
        gapsOver(evidence, liveState.datacenters),
        {
          gone: remembered.events.map((event) => goneNote(event, evidence.datacenters.length > 1)),
          answers: (one) => servesAgain(evidence, one) || names.answers(one),
        },
      );
      onSummary?.(summariseCluster(liveState, lastSaved(evidence.survey)), liveState, evidence);
      if (alert !== null) onAlert(alert, liveState.problems);
    }
  } finally {
    over.abort();
    for (const one of [...heartbeats, ...links]) one.close();
    await listening;
  }
}
