/** The HTTP side of a lookup: the answer, the registered instances, and what ACLs hide of them. */

import { RaftyardError } from '../../../shared/errors.js';
import { confinementOf, confinementText } from '../../../shared/live/confined-address.js';
import {
  endpointText,
  instanceKey,
  isResolvableLabel,
  type LookupNote,
  type LookupQuestion,
  type RegisteredInstance,
} from '../../../shared/live/index.js';
import { gapOf, type Reading, unavailable, visibleIn } from '../../../shared/reading.js';
import { msg } from '../../../shared/text/index.js';
import { isLoopback } from '../../../shared/values/index.js';
import type { ConsulApi } from '../../consul/client.js';
import {
  type HealthEntry,
  nodePath,
  queryPath,
  type ServiceQuery,
  serviceHealthPath,
} from '../../consul/lookup.js';
import { attempt, gapFrom } from '../../consul/reading.js';
import { readListed } from '../../engine/access/filtering.js';
import type { Agent, ClusterAccess } from '../../engine/access/index.js';
import { otherDatacenter } from '../../engine/access/ssh.js';
import { toCheck } from '../../engine/agents/answers.js';

const registered = ({ service: _service, checks, ...instance }: HealthEntry): RegisteredInstance => {
  const all = checks.map(toCheck);
  return {
    ...instance,
    nodeChecks: all.filter(({ serviceId }) => serviceId === ''),
    checks: all.filter(({ serviceId }) => serviceId !== ''),
  };
};

/** Returns the instances that a name stands for; a node counts as one. @throws RaftyardError consul-api, and connection errors */
export async function instancesOf(
  api: ConsulApi,
  question: LookupQuestion,
  query: ServiceQuery,
): Promise<RegisteredInstance[]> {
  if (question.kind === 'service') return (await api.serviceHealth(question.service, query)).map(registered);
  if (question.kind === 'node') {
    const node = await api.catalogNode(question.node, query.datacenter);
    return node === null ? [] : [{ ...node, id: '', port: 0, tags: [], nodeChecks: [], checks: [] }];
  }
  const found = await api.executeQuery(question.query, query.datacenter);
  if (found === null)
    throw new RaftyardError('consul-api', msg`there is no prepared query ${question.query}`);
  return found.entries.map(registered);
}

function requestOf(question: LookupQuestion, query: ServiceQuery) {
  if (question.kind === 'service')
    return {
      of: 'services',
      names: [question.service],
      path: serviceHealthPath(question.service, query),
    } as const;
  if (question.kind === 'node')
    return { of: 'nodes', names: [question.node], path: nodePath(question.node, query.datacenter) } as const;
  return { of: 'services', path: queryPath(question.query, query.datacenter) } as const;
}

/** Only a complete reading shows that something is not registered. */
function notesOn(
  question: LookupQuestion,
  all: Reading<RegisteredInstance[]>,
  datacenter: string,
): LookupNote[] {
  const none = all.state === 'complete' && all.value.length === 0;
  if (question.kind === 'service')
    return none ? [{ code: 'none-registered', service: question.service, datacenter }] : [];
  if (question.kind !== 'node') return [{ code: 'query-own-rules' }];
  if (none) return [{ code: 'no-such-node', node: question.node, datacenter }];
  return (visibleIn(all) ?? []).map(({ node }) => ({ code: 'node-any-health', node }));
}

/** Returns a note if the service's name cannot be a part of a DNS name. DNS reads the service `my.app` as `app` with the tag `my`. */
async function labelNotes(
  api: ConsulApi,
  question: LookupQuestion,
  place: ServiceQuery,
  isAnswered: boolean,
): Promise<LookupNote[]> {
  if (question.kind !== 'service') return [];
  const { tag, service, srv } = question;
  if (!isResolvableLabel(service)) return [{ code: 'not-dns-label', service }];
  if (isAnswered || tag === null || srv) return [];
  const dotted = `${tag}.${service}`;
  const found = visibleIn(await attempt(api.serviceHealth(dotted, { ...place, stale: true }))) ?? [];
  return found.length === 0 ? [] : [{ code: 'not-dns-label', service: dotted }];
}

const MAX_CONFINED = 3;

/** Returns notes on the instances that only their own host can reach, unless the datacenter has only one host. */
async function confinedNotes(
  api: ConsulApi,
  instances: readonly RegisteredInstance[],
): Promise<LookupNote[]> {
  const suspects = instances.filter(
    ({ id, address }) => id !== '' && confinementOf(address, { nodeAddresses: [] }),
  );
  if (suspects.length === 0) return [];
  const nodeAddresses = (visibleIn(await attempt(api.nodeAddresses())) ?? []).map(({ address }) => address);
  if (new Set(nodeAddresses.filter((address) => !isLoopback(address))).size < 2) return [];
  return suspects
    .flatMap(({ id, node, address }): LookupNote[] => {
      const found = confinementOf(address, { nodeAddresses });
      return found
        ? [
            {
              code: 'address-confined',
              id,
              node,
              reason: confinementText(address, found),
              likely: found.likely,
            },
          ]
        : [];
    })
    .slice(0, MAX_CONFINED);
}

export async function overHttp(
  access: ClusterAccess,
  agent: Agent,
  question: LookupQuestion,
  datacenter: string,
) {
  const place = otherDatacenter(agent, datacenter) ?? {};
  const tag = question.kind === 'service' && question.tag !== null ? { tag: question.tag } : {};
  const query = { ...place, ...tag, passing: true };
  const { path, ...subject } = requestOf(question, query);
  const read = (
    list: (api: ConsulApi) => Promise<RegisteredInstance[]>,
  ): Promise<Reading<RegisteredInstance[]>> =>
    readListed(access, agent, { ...subject, datacenter }, list).catch((error: unknown) =>
      unavailable(gapFrom(error)),
    );
  // Any server knows the registered instances, even without a leader.
  const inAnyState = (api: ConsulApi) =>
    instancesOf(api, question, place).catch(() => instancesOf(api, question, { ...place, stale: true }));
  const answering = read((api) => instancesOf(api, question, query));
  const [answer, all] = await Promise.all([
    answering,
    question.kind === 'service' ? read(inAnyState) : answering,
  ]);
  const passing = visibleIn(answer);
  const notes = [
    ...notesOn(question, all, datacenter),
    ...(await labelNotes(agent.api, question, place, (passing?.length ?? 0) > 0)),
    ...(agent.datacenter === datacenter ? await confinedNotes(agent.api, passing ?? []) : []),
  ];
  const limited = [all, answer].find((one) => one.state === 'partial');
  if (limited !== undefined)
    notes.push({ code: 'access-limited', of: subject.of, hint: limited.gap.hint ?? '' });
  if (all.state === 'unavailable' && passing !== undefined)
    notes.push({ code: 'unread', of: 'instances', reason: all.gap.reason });
  return {
    path,
    answers: (passing ?? []).map((one) => (question.kind === 'node' ? one.address : endpointText(one))),
    problem: passing === undefined ? gapOf(answer)?.reason : undefined,
    /** Keys of the instances in the answer; null if there was no answer. */
    passing: passing === undefined ? null : new Set(passing.map(instanceKey)),
    instances: visibleIn(all) ?? [],
    notes,
  };
}
