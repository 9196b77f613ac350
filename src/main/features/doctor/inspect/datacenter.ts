/** Reads the instances and locks of a datacenter that rules may need. */
import { numbering } from '../../../../shared/doctor/report-redaction.js';
import { SERF } from '../../../../shared/live/index.js';
import type { InspectedDatacenter } from '../../../../shared/live/inspection.js';
import type { ConsulApi } from '../../../consul/client.js';
import { attempt } from '../../../consul/reading.js';
import { readServices } from '../../../engine/agents/answers.js';

const MAX_SERVICES = 50;

async function failingInstances(api: ConsulApi) {
  const { value: critical } = await api.checks(undefined, undefined, 'critical');
  const names = [...new Set(critical.flatMap(({ service }) => service || []))].slice(0, MAX_SERVICES);
  const instances = await readServices(names, (name) => api.serviceInstances(name));
  // Tags may contain secrets, and the rules only compare them.
  const numberOf = numbering();
  return instances.map((one) => ({ ...one, tags: one.tags.map((tag) => `tag-${numberOf(tag)}`) }));
}

async function endlessLocks(api: ConsulApi) {
  const endless = (await api.sessionsWithChecks()).filter(
    ({ ttl, checks }) => /^(0s)?$/.test(ttl) && checks.every((id) => id === SERF),
  );
  const locks = endless.length === 0 ? [] : await api.findLocks();
  return locks.flatMap(({ key, session }) =>
    endless.flatMap(({ id, node }) => (id === session ? { key, session, node } : [])),
  );
}

/** @throws RaftyardError cancelled */
export async function inspectDatacenter(name: string, api: ConsulApi): Promise<InspectedDatacenter> {
  const [instances, locks] = await Promise.all([attempt(failingInstances(api)), attempt(endlessLocks(api))]);
  return { name, instances, endlessLocks: locks };
}
