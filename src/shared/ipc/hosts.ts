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
  'hosts:forget-secrets': ask(z.strictObject({})),
  'hosts:choose-identity': ask(nothing).answers<{ readonly path: string } | null>(),
};
