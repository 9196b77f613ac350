/** Reads what a path needs from Consul: an agent's DNS settings, and the instances of a name. */
import {
  type DnsAgent,
  type Instance,
  MAX_INSTANCES,
  type Target,
} from '../../../../shared/doctor/paths/evidence.js';
import { domainOf } from '../../../../shared/doctor/paths/walk.js';
import {
  isMaintenanceCheck,
  type LookupQuestion,
  parseLookup,
  type RegisteredInstance,
} from '../../../../shared/live/index.js';
import { isResolvableLabel } from '../../../../shared/live/lookup-name.js';
import { complete, visibleIn } from '../../../../shared/reading.js';
import { text } from '../../../../shared/topology/lenient.js';
import { suggest } from '../../../../shared/topology/text.js';
import type { ConsulApi } from '../../../consul/client.js';
import { attempt } from '../../../consul/reading.js';
import { settingOf } from '../../../probes/agent/agent-config.js';
import type { RunningAgent } from '../../../probes/agent/discovery.js';
import { instancesOf } from '../http.js';

/** The most nodes and tags that a message names. */
const SHOWN = 8;

/** Returns what an agent reports, or what its configuration says if it may not be asked. */
export async function readDnsAgent(
  { node, host, datacenter }: Pick<DnsAgent, 'node' | 'host' | 'datacenter'>,
  api: ConsulApi,
  found: RunningAgent | undefined,
): Promise<DnsAgent> {
  const self = found?.pid === 0 ? undefined : visibleIn(await attempt(api.self()));
  const setting = (key: string): unknown => found && settingOf(found, key);
  const domains = [
    self?.dns.domain ?? text(setting('domain')) ?? 'consul',
    text(setting('alt_domain')) ?? '',
  ];
  return {
    node,
    host,
    datacenter,
    isServer: self?.server ?? setting('server') === true,
    address: self?.address,
    space: found?.container?.address === undefined ? undefined : found.container.name,
    domains: domains
      .map((domain) => domain.toLowerCase().replace(/\.$/, ''))
      .filter((domain) => domain !== ''),
    port: self?.dns.port ?? Number(setting('ports.dns') ?? 8600),
    onlyPassing: self?.dns.onlyPassing ?? setting('dns_config.only_passing') === true,
    hasAcls: self === undefined || self.acl?.enabled === true,
  };
}

function summarize({ node, id, address, port, checks, nodeChecks }: RegisteredInstance): Instance {
  const failing = [...checks, ...nodeChecks].filter(({ status }) => status !== 'passing');
  const state = failing.some((check) => isMaintenanceCheck(check.id))
    ? 'maintenance'
    : failing.some(({ status }) => status !== 'warning')
      ? 'critical'
      : failing.length > 0
        ? 'warning'
        : 'passing';
  return {
    node,
    id,
    address,
    port,
    state,
    checks: checks.length,
    isVerified: checks.some(({ output }) => output.includes(address)),
  };
}

export function readInstances(api: ConsulApi, question: LookupQuestion): Promise<Target['instances']> {
  const query = {
    ...(question.datacenter !== null && { datacenter: question.datacenter }),
    ...(question.kind === 'service' && question.tag !== null && { tag: question.tag }),
  };
  const rank = ({ state }: Instance): number => Number(state === 'critical' || state === 'maintenance');
  return attempt(
    instancesOf(api, question, query).then((all) =>
      all
        .map(summarize)
        .sort((a, b) => rank(a) - rank(b))
        .slice(0, MAX_INSTANCES),
    ),
  );
}

/** Returns what the catalog has in place of a service that has no instance; undefined if the catalog cannot be read. */
async function readInstead(
  api: ConsulApi,
  question: Extract<LookupQuestion, { kind: 'service' }>,
): Promise<Target['instead']> {
  const { service, tag, datacenter } = question;
  const listed = visibleIn(
    await attempt(api.catalogServices(undefined, datacenter === null ? undefined : { datacenter })),
  );
  if (listed === undefined) return undefined;
  const names = Object.keys(listed.value);
  const named = (wanted: string) => names.find((one) => one.toLowerCase() === wanted.toLowerCase());
  const [dotted, untagged] = tag === null ? [] : [named(`${tag}.${service}`), named(service)];
  const name =
    dotted ??
    untagged ??
    suggest(
      service,
      names.filter((one) => one !== named(service)),
    );
  if (name === undefined) return { kind: 'absent', name: service, nodes: [], tags: [] };
  const instances = visibleIn(await readInstances(api, { ...question, service: name, tag: null })) ?? [];
  return {
    kind: dotted ? 'dotted' : untagged ? 'tag' : 'similar',
    name,
    nodes: [...new Set(instances.map(({ node }) => node))].slice(0, SHOWN),
    // Only such tags can be part of a name, and others may hold settings or secrets.
    tags: (listed.value[name] ?? []).filter(isResolvableLabel).slice(0, SHOWN),
  };
}

/** Returns the instances of a full name; nothing if it is not the name of a service, a node or a query. */
export async function readTarget(
  api: ConsulApi,
  name: string,
  datacenter: string,
  domains: readonly string[],
): Promise<Target[]> {
  const { question } = parseLookup(name, domainOf(domains, name));
  if (question === undefined) return [];
  const service = question.kind === 'service' ? question.service : undefined;
  const place = { name, datacenter, service };
  if (
    question.datacenter !== null &&
    visibleIn(await attempt(api.datacenters()))?.includes(question.datacenter) === false
  )
    return [
      {
        ...place,
        instances: complete([]),
        instead: { kind: 'datacenter', name: question.datacenter, nodes: [], tags: [] },
      },
    ];
  const instances = await readInstances(api, question);
  const isEmpty = question.kind === 'service' && visibleIn(instances)?.length === 0;
  return [{ ...place, instances, instead: isEmpty ? await readInstead(api, question) : undefined }];
}
