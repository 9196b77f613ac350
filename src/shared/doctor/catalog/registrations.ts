/** Services on which an agent, its files and the catalog disagree, or that were removed without their application. */

import { groupBy } from '../../group-by.js';
import type { LogEntry } from '../../live/inspection.js';
import { checksOf } from '../../live/sight.js';
import type { LiveProblem } from '../../live/types.js';
import { visibleIn } from '../../reading.js';
import { firstOf, ifManaged, msg } from '../../text/index.js';
import { isClaimId } from '../../values/claims.js';
import { RESTORE_TOKEN } from '../managed-advice.js';
import {
  type Agent,
  type Case,
  type Cause,
  linesIn,
  observed,
  placeOfAgent,
  quoted,
  saw,
} from '../rules/case.js';
import { isIdOf, isMissed } from './callers.js';
import type { CatalogAgent } from './evidence.js';
import type { Catalog } from './view.js';

/** A removal is a fault for this long, unless the service returns. Later, only a caller that misses the service makes it one. */
const REMOVAL_MS = 15 * 60_000;
/** An agent compares itself with the catalog this soon after its start. */
const FIRST_SYNC_MS = 15_000;
/** An agent acts on a request or a changed file within this time. */
const REACTION_MS = 5000;
const RELOAD_MS = 60_000;
const SHOWN = 3;
const REAPED = /critical for too long; deregistered|deregistered service with critical health/;

/** An agent that has a leader, with its part of the evidence. */
export interface Registry {
  readonly agent: Agent;
  readonly own: CatalogAgent;
  readonly catalog: Catalog;
}

export type Rule = (c: Case, registry: Registry) => Cause | undefined;

/** Returns the lines of a log that are about a service, with its ID. A redeploy's claim is no service. */
export const serviceLines = ({ seen }: Agent, pattern: RegExp) =>
  (visibleIn(seen.log) ?? []).flatMap((line) => {
    const id = pattern.test(line.text) && /\bservice="?([^\s"]+)/.exec(line.text)?.[1];
    return id && !isClaimId(id) ? { ...line, id } : [];
  });

export const quote = ({ host }: Agent, { at, text }: LogEntry) => observed(host, at, text);

const ofUnsynced =
  (agent: Agent) =>
  ({ node, code }: LiveProblem): boolean =>
    node === agent.node && code === 'checks-unsynced';

function about({ agent }: Registry, ids: readonly string[], cause: Omit<Cause, 'datacenter'>): Cause {
  return {
    ...placeOfAgent(agent),
    targets: ids,
    ...(!cause.mayBeIntended && { explains: ofUnsynced(agent) }),
    ...cause,
  };
}

/** Returns whether a snapshot was restored shortly before a time. It brings back old instances, which their agents then remove. */
function followsRestore(c: Case, { datacenter }: Agent, at: number): boolean {
  return [
    ...linesIn(c, datacenter).flatMap((line) =>
      line.text.includes('restored user snapshot') ? line.at : [],
    ),
    ...(c.evidence.history?.runs ?? []).flatMap(({ operation, first }) =>
      operation.includes('restore') ? first : [],
    ),
  ].some((restored) => restored <= at + REACTION_MS && restored > at - REMOVAL_MS);
}

const onlyInCatalog: Rule = (c, registry) => {
  const { agent, own } = registry;
  const ids = visibleIn(own.unsynced)?.onlyInCatalog.map(({ id }) => id) ?? [];
  if (ids.length === 0) return undefined;
  const evidence = [saw(agent, msg`the catalog has ${firstOf(ids)} on this node, but the agent does not`)];
  const denied = serviceLines(agent, /deregistration blocked by ACLs/).findLast(({ id }) => ids.includes(id));
  return about(
    registry,
    ids,
    denied
      ? {
          code: 'service-token-denied',
          message: msg`${agent.node} cannot remove ${firstOf(ids)} from the catalog: ACLs deny its token`,
          evidence: [...evidence, quote(agent, denied)],
          next: ifManaged(
            RESTORE_TOKEN,
            msg`Give the agent a token with node:write for its node, or deregister the instance through /v1/catalog/deregister.`,
          ),
        }
      : {
          code: 'catalog-registration-removed',
          mayBeIntended: followsRestore(c, agent, c.at),
          explains: ofUnsynced(agent),
          // Without its log, an agent that may not deregister the service looks the same.
          ...(agent.seen.log.state === 'unavailable' &&
            agent.settings?.acl.enabled !== false && { likely: true }),
          message: msg`${firstOf(ids)} is registered only in the catalog, so the agent of ${agent.node} removes it at its next sync`,
          evidence,
        },
  );
};

const onlyAtAgent: Rule = (c, registry) => {
  const { agent, own } = registry;
  const ids = visibleIn(own.unsynced)?.onlyAtAgent.map(({ id }) => id) ?? [];
  if (ids.length === 0 || c.causes.some(({ node, code }) => node === agent.node && /token/.test(code)))
    return undefined;
  const failed = quoted(agent, /Syncing (service|node info) failed|failed to sync/);
  const evidence = [saw(agent, msg`the agent has ${firstOf(ids)}, but the catalog does not`), ...failed];
  return about(
    registry,
    ids,
    agent.settings?.acl.enabled && failed.length === 0
      ? {
          code: 'service-token-denied',
          likely: true,
          message: msg`${agent.node} cannot register or update ${firstOf(ids)}: ACLs deny its token`,
          evidence,
        }
      : {
          code: 'service-unsynced',
          message: msg`${agent.node} does not copy ${firstOf(ids)} to the catalog`,
          evidence,
        },
  );
};

/** Returns the services that an agent has removed from the catalog, and that have not returned to any node. */
function removals({ agent, catalog }: Registry, pattern: RegExp) {
  const lines = catalog.isWhole ? serviceLines(agent, pattern) : [];
  return [...groupBy(lines, ({ id }) => id).values()].flatMap((group) => {
    const last = group.at(-1) ?? group[0];
    const isBack = catalog.instances.some(({ id }) => id === last.id);
    return isBack || last.id.startsWith('raftyard-check-') ? [] : { ...last, count: group.length };
  });
}

const reaped: Rule = (c, registry) => {
  const { agent } = registry;
  // That is also how a service sheds a dead instance. The log has only the ID, which usually contains the service's name.
  const lines = removals(registry, REAPED).filter(
    ({ id }) => !registry.catalog.instances.some(({ service }) => id.includes(service)),
  );
  const ids = lines.map(({ id }) => id);
  if (ids.length === 0) return undefined;
  const failure = (visibleIn(agent.seen.log) ?? []).findLast(
    ({ text }) => /\[WARN\].*Check /.test(text) && ids.some((id) => text.includes(id)),
  );
  return about(registry, ids, {
    code: 'service-reaped',
    mayBeIntended: lines.every(({ at }) => at < c.at - REMOVAL_MS) && !isMissed(c, ids),
    message: msg`${agent.node} has deregistered ${firstOf(ids)}, because its check stayed critical for longer than deregister_critical_service_after`,
    evidence: [...(failure ? [failure] : []), ...lines.slice(0, SHOWN)].map((line) => quote(agent, line)),
  });
};

/**
 * An agent logs the same line for every removal. One that it made on its own is of a service that it never synced, and comes without a change
 * to its stored services or its files.
 */
const removedBySync: Rule = (c, registry) => {
  const { agent, own } = registry;
  const { startedAt = 0, changedAt = 0, dataDir } = agent.runtime ?? {};
  const { storedAt } = (own.definitions && visibleIn(own.definitions)) ?? {};
  const known = new Set(
    [/Synced service|blocked by ACLs/, REAPED].flatMap((one) => serviceLines(agent, one)).map(({ id }) => id),
  );
  const refusals = (visibleIn(agent.seen.log) ?? []).filter(({ text }) =>
    text.includes('/v1/agent/service/register'),
  );
  const firstSync = visibleIn(agent.seen.log)?.find(
    ({ at, text }) => at >= startedAt && text.includes('Synced node info'),
  );
  const startEnds = Math.min(startedAt + FIRST_SYNC_MS, (firstSync?.at ?? c.at) + 1000);
  const isAtStart = (at: number): boolean => at < startEnds;
  const lines = removals(registry, /: Deregistered service/).filter(({ id, at, count }) => {
    if (at < c.at - REMOVAL_MS && !isMissed(c, [id])) return false;
    // Without a data directory, an agent forgets the services of its API.
    if (isAtStart(at))
      return at >= startedAt && agent.runtime?.container !== undefined && dataDir === undefined;
    if (followsRestore(c, agent, at)) return false;
    if (known.has(id) || refusals.some((line) => Math.abs(line.at - at) < REACTION_MS)) return false;
    const isAfterReload = changedAt > startedAt && changedAt > at - RELOAD_MS;
    return count > 1 || (storedAt !== undefined && storedAt < at - REACTION_MS && !isAfterReload);
  });
  const ids = lines.map(({ id }) => id);
  if (ids.length === 0) return undefined;
  const evidence = lines.slice(0, SHOWN).map((line) => quote(agent, line));
  return about(
    registry,
    ids,
    lines.every(({ at }) => isAtStart(at))
      ? {
          code: 'registration-lost',
          likely: true,
          message: msg`${agent.node} has lost ${firstOf(ids)} at its start, because its data directory is not kept`,
          evidence,
        }
      : {
          code: 'catalog-registration-removed',
          likely: true,
          // An instance that has moved leaves the same line, but only once.
          mayBeIntended: lines.every(
            ({ id, count }) =>
              count === 1 && registry.catalog.instances.some(({ service }) => isIdOf(id, service)),
          ),
          message: msg`the agent of ${agent.node} has removed ${firstOf(ids)}, which was registered only in the catalog`,
          evidence,
        },
  );
};

const notLoaded: Rule = (c, registry) => {
  const { agent, own } = registry;
  const seen = c.evidence.datacenters.find(({ name }) => name === agent.datacenter);
  const definitions = own.definitions && visibleIn(own.definitions);
  // The document of a managed agent is compared with the catalog instead.
  if (!definitions || agent.runtime?.managed || own.services.state !== 'complete') return undefined;
  if (seen === undefined || checksOf(seen).state !== 'complete') return undefined;
  const loaded = own.services.value;
  const removed = new Set(serviceLines(agent, /Deregistered service/).map(({ id }) => id));
  const unloaded = definitions.defined.filter(
    ({ id }) => !removed.has(id) && !loaded.some((one) => one.id === id),
  );
  const skipped = definitions.skipped.filter(
    ({ service }) => !removed.has(service) && !loaded.some((one) => one.service === service),
  );
  const all = [...unloaded, ...skipped.map(({ service, file }) => ({ id: service, file }))];
  const [first] = all;
  if (first === undefined) return undefined;
  const { file } = first;
  const logged = (visibleIn(agent.seen.log) ?? []).findLast(
    ({ text }) =>
      /Failed (to reload|reloading)|url=\/v1\/agent\/reload/i.test(text) ||
      (text.includes('skipping file') && text.includes(file)),
  );
  const ids = all.map(({ id }) => id);
  const files = [...new Set(all.map((one) => one.file))];
  return {
    ...placeOfAgent(agent),
    code: 'definition-not-loaded',
    ...(unloaded.length === 0 && { likely: true }),
    // A file that Consul skips may have been set aside.
    mayBeIntended: unloaded.length === 0 && !isMissed(c, ids),
    targets: ids,
    message: msg`${agent.node} has not loaded the definition of ${firstOf(ids)} in ${firstOf(files)}`,
    evidence: [
      saw(agent, msg`${file} defines ${first.id}, but the agent does not have it`),
      ...(logged ? [quote(agent, logged)] : []),
    ],
    next:
      unloaded.length > 0
        ? msg`Check the files with consul validate, then run consul reload on that host.`
        : undefined,
  };
};

export const REGISTRATION_RULES: readonly Rule[] = [
  (c, registry) => onlyInCatalog(c, registry) ?? removedBySync(c, registry),
  reaped,
  onlyAtAgent,
  notLoaded,
];
