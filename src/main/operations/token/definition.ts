/** `raftyard token` creates a management token that expires. */

import type { TemporaryToken } from '../../../shared/consul/temporary-token.js';
import { tokenWarning } from '../../../shared/operations/token/index.js';
import { recordedTitles } from '../../../shared/run/history.js';
import { msg } from '../../../shared/text/index.js';
import type { Topology } from '../../../shared/topology/types.js';
import { requireManagementToken } from '../../engine/access/management.js';
import type { Operation } from '../../engine/runner/operation.js';
import {
  checkTokenRequest,
  createTemporaryToken,
  createWithOwnToken,
  GLOBAL_MANAGEMENT,
} from './temporary-token.js';

/** It takes no lock, because no plan counts a temporary token. The front ends show {@link tokenWarning} for every cluster. */
export function define(
  topology: Topology,
  { ttlMs }: { readonly ttlMs: number },
): Operation<void, TemporaryToken> {
  checkTokenRequest(topology, ttlMs);
  return {
    confirmation: [tokenWarning(topology.name)],
    secrets: async (access) =>
      topology.secure.acl ? requireManagementToken(topology, await access.forQueries(topology)) : null,
    prepare: async () => undefined,
    history: () => ({ operation: 'token', title: msg`Create a management token`, hosts: [] }),
    run: async (_prepared, { context, secrets, history }) => {
      const request = { policies: [GLOBAL_MANAGEMENT], ttlMs };
      const { created, host } = await (secrets
        ? createTemporaryToken(topology, context, secrets, request)
        : createWithOwnToken(topology, context, request));
      const title = msg`Create the management token ${created.accessor}, valid until ${created.expiresAt}`;
      history.update({ ...recordedTitles([title]), hosts: secrets ? [host] : [] });
      return created;
    },
  };
}
