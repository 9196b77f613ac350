/** Creates a document from running Consul agents, so that they can be adopted unchanged. */
import { RaftyardError } from '../../../shared/errors.js';
import { msg, type Text } from '../../../shared/text/index.js';
import { readTopology } from '../../../shared/topology/index.js';
import type { Host } from '../../../shared/topology/types.js';
import { sameAddress } from '../../../shared/values/index.js';
import { imageOfContainer, unsupportedOptions } from '../../cluster/preflight/run-options.js';
import type { HostConnection } from '../../host/types.js';
import { type HostContext, withHost } from '../../host/with-host.js';
import { askContainer } from './agent.js';
import { servesBridgeOnly } from './bridge.js';
import type { AgentContainer } from './containers.js';
import { answers, type Described, describe, type Found } from './describe.js';
import { discoverAgents } from './discovery.js';
import { documentOf, imageNote } from './document.js';
import { listening } from './listening.js';
import { notesOn } from './notes.js';
import { importConfig } from './settings.js';

export interface Imported {
  /** A `.raftyard` document. */
  readonly text: string;
  /** Import findings, and settings that the document cannot represent. */
  readonly notes: readonly Text[];
  /** Why the document is not valid yet; empty if it is. */
  readonly errors: readonly Text[];
}

/** Returns the error for a host with several agents. Stopping some of them may cost their cluster its quorum. */
async function severalOn(connection: HostConnection, all: readonly AgentContainer[]): Promise<RaftyardError> {
  const places = await Promise.all(
    all.map(async ({ name, pid, address }) => {
      const ports = [...new Set((await listening(connection, pid)).map(({ port }) => port))].sort(
        (a, b) => a - b,
      );
      const place = [...(address === undefined ? [] : [address]), ...ports].join(' ');
      return place === '' ? name : `${name} (${place})`;
    }),
  );
  return new RaftyardError('conflict', msg`several Consul agents are running on this host: ${places}`, {
    host: connection.host.name,
    hint: msg`Raftyard manages one agent per machine, so leave this host out. Keep the agents running: a cluster loses quorum without its servers. To watch them, write a document with one entry per agent under hosts, each with its httpApi.`,
  });
}

async function findOn(host: Host, context: HostContext): Promise<Found> {
  return await withHost(host, context, async (connection) => {
    const docker = await connection.docker();
    const { agents } = await discoverAgents(connection);
    const running = agents.find(({ form }) => form === 'container');
    const all = agents.flatMap((one) => one.container ?? []);
    const [container] = all;
    if (running === undefined || container === undefined)
      throw new RaftyardError('conflict', msg`no container with a running Consul agent`, {
        host: host.name,
        hint: msg`Start it first, or leave this host out. Agents that run without Docker cannot be imported.`,
      });
    if (all.length > 1) throw await severalOn(connection, all);
    const [agent, image, engine, settings] = await Promise.all([
      askContainer(connection, container, context.signal),
      imageOfContainer(docker, container.info),
      docker.info(),
      importConfig(running),
    ]);
    const dataDir = answers(agent) ? agent.setup.dataDir : undefined;
    const onBridge =
      answers(agent) && container.address === undefined && (await servesBridgeOnly(docker, agent));
    return {
      host,
      container,
      agent,
      onBridge,
      settings,
      beyond: unsupportedOptions(container.info, image, engine, dataDir),
    };
  });
}

/** Rejects agents of two clusters whose datacenters have the same name: one document would join them. */
function refuseTwoClusters(agents: readonly Described[]): void {
  for (const { found, name, datacenter, advertise = '' } of agents) {
    if (!answers(found.agent)) continue;
    const { members } = found.agent;
    // If the agent does not list itself, ACLs are hiding the members.
    if (!members.some((member) => sameAddress(member.address, advertise))) continue;
    const outsider = agents.find(
      (other) =>
        other.datacenter === datacenter &&
        answers(other.found.agent) &&
        !members.some(
          (member) => member.name === other.name || sameAddress(member.address, other.advertise ?? ''),
        ),
    );
    if (outsider !== undefined)
      throw new RaftyardError(
        'conflict',
        msg`${name} and ${outsider.name} belong to different clusters, although both are in a datacenter named ${datacenter}`,
        { host: outsider.found.host.name, hint: msg`Import each cluster into its own document.` },
      );
  }
}

/**
 * Creates a document from the Consul agents running on the given hosts, based on their own reports; changes nothing. `plan --adopt` and
 * `apply --adopt` then adopt their containers unchanged.
 * @throws RaftyardError conflict if a host runs none or several, or if they are not one cluster; errors of the host connection
 */
export async function importCluster(hosts: readonly Host[], context: HostContext): Promise<Imported> {
  const agents = (await Promise.all(hosts.map((host) => findOn(host, context)))).map(describe);
  refuseTwoClusters(agents);
  const text = documentOf(agents);
  const { findings } = readTopology(text);
  return {
    text,
    notes: [...imageNote(agents), ...notesOn(agents)],
    errors: findings.flatMap(({ severity, message }) => (severity === 'error' ? [message] : [])),
  };
}
