/** What a plan says about an old agent's files: whether it could start with them, and what they lack. Changes nothing. */
import { lossIssue } from '../../../shared/plan/adoption/losses.js';
import { protectionsIn, protectionsOf, weakened } from '../../../shared/plan/adoption/protections.js';
import type { AdoptedHost } from '../../../shared/plan/adoption/types.js';
import type { PlanIssue } from '../../../shared/plan/types.js';
import { msg, suggest } from '../../../shared/text/index.js';
import { type ConsulConfig, isMapping } from '../../../shared/topology/agent-config/values.js';
import { allNodes, isSecured, type Node, type Topology } from '../../../shared/topology/index.js';
import { addressOf } from '../../../shared/values/index.js';
import { checkOldStart, type OldStart } from '../../cluster/adoption/old-start.js';
import type { HostConnection } from '../../host/types.js';

const blocks = (config: ConsulConfig, ...keys: string[]): ConsulConfig[] =>
  keys.flatMap((key) => [config[key]].flat().filter(isMapping));

/** Returns the IDs of the services and checks in an agent's files. Consul numbers a service's checks if it has several. */
function definitionsIn(config: ConsulConfig): Record<'services' | 'checks', string[]> {
  const idOf = ({ id, name }: ConsulConfig): string => String(id || name);
  const services = blocks(config, 'services');
  const ofServices = services.flatMap((service) =>
    blocks(service, 'check', 'checks').map(({ id }, at, all) =>
      String(id || `service:${idOf(service)}${all.length > 1 ? `:${at + 1}` : ''}`),
    ),
  );
  return { services: services.map(idOf), checks: [...blocks(config, 'checks').map(idOf), ...ofServices] };
}

function lostDefinitions({ name, host }: Node, now: ConsulConfig, old: ConsulConfig): PlanIssue[] {
  const [have, keep] = [definitionsIn(now), definitionsIn(old)];
  const lost = (kind: keyof typeof have): string[] => have[kind].filter((id) => !keep[kind].includes(id));
  const affects = { services: lost('services'), checks: lost('checks') };
  const ids = [...affects.services, ...affects.checks];
  const message = msg`${name}: its old files do not define these services and checks: ${ids}`;
  return ids.length === 0 ? [] : [{ severity: 'confirm', code: 'adoption-undo', host, node: name, message, affects }];
}

const unverifiedIssues = ({ name, host }: Node, { unverified }: OldStart): PlanIssue[] =>
  unverified === undefined
    ? []
    : [{ severity: 'warning', code: 'not-checked', host, message: msg`${name}: it is unknown whether the old agent can start again: ${unverified}` }];

interface Place {
  readonly topology: Topology;
  readonly node: Node;
  readonly connection: HostConnection;
}

/** @throws Refusal if a failed adoption could not go back */
export const rollbackIssues = async ({ topology, node, connection }: Place, { record }: AdoptedHost): Promise<PlanIssue[]> =>
  unverifiedIssues(node, await checkOldStart({ connection, cluster: topology.id, record }));

/**
 * @param now the configuration of the node's container; undefined if it does not run
 * @throws Refusal if the old agent could not take over
 */
export async function undoIssues(
  { topology, node, connection }: Place,
  { record }: AdoptedHost,
  now: ConsulConfig | undefined,
): Promise<PlanIssue[]> {
  const start = await checkOldStart({ connection, cluster: topology.id, record });
  const { config } = start;
  if (config === undefined) {
    const text = msg`its old configuration cannot be read completely, and may be less secure than the current one`;
    const unknown = record.agent.secured.length > 0 ? [lossIssue(node, { name: 'security:unknown', text })] : [];
    return [...unverifiedIssues(node, start), ...unknown];
  }
  const written = isSecured(topology.secure) ? protectionsOf(topology, node) : {};
  const { origin } = record.agent;
  const network =
    origin.form === 'container'
      ? (await (await connection.docker()).getContainer(origin.id).inspect()).HostConfig.NetworkMode
      : 'host';
  // In a network of its own, the published ports decide.
  const published = { addresses: { http: (record.agent.listen.http ?? []).map(addressOf).join(' ') || '127.0.0.1' } };
  const old = protectionsIn(network === 'host' ? config : { ...config, ...published });
  return [
    ...weakened(now === undefined ? written : protectionsIn(now), old).map((key) =>
      lossIssue(node, {
        name: `security:${key}`,
        text: msg`${key} is less secure in its old configuration than it is now`,
        hint: msg`To keep the current setting, change the old configuration first.`,
      }),
    ),
    ...lostDefinitions(node, now ?? {}, config),
  ];
}

/**
 * Blocks an adoption with an outdated document, whose recorded settings would replace stricter ones.
 * @param now the configuration of each host's container
 */
export const replayBlockers = (managed: Topology, now: ReadonlyMap<string, ConsulConfig | undefined>): PlanIssue[] =>
  allNodes(managed).flatMap(({ node }): PlanIssue[] => {
    const config = now.get(node.host);
    const keys = config === undefined ? [] : weakened(protectionsIn(config), protectionsOf(managed, node));
    if (keys.length === 0) return [];
    return [
      {
        severity: 'blocker',
        code: 'adoption-security',
        host: node.host,
        message: msg`${node.name} is adopted already, and this document would weaken its current ${keys}`,
        hint: msg`Get the current document${suggest('pull')}.`,
      },
    ];
  });
