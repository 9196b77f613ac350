/** The events that need the operator's vault or commands, to produce them or to repair them. */
import { randomBytes } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expireCertificate } from '../../lifecycle/expiry.js';
import type { DefaultCluster } from './cluster.js';
import { AGENT, DETECTION_MS, type Event, on, powerLoss } from './events.js';
import { onAll, SERVICE } from './stage.js';

const DATA = 'data=$(echo /var/lib/docker/volumes/raftyard-*/_data)';
const DISK = '/mnt/small';

export function operatorEvents(cluster: DefaultCluster): Record<string, Event> {
  const { client, machines, servers } = cluster.stage;
  const [, , follower] = servers;
  const withoutAgent = (script: string) =>
    on(follower, `${DATA}; docker stop ${AGENT}\n${script}\ndocker start ${AGENT}`);
  const everyHost = powerLoss(machines);
  return {
    'disk-full': {
      title: 'Third server’s disk full, then a container stopped',
      prepare: withoutAgent(`mkdir -p ${DISK}; mount -t tmpfs -o size=64m small ${DISK}
        cp -a --sparse=always $data/. ${DISK}; mount --bind ${DISK} $data`),
      async begin() {
        await follower.run(`! cat /dev/zero >${DISK}/filler`);
        // A small write would fit into the free pages of the Raft log.
        const value = join(cluster.folder, 'value');
        writeFileSync(value, randomBytes(150_000).toString('hex'));
        await cluster.change(['kv', 'put'], 'large', value);
        await client.run(`docker stop ${SERVICE}`);
      },
      end: () => Promise.all([follower.run(`rm ${DISK}/filler`), client.run(`docker start ${SERVICE}`)]),
      cleanUp: withoutAgent(
        `umount $data; find $data -mindepth 1 -delete; cp -a ${DISK}/. $data; umount ${DISK}`,
      ),
    },
    'certificates-expired': {
      title: 'Servers restart with expired certificates, until `apply`',
      async begin() {
        for (const [index, machine] of servers.entries())
          await expireCertificate(cluster, { name: `node${index + 1}`, machine });
        await onAll(servers, `docker restart -t 0 ${AGENT}`);
      },
      end: () => cluster.change(['apply']),
      showsAfterMs: DETECTION_MS,
      named: /certificate/,
    },
    'eight-days-off': {
      title: 'Eight days without power, until `apply`',
      async begin() {
        // A running server rewrites this file only once an hour.
        await onAll(
          servers,
          `${DATA}; date -d '-8 days' '+{"last_seen_unix":%s}' >$data/server_metadata.json`,
        );
        await everyHost.begin().then(everyHost.end);
      },
      end: () => cluster.change(['apply']),
      named: /days|server_rejoin_age_max/,
    },
  };
}
