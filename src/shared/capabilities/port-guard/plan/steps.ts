/** Steps of the guard. It is set before an agent listens on the bridge, and removed after it has stopped listening there. */

import { API_PORT } from '../../../consul/index.js';
import type { DesiredFile, GuardSettings } from '../../../desired/types.js';
import { sha256Hex } from '../../../digest.js';
import type { Lane } from '../../../plan/builder.js';
import { addFileRemoval, addFileStep } from '../../../plan/host/file-step.js';
import { digestAt } from '../../../plan/host/files.js';
import { commandLine } from '../../../shell/quote.js';
import { type Message, msg } from '../../../text/index.js';
import { endpoint } from '../../../values/index.js';
import type { OnHost } from '../../contract/plan.js';
import { guardLayout } from '../desired/guard.js';
import { installedGuard } from './installed.js';
import { filesOf, hasGuard, keepingLocal } from './need.js';
import { installedOn } from './private-rules.js';
import { effectOf } from './wording.js';

type Facts = OnHost['facts'];

/** Returns the digest that a file of the guard has after the steps so far. */
function digestNow({ builder, node }: Lane, facts: Facts, path: string): string | undefined {
  const written = builder
    .stepsOn(node.host)
    .flatMap(({ action }) => (action.kind === 'file' && action.path === path ? action.content : []));
  const last = written.at(-1);
  return last === undefined ? digestAt(facts, path) : sha256Hex(last);
}

/** Returns the files of a guard that differ from those that the host has after the steps so far. */
export const outdatedFiles = (lane: Lane, facts: Facts, settings: GuardSettings): DesiredFile[] =>
  filesOf({ node: lane.node, facts }, settings).filter(
    ({ path, content }) => digestNow(lane, facts, path) !== sha256Hex(content),
  );

function titleOf(host: string, settings: GuardSettings): Message {
  if (settings.private !== undefined) return msg`Set the private ports of ${host}`;
  if (settings.labeled !== undefined) return msg`Close the labeled ports of ${host} to the internet`;
  return settings.api
    ? msg`Block API access from other machines on ${host}`
    : msg`Let ${host} reach its own advertise address`;
}

function removalTitleOf(host: string, had: Omit<GuardSettings, 'bridge'>): Message {
  if (had.private !== undefined) return msg`Remove the rules for private ports from ${host}`;
  if (had.labeled !== undefined) return msg`Remove the rules for labeled ports from ${host}`;
  return had.api
    ? msg`Remove the drop rule for the API from ${host}`
    : msg`Remove the local route from ${host}`;
}

/** Adds the steps that write a guard's files and set its rules, and returns the ID of the last. */
export function addGuard(
  lane: Lane,
  facts: Facts,
  settings: GuardSettings,
  { before, needs = [] }: { readonly before: Message; readonly needs?: readonly string[] },
): string {
  const { host, clusterId, workdir } = lane.node;
  const { name, script, unit } = guardLayout(clusterId, workdir);
  for (const file of outdatedFiles(lane, facts, settings)) addFileStep(lane, facts, file, needs);
  const hasOwnPorts = (settings.private?.ports.length ?? 0) > 0;
  const replaces = facts.containerApi?.leftovers;
  const leftovers = (replaces ?? []).map((cluster) => guardLayout(cluster, workdir));
  return lane.add(
    {
      kind: 'api-guard',
      on: true,
      guard: name,
      script,
      ...(facts.systemd ? { unit } : {}),
      ...(replaces && { replaces }),
    },
    {
      title: titleOf(host, settings),
      before,
      after: effectOf(settings),
      ...(hasOwnPorts &&
        (installedOn(facts)?.ports.length ?? 0) === 0 && {
          note: msg`Open connections stay. This also closes direct routes from other machines to the containers’ own addresses, such as 172.17.0.2.`,
        }),
      needsRoot: true,
      needs,
      commands: [
        commandLine(['sh', script]),
        ...(facts.systemd ? [`systemctl enable ${unit}`, `systemctl restart ${unit}`] : []),
        ...leftovers.flatMap((one) => [
          `systemctl disable --now ${one.unit}`,
          commandLine(['rm', one.service]),
        ]),
      ],
      undo: hasOwnPorts ? msg`remove the ports from privatePorts` : msg`destroy removes it`,
    },
  );
}

/**
 * Adds the steps that remove the guard, if the host has one. The files are removed last, so that the next plan can detect an interrupted
 * removal.
 */
export function addGuardRemoval(lane: Lane, facts: Facts, needs: readonly string[] = []): void {
  const { node } = lane;
  // A move away from NAT may have added a guard only for the former address.
  const isAdded = lane.builder.stepsOn(node.host).some(({ action }) => action.kind === 'api-guard');
  if (!isAdded && !hasGuard({ node, facts })) return;
  const { name, script, unit, service } = guardLayout(node.clusterId, node.workdir);
  const had = installedGuard(facts) ?? { api: !isAdded, ...keepingLocal(facts.containerApi?.local?.former) };
  lane.add(
    { kind: 'api-guard', on: false, guard: name, script, ...(facts.systemd ? { unit } : {}) },
    {
      title: removalTitleOf(node.host, had),
      before: effectOf(had),
      after: msg`restored to its original state`,
      needsRoot: true,
      needs,
      commands: [
        ...(facts.systemd ? [`systemctl disable --now ${unit}`] : []),
        commandLine(['sh', script, '--remove']),
      ],
    },
  );
  for (const path of [service, script]) {
    const sha256 = digestNow(lane, facts, path);
    if (sha256 === undefined) continue;
    addFileRemoval(lane, { path, sha256 });
  }
}

/** Adds the step that checks that the API answers on the bridge's address. */
export function addApiCheck(lane: Lane, address: string, startAfter: readonly string[]): void {
  const at = endpoint(address, API_PORT);
  lane.add(
    { kind: 'api-check', address, port: API_PORT },
    {
      title: msg`Check the API for containers on ${lane.node.host}`,
      before: msg`not used yet`,
      after: msg`${at} responds`,
      risk: 'none',
      commands: [`curl http://${at}/v1/status/leader`],
      startAfter,
    },
  );
}
