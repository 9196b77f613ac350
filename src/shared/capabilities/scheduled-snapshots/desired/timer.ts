/** Daily snapshots on the servers' hosts, saved by a systemd timer: they need neither Raftyard nor Consul Enterprise. */

import type { ImageFamily } from '../../../consul/index.js';
import { secretPlaceholder } from '../../../desired/paths.js';
import { dailyKept, snapshotPaths } from '../../../desired/snapshot-folder.js';
import type { DesiredSnapshots } from '../../../desired/types.js';
import { sha256Hex } from '../../../digest.js';
import { unitQuote } from '../../../shell/systemd.js';
import { httpApiOf } from '../../../topology/listen.js';
import type { Host, Node, Topology } from '../../../topology/types.js';
import { has } from '../../../versions/index.js';
import { snapshotToken } from './acl.js';
import { snapshotScript } from './script.js';

const MINUTES_A_DAY = 1440;

/** Attempts per timer run: after a boot, it can take minutes until the container runs and a leader is elected. */
const ATTEMPTS = 40;

/**
 * Returns the daily snapshots of a node; undefined if it has none. Each server has a minute of its own, so that copies of different times
 * are on different machines.
 */
export function desiredSnapshots(
  topology: Topology,
  node: Node,
  host: Host,
  { version }: ImageFamily,
): DesiredSnapshots | undefined {
  const keep = dailyKept(topology, node);
  if (keep === undefined || !has(version, 'command', 'consul snapshot')) return undefined;
  const places = snapshotPaths(topology.id, topology.workdir);
  const minute = Number.parseInt(sha256Hex(`${topology.id}/${node.name}`).slice(0, 8), 16) % MINUTES_A_DAY;
  const two = (value: number): string => String(value).padStart(2, '0');
  const at = `${two(Math.floor(minute / 60))}:${two(minute % 60)}`;
  return {
    keep,
    at,
    ...(topology.secure.acl ? { token: `${secretPlaceholder(snapshotToken(node.name))}\n` } : {}),
    files: [
      {
        path: places.script,
        mode: 0o755,
        content: snapshotScript(topology, node, keep, httpApiOf(host)),
      },
      {
        path: places.service,
        mode: 0o644,
        content: `[Unit]
Description=Snapshot of Consul's state (Raftyard)
After=docker.service snap.docker.dockerd.service

[Service]
Type=oneshot
ExecStart=/bin/sh ${unitQuote(places.script)} ${ATTEMPTS}
`,
      },
      {
        path: places.timer,
        mode: 0o644,
        content: `[Unit]
Description=Daily snapshot of Consul's state (Raftyard)

[Timer]
OnCalendar=*-*-* ${at}:00
Persistent=true

[Install]
WantedBy=timers.target
`,
      },
    ],
  };
}

/** Returns the files that preflight has to read for {@link timerNeed}. */
export function timerFiles(clusterId: string, workdir: string): readonly string[] {
  const { script, service, timer, link, token } = snapshotPaths(clusterId, workdir);
  return [script, service, timer, link, token];
}
