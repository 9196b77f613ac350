/** Creates a document from running Consul agents in any form. */

import { droppedOptions } from '../../../shared/consul/index.js';
import { RaftyardError } from '../../../shared/errors.js';
import { msg, type NamedText, type Text } from '../../../shared/text/index.js';
import { readTopology } from '../../../shared/topology/index.js';
import type { Host, Topology } from '../../../shared/topology/types.js';
import { isHostEntryName } from '../../../shared/values/index.js';
import { withoutTokens } from '../../consul/authorised.js';
import type { HostConnection } from '../../host/types.js';
import { type HostContext, withHost } from '../../host/with-host.js';
import { discoverAgents, type RunningAgent } from '../../probes/agent/discovery.js';
import { imageOfContainer, unsupportedOptions } from '../../probes/container/run-options.js';
import { hasUndoneAdoption, whyNotAdoptable } from './adoption.js';
import { askAgent } from './agent.js';
import { servesBridgeOnly } from './bridge.js';
import { verifyConnected } from './connected.js';
import { answers, describe, type Found } from './describe.js';
import { documentOf, imageNote, USUAL_WORKDIRS } from './document.js';
import { looksSick, membershipNotes, refuseTwoClusters } from './membership.js';
import { mergeEqual, notesOn } from './notes.js';
import { mayReceiveTokens, otherUsersProcess, otherUserText } from './owner.js';
import { imageOf, importConfig } from './settings.js';
import { ImportToken } from './token.js';

export interface Imported {
  /** A `.raftyard` document. */
  readonly text: string;
  /** Import findings, and settings that the document cannot represent. */
  readonly notes: readonly Text[];
  /** Why the document is not valid yet; empty if it is. */
  readonly errors: readonly Text[];
  /** Nodes that are only watched until they are adopted. */
  readonly unmanaged?: readonly string[];
  /** Why adoption would be refused, if the import can tell. */
  readonly notAdoptable?: Text;
  /** Present if the cluster needs a diagnosis. */
  readonly sick?: true;
}

/** Options of a binary that name its files and ports, which other notes cover. */
const NOTED = /^(config-(dir|file|format)|data-dir|hcl|(http|server|serf-lan)-port)$/;

async function examine(
  connection: HostConnection,
  discovered: RunningAgent,
  signal: AbortSignal | undefined,
): Promise<Omit<Found, 'host' | 'shared'>> {
  const agent = await askAgent(connection, discovered, signal);
  const running = answers(agent) ? { version: agent.self.version, ...discovered } : discovered;
  const { container, options } = running;
  const found = { running, agent, settings: importConfig(running) };
  if (container === undefined) {
    const others = options.filter(({ name }) => !NOTED.test(name));
    return { ...found, beyond: droppedOptions(others, imageOf(running)) };
  }
  const docker = await connection.docker();
  const [image, engine] = await Promise.all([imageOfContainer(docker, container.info), docker.info()]);
  return {
    ...found,
    onBridge: answers(agent) && container.address === undefined && (await servesBridgeOnly(docker, agent)),
    beyond: unsupportedOptions(
      container.info,
      image,
      engine,
      answers(agent) ? agent.setup.dataDir : undefined,
    ),
  };
}

/** Returns a machine's agents. If there are several, each gets its own entry of `hosts`. */
async function findOn(
  host: Host,
  context: HostContext,
  token: ImportToken,
): Promise<{ readonly found: Found[]; readonly notes: NamedText[] }> {
  return await withHost(host, context, async (connection) => {
    const { agents, elsewhere } = await discoverAgents(connection);
    const pids = elsewhere.map(({ pid }) => String(pid));
    const skipped = msg`agents in containers other than Docker’s cannot be imported over SSH (PID ${pids})`;
    if (agents.length === 0)
      throw new RaftyardError('conflict', pids.length > 0 ? skipped : msg`no Consul agent is running`, {
        host: host.name,
        hint:
          pids.length > 0
            ? msg`Connect to the cluster by its address instead.`
            : msg`Start it first, or leave this host out.`,
      });
    const undone = await hasUndoneAdoption(connection, USUAL_WORKDIRS);
    const shared = agents.length > 1;
    const found = agents.map(async (running, index): Promise<Found> => {
      const named = `${host.name}-${running.nodeName}`;
      const name = isHostEntryName(named) ? named : `${host.name}-${index + 1}`;
      const trusted = await mayReceiveTokens(connection, running);
      const { token: _token, ...tokenless } = host;
      const read = (through: HostConnection) => examine(through, running, context.signal);
      return {
        host: { ...(trusted ? host : tokenless), ...(shared && { name }) },
        shared,
        undone,
        ...(await (trusted ? token.examine(connection, running, read) : read(withoutTokens(connection)))),
      };
    });
    const notes = [
      ...(pids.length > 0 ? [skipped] : []),
      ...agents.flatMap((agent) => otherUsersProcess(agent, connection.user) ?? []).map(otherUserText),
    ];
    return {
      found: await Promise.all(found),
      notes: notes.map((note) => ({ text: msg`${host.name}: ${note}`, own: [host.name] })),
    };
  });
}

/**
 * Creates a document from the Consul agents running on the given hosts, based on their own reports; changes nothing.
 * @param connected their cluster's document by address, whose ID, name and label the new one keeps
 * @throws RaftyardError conflict if a host runs none, or if they are not one cluster; errors of the host connection
 */
export async function importCluster(
  hosts: readonly Host[],
  context: HostContext,
  connected?: Topology,
  token = new ImportToken(),
): Promise<Imported> {
  const machines = await Promise.all(hosts.map((host) => findOn(host, context, token)));
  const agents = machines.flatMap(({ found }) => found).map(describe);
  refuseTwoClusters(agents);
  const unverified = connected === undefined ? [] : await verifyConnected(connected, agents);
  const text = documentOf(agents, connected);
  const { findings } = readTopology(text);
  const notAdoptable = whyNotAdoptable(agents);
  return {
    text,
    ...(notAdoptable && { notAdoptable }),
    ...(looksSick(agents) && { sick: true }),
    notes: [
      ...unverified,
      ...membershipNotes(agents),
      ...imageNote(agents),
      ...notesOn(agents),
      ...mergeEqual(
        machines.flatMap(({ notes }) => notes),
        machines.length,
      ),
    ],
    unmanaged: agents.flatMap(({ name, unmanaged }) => (unmanaged === undefined ? [] : name)),
    errors: findings.flatMap(({ severity, message }) => (severity === 'error' ? [message] : [])),
  };
}
