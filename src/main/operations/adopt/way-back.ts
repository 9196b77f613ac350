/** What a plan says about an old agent's files: whether it could start with them, and what they lack. Changes nothing. */

import { lossIssue, subjectsOf } from '../../../shared/operations/adopt/losses.js';
import { protectionsIn, protectionsOf, weakened } from '../../../shared/operations/adopt/protections.js';
import type { AdoptedHost } from '../../../shared/plan/adopted/types.js';
import type { PlanIssue } from '../../../shared/plan/types.js';
import { type Message, msg, suggest } from '../../../shared/text/index.js';
import { type ConsulConfig, checksIn, isMapping } from '../../../shared/topology/agent-config/values.js';
import { allNodes, isSecured, type Node, type Topology } from '../../../shared/topology/index.js';
import { addressOf } from '../../../shared/values/index.js';
import { readRevoked } from '../../engine/acl/revoked.js';
import type { HostConnection } from '../../host/types.js';
import { listedUnits } from '../../probes/agent/unit.js';
import { numberedCheck } from './handover/effective-settings.js';
import { checkOldStart, type OldStart } from './handover/old-start.js';
import { watchdogReach } from './handover/watchdog.js';
import type { OldServer } from './revoked-tokens.js';

/** Returns the IDs of the services and checks in an agent's files. Consul numbers a service's checks if it has several. */
function definitionsIn(config: ConsulConfig): Record<'services' | 'checks', string[]> {
  const idOf = ({ id, name }: ConsulConfig): string => String(id || name);
  const services = [config['services']].flat().filter(isMapping);
  const ofServices = services.flatMap((service) =>
    checksIn(service).map(({ id }, at, all) => String(id || numberedCheck(idOf(service), at, all.length))),
  );
  return { services: services.map(idOf), checks: [...checksIn(config).map(idOf), ...ofServices] };
}

function lostDefinitions({ name, host }: Node, now: ConsulConfig, old: ConsulConfig): PlanIssue[] {
  const [have, keep] = [definitionsIn(now), definitionsIn(old)];
  const lost = (kind: keyof typeof have): string[] => have[kind].filter((id) => !keep[kind].includes(id));
  const affects = { services: lost('services'), checks: lost('checks') };
  const ids = [...affects.services, ...affects.checks];
  const message = msg`${name}: its old files do not define these services and checks: ${ids}`;
  return ids.length === 0
    ? []
    : [{ severity: 'confirm', code: 'adoption-undo', host, node: name, message, affects }];
}

/** Announces the checks that the adoption dropped while they were failing. If they return and still fail, that is no regression. */
export function returningFailures(
  { name, host }: Pick<Node, 'name' | 'host'>,
  announced: readonly string[],
  now: ConsulConfig,
  old: ConsulConfig,
): PlanIssue[] {
  const [have, get] = [definitionsIn(now).checks, definitionsIn(old).checks];
  const checks = subjectsOf(announced, 'failing').filter((id) => get.includes(id) && !have.includes(id));
  const message = msg`${name}: these checks were failing before the adoption, and run again. If they still fail, their instances drop out of DNS: ${checks}`;
  return checks.length === 0
    ? []
    : [{ severity: 'confirm', code: 'adoption-undo', host, node: name, message, affects: { checks } }];
}

const unverifiedIssues = ({ name, host }: Node, { unverified }: OldStart): PlanIssue[] =>
  unverified === undefined
    ? []
    : [
        {
          severity: 'warning',
          code: 'not-checked',
          host,
          message: msg`${name}: it is unknown whether the old agent can start again: ${unverified}`,
        },
      ];

interface Place {
  readonly topology: Topology;
  readonly node: Node;
  readonly connection: HostConnection;
}

const DEPENDENTS = ['WantedBy', 'RequiredBy', 'RequisiteOf', 'BoundBy', 'ConsistsOf', 'Before'];

async function unitIssues(
  { node, connection }: Place,
  { record }: AdoptedHost,
  undo: boolean,
): Promise<PlanIssue[]> {
  const { origin } = record.agent;
  if (origin.form !== 'unit') return [];
  const [{ name, host }, { unit }] = [node, origin];
  const dependents = (await listedUnits(connection, unit, DEPENDENTS))
    .filter((other) => !other.endsWith('.target'))
    .sort();
  const note = (message: Message): PlanIssue => ({
    severity: 'note',
    code: undo ? 'adoption-undo' : 'adoption',
    host,
    message,
  });
  const early = {
    name: 'boot-order',
    text: msg`Docker starts after ${unit}, so at boot these units start before Consul does: ${dependents}`,
  };
  return [
    ...(undo
      ? []
      : [
          note(
            msg`${name}: ${unit} stays as a stand-in that waits for the container at boot. systemctl reload and restart reload the agent; systemctl stop leaves it running`,
          ),
        ]),
    ...(dependents.length === 0
      ? []
      : [note(msg`${name}: these units depend on ${unit}, and keep running: ${dependents}`)]),
    ...(!undo && dependents.includes('docker.service') ? [lossIssue(node, early)] : []),
  ];
}

/** Names the interruptions after which the host cannot start an agent by itself. */
async function watchdogIssues(
  { topology, node: { name, host }, connection }: Place,
  { record }: AdoptedHost,
  code: 'adoption' | 'adoption-undo',
): Promise<PlanIssue[]> {
  const reach = await watchdogReach({ connection, cluster: topology.id, record });
  if (reach === 'always') return [];
  const message =
    reach === 'never'
      ? msg`${name}: its host lacks flock or setsid, so an interruption between the two agents leaves it without one`
      : record.agent.origin.form === 'process'
        ? msg`${name}: its old agent is a plain process, so a reboot between the two agents leaves it without one`
        : msg`${name}: Raftyard cannot add a systemd unit to its host, so a reboot between the two agents leaves it without one`;
  return [
    { severity: 'warning', code, host, message, hint: msg`If that happens, run the same command again.` },
  ];
}

/** @throws Refusal if a failed adoption could not go back */
export async function handoverIssues(place: Place, host: AdoptedHost): Promise<PlanIssue[]> {
  const { topology, node, connection } = place;
  const start = await checkOldStart({ connection, cluster: topology.id, record: host.record });
  return [
    ...unverifiedIssues(node, start),
    ...(await unitIssues(place, host, false)),
    ...(await watchdogIssues(place, host, 'adoption')),
  ];
}

async function oldFileIssues(
  { topology, node, connection }: Place,
  { record }: AdoptedHost,
  start: OldStart,
  now: ConsulConfig | undefined,
): Promise<PlanIssue[]> {
  const { config } = start;
  if (config === undefined) {
    const text = msg`its old configuration cannot be read completely, and may be less secure than the current one`;
    const unknown =
      record.agent.secured.length > 0 ? [lossIssue(node, { name: 'security:unknown', text })] : [];
    return [...unverifiedIssues(node, start), ...unknown];
  }
  const written = isSecured(topology.secure) ? protectionsOf(topology, node) : {};
  const { origin } = record.agent;
  const network =
    origin.form === 'container'
      ? (await (await connection.docker()).getContainer(origin.id).inspect()).HostConfig.NetworkMode
      : 'host';
  // In a network of its own, the published ports decide.
  const published = {
    addresses: { http: (record.agent.listen.http ?? []).map(addressOf).join(' ') || '127.0.0.1' },
  };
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
    ...returningFailures(node, record.agent.announced ?? [], now ?? {}, config),
  ];
}

/**
 * @param now the configuration of the node's container; undefined if it does not run
 * @throws Refusal if the old agent could not take over
 */
export async function inspectWayBack(
  place: Place,
  host: AdoptedHost,
  now: ConsulConfig | undefined,
): Promise<{
  readonly issues: PlanIssue[];
  readonly oldConfig: ConsulConfig | undefined;
  readonly oldServer: OldServer | undefined;
}> {
  const { topology, connection } = place;
  const start = await checkOldStart({ connection, cluster: topology.id, record: host.record });
  const issues = [
    ...(await oldFileIssues(place, host, start, now)),
    ...(await unitIssues(place, host, true)),
    ...(await watchdogIssues(place, host, 'adoption-undo')),
  ];
  const { agent } = host.record;
  const oldServer =
    agent.server && agent.secured.includes('acl')
      ? {
          host: place.node.host,
          agent,
          files: start.files ?? [],
          incomplete: start.config === undefined,
          revoked: await readRevoked(connection, topology.id),
        }
      : undefined;
  return { issues, oldConfig: start.config, oldServer };
}

/**
 * Blocks an adoption with an outdated document, whose recorded settings would replace stricter ones.
 * @param now the configuration of each host's container
 */
export const replayBlockers = (
  managed: Topology,
  now: ReadonlyMap<string, ConsulConfig | undefined>,
): PlanIssue[] =>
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
