/** Limits the records on a host without a server to what they may say: that a change of that host is unfinished. */

import { allNodes } from '../../topology/index.js';
import type { Topology } from '../../topology/types.js';
import { SINGLE_REQUESTS, type WorkSummary } from './rules.js';

interface HostRecords<T> {
  readonly host: string;
  /** The name of its node in the document. */
  readonly node: string | undefined;
  readonly work: readonly T[];
}

export function recordsOn<T>(topology: Topology, host: string, work: readonly T[]): HostRecords<T> {
  return { host, node: allNodes(topology).find(({ node }) => node.host === host)?.node.name, work };
}

/** These only bring hosts to the state in the document. */
const APPLIES: readonly WorkSummary['operation'][] = ['apply', 'upgrade', 'images', 'docker-install'];

/** Returns whether a run that has locked no server's host leaves such a record. */
function isLocal(
  { operation, scope, arguments: given = [] }: WorkSummary,
  node: string | undefined,
): boolean {
  if (operation === 'restart') return node !== undefined && scope === node && given.join(' ') === node;
  return [...APPLIES, ...SINGLE_REQUESTS, 'unknown'].includes(operation);
}

function confined<T extends WorkSummary>(record: T, { host, node }: HostRecords<T>): T {
  const own = {
    ...record,
    values: undefined,
    onlyApplyLeft: undefined,
    // An apply asks for this option itself, where it is needed.
    arguments: record.arguments?.filter((word) => word !== '--adopt'),
  };
  if (isLocal(record, node)) return own;
  return { ...own, operation: 'unknown', scope: undefined, arguments: undefined, onlyOn: host };
}

/**
 * Returns the copies of records that count. Other hosts can neither change nor close a record that a server's host
 * has. A record that only they have is `unknown`, unless it concerns nothing else than their own host.
 * @param servers the hosts that may speak for the servers; if there are none, all hosts may
 */
export function credibleCopies<T extends WorkSummary>(
  hosts: readonly HostRecords<T>[],
  servers: ReadonlySet<string>,
): T[] {
  const speaks = ({ host }: HostRecords<T>): boolean => servers.size === 0 || servers.has(host);
  const believed = hosts.filter(speaks).flatMap(({ work }) => work);
  const runs = new Set(believed.map(({ run }) => run));
  const others = hosts
    .filter((one) => !speaks(one))
    .flatMap((one) => one.work.filter(({ run }) => !runs.has(run)).map((record) => confined(record, one)));
  return [...believed, ...others];
}
