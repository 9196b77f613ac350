/** Applies the mutes of nodes, and reports the exact entries that should be removed. */
import { groupBy } from '../../group-by.js';
import { asNode, msg } from '../../text/index.js';
import { type Mute, namesNode } from '../../values/mutes.js';
import type { Evidence } from '../evidence.js';
import { knownVerdicts } from '../names/index.js';
import { serviceKey } from '../names/key.js';
import { fatesOf } from '../names/recovery.js';
import { lapsedText, muteHint, pruneText } from '../names/text.js';
import type { JudgedInstance } from '../names/types.js';
import { codesWith } from '../problem-codes.js';
import { isAboutList, problem } from '../problems.js';
import { LEADERLESS } from '../status.js';
import type { LiveProblem, LiveProblemCode } from '../types.js';
import { type Cluster, eachDatacenter, nodesByHost } from './rule.js';

/** The problems that only say that a node is down. The first that it has offers its entry. */
const DOWN: readonly LiveProblemCode[] = [
  ...codesWith('agent-down'),
  'not-in-topology',
  ...codesWith('host-down'),
];

/** No agent runs the checks of such a node, and its registrar has none to register with. */
const followsFromDown = ({ code, service }: LiveProblem): boolean =>
  code === 'registrar-lagging' || (code === 'check-critical' && service === undefined);

interface DownNode {
  readonly datacenter: string;
  readonly node: string;
  readonly host: string | undefined;
}

/** Returns the nodes that an entry can accept. Without a leader, every server that is down is part of the outage. */
function downNodes(cluster: Cluster, found: readonly LiveProblem[]): DownNode[] {
  return eachDatacenter(cluster).flatMap(({ live: { name: datacenter, nodes, raft }, seen }) => {
    const isLed = !found.some((one) => one.datacenter === datacenter && LEADERLESS.has(one.code));
    const down = nodes.filter(
      ({ status, role }) => status !== 'alive' && status !== 'none' && (isLed || role === 'client'),
    );
    const peers = (raft ?? []).filter(({ node }) => isLed && !nodes.some(({ name }) => name === node));
    const hosts = new Map(down.length === 0 ? [] : seen.planned?.map(({ name, host }) => [name, host]));
    return [...down.map(({ name }) => name), ...peers.map(({ node }) => node)].map((node) => ({
      datacenter,
      node,
      host: hosts.get(node),
    }));
  });
}

/** Returns the problems with one note in place of those of each muted node. Any other node that is down offers its entry. */
export function withNodeMutes(found: readonly LiveProblem[], cluster: Cluster): LiveProblem[] {
  const { mutes = [], lapsed = [] } = cluster.evidence;
  const byNode = groupBy(
    found.filter((one) => (DOWN.includes(one.code) && !isAboutList(one)) || followsFromDown(one)),
    ({ datacenter, node, host = '' }) =>
      `${datacenter}/${node ?? nodesByHost(cluster).get(host)?.node?.name}`,
  );
  const replaced = new Map<LiveProblem, LiveProblem[]>();
  const notes: LiveProblem[] = [];
  for (const { datacenter, node, host } of downNodes(cluster, found)) {
    const own = byNode.get(`${datacenter}/${node}`) ?? [];
    const isNamed = (mute: Mute): boolean => namesNode(mute, datacenter, node);
    const [first] = DOWN.flatMap((code) => own.filter((one) => one.code === code));
    if (mutes.some(isNamed)) {
      for (const one of own) replaced.set(one, []);
      const place = { datacenter, node, ...(host !== undefined && { host }) };
      notes.push(problem('node-muted', place, msg`${asNode(node)} is down, and the document mutes that`));
    } else if (first !== undefined && !lapsed.some(isNamed)) {
      const entry: Mute = { ...(cluster.datacenters.length > 1 && { datacenter }), node, state: 'down' };
      replaced.set(first, [{ ...first, mutes: [entry] }]);
    }
  }
  return [...found.flatMap((one) => replaced.get(one) ?? one), ...notes];
}

/** Returns the problem of an entry that should be removed. */
export function pruneProblem(
  code: 'mute-outdated' | 'mute-unused',
  datacenter: string,
  mute: Mute,
  message = pruneText(code, [mute]),
): LiveProblem {
  const { node, service } = mute;
  const place = { datacenter, ...(node && { node }), ...(service && { service }) };
  return { ...problem(code, place, message), prune: [mute] };
}

/** Returns the entry for a whole service if a muted instance of it has recovered while another fails. Exact entries never keep up with that. */
function afterSwitchover(
  evidence: Evidence,
  datacenter: string,
  outdated: Mute,
): Pick<LiveProblem, 'mutes' | 'hint'> {
  const verdict = knownVerdicts(evidence).get(serviceKey({ ...outdated, datacenter }));
  if (outdated.state !== 'degraded' || verdict?.state !== 'degraded') return {};
  const hasTakenItsPlace = ({ reported, standing }: JudgedInstance): boolean =>
    reported === 'degraded' && standing === (outdated.check ?? 'failing');
  if (!verdict.troubled.some(hasTakenItsPlace)) return {};
  const place = evidence.datacenters.length > 1 && { datacenter };
  const mutes: Mute[] = [{ ...place, service: verdict.service, state: 'degraded' }];
  return { mutes, hint: muteHint(mutes) };
}

/** Returns a problem for each exact entry whose subject has recovered or is gone. */
export function pruneProblems({ evidence }: Cluster): LiveProblem[] {
  const { lapsed = [] } = evidence;
  return [
    ...fatesOf(evidence).flatMap(({ mute, datacenter, fate }) => {
      if (fate === 'open') return [];
      if (fate === 'gone') return pruneProblem('mute-unused', datacenter, mute);
      return {
        ...pruneProblem('mute-outdated', datacenter, mute),
        ...afterSwitchover(evidence, datacenter, mute),
      };
    }),
    ...fatesOf({ ...evidence, mutes: lapsed }).map(({ mute, datacenter }) =>
      pruneProblem('mute-outdated', datacenter, mute, lapsedText(mute)),
    ),
  ];
}
