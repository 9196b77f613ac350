/** Channels for importing a running cluster. */
import { z } from 'zod';
import type { Text } from '../text/index.js';
import { ask } from './channel.js';
import { documentText, host, task } from './fields.js';

/** The hosts of a cluster that has no document. */
export const enteredHosts = z.strictObject({
  hosts: z.array(host).min(1).max(64),
  /** The cluster has ACLs: prompt for a token. */
  token: z.boolean().optional(),
});
export type EnteredHosts = z.infer<typeof enteredHosts>;

export const importChannels = {
  'cluster:import': ask(
    z.strictObject({
      task,
      ...enteredHosts.shape,
      /** The document by address of the same cluster, which the new one continues. */
      connected: documentText.optional(),
    }),
  ).answers<{
    readonly text: string;
    readonly notes: readonly Text[];
    /** Why the document is not valid yet; empty if it is. */
    readonly errors: readonly Text[];
    /** Nodes that are only watched until they are adopted. */
    readonly unmanaged?: readonly string[];
    /** Why adoption would be refused, if the import can tell. */
    readonly notAdoptable?: Text;
    /** Present if the cluster needs a diagnosis. */
    readonly sick?: true;
  }>(),
};
