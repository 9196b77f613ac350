/** Turns the containers that seem meant to provide a service into notes on its lookup. Pure. */
import type { LookupNote } from '../../../live/lookup.js';
import { msg, type Text } from '../../../text/index.js';
import type { HostContainers, ListedContainer } from './containers.js';
import { failuresFirst } from './order.js';

const MAX_NOTES = 10;

const isUnknown = ({ services }: ListedContainer): boolean =>
  services.some(({ status }) => status === 'unknown');

/** Returns why a container is not registered as the service, in the words of `raftyard containers` where that gives a reason. */
function reasonOf(
  service: string,
  { services, reason }: ListedContainer,
  host: HostContainers,
): Text | undefined {
  if (reason !== undefined) return reason;
  if (services.some(({ status }) => status === 'unregistered'))
    return host.problem ?? msg`The registrar has not registered it yet.`;
  const ports = services.flatMap(({ name }) => {
    const [, base, port = ''] = /^(.+)-(\d+)$/.exec(name.toLowerCase()) ?? [];
    return base === service ? port : [];
  });
  return ports.length > 1
    ? msg`It has several ports, so each name ends in its port. To register one as ${service}, set ${`SERVICE_${ports[0]}_NAME`}.`
    : undefined;
}

/**
 * Returns notes on the containers that are not registered as a service, and on the hosts where that is unknown.
 * @param service in lower case
 * @param hosts with only the containers that seem meant to provide the service
 */
export function containerNotes(service: string, hosts: readonly HostContainers[]): LookupNote[] {
  const missing = failuresFirst(hosts, false).flatMap((host) =>
    host.containers.flatMap((container) => {
      const registeredAs = container.services.flatMap(({ name, status }) =>
        status === 'unregistered' ? [] : name,
      );
      if (isUnknown(container) || registeredAs.some((name) => name.toLowerCase() === service)) return [];
      const reason = reasonOf(service, container, host);
      const note: LookupNote = {
        code: 'container-missing',
        host: host.host,
        container: container.name,
        registeredAs: [...new Set(registeredAs)],
        ...(reason === undefined ? {} : { reason }),
      };
      return note;
    }),
  );
  const problems = hosts.flatMap(({ registrar, problem, containers }): LookupNote[] =>
    problem !== undefined && (registrar === 'unknown' || containers.some(isUnknown))
      ? [{ code: 'unread', of: 'containers', reason: problem }]
      : [],
  );
  const more = missing.length - MAX_NOTES;
  return [
    ...missing.slice(0, MAX_NOTES),
    ...(more > 0 ? [{ code: 'more-containers' as const, count: more }] : []),
    ...problems.slice(0, MAX_NOTES),
  ];
}
