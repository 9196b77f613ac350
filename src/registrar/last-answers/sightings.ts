/** Reduces what the catalog, Docker and the local agent say about an instance to what decides its last answer. Pure. */
import { STARTING_NOTES } from '../../shared/capabilities/registrar/labels/last-answers.js';
import {
  containerOfService,
  healthCheckId,
  unconfirmedCheckId,
} from '../../shared/capabilities/registrar/labels/ownership.js';
import { isClaimId } from '../../shared/values/claims.js';
import type { AgentCheck, AgentState, HealthEntry } from '../agent.js';
import type { Hold } from '../redeploy/hold.js';
import { checksAt, type Instance, isCritical } from '../redeploy/instances.js';

interface Sighting {
  /** Stays the same when the container is restarted or renamed, but not when it is replaced. */
  readonly key: string;
  readonly node: string;
  readonly address: string;
  readonly port: number;
  /** `redeploy` has its turn for the name on that node, or has failed there. */
  readonly isReleased: boolean;
}

/** An instance in a catalog that has a leader. */
export interface Listed extends Sighting {
  readonly isLabeled: boolean;
  readonly nodeAddress: string;
  readonly isInDns: boolean;
  readonly failsOwnCheck: boolean;
  /** A check keeps it out of DNS that no last answer overrules. */
  readonly isVetoed: boolean;
}

/** An instance on this host, whose container runs, is not withdrawn, and is not unhealthy. */
export interface Own extends Sighting {
  readonly passes: boolean;
  /** Undefined if the agent does not respond, or does not have the instance. */
  readonly isVetoed: boolean | undefined;
}

const AGENT_CHECK = 'serfHealth';
const PROBES: readonly (string | undefined)[] = ['http', 'tcp', 'grpc'];

const isMaintenance = ({ CheckID }: AgentCheck): boolean => /^_(node|service)_maintenance/.test(CheckID);

const isMirror = ({ CheckID, ServiceID }: AgentCheck): boolean => CheckID === healthCheckId(ServiceID);

const isStarting = (check: AgentCheck): boolean => isMirror(check) && check.Notes === STARTING_NOTES;

/** Such a failure does not show that the container is of no use. Maintenance, a HEALTHCHECK's verdict and a TTL check are somebody's decision. */
function isOverruled(check: AgentCheck): boolean {
  const isProbe = check.ServiceID !== '' && PROBES.includes(check.Type);
  const awaitsProbe = check.CheckID === unconfirmedCheckId(check.ServiceID);
  return check.CheckID === AGENT_CHECK || isProbe || awaitsProbe || isStarting(check);
}

const vetoes = (check: AgentCheck): boolean => isCritical(check) && !isOverruled(check);

/** A service's ID begins with the names of its node and container, unless a label sets it, and ends in the container's port. */
const keyOf = (node: string, container: string, id: string): string =>
  `${node} ${container} ${id.replace(/^[^:]*:[^:]*:/, '')}`;

export function listedIn(entries: readonly HealthEntry[]): Listed[] {
  const releasing = entries
    .filter(({ Service }) => isClaimId(Service.ID))
    .filter(({ Checks }) => Checks.some(({ Notes }) => Notes === 'turn' || Notes === 'failed'))
    .map(({ Node }) => Node.Node);
  return entries
    .filter(({ Service }) => !isClaimId(Service.ID))
    .map(({ Node: { Node: node, Address: nodeAddress = '' }, Service, Checks }) => {
      const container = containerOfService(Service.Meta);
      const failing = Checks.filter(isCritical);
      return {
        key: keyOf(node, container ?? Service.ID, Service.ID),
        node,
        nodeAddress,
        address: Service.Address,
        port: Service.Port ?? 0,
        isLabeled: container !== undefined,
        isReleased: releasing.includes(node),
        isInDns: failing.length === 0,
        failsOwnCheck:
          !failing.some(isStarting) &&
          failing.some((check) => check.ServiceID !== '' && !isMaintenance(check)),
        isVetoed: Checks.some(vetoes),
      };
    });
}

/** By the name of their service, in lower case. */
export type OwnInstances = ReadonlyMap<string, readonly Own[]>;

/** Docker's HEALTHCHECK counts instead of the check that mirrors it. @param agent undefined if it does not respond */
export function ownInstancesOf(
  node: string,
  defined: readonly Instance[],
  holds: readonly Hold[],
  agent: AgentState | undefined,
): OwnInstances {
  const ofNode = agent?.checks.filter(({ ServiceID }) => ServiceID === '') ?? [];
  const byName = new Map<string, Own[]>();
  for (const instance of holds.reduce((left, hold) => hold.apply(left), defined)) {
    const { ID, Name, Address, Port, Checks } = instance.service;
    const health = Checks.find(({ CheckID }) => CheckID === healthCheckId(ID));
    const isUndecided = health?.Notes === STARTING_NOTES;
    if (health?.Status === 'critical' && !isUndecided) continue;
    const ofService = agent && checksAt(agent, instance)?.filter((check) => !isMirror(check));
    const checks = ofService && [...ofNode, ...ofService];
    const own = {
      key: keyOf(node, instance.container.id, ID),
      node,
      address: Address,
      port: Port,
      isReleased: holds.some((hold) => hold.replaces(Name)),
      passes: checks !== undefined && !isUndecided && !checks.some(isCritical),
      isVetoed: ofNode.some(vetoes) || checks?.some(vetoes),
    };
    byName.set(Name.toLowerCase(), [...(byName.get(Name.toLowerCase()) ?? []), own]);
  }
  return byName;
}
