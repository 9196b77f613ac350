import type { SecretsState } from '../../shared/ipc/secrets.js';
import { useDocument } from '../stores/document.js';
import { call } from './ipc.js';
import { POLL_MS, useRead } from './queries.js';

/** Returns the state of the open cluster's recovery kit and secrets file. It is polled, because git and the command line change them too. */
export function useSecretsState(enabled = true): SecretsState | undefined {
  const id = useDocument((document) => document.shown.topology?.id);
  return useRead(['secrets-state', id], () => call('secrets:state', { id: id ?? '' }), {
    enabled: enabled && id !== undefined,
    pollMs: POLL_MS,
  }).data;
}
