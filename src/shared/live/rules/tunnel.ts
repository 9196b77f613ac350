/** The rule about a tunnel that is stopped, or through which hosts do not answer each other. */
import { visibleIn } from '../../reading.js';
import { msg, nameList, suggest } from '../../text/index.js';
import { problem } from '../problems.js';
import { type Cluster, eachHost, type Rule, rule } from './rule.js';

/**
 * Returns the silent peers of each host to blame. A peer that is stopped or cannot be read has a problem of its own. Each pair is named
 * once, at the host with more of them: if one host is cut off, that is one problem.
 */
function silentPeers(cluster: Cluster): Map<string, readonly string[]> {
  const running = new Map(
    eachHost(cluster).flatMap(({ host, tunnel }) => {
      const found = tunnel && visibleIn(tunnel);
      return found?.state === 'running' ? [[host, found.silent] as const] : [];
    }),
  );
  const areApart = (a: string, b: string): boolean =>
    running.get(a)?.includes(b) === true || running.get(b)?.includes(a) === true;
  const apartFrom = (host: string): string[] => [...running.keys()].filter((other) => areApart(host, other));
  const blamed = new Map<string, readonly string[]>();
  for (const host of [...running.keys()].sort((a, b) => apartFrom(b).length - apartFrom(a).length)) {
    const peers = apartFrom(host).filter((peer) => !blamed.has(peer));
    if (peers.length > 0) blamed.set(host, peers);
  }
  return blamed;
}

export const TUNNEL_RULE: Rule = rule({
  subject: msg`the tunnel`,
  codes: ['tunnel-down', 'tunnel-silent'],
  over: eachHost,
  needs: ({ tunnel }) => tunnel && { tunnel },
  check: ({ tunnel }, { place, host }, cluster) => {
    const peers = silentPeers(cluster).get(host);
    return [
      tunnel.state !== 'running' &&
        problem(
          'tunnel-down',
          place,
          tunnel.state === 'absent'
            ? msg`${host} has no tunnel yet`
            : msg`the tunnel of ${host} is not running, so its agent and its services are cut off`,
          msg`Apply the document to start it${suggest('apply')}.`,
        ),
      peers &&
        problem(
          'tunnel-silent',
          place,
          msg`no traffic passes the tunnel between ${host} and ${nameList(peers)}`,
          msg`Check that their security groups admit ${`${tunnel.port}/udp`}, then apply the document${suggest('apply')}.`,
        ),
    ];
  },
});
