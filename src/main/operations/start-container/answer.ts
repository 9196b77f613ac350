/** Waits until the names of a started container lead to it. Changes nothing. */

import type {
  ContainerService,
  HostContainers,
} from '../../../shared/capabilities/registrar/live/containers.js';
import { toEnvelope } from '../../../shared/errors.js';
import type { LookupResult } from '../../../shared/live/index.js';
import type { ContainerTarget, NameAnswer } from '../../../shared/operations/start-container/types.js';
import { msg, type Text } from '../../../shared/text/index.js';
import { readHosts } from '../../capabilities/registrar/containers.js';
import { crashText } from '../../capabilities/registrar/crashes.js';
import type { ClusterAccess } from '../../engine/access/index.js';
import { resolveName } from '../../features/lookup/resolve.js';
import { pollUntil } from '../../lib/wait.js';
import { placeOf } from './crashed.js';

/** Docker runs a HEALTHCHECK for the first time after 30 seconds. */
const WAITING = { everyMs: 1000, withinMs: 45_000 };
/** A worker runs at once, and an instance without a check is in DNS at once, even if it is about to crash again. */
const UNCHECKED_MS = 5000;

const unknown = (name: string, why: Text): NameAnswer => ({
  state: 'unknown',
  message: msg`It is unknown whether ${name} answers: ${why}`,
});

/** Returns what became of a worker, why a container cannot be in DNS, or else the services to look up. */
export function judgeContainer(
  { id, name }: ContainerTarget,
  { containers, registrar, problem }: Pick<HostContainers, 'containers' | 'registrar' | 'problem'>,
): NameAnswer | { readonly services: readonly ContainerService[] } {
  if (registrar === 'unknown') return unknown(name, problem ?? '');
  const container = containers.find((one) => one.id === id);
  if (container === undefined)
    return { state: 'ended', message: msg`The container ${name} no longer exists.` };
  const { crash, state, services, worker, exitCode, reason = '' } = container;
  if (crash !== undefined)
    return { state: 'ended', message: msg`It has failed again: ${crashText(name, crash)}.` };
  // Without registrars, no name will lead to it.
  const awaitsNoName = worker || registrar === 'off';
  const hasFinished = worker && exitCode === 0;
  if (hasFinished)
    return { state: 'answers', message: msg`The container ${name} has finished without an error.` };
  if (state !== 'running') return { state: 'ended', message: msg`The container ${name} has stopped again.` };
  if (awaitsNoName) return { state: 'answers', message: msg`The container ${name} is running.` };
  const silent = (why: Text): NameAnswer => ({
    state: 'silent',
    message: msg`The container ${name} runs, but is not in DNS. ${why}`,
  });
  if (services.length === 0) return silent(reason);
  for (const { name: service, status, maintenance } of services) {
    if (status === 'unknown') return unknown(name, problem ?? '');
    if (status === 'unregistered')
      return silent(msg`The service ${service} is not registered. ${problem ?? reason}`);
    if (maintenance) return silent(msg`The service ${service} is in maintenance.`);
    if (status === 'critical') return silent(msg`The check of ${service} is critical.`);
  }
  return { services };
}

/** Judges the answer of the DNS interface of the container's own agent. */
export function judgeLookup(
  node: string,
  { id, status, checkCount }: ContainerService,
  { name, dns, instances }: Pick<LookupResult, 'name' | 'dns' | 'instances'>,
): NameAnswer {
  if (dns.problem !== undefined) return unknown(name, dns.problem);
  const own = instances.find((one) => one.node === node && one.id === id);
  // A limit on the number of records selects other instances each time.
  if (!own?.inDns && !own?.whyNotDns.some(({ code }) => code === 'cut'))
    return { state: 'silent', message: msg`The container runs, but ${name} does not lead to it.` };
  if (checkCount === 0)
    return {
      state: 'answers',
      message: msg`The name ${name} leads to it again, but no check has tested it.`,
    };
  return {
    state: 'answers',
    message:
      status === 'warning'
        ? msg`The name ${name} leads to it again, but its check reports a warning.`
        : msg`The name ${name} answers again, and its check passes.`,
  };
}

/** Returns as soon as every name answers or the container has ended, and otherwise the last finding. @throws RaftyardError cancelled, usage */
export async function awaitAnswer(access: ClusterAccess, target: ContainerTarget): Promise<NameAnswer> {
  const { topology, context } = access;
  const place = placeOf(topology, target);
  const node = place.node.name;
  const began = performance.now();
  let isUnchecked = false;
  const lookUp = (service: ContainerService): Promise<NameAnswer> =>
    resolveName(access, service.name, { node }).then(
      (result) => judgeLookup(node, service, result),
      (error: unknown) => unknown(service.name, toEnvelope(error).message),
    );
  const ask = async (): Promise<NameAnswer> => {
    const isWanted = ({ id }: { readonly id: string }): boolean => id === target.id;
    const [host] = await readHosts(topology, [place], context, { isQuick: true, isWanted });
    const judged = judgeContainer(target, host ?? { registrar: 'unknown', containers: [] });
    isUnchecked = 'state' in judged || judged.services.some(({ checkCount }) => checkCount === 0);
    if ('state' in judged) return judged;
    const answers = await Promise.all(judged.services.map(lookUp));
    const message = answers.map((one) => one.message).reduce((all, one) => msg`${all} ${one}`);
    return answers.find(({ state }) => state !== 'answers') ?? { state: 'answers', message };
  };
  const isFinal = ({ state }: NameAnswer): boolean =>
    state === 'ended' || (state === 'answers' && (!isUnchecked || performance.now() - began > UNCHECKED_MS));
  return await pollUntil({ ...WAITING, signal: context.signal }, ask, isFinal);
}
