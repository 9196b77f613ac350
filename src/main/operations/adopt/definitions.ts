/** Compares the services and checks of an old agent with those of the document. Only IDs are named: definitions may contain secrets. */
import { digestOf } from '../../../shared/digest.js';
import { type Loss, subjectsOf } from '../../../shared/operations/adopt/losses.js';
import { withoutDefaultName } from '../../../shared/plan/adopted/check-names.js';
import { type Message, msg } from '../../../shared/text/index.js';
import { isSecret } from '../../../shared/topology/agent-config/secrets.js';
import {
  type ConsulConfig,
  entriesOf,
  folded,
  isMapping,
} from '../../../shared/topology/agent-config/values.js';
import { fields, list } from '../../../shared/topology/lenient.js';
import { show } from '../../../shared/topology/text.js';
import type { Service } from '../../../shared/topology/types.js';
import type { HealthCheck } from '../../consul/client.js';
import { importServices } from '../../features/import/services.js';
import { imageOf } from '../../features/import/settings.js';
import type { RunningAgent } from '../../probes/agent/discovery.js';
import { numberedCheck } from './handover/effective-settings.js';

/** What the running agent reports. */
export interface Registered {
  /** IDs of the checks with a command that were registered through the API. */
  readonly commands: readonly string[];
  readonly checks: readonly Pick<HealthCheck, 'check' | 'status' | 'serviceId'>[];
  /** `service:ID` and `check:ID` of what it has loaded from files. */
  readonly loaded: readonly string[];
}

/** Returns a field of a definition, whose keys Consul reads in any case. */
export const fieldOf = (definition: unknown, name: string): unknown =>
  Object.entries(fields(definition)).find(([key]) => folded(key) === folded(name))?.[1];

const idOf = (definition: unknown): string =>
  String(fieldOf(definition, 'id') || fieldOf(definition, 'name'));

const checksOf = (definition: unknown): ConsulConfig[] =>
  [fieldOf(definition, 'checks'), fieldOf(definition, 'check')].flat().filter(isMapping);

const runsProgram = (check: unknown): boolean =>
  ['args', 'script', 'script_args'].some((key) => fieldOf(check, key)) &&
  !fieldOf(check, 'docker_container_id');

/** Returns the keys of a definition's secrets. Its ACL token is no loss: the agent's new token registers it. */
const secretsIn = (definition: unknown): string[] =>
  [...entriesOf(definition)]
    .flatMap((entry) => (isSecret(entry) ? entry.keys.join('.') : []))
    .filter((key) => !/^(connect\.sidecarservice\.)?(checks?\.)?token$/.test(key));

interface Check {
  readonly id: string;
  readonly service?: string;
  readonly definition: ConsulConfig;
}

const allChecks = (services: readonly unknown[], config: ConsulConfig): Check[] => [
  ...services.flatMap((service) =>
    checksOf(service).map((definition, index, all) => ({
      id: String(fieldOf(definition, 'id') || numberedCheck(idOf(service), index, all.length)),
      service: idOf(service),
      definition,
    })),
  ),
  ...checksOf(config).map((definition) => ({ id: idOf(definition), definition })),
];

const digestWithout = (key: string, definition: unknown): string =>
  digestOf({ ...fields(definition), [key]: null });

const commandLoss = (id: string): Message =>
  msg`the check ${show(id)} runs a command: it fails or is removed, unless the document has it and the image has its program`;

const checkLoss = (id: string, text: Message, failing: boolean): Loss => ({
  affects: { checks: [id] },
  ...(failing
    ? {
        name: `failing-check:${id}`,
        text: msg`${text}. It is failing now: without it, DNS can return unhealthy instances`,
      }
    : { name: `check:${id}`, text }),
});

/** @returns the `losses`, what else has `changed`, and both as `announced` */
export function compareDefinitions(
  agent: RunningAgent,
  next: { readonly services: readonly Service[]; readonly config: ConsulConfig },
  { commands, checks, loaded }: Registered,
) {
  const imported = (service: ConsulConfig) => importServices({ services: [service] }, imageOf(agent));
  const services = new Map(
    list(agent.config['services'])
      .filter(isMapping)
      .map((one) => [idOf(one), one]),
  );
  const [before, after] = [
    allChecks([...services.values()], agent.config),
    allChecks(next.services, next.config),
  ];
  // What a file that cannot be read defines is known only from the agent.
  const unread = agent.unread.length === 0 ? [] : subjectsOf(loaded, 'service');
  const losses: Loss[] = [];
  const changed = next.services.flatMap(({ id }) => (services.has(id) ? [] : `service:${id}`));
  for (const id of new Set([...services.keys(), ...unread])) {
    const [old, kept] = [services.get(id), next.services.find((one) => one.id === id)];
    const read = old && imported(old);
    const secrets = secretsIn(old).filter((key) => !/^checks?\./.test(key));
    const ids = [id, `${id}-sidecar-proxy`];
    if (kept === undefined) {
      const own = [
        ...before.flatMap((one) => (one.service === id ? one.id : [])),
        ...checks.flatMap(({ check, serviceId }) => (ids.includes(serviceId) ? check : [])),
      ];
      losses.push({
        name: `service:${id}`,
        text: msg`the service ${show(id)} is deregistered, because the document lacks it`,
        ...(read?.services.length === 0 && { hint: msg`${read.omissions}` }),
        affects: { services: ids, checks: [...new Set(own)] },
      });
    } else if (secrets.length > 0)
      losses.push({
        name: `service-secrets:${id}`,
        text: msg`${show(id)} loses these secrets, which a document cannot hold: ${secrets.map(show)}`,
        affects: { services: ids },
      });
    else if (digestWithout('checks', read?.services[0]) !== digestWithout('checks', kept))
      changed.push(`service:${id}`);
  }
  const lost = new Map(commands.map((id) => [id, commandLoss(id)]));
  const lacks = (id: string): Message =>
    msg`the check ${show(id)} is missing from the document, or differs there`;
  const unmatched = new Set(after);
  for (const { id, service, definition } of before) {
    const form =
      service === undefined
        ? definition
        : imported({ name: 'service', check: definition }).services[0]?.checks[0];
    // After an undone adoption, the document still has the names that Consul gives the old agent's checks.
    const owner = fieldOf(services.get(service ?? ''), 'name');
    const comparable = (check: unknown): string =>
      digestWithout('id', withoutDefaultName(fields(check), owner));
    const twin = [...unmatched].find(
      (one) => one.service === service && comparable(one.definition) === comparable(form),
    );
    const secrets = secretsIn(definition);
    if (runsProgram(definition)) lost.set(id, commandLoss(id));
    else if (twin === undefined) lost.set(id, lacks(id));
    else if (secrets.length > 0)
      lost.set(id, msg`${show(id)} loses these secrets, which a document cannot hold: ${secrets.map(show)}`);
    else if (twin.id !== id) changed.push(`check:${id}`);
    if (twin?.id === id) unmatched.delete(twin);
  }
  // Checks that still run, although no readable file defines them.
  for (const { check: id } of checks.filter(({ check }) => loaded.includes(`check:${check}`)))
    if (![...before, ...after].some((one) => one.id === id)) lost.set(id, lacks(id));
  changed.push(...[...unmatched].flatMap(({ id }) => (lost.has(id) ? [] : `check:${id}`)));
  for (const id of losses.flatMap(({ affects }) => affects?.checks ?? [])) lost.delete(id);
  const isFailing = (id: string): boolean =>
    checks.some(({ check, status }) => check === id && status !== 'passing');
  losses.push(...[...lost].map(([id, text]) => checkLoss(id, text, isFailing(id))));
  const announced = [
    ...changed,
    ...losses.flatMap(({ affects }) => affects?.services ?? []).map((id) => `service:${id}`),
    ...losses.flatMap(({ affects }) => affects?.checks ?? []).map((id) => `check:${id}`),
    ...[...lost.keys()].map((id) => `${isFailing(id) ? 'failing' : 'passing'}:${id}`),
  ];
  return { losses, changed: [...new Set(changed)], announced };
}
