/** A cluster that Raftyard did not create: containers started by hand, in the tutorial's style. */
import type { Machine } from '../lifecycle/machine.js';
import { formed, nodeName, OPEN_PORTS } from './hosts.js';

/** Starts the servers consul01, consul02 and so on, with anonymous volumes, and waits until they form a cluster. */
export async function startByHand(servers: readonly Machine[], image: string): Promise<void> {
  for (const [index, machine] of servers.entries()) {
    const join = index === 0 ? `-bootstrap-expect ${servers.length}` : `-retry-join ${servers[0]?.address}`;
    await machine.run(`set -e
      ${OPEN_PORTS}
      docker run --pull never -d --restart always -h ${nodeName(machine)} --net=host --name consul0${index + 1} ${image} \\
        agent -ui -client 0.0.0.0 -server -advertise ${machine.address} ${join}`);
  }
  await formed(servers);
}
