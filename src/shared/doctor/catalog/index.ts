/** The findings about the catalog and the agents’ own services. */
import type { Skipped } from '../../live/rules/rule.js';
import { gapOf, type Reading, unavailable } from '../../reading.js';
import { type Message, msg } from '../../text/index.js';
import { SERVICE_CODES } from '../codes/services.js';
import { isFault } from '../codes.js';
import { type Case, type CauseRule, isBlamed } from '../rules/case.js';
import { unusableAddresses } from './addresses.js';
import { unreachableApis } from './api-access.js';
import { emptyLookups } from './lookups.js';
import { MISSING_REGISTRATION_RULES } from './missing.js';
import { refusals } from './refusals.js';
import { REGISTRATION_RULES, type Registry } from './registrations.js';
import { catalogsOf, ownServicesOf } from './view.js';

/** Returns the agents that work. The fault of an agent itself also explains what it fails to register. */
function registriesOf(c: Case): Registry[] {
  const catalogs = catalogsOf(c);
  const ofAgents = c.causes.filter((one) => isFault(one) && !(one.code in SERVICE_CODES));
  return c.agents.flatMap((agent) => {
    const [own, catalog] = [ownServicesOf(c, agent), catalogs.find(({ name }) => name === agent.datacenter)];
    const isRenamed = c.problems.some(({ code, node }) => code === 'node-id-differs' && node === agent.node);
    return own && catalog && agent.leader && !isRenamed && !isBlamed({ ...c, causes: ofAgents }, agent.node)
      ? { agent, own, catalog }
      : [];
  });
}

export const CATALOG_RULES: readonly CauseRule[] = [
  unreachableApis,
  (c) =>
    registriesOf(c).flatMap((registry) => [
      ...REGISTRATION_RULES.map((rule) => rule(c, registry)),
      ...refusals(c, registry),
    ]),
  (c) => registriesOf(c).flatMap((registry) => MISSING_REGISTRATION_RULES.map((rule) => rule(c, registry))),
  unusableAddresses,
  emptyLookups,
];

/** Returns what could not be checked. */
export function catalogGaps(c: Case): Skipped[] {
  const { catalog, datacenters } = c.evidence;
  if (catalog === undefined) return [];
  const skipped = (
    subject: Message,
    reading: Reading<unknown> | undefined,
    place: Skipped['place'],
  ): Skipped[] => {
    const gap = reading && gapOf(reading);
    return gap === undefined ? [] : [{ subject, codes: [], place, gap }];
  };
  return [
    ...datacenters.flatMap(({ name: datacenter }) => {
      const read = catalog.datacenters.find(({ name }) => name === datacenter);
      const instances =
        read?.instances ??
        unavailable({ cause: 'no-access', reason: msg`no agent of ${datacenter} was asked` }, 0);
      return [
        ...skipped(msg`the addresses of instances`, instances, { datacenter }),
        ...skipped(msg`the policies of tokens`, read?.blindTokens, { datacenter }),
      ];
    }),
    ...skipped(msg`the host names of instances`, catalog.resolved, { datacenter: '' }),
    ...c.agents
      .filter(({ node }) => !isBlamed(c, node))
      .flatMap(({ node, datacenter }) => {
        const own = ownServicesOf(c, { node });
        return [
          ...skipped(msg`catalog sync`, own?.unsynced, { datacenter, node }),
          ...skipped(msg`service definitions`, own?.definitions, { datacenter, node }),
          ...skipped(msg`lookups without a token`, own?.tokenless, { datacenter, node }),
        ];
      }),
    ...catalog.hosts.flatMap(({ name: host, bridges, apiClients }) => [
      ...skipped(msg`Docker networks`, bridges, { datacenter: '', host }),
      ...skipped(msg`the containers’ addresses for Consul`, apiClients, { datacenter: '', host }),
    ]),
  ];
}
