/** Separates edits that have not been applied yet from failures. Pure. */
import type { Offers } from '../availability.js';
import { msg, type Text } from '../text/index.js';
import { isNewNode, isUndeployed } from './deployed.js';
import type { LiveProblem, LiveState } from './types.js';

/** What the document contributes to a diagnosis. */
export interface Edits {
  /** Returns what the cluster offers, or one of its nodes. */
  offers(node?: string): Offers;
  /** The host of each node. */
  readonly hostOf: ReadonlyMap<string, string>;
  /** Returns whether a member that is not in the document was removed from it. */
  wasRemoved(node: string, address: string): boolean;
  /** Returns whether a node is known to have been added since the last apply. */
  wasAdded?(node: string): boolean;
  /** Returns whether a node, or the service with this ID on it, may have been edited since the last apply. */
  wasEdited(node: string, service?: string): boolean;
  /** Problems that are expected because a setting was changed since the last apply. */
  readonly expected: ReadonlySet<LiveProblem['code']>;
}

/** Returns a test for problems that only mean that the document is ahead of the cluster. */
export function isPendingChange(liveState: LiveState, edits: Edits): (problem: LiveProblem) => boolean {
  const nodes = new Map(liveState.datacenters.flatMap((one) => one.nodes.map((node) => [node.name, node])));
  const isNew = (name: string): boolean => {
    const node = nodes.get(name);
    return node !== undefined && isNewNode(node);
  };
  const isNewDatacenter = (name: string): boolean =>
    liveState.datacenters.some((one) => one.name === name && isUndeployed(one));
  const onlyNewLinks = (from: string): boolean =>
    liveState.wan.every(
      ({ a, b, state }) => a !== from || state !== 'cut' || isNewDatacenter(a) || isNewDatacenter(b),
    );
  // Its container is unknown while its host cannot be read, or has no Docker yet.
  const isDrawn = (name: string): boolean =>
    nodes.get(name)?.status === 'missing' && edits.wasAdded?.(name) === true;
  // Two hosts have no such warning, and drawing the third must not raise one.
  const awaitsThirdHost = (name: string): boolean => {
    const all = liveState.datacenters.find((one) => one.name === name)?.nodes ?? [];
    const deployed = all.filter((one) => !isNew(one.name) && !isDrawn(one.name));
    return deployed.length === 2 && all.length > 2;
  };
  const nodeOn = new Map([...edits.hostOf].map(([node, host]) => [host, node]));
  return ({ code, node = '', host = '', service, datacenter }) => {
    switch (code) {
      case 'service-missing':
      case 'node-differs':
        return edits.wasEdited(node, service);
      // A client that the document makes a server.
      case 'not-a-voter':
        return (
          edits.wasEdited(node) &&
          liveState.problems.some((one) => one.code === 'node-differs' && one.node === node)
        );
      case 'container-not-running':
        return isNew(node);
      case 'resolver-down':
      case 'registrar-down':
      case 'registrar-lagging':
      case 'env-file-outdated':
        return isNew(node) || isDrawn(node) || edits.expected.has(code);
      case 'tunnel-down':
        return [isNew, isDrawn].some((is) => is(nodeOn.get(host) ?? '')) || edits.expected.has(code);
      case 'quorum-at-risk':
        return awaitsThirdHost(datacenter);
      case 'node-missing':
        return isDrawn(node);
      case 'host-unreachable':
      case 'docker-unavailable':
        return isDrawn(nodeOn.get(host) ?? '');
      case 'not-in-topology':
        return edits.wasRemoved(node, nodes.get(node)?.address ?? '');
      case 'stale':
        return isNewDatacenter(datacenter);
      case 'wan-cut':
        return onlyNewLinks(datacenter);
      default:
        return edits.expected.has(code);
    }
  };
}

/** Returns the part of the cluster that a pending change affects: `service web on client1`. */
export function pendingSubject(
  { code, service, node, host, datacenter }: LiveProblem,
  machineOf: (node: string) => string,
): Text {
  if (code === 'not-in-topology') return msg`the removal of ${node ?? ''}`;
  const machine = node === undefined ? host : machineOf(node);
  return service === undefined ? (machine ?? datacenter) : msg`service ${service} on ${machine ?? ''}`;
}
