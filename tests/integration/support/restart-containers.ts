/** Restarts containers of the cluster in redeploy-cluster.ts, as the window does. */
import { ClusterOperations } from '../../../src/main/operations/cluster.js';
import { on, store, topology } from './redeploy-cluster.js';

export async function restartOn(name: string, [first, ...more]: readonly [string, ...string[]]) {
  const cluster = new ClusterOperations({
    prompts: { hostKey: async () => false, consent: async () => 'given', secret: async () => null },
    secrets: { keyring: store, vault: '', passphrase: async () => null },
  });
  const target = async (host: string) => ({
    host,
    name,
    id: await on(host, `docker inspect -f '{{.Id}}' ${name}`),
  });
  const targets = [await target(first), ...(await Promise.all(more.map(target)))] as const;
  const { signal } = new AbortController();
  try {
    return await cluster.run(
      'start-container',
      topology,
      { change: 'restart', targets, confirmed: [] },
      { signal },
    );
  } finally {
    await cluster.connections.close();
  }
}
