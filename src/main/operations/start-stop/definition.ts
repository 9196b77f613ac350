/** Starts or stops the container of an agent. A server is stopped only if the cluster does not need it. */

import type Docker from 'dockerode';
import { msg } from '../../../shared/text/index.js';
import { locateNode } from '../../../shared/topology/index.js';
import type { Topology } from '../../../shared/topology/types.js';
import { ownContainer, requireManaged } from '../../engine/agents/own-container.js';
import { refusePeerList } from '../../engine/agents/peer-list.js';
import { stepDown, waitUntilSafeToStop } from '../../engine/apply/gate.js';
import { asOverridable } from '../../engine/apply/overridable.js';
import type { Operation } from '../../engine/runner/operation.js';
import { dockerError, dockerStatus } from '../../host/docker/errors.js';
import { stopIfAborted } from '../../lib/wait.js';
import { nodeLocks, SAFE_TO_STOP_MS, withGate } from './gate.js';
import { keepStopped } from './keep-stopped.js';

export interface AgentRequest {
  readonly node: string;
  readonly operation: 'start' | 'stop';
  /** Stops a server even if the cluster needs it. */
  readonly anyway?: boolean;
}

/** The time that an agent has to exit. */
const STOP_SECONDS = 20;

/** Fails with blocked if the cluster needs the server, and with conflict if the container does not belong to the cluster. */
export function define(
  topology: Topology,
  { node, operation, anyway = false }: AgentRequest,
): Operation<Docker.ContainerInspectInfo, { readonly changed: boolean }> {
  requireManaged(topology, node);
  const place = locateNode(topology, node);
  const [host, name] = [place.host.name, place.node.container];
  const stops = operation === 'stop';
  const needsQuorum = stops && !anyway;
  const title = stops ? msg`Stop agent ${node}` : msg`Start agent ${node}`;
  return {
    confirmation: stops ? [title] : [],
    // With ACLs, the servers need a token to report whether one of them can be stopped, and to transfer leadership.
    secrets: async (access) => (stops ? await access.forQueries(topology).catch(() => null) : null),
    locks: nodeLocks(topology, node, `${operation} ${node}`, needsQuorum),
    prepare: (site) =>
      withGate(site, host, async (gate) => {
        const { info } = await ownContainer(gate.connection, topology, place.node);
        if (needsQuorum && info.State.Running)
          await waitUntilSafeToStop(gate, node, SAFE_TO_STOP_MS).catch(asOverridable);
        if (!stops && !info.State.Running && place.node.role === 'server')
          await refusePeerList(gate.connection, { name, id: info.Id, image: info.Config.Image });
        return info;
      }),
    begin: async (info, site) => {
      const { Running, Paused } = info.State;
      if (stops ? Running : !Running || Paused) return undefined;
      // The resolver's watchdog may be waiting to start this agent.
      if (stops) await withGate(site, host, ({ connection }) => keepStopped(connection, topology.id, info));
      return { ended: { changed: false } };
    },
    history: () => ({ operation, title, hosts: [host] }),
    run: ({ Id, State }, site) =>
      withGate(site, host, async (gate) => {
        if (needsQuorum) await stepDown(gate, node);
        stopIfAborted({ signal: gate.signal, host });
        if (stops) await keepStopped(gate.connection, topology.id, { Id, State });
        const container = (await gate.connection.docker()).getContainer(Id);
        try {
          if (stops) await container.stop({ t: STOP_SECONDS });
          // Docker refuses to start a paused container.
          else await (State.Paused ? container.unpause() : container.start());
          return { changed: true };
        } catch (error) {
          if (dockerStatus(error) === 304) return { changed: false };
          throw dockerError(host, stops ? msg`cannot stop ${name}` : msg`cannot start ${name}`, error);
        }
      }),
    outcome: ({ changed }) => ({ result: 'done', changed: Number(changed) }),
  };
}
