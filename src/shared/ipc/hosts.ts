/** Channels for hosts that are not yet part of a cluster. */
import { z } from 'zod';
import type { Text } from '../text/index.js';
import { ask } from './channel.js';
import { host, nothing, task } from './fields.js';
import type { HostTest, SshConfigHost } from './types.js';

export const hostChannels = {
  'hosts:ssh-config': ask(nothing).answers<{
    readonly hosts: readonly SshConfigHost[];
    readonly notes: readonly Text[];
  }>(),
  'hosts:test': ask(
    z.strictObject({ task, host, others: z.array(host).max(64).optional() }),
  ).answers<HostTest>(),
  /** `addresses`: each host's private address, in order; null if they share no such network. */
  'hosts:private-network': ask(
    z.strictObject({ task, hosts: z.array(host).max(5000), others: z.array(host).max(64) }),
  ).answers<{ readonly addresses: readonly string[] | null }>(),
  'hosts:forget-secrets': ask(z.strictObject({})),
  'hosts:choose-identity': ask(nothing).answers<{ readonly path: string } | null>(),
};
