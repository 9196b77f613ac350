/** Channels for the containers of a cluster's hosts. */
import { z } from 'zod';
import type { ClusterContainers } from '../capabilities/registrar/live/containers.js';
import { ask } from './channel.js';
import { documentText, name, path, task } from './fields.js';

export const registrarChannels = {
  /** Returns every container of every host with its services, or the reason it has none. */
  'containers:list': ask(z.strictObject({ task, text: documentText })).answers<ClusterContainers>(),
  /** The same for some hosts of the watched cluster, without `resolves`. It never logs in to a host. */
  'live:containers': ask(z.strictObject({ hosts: z.array(name).max(10_000) })).answers<ClusterContainers>(),
  /** Deregisters a service instance at the agent that owns it. The window asks for confirmation first. */
  'containers:remove-instance': ask(
    z.strictObject({ task, text: documentText, node: name, id: path }),
  ).answers<{
    readonly removed: boolean;
  }>(),
};
