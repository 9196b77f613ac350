/** Finds the agent and the datacenters of a cluster whose document names neither. */
import { following, unreadDatacenter } from '../../../shared/live/evidence.js';
import { visibleIn } from '../../../shared/reading.js';
import { identify, selfIfAllowed } from '../access/connected-agent.js';
import type { Observer } from './observer.js';

/** A load balancer may pick the same agent several times by chance, and a TCP one moves to another agent when its first one stops. */
const BALANCED_FOR_MS = 5 * 60_000;
const balancedAt = new WeakMap<Observer, number>();

/** Does nothing for a document that names its nodes. Returns whether the datacenters have changed. @throws RaftyardError cancelled */
export async function discover(observer: Observer, signal: AbortSignal): Promise<boolean> {
  const [source] = observer.sources('');
  if (source === undefined) return false;
  const [found, names] = await Promise.all([
    observer.read(source, signal, async (api) => {
      const { self, datacenter } = await identify(api);
      if (self !== null && self.nodeName !== (await selfIfAllowed(api))?.nodeName)
        balancedAt.set(observer, Date.now());
      const balanced = Date.now() - (balancedAt.get(observer) ?? 0) < BALANCED_FOR_MS;
      return { name: self?.nodeName ?? null, server: self?.server === true, balanced, datacenter };
    }),
    observer.read(source, signal, (api) => api.datacenters(), { timeoutMs: 5000 }),
  ]);
  const { address, datacenters: before } = observer.evidence;
  if (address === undefined) return false;
  // The nearest one is the agent's own. Its leader can be read even if the agent knows no token, as after a restart without quorum.
  const own = visibleIn(found)?.datacenter ?? before[0]?.name ?? visibleIn(names)?.[0];
  const others = (visibleIn(names) ?? before.map(({ name }) => name)).filter((name) => name !== own).sort();
  const datacenters = (own === undefined ? [] : [own, ...others]).map(
    (name) =>
      before.find((one) => one.name === name && one.forwarded === (name !== own)) ??
      unreadDatacenter(name, null, name !== own),
  );
  observer.update({
    address: { ...address, agent: following(address.agent, found), datacenters: names },
    datacenters,
  });
  return observer.evidence.datacenters !== before;
}
