/** Channels for the containers of a cluster's hosts. */
import { z } from 'zod';
import type { ClusterContainers } from '../capabilities/registrar/live/containers.js';
import type { NameAnswer, StartResult } from '../operations/start-container/types.js';
import { ask } from './channel.js';
import { documentText, name, path, task } from './fields.js';

// Docker would also accept a name, or the beginning of an ID.
const container = { host: name, id: z.string().regex(/^[\da-f]{64}$/), name };
const target = z.strictObject(container);

export const registrarChannels = {
  /** Returns every container of every host, or of one node's, with its services or the reason it has none. */
  'containers:list': ask(
    z.strictObject({ task, text: documentText, node: name.optional() }),
  ).answers<ClusterContainers>(),
  /** The same for some hosts of the watched cluster, without `resolves`. It never logs in to a host. */
  'live:containers': ask(z.strictObject({ hosts: z.array(name).max(10_000) })).answers<ClusterContainers>(),
  /** Starts, restarts or stops containers of the watched cluster, unless there is a reason to ask whose key is not in `confirmed`. */
  'live:start-container': ask(
    z.strictObject({
      task,
      change: z.enum(['start', 'restart', 'stop']),
      targets: z.tuple([target], target).readonly(),
      confirmed: z.array(path).max(100_000),
    }),
  ).answers<StartResult>(),
  /** Waits for a limited time until the names of a started container lead to it. */
  'live:await-container': ask(z.strictObject({ task, ...container })).answers<NameAnswer>(),
  /** Deregisters a service instance at the agent that owns it. The window asks for confirmation first. */
  'containers:remove-instance': ask(
    z.strictObject({ task, text: documentText, node: name, id: path }),
  ).answers<{
    readonly removed: boolean;
  }>(),
};
