/** Steps of `api: containers`. The guard is set before an agent listens on the bridge, and removed after it has stopped listening there. */

import { API_PORT } from '../../../consul/index.js';
import type { Lane } from '../../../plan/builder.js';
import type { GuardNeed } from '../../../plan/capability-data/container-api.js';
import { addFileStep } from '../../../plan/host/file-step.js';
import { digestAt } from '../../../plan/host/files.js';
import { commandLine } from '../../../shell/quote.js';
import { type Message, msg } from '../../../text/index.js';
import { endpoint } from '../../../values/index.js';
import type { OnHost } from '../../contract/plan.js';
import { guardLayout } from '../desired/guard.js';
import { hasGuard } from './need.js';

function stateOfGuard({ containerApi }: OnHost['facts'], isOutdated: boolean): Message {
  if (containerApi?.guard !== 'set') return msg`the drop rule for port ${API_PORT} is missing or incomplete`;
  return isOutdated && containerApi.watched === true
    ? msg`another version of the script keeps the drop rule for port ${API_PORT}`
    : msg`the drop rule for port ${API_PORT} may not persist`;
}

/** Adds the steps that write the guard's files and set its rules, if the host needs them. */
export function addGuard(lane: Lane, facts: OnHost['facts'], need: GuardNeed): void {
  if (need.kind !== 'on') return;
  const { name, script, unit } = guardLayout(lane.node.clusterId, lane.node.workdir);
  for (const file of need.files) addFileStep(lane, facts, file);
  lane.add(
    { kind: 'api-guard', on: true, guard: name, script, ...(facts.systemd ? { unit } : {}) },
    {
      title: msg`Block API access from other machines on ${lane.node.host}`,
      before: stateOfGuard(facts, need.files.length > 0),
      after: msg`port ${API_PORT} accepts connections from this host and its containers only`,
      needsRoot: true,
      commands: [
        commandLine(['sh', script]),
        ...(facts.systemd ? [`systemctl enable ${unit}`, `systemctl restart ${unit}`] : []),
      ],
      undo: msg`destroy removes it`,
    },
  );
}

/**
 * Adds the steps that remove the guard, if the host has one. The files are removed last, so that the next plan can detect an interrupted
 * removal.
 */
export function addGuardRemoval(lane: Lane, facts: OnHost['facts'], needs: readonly string[] = []): void {
  const { node } = lane;
  if (!hasGuard({ node, facts })) return;
  const { name, script, unit, service } = guardLayout(node.clusterId, node.workdir);
  lane.add(
    { kind: 'api-guard', on: false, guard: name, script, ...(facts.systemd ? { unit } : {}) },
    {
      title: msg`Remove the drop rule for the API from ${node.host}`,
      before: msg`port ${API_PORT} accepts connections from this host and its containers only`,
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
    const sha256 = digestAt(facts, path);
    if (sha256 === undefined) continue;
    lane.add(
      { kind: 'file-remove', path, directory: false, sha256 },
      {
        title: msg`Remove ${path}`,
        before: msg`a file managed by Raftyard`,
        after: msg`absent`,
        needsRoot: true,
        commands: [commandLine(['rm', '-f', path])],
      },
    );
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
