/** Steps that test the ports between nodes. */
import { commandLine } from '../../shell/quote.js';
import { type Message, msg } from '../../text/index.js';
import type { PlanBuilder } from '../builder.js';
import type { NodeWork } from '../host/work.js';
import { samplesOf } from '../scale.js';

const isServer = ({ node }: NodeWork): boolean => node.role === 'server';

function addCheck(
  builder: PlanBuilder,
  { node }: NodeWork,
  peers: readonly NodeWork[],
  { needs, title }: { readonly needs: readonly string[]; readonly title: Message },
): string {
  return builder.add(
    node.host,
    {
      kind: 'network-check',
      peers: peers.map((peer) => ({
        host: peer.node.host,
        address: peer.node.advertise,
        server: isServer(peer),
      })),
    },
    {
      node: node.node,
      title,
      before: msg`untested`,
      after:
        node.dns?.resolver !== undefined && peers.some(isServer)
          ? msg`8300/tcp, 8301/tcp, 8301/udp, 8600/tcp and 8600/udp are reachable`
          : msg`8300/tcp, 8301/tcp and 8301/udp are reachable`,
      risk: 'none',
      commands: peers.map((peer) => commandLine(['nc', '-z', peer.node.advertise, '8301'])),
      needs,
    },
  );
}

/**
 * Adds port checks between the nodes of a datacenter: 8300/tcp towards servers, 8301/tcp and 8301/udp towards all.
 * @param needs the steps that start or change agents
 * @param scope `all`: every pair; `sample`: each node against the servers and some clients; `changed`: only the samples with a host that
 *   one of `needs` is on
 */
export function addNetworkChecks(
  builder: PlanBuilder,
  works: readonly NodeWork[],
  needs: readonly string[],
  scope: 'all' | 'sample' | 'changed',
): string[] {
  if (works.length < 2) return [];
  if (scope === 'all')
    return works.map((work) =>
      addCheck(
        builder,
        work,
        works.filter((other) => other !== work),
        { needs, title: msg`Test the ports from ${work.node.node} to every other node` },
      ),
    );
  const needed = new Set(needs);
  // The last step of a host follows its others.
  const last = new Map(
    builder.steps.flatMap(({ id, host }) => (needed.has(id) ? [[host, id] as const] : [])),
  );
  return [...samplesOf(works, isServer)].flatMap(([work, peers]) => {
    const own = [work, ...peers].flatMap(({ node }) => last.get(node.host) ?? []);
    return own.length === 0 && scope === 'changed'
      ? []
      : addCheck(builder, work, peers, {
          needs: own,
          title: msg`Test the ports from ${work.node.node} to the servers and a sample of clients`,
        });
  });
}

/**
 * Adds port checks towards one server, from the other servers and some clients.
 * @param works the nodes of its datacenter
 */
export function addChecksTowards(
  builder: PlanBuilder,
  server: NodeWork,
  works: readonly NodeWork[],
  needs: readonly string[],
): string[] {
  return (samplesOf(works, isServer).get(server) ?? []).map((work) =>
    addCheck(builder, work, [server], {
      needs,
      title: msg`Test the ports from ${work.node.node} to ${server.node.node}`,
    }),
  );
}
