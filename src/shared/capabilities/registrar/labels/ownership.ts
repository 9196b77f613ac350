/** How the registrar marks its services and checks. Registrars on hosts depend on these names: never change them. */

/** Meta key whose value is the full ID of the container. The registrar changes and removes only services that have it. */
export const CONTAINER_META = 'raftyard-container';

/** Meta key of a digest over the definition and the token. The agent's API reveals neither a check's settings nor a service's token. */
export const REVISION_META = 'raftyard-revision';

/** Returns the ID of the container for which the registrar registered a service; undefined for any other service. */
export const containerOfService = (
  meta: Readonly<Record<string, string>> | null | undefined,
): string | undefined => meta?.[CONTAINER_META];

/** Returns the ID of the check that labels define. It is Consul's default, which applications with a TTL check rely on. */
export const labelCheckId = (serviceId: string): string => `service:${serviceId}`;

/** Returns the ID of the check that mirrors the container's HEALTHCHECK. */
export const healthCheckId = (serviceId: string): string => `docker-health:${serviceId}`;

/** Returns the ID of the check that keeps an instance out of DNS while its agent may be getting its answers from elsewhere. */
export const unconfirmedCheckId = (serviceId: string): string => `unconfirmed:${serviceId}`;

/** Returns the IDs of the containers for which the registrar registered services, given the metadata of each service. */
export const registeredContainers = (
  metas: readonly Parameters<typeof containerOfService>[0][],
): ReadonlySet<string> => new Set(metas.flatMap((meta) => containerOfService(meta) ?? []));
