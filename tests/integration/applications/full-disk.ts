/** A follower's disk fills up, and nobody runs Raftyard. The disk is a tmpfs with the server's data and the resolver's settings. */
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { lacksLocalAgent, resolverPaths } from '../../../src/shared/capabilities/dns/desired/resolver.js';
import {
  pauseWatchdog,
  resumeWatchdog,
} from '../../../src/shared/capabilities/dns/desired/watchdog-control.js';
import { MANAGEMENT_TOKEN } from '../../../src/shared/desired/acl.js';
import { until } from '../support/range.js';
import {
  AGENT,
  CLIENT,
  type Host,
  RESOLVER,
  type ResolverCluster,
  SERVERS,
} from '../support/resolver-cluster.js';
import { asking, changesLeft } from '../support/secured.js';

const LONG_MS = 600_000;
const WAIT_MS = 180_000;
const SERVICE = 'moving';
const NAME = `${SERVICE}.service.consul`;

/** Leaves neither a block nor an inode. */
const FILL = `mkdir /small/filler; cd /small/filler
cat /dev/zero >blocks 2>/dev/null || true
count=0; while touch "$count" 2>/dev/null; do count=$((count + 1)); done`;

export function describeFullDisk(cluster: () => ResolverCluster): void {
  describe('a follower whose disk is full', { timeout: LONG_MS }, () => {
    let full: Host;
    let other: Host;

    /** Runs a script for each of the two folders, with `$folder` and its place on the small disk in `$copy`, while nothing uses them. */
    async function moveFolders(script: string): Promise<void> {
      const { id } = cluster().topology;
      await cluster().run(
        full,
        `${pauseWatchdog(id)}
docker stop ${AGENT} ${RESOLVER}
for folder in /var/lib/docker/volumes/raftyard-*/_data ${resolverPaths(id).root}; do copy=/small/\${folder##*/}; ${script}; done
docker start ${AGENT} ${RESOLVER}
${resumeWatchdog(id)}`,
      );
      await cluster().untilHealthy();
    }

    const addresses = async (...server: [address?: string, port?: number]): Promise<string[]> =>
      (await cluster().ask(full, NAME, 'A', ...server)).answers.map(({ data }) => data);
    const addressesOfLocalServer = () => addresses('127.0.0.1', 8600);
    const corefile = () => cluster().run(full, `cat ${resolverPaths(cluster().topology.id).corefile}`);

    /** Raft's log has free pages, which take some more entries. */
    async function untilNothingIsStored(): Promise<void> {
      const token = (await cluster().secrets()).token(MANAGEMENT_TOKEN);
      const curl = `curl -s -H 'X-Consul-Token: ${token}'`;
      const write = `head -c 400000 /dev/zero | ${curl} -X PUT --data-binary @- localhost:8500/v1/kv/filler`;
      await until('a failed write to the log', WAIT_MS, async () => {
        await cluster().run(other, `for round in 1 2 3 4; do ${write}; done`);
        return (await cluster().run(full, `docker logs --tail 50 ${AGENT} 2>&1`)).includes(
          'failed to append to logs',
        );
      });
    }

    beforeAll(async () => {
      const leader = await asking(cluster().topology, CLIENT, null, (api) => api.leader());
      const followers = SERVERS.filter((host) => !leader.startsWith(`${cluster().address(host)}:`));
      [full = SERVERS[0], other = SERVERS[1]] = followers;
      await cluster().run(full, 'mkdir /small; mount -t tmpfs -o size=100m,nr_inodes=200 small /small');
      await Promise.all([
        moveFolders('cp -a $folder $copy; mount --bind $copy $folder'),
        cluster().serve(other, SERVICE, 8090),
      ]);
      await cluster().untilResolved(NAME, [other]);
    }, LONG_MS);
    afterAll(async () => {
      await Promise.all(
        [other, CLIENT].map((host) => cluster().run(host, `docker rm -f ${SERVICE} || true`)),
      );
      await moveFolders('umount $folder; find $folder -mindepth 1 -delete; cp -a $copy/. $folder');
      await cluster().run(full, 'umount /small; rmdir /small');
    }, LONG_MS);

    it('gives its containers current answers while a service moves and stops, and recovers without a command', async () => {
      const [started, settings] = [await cluster().startTimes(), await corefile()];
      await cluster().run(full, FILL);
      await untilNothingIsStored();

      await cluster().serve(CLIENT, SERVICE, 8090);
      await cluster().run(other, `docker stop ${SERVICE}`);
      await until(
        'the new instance',
        WAIT_MS,
        async () => (await addresses()).join() === cluster().address(CLIENT),
      );
      await cluster().run(CLIENT, `docker stop ${SERVICE}`);
      await until(
        'no instance',
        WAIT_MS,
        async () => (await cluster().ask(full, NAME)).status === 'NXDOMAIN',
      );
      expect(await addressesOfLocalServer()).toEqual([cluster().address(other)]);
      expect(lacksLocalAgent(await corefile())).toBe(true);
      expect(await changesLeft(cluster().topology, await cluster().secrets())).toBe(0);

      await cluster().run(full, 'rm -r /small/filler');
      await until('the server’s return to the list', WAIT_MS, async () => (await corefile()) === settings);
      expect([await addresses(), await addressesOfLocalServer()]).toEqual([[], []]);
      await cluster().untilHealthy();
      expect(await cluster().startTimes()).toEqual(started);
    });
  });
}
