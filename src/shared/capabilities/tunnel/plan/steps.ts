/** The tunnel's steps. */

import type { DesiredFile, DesiredNode, DesiredTunnel, TunnelConfig } from '../../../desired/types.js';
import type { Lane, PlanBuilder } from '../../../plan/builder.js';
import type { FormerConfigs, TunnelFacts } from '../../../plan/capability-data/tunnel.js';
import type { ReachableFacts } from '../../../plan/facts.js';
import { addFileStep } from '../../../plan/host/file-step.js';
import { APT_GET, aptInstall, dnfInstall } from '../../../shell/packages.js';
import { commandLine, quote } from '../../../shell/quote.js';
import { type Message, msg } from '../../../text/index.js';
import * as commands from '../desired/commands.js';
import { configText, TOOLS, tunnelLayout } from '../desired/files.js';

export function addInstallation(lane: Lane, { manager }: TunnelFacts): void {
  const action =
    manager === 'apt'
      ? { refresh: [...APT_GET, 'update'] as const, install: aptInstall(TOOLS) }
      : { install: dnfInstall(TOOLS) };
  lane.add(
    { kind: 'tunnel-install', ...action },
    {
      title: msg`Install ${TOOLS}`,
      before: msg`not installed`,
      after: msg`installed from the distribution’s packages`,
      risk: 'medium',
      needsRoot: true,
      commands: Object.values(action).map(commandLine),
      undo: msg`remove the package ${TOOLS} yourself`,
    },
  );
}

export function addKey(lane: Lane): string {
  const layout = tunnelLayout(lane.node.clusterId);
  return lane.add(
    { kind: 'tunnel-key' },
    {
      title: msg`Create the tunnel’s key`,
      before: msg`absent`,
      after: msg`${layout.key}, which never leaves the host`,
      needsRoot: true,
      commands: commands.newKey(layout),
      undo: msg`destroy removes it`,
    },
  );
}

interface Change {
  readonly config: TunnelConfig;
  readonly restart: boolean;
  readonly files: readonly DesiredFile[];
  readonly needs: readonly string[];
}

function stateOf({ tunnel }: ReachableFacts): Message {
  if (tunnel?.installed === undefined) return msg`no tunnel`;
  if (tunnel.running === undefined) return msg`the tunnel is stopped`;
  return tunnel.running.peers.some(({ isSilent }) => isSilent)
    ? msg`a peer does not answer in the tunnel`
    : msg`the tunnel has other peers or settings`;
}

export function addConfig(
  lane: Lane,
  facts: ReachableFacts,
  { config, restart, files, needs }: Change,
): string {
  const layout = tunnelLayout(lane.node.clusterId);
  const peers = config.peers.map(({ host, addresses }) => host ?? addresses.join());
  for (const file of files) addFileStep(lane, facts, file, needs);
  return lane.add(
    { kind: 'tunnel-up', config, restart },
    {
      title: restart ? msg`Start the tunnel` : msg`Update the tunnel’s peers`,
      before: stateOf(facts),
      after:
        peers.length === 0
          ? msg`${layout.name} at ${config.addresses}, without peers`
          : msg`${layout.name} at ${config.addresses}, with the peers ${peers}`,
      needsRoot: true,
      commands: [
        ...commands.writeConfig(layout, quote(configText(config))),
        ...commands.enableTunnel(layout),
        ...(restart ? commands.restartTunnel(layout) : commands.reloadTunnel(layout)),
      ],
      needs,
      undo: msg`destroy removes it`,
    },
  );
}

/** Adds one test for all pairs, so that a failure names every host that needs a rule. */
export function addPairTest(
  builder: PlanBuilder,
  { host, node, clusterId }: DesiredNode,
  test: { readonly ends: DesiredTunnel['ends']; readonly former?: FormerConfigs },
  needs: readonly string[],
): string {
  return builder.add(
    host,
    { kind: 'tunnel-check', ...test },
    {
      node,
      title: msg`Test the tunnel between every pair of hosts`,
      before: msg`untested`,
      after: msg`large packets pass in both directions`,
      risk: 'none',
      needsRoot: true,
      commands: [commandLine(['wg', 'show', tunnelLayout(clusterId).name])],
      needs,
    },
  );
}

export function addKeyReplacement(lane: Lane, ends: DesiredTunnel['ends'], needs: readonly string[]): string {
  const layout = tunnelLayout(lane.node.clusterId);
  return lane.add(
    { kind: 'tunnel-rotate', ends },
    {
      title: msg`Replace the tunnel’s key of ${lane.node.host}`,
      before: msg`the present key`,
      after: msg`a new key; every host refuses the former one`,
      risk: 'medium',
      note: msg`One host at a time. Its traffic pauses for a few seconds.`,
      needsRoot: true,
      commands: [
        ...commands.newKey(layout),
        `write ${layout.config}   # on every host, with the new key`,
        ...commands.reloadTunnel(layout),
      ],
      needs,
    },
  );
}

export function addTunnelRemoval(lane: Lane, needs: readonly string[]): void {
  const layout = tunnelLayout(lane.node.clusterId);
  lane.add(
    { kind: 'tunnel-remove' },
    {
      title: msg`Remove the tunnel and its key`,
      before: msg`${layout.name}`,
      after: msg`absent; ${TOOLS} stays installed`,
      risk: 'medium',
      needsRoot: true,
      commands: commands.removeTunnel(layout),
      needs,
    },
  );
}
