/** Formats the status of a cluster as a table. Consul's own terms (server, voter, leader, alive) are not translated. */

import {
  type ApplicationHealth,
  afterExpected,
  applicationHealthOf,
  healthyTitle,
  qualifiedHealth,
} from '../../../../shared/live/application-health.js';
import { encryptionText } from '../../../../shared/live/encryption.js';
import { isHealthUnknown, type LiveProblem } from '../../../../shared/live/index.js';
import { type FoldedProblem, foldedByCause } from '../../../../shared/live/names/fold.js';
import { isLostHost } from '../../../../shared/live/problems.js';
import {
  asName,
  asNode,
  causeOf,
  dateText,
  groupSimilar,
  msg,
  type Text,
} from '../../../../shared/text/index.js';
import { similarLines } from '../../../cli/print/findings.js';
import { type Style, table } from '../../../cli/print/style.js';
import type { ClusterStatus, NodeStatus } from '../../../engine/types.js';
import { notCheckedLines } from './not-checked.js';
import { adviceLines } from './remedies.js';

const GOOD = new Set<NodeStatus['status']>(['alive']);

function voter(node: NodeStatus): string {
  if (node.role === 'client') return '';
  return node.voter === null ? 'voter?' : node.voter ? 'voter' : 'no voter';
}

/** Returns the encryption of a node's traffic: `gossip+TLS encrypted, certificate expires Nov 23, 2027`, `unencrypted`. */
function security({ security: has }: NodeStatus, { language }: Style): Text {
  if (has === undefined) return '';
  const parts = [...(has.gossip ? ['gossip'] : []), ...(has.tls ? ['TLS'] : [])].join('+');
  if (parts === '') return msg`unencrypted`;
  if (has.certificateEnds === undefined) return msg`${parts} encrypted`;
  const date = dateText(has.certificateEnds, language);
  return new Date(has.certificateEnds).getTime() < Date.now()
    ? msg`${parts} encrypted, certificate expired ${date}`
    : msg`${parts} encrypted, certificate expires ${date}`;
}

/** Returns the maintenance state: `in maintenance: disk change` */
function pause({ maintenance: reason }: NodeStatus): Text {
  if (reason === undefined) return '';
  return reason === '' ? msg`in maintenance` : msg`in maintenance: ${reason}`;
}

/** Returns the leader; if no server answers, it is unknown whether there is one. */
function leaderOf(
  { name, leader }: ClusterStatus['datacenters'][number],
  { problems }: ClusterStatus,
  style: Style,
): string {
  if (leader !== null) return `leader ${style('bold', asNode(leader))}`;
  const codes = problems.flatMap(({ datacenter, code }) => (datacenter === name ? code : []));
  if (codes.includes('leader-disputed') && codes.includes('split-servers'))
    return style('red', msg`several leaders`);
  return style('red', codes.includes('stale') ? msg`leader unknown` : msg`no leader`);
}

/** Returns the title of a cluster's health. @param known what is known of its applications */
export function healthText(
  healthy: boolean,
  unknown: boolean,
  style: Style,
  known: ApplicationHealth | { readonly expected: ApplicationHealth['expected'] } | undefined,
): string {
  const expected = known?.expected;
  if (unknown) return style('yellow', afterExpected(expected, msg`health unknown`));
  if (!healthy) return style('red', afterExpected(expected, msg`unhealthy`));
  const qualified = known && 'servicesDown' in known ? qualifiedHealth(known) : undefined;
  return qualified ? style('yellow', qualified) : style('green', healthyTitle(expected));
}

/** Omits that a node has failed if its container does not run: that problem is the cause, and the table shows the failure. */
function withoutExplained(problems: readonly LiveProblem[]): LiveProblem[] {
  const keyOf = ({ datacenter, node }: LiveProblem): string => `${node}.${datacenter}`;
  const stopped = new Set(problems.filter(({ code }) => code === 'container-not-running').map(keyOf));
  return problems.filter((one) => one.code !== 'node-failed' || !stopped.has(keyOf(one)));
}

/** Returns every datacenter with its nodes, services in maintenance, and the problems. */
export function statusLines(raw: ClusterStatus, style: Style, verbose = false): string[] {
  const { say } = style;
  const status = say(raw);
  const applications = applicationHealthOf({ ...raw, problems: [...raw.warnings, ...raw.notes] });
  const health = healthText(status.healthy, isHealthUnknown(raw), style, applications);
  const lines = [`${status.cluster}: ${health}`];
  for (const datacenter of status.datacenters) {
    lines.push('', `${style('cyan', datacenter.name)}  ${leaderOf(datacenter, raw, style)}`);
    const rows = datacenter.nodes.map((node) => [
      `  ${say(asNode(node.name))}`,
      node.role,
      node.address,
      node.status,
      voter(node),
      node.leader ? 'leader' : say(node.notWorking ? msg`out of quorum` : ''),
      node.version,
      say(security(node, style)),
      say(pause(node)),
      verbose && say(asNode(node.name)) !== node.name ? say(msg`node ${asName(node.name)}`) : '',
    ]);
    table(rows).forEach((row, index) => {
      const node = datacenter.nodes[index];
      lines.push(node !== undefined && GOOD.has(node.status) && !node.notWorking ? row : style('red', row));
    });
  }
  if (raw.encrypted !== undefined) lines.push('', style('dim', encryptionText(raw.encrypted)));
  const list = (title: string, found: readonly FoldedProblem[]): void => {
    if (found.length > 0) lines.push('');
    for (const [first, ...others] of groupSimilar(found, causeOf)) {
      const details = [first, ...(isLostHost(first) ? others : [])].flatMap((one) => one.details ?? []);
      lines.push(
        `${title} ${say(first.message)}`,
        ...adviceLines({ ...first, details }, style),
        ...similarLines(others, style),
      );
    }
  };
  // The table has the maintenance of nodes.
  list(
    style('yellow', msg`service:`),
    raw.notes.filter(({ code }) => code === 'service-maintenance'),
  );
  const folded = foldedByCause([...raw.problems, ...raw.warnings, ...raw.notes]);
  list(style('red', msg`problem:`), withoutExplained(folded.filter(({ severity }) => severity === 'error')));
  list(
    style('yellow', msg`warning:`),
    folded.filter(({ severity }) => severity === 'warning'),
  );
  list(
    style('yellow', msg`note:`),
    folded.filter(
      ({ severity, code }) => severity === 'note' && code !== 'unchecked' && !code.endsWith('-maintenance'),
    ),
  );
  const gaps = notCheckedLines(raw.notes, style, verbose);
  return gaps.length === 0 ? lines : [...lines, '', ...gaps];
}
