/** Distributes a container's Traefik settings among its services. Traefik rejects a router that two services define. */
import { type PortSettings, splitTags } from './labels.js';
import { DISABLED, isTraefik, reachedAt, serverPorts, traefikLabels, withHostPorts } from './traefik.js';
import type { ContainerPort, InspectedContainer, Reached, Reason } from './types.js';

/** A port that gets a service unless its settings are refused. */
export interface Candidate {
  readonly port: ContainerPort;
  readonly reached: Reached;
  readonly settings: PortSettings;
}

export interface RoutedTags {
  /** From `SERVICE_TAGS`. */
  readonly written: readonly string[];
  /** From `traefik.*` labels. */
  readonly labels: readonly string[];
  readonly reasons: readonly Reason[];
}

/** Returns the candidate with the first port that the tags name, else with the lowest port of their protocol. */
function routedOf(
  tags: readonly string[],
  candidates: readonly Candidate[],
  first: 'container' | 'host',
): Candidate | undefined {
  const [named] = serverPorts(tags);
  const target =
    named &&
    reachedAt(
      named,
      candidates.map(({ port }) => port),
      first,
    );
  const has = (pattern: RegExp): boolean => tags.some((tag) => pattern.test(tag));
  const protocol = has(/^traefik\.udp\./i) && !has(/^traefik\.(http|tcp)\./i) ? 'udp' : 'tcp';
  return (
    candidates.find(({ reached }) => reached === target) ??
    candidates.find(({ port }) => port.protocol === protocol) ??
    candidates[0]
  );
}

/** Returns a candidate's `SERVICE_TAGS`. If they define a router and apply to several services, Traefik is disabled for all but one. */
function writtenTags(candidate: Candidate, candidates: readonly Candidate[]): string[] {
  const setting = candidate.settings.get('tags');
  const tags = splitTags(setting?.value ?? '');
  if (!tags.some((tag) => /^traefik\.\w+\.routers\./i.test(tag))) return tags;
  const routed = routedOf(
    tags,
    candidates.filter(({ settings }) => settings.get('tags') === setting),
    'host',
  );
  const [own, other] = [candidate, routed].map((one) => one?.settings.get('name'));
  const isSameService =
    routed?.port.number === candidate.port.number ||
    (own?.port !== undefined && other?.port !== undefined && own.value === other.value);
  return isSameService ? tags : [...tags.filter((tag) => !isTraefik(tag)), 'traefik.enable=false'];
}

/** @param ports those that Traefik's settings may name */
export function routedTags(
  container: InspectedContainer,
  candidate: Candidate,
  candidates: readonly Candidate[],
  ports: readonly ContainerPort[],
): RoutedTags {
  const all = traefikLabels(container);
  const own = routedOf(all, candidates, 'container') === candidate ? all : undefined;
  const labels = withHostPorts(own ?? [], ports, candidate.reached, 'container');
  const written = withHostPorts(writtenTags(candidate, candidates), ports, candidate.reached, 'host');
  const lost = labels.unpublished.find((key) => serverPorts([key]).length > 0);
  const foreign = [...written.unpublished, ...(lost === undefined ? labels.unpublished : [])];
  return {
    written: written.tags,
    labels: own === undefined || lost !== undefined ? all.filter((tag) => DISABLED.test(tag)) : labels.tags,
    reasons: [
      ...(lost === undefined ? [] : [{ code: 'traefik-port', key: lost } as const]),
      ...foreign.map((key) => ({ code: 'traefik-foreign-port', key }) as const),
    ],
  };
}
