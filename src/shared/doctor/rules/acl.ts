/** Agents that ACLs keep from updating the catalog. */

import { visibleIn } from '../../reading.js';
import { msg } from '../../text/index.js';
import { ownServicesOf } from '../catalog/view.js';
import type { Observation } from '../types.js';
import {
  type Agent,
  atAgent,
  type Case,
  type Cause,
  type CauseRule,
  eachPool,
  isBlamed,
  observed,
  ofAgents,
  quoted,
  saw,
} from './case.js';

const NODE_DENIED =
  /(Coordinate|Node info) update blocked by ACLs|(Coordinate update error|anti_entropy|Syncing node info).*(ACL not found|Permission denied)/;
const ANY_DENIED = new RegExp(`blocked by ACLs|${NODE_DENIED.source}`);
const NODE_SYNCED = /Synced node info|Updated agent's ACL token|Reloading configuration/;
/** An agent retries a denied service with its next full sync. */
const FULL_SYNC_MS = 150_000;

const isUnsynced = ({ problems }: Case, { node }: Agent) =>
  problems.find((one) => one.code === 'checks-unsynced' && one.node === node);

function differencesOf(c: Case, agent: Agent) {
  const own = ownServicesOf(c, agent);
  return own && visibleIn(own.unsynced);
}

/** Returns the last denial of an agent's own updates, unless it has succeeded since. */
function lastDenial(agent: Agent, denied: RegExp): Observation[] {
  const log = (visibleIn(agent.seen.log) ?? []).filter(({ at }) => at >= (agent.runtime?.startedAt ?? 0));
  const line = log.findLast(({ text }) => denied.test(text) || NODE_SYNCED.test(text));
  return line && denied.test(line.text) && line.at > agent.seen.log.at - FULL_SYNC_MS
    ? [observed(agent.host, line.at, line.text)]
    : [];
}

function agentToken(c: Case, agent: Agent): Cause | undefined {
  const { node, seen } = agent;
  const token = (seen.access && visibleIn(seen.access)?.token) ?? 'unknown';
  const denial = lastDenial(agent, token === 'rejected' ? ANY_DENIED : NODE_DENIED);
  const rejected = c.problems.find((one) => one.code === 'token-rejected' && one.node === node);
  if (rejected === undefined && (token === 'works' || denial.length === 0)) return undefined;
  const isUnknown =
    rejected !== undefined ||
    token === 'rejected' ||
    (token === 'unknown' && /ACL not found/.test(String(denial[0]?.text)));
  const ofAgent = ofAgents(c, [agent]);
  return atAgent(c, agent, {
    code: isUnknown ? 'token-rejected' : 'agent-token-denied',
    message: isUnknown
      ? msg`${node} cannot update its services and checks: Consul rejects its agent token`
      : token === 'none'
        ? msg`${node} cannot update its node: it has no agent token`
        : msg`${node} cannot update its node: its agent token lacks node:write, or is missing`,
    ...(token === 'unknown' && rejected === undefined && { likely: true }),
    evidence: [
      ...(isUnknown && token !== 'unknown'
        ? [saw(agent, msg`Consul does not know the token in its files`)]
        : []),
      ...denial,
      ...(rejected && denial.length === 0 ? [saw(agent, rejected.message)] : []),
    ],
    next: rejected?.hint,
    explains: (problem) => problem === rejected || (problem.node === node && ofAgent(problem)),
  });
}

function serviceTokens(c: Case, agent: Agent): Cause | undefined {
  const { node, seen } = agent;
  const denied = new Map<string, Observation>();
  for (const { at, text } of visibleIn(seen.log) ?? []) {
    const [, blocked, id = ''] =
      /(Service registration blocked by ACLs)?(?:Synced service|Deregistered service)?: service="?([^\s"]+)/.exec(
        text,
      ) ?? [];
    if (blocked && at > Math.max(seen.log.at - FULL_SYNC_MS, agent.runtime?.startedAt ?? 0))
      denied.set(id, observed(agent.host, at, text));
    else if (/Synced service|Deregistered service/.test(text)) denied.delete(id);
  }
  const unregistered = differencesOf(c, agent)?.onlyAtAgent.map(({ id }) => id);
  const unsynced = isUnsynced(c, agent);
  const ids = [...denied.keys()].filter(
    (id) => unsynced !== undefined || (unregistered?.includes(id) ?? true),
  );
  const ofCheck = unsynced ? quoted(agent, /Check registration blocked by ACLs/) : [];
  if (ids.length === 0 && ofCheck.length === 0) return undefined;
  return atAgent(c, agent, {
    code: 'service-token-denied',
    message:
      ids.length > 0
        ? msg`${node} cannot register or update ${ids}: ACLs deny its token`
        : msg`${node} cannot update a check: ACLs deny its token`,
    ...(unregistered === undefined && unsynced === undefined && { likely: true }),
    targets: ids,
    evidence: [...ids.flatMap((id) => denied.get(id) ?? []), ...ofCheck].slice(0, 3),
    explains: ({ node: own, code }) =>
      own === node && (code === 'checks-unsynced' || code === 'service-missing'),
  });
}

/** The agent has a leader, and its log is silent or unread: with ACLs, that is nearly always a token. */
function likelyToken(c: Case, agent: Agent): Cause | undefined {
  const unsynced = isUnsynced(c, agent);
  const isRenamed = c.problems.some(({ code, node }) => code === 'node-id-differs' && node === agent.node);
  // The rules on the catalog name the services that differ.
  const { onlyAtAgent = [], onlyInCatalog = [] } = differencesOf(c, agent) ?? {};
  const isOfService = onlyAtAgent.length + onlyInCatalog.length > 0;
  if (unsynced === undefined || isRenamed || isOfService || !agent.settings?.acl.enabled) return undefined;
  return atAgent(c, agent, {
    code: 'agent-token-denied',
    likely: true,
    message: msg`${agent.node} does not update the catalog: its token, or that of a service, is deleted or too weak`,
    evidence: [saw(agent, unsynced.message)],
    next: msg`If a service was registered with its own token, register it again with a valid one. Otherwise create a token with the node’s identity, and set it with consul acl set-agent-token agent.`,
    explains: (problem) => problem === unsynced,
  });
}

const primary: CauseRule = (c) =>
  eachPool(c).map((pool) => {
    const agent = pool.find(
      ({ isServer, settings: { acl, primaryDatacenter, datacenter } }) =>
        isServer && acl.enabled && primaryDatacenter !== '' && primaryDatacenter !== datacenter,
    );
    const seen = c.evidence.datacenters.find(({ name }) => name === agent?.datacenter);
    const known = seen && visibleIn(seen.reaches);
    if (agent === undefined || known === undefined) return undefined;
    const name = agent.settings.primaryDatacenter;
    // If both were named, the rule on WAN ports has the better evidence.
    if (known.some(({ datacenter }) => datacenter === name) || c.datacenters.some((one) => one.name === name))
      return undefined;
    return atAgent(c, agent, {
      code: 'primary-unreachable',
      message: msg`${agent.datacenter} cannot check tokens: it knows no server of its primary datacenter, ${name}`,
      evidence: [
        saw(agent, `primary_datacenter = ${name}`),
        ...quoted(agent, /no path was found|No path to datacenter/),
      ],
      explains: ({ datacenter, code }) =>
        datacenter === agent.datacenter &&
        ['unreadable', 'access-limited', 'checks-unsynced', 'stale'].includes(code),
    });
  });

export const ACL_RULES: readonly CauseRule[] = [
  primary,
  (c) =>
    c.agents.map(
      (agent) =>
        Boolean(agent.leader) &&
        !isBlamed(c, agent.node) &&
        !c.causes.some(
          ({ code, datacenter }) => code === 'primary-unreachable' && datacenter === agent.datacenter,
        ) &&
        (agentToken(c, agent) ?? serviceTokens(c, agent) ?? likelyToken(c, agent)),
    ),
];
