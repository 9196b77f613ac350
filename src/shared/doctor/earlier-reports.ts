/** Brings the evidence in the report of an earlier release into today's form, so that no rule needs to know that release. */
import { PENDING } from '../live/evidence.js';
import { gap } from '../live/fields.js';
import { suspectsIn } from '../live/names/index.js';
import { complete, mapReading, visibleIn } from '../reading.js';
import { renderMessages } from '../text/index.js';
import { DNS_PORT } from './paths/network.js';
import type { InspectedEvidence } from './types.js';

const UNREAD = renderMessages(PENDING);

/** The reports of release 1836d1a4 have these reasons instead of an `answer`. */
const ANSWERS = [
  ['Consul is rate limiting', 'rate-limited'],
  ['Consul does not know the ACL token', 'unknown-token'],
  ['Consul returned', 'error'],
] as const;

/** A reviver that gives each gap its answer. */
export function withAnswer(key: string, value: unknown): unknown {
  const found = key === 'gap' ? gap.safeParse(value).data : undefined;
  const answer = ANSWERS.find(([start]) => String(found?.reason).startsWith(start))?.[1];
  return answer === undefined ? value : { answer, ...found };
}

/** Releases without a reading of the catalog noted only the services of each agent that the catalog lacks. */
function withCatalog(evidence: InspectedEvidence): InspectedEvidence {
  if (evidence.catalog !== undefined) return evidence;
  const agents = evidence.inspection.agents.flatMap(({ node, access }) => {
    const onlyAtAgent = access && visibleIn(access)?.unregistered?.map((id) => ({ id, service: id }));
    if (onlyAtAgent === undefined) return [];
    return { node, services: UNREAD, unsynced: complete({ onlyAtAgent, onlyInCatalog: [] }, 0) };
  });
  const datacenters = evidence.datacenters.map(({ name }) => ({ name, nodes: UNREAD, instances: UNREAD }));
  return { ...evidence, catalog: { datacenters, agents, hosts: [], resolved: UNREAD } };
}

/** Releases without `troubled` read the services with a critical check, whose tags they numbered, and the rest of the catalog without tags. */
function withTroubled(evidence: InspectedEvidence): InspectedEvidence {
  const datacenters = evidence.datacenters.map((seen) => {
    if (seen.troubled !== undefined) return seen;
    const isHere = ({ name }: { readonly name: string }): boolean => name === seen.name;
    const failing = evidence.inspection.datacenters.find(isHere)?.instances;
    const catalog = evidence.catalog?.datacenters.find(isHere)?.instances;
    const lacksNodes = catalog?.state !== 'complete' && suspectsIn(seen).nodes.size > 0;
    if (failing?.state !== 'complete' || lacksNodes) return { ...seen, troubled: UNREAD };
    const known = new Set(failing.value.map(({ service }) => service));
    const others =
      catalog?.state === 'complete' ? visibleIn(catalog).filter(({ service }) => !known.has(service)) : [];
    const isNameServer = evidence.inspection.agents.some(({ settings }) => {
      const dns = visibleIn(settings)?.dns;
      return dns?.hasRecursors || dns?.port === DNS_PORT;
    });
    const servers = seen.servers.map((view) => ({
      ...view,
      self: mapReading(view.self, (self) => ({ ...self, ...(isNameServer && { isNameServer }) })),
    }));
    return { ...seen, servers, troubled: complete([...failing.value, ...others], failing.at) };
  });
  return { ...evidence, datacenters };
}

export const migrated = (evidence: InspectedEvidence): InspectedEvidence =>
  withCatalog(withTroubled(evidence));
