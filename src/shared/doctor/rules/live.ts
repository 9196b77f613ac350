/** The rules that need only the problems of `status`. The Overview runs them alone, and `doctor` runs them after those with better evidence. */

import { groupBy } from '../../group-by.js';
import { codesWith } from '../../live/problem-codes.js';
import { LEADERLESS } from '../../live/status.js';
import type { LiveProblem, LiveProblemCode } from '../../live/types.js';
import { asNode, causeOf, type Message, msg, namesOr } from '../../text/index.js';
import { CODES, type FindingCode } from '../codes.js';
import {
  type Cause,
  type CauseRule,
  hasOutage,
  type LiveCase,
  observed,
  ofNodes,
  ofOutdatedCatalog,
  ofServers,
  openProblems,
} from './case.js';
import { areDispensable, type Down, downAgents, downText, isCutOff } from './down.js';
import { brokenTunnel } from './tunnel.js';

const MAX_EVIDENCE = 3;

/** Returns the parts of a cause that come from the problems that show it. */
function shownIn(c: LiveCase, problems: readonly [LiveProblem, ...LiveProblem[]]) {
  const [first] = problems;
  const witness = c.agents.find(({ responds }) => responds)?.host ?? '';
  return {
    datacenter: first.datacenter,
    shownBy: first,
    evidence: problems
      .slice(0, MAX_EVIDENCE)
      .map(({ host, message }) => observed(host ?? witness, c.at, message)),
  };
}

export const placeOfNodes = ([node, ...more]: readonly string[]): Pick<Cause, 'node' | 'nodes'> =>
  node === undefined ? {} : more.length === 0 ? { node } : { nodes: [node, ...more] };

const namesOf = (down: readonly Down[]): string[] => down.map(({ node }) => node.name);

function ofDown(c: LiveCase, datacenter: string, down: readonly Down[]): (problem: LiveProblem) => boolean {
  const shown = new Set(down.map(({ shownBy }) => shownBy));
  const ofAgents = ofNodes(c, datacenter, namesOf(down));
  const ofCatalog = ofOutdatedCatalog(datacenter, new Set(namesOf(down)));
  return (problem) => shown.has(problem) || ofAgents(problem) || ofCatalog(problem);
}

const reasonOf = ({ datacenter, code, shownBy }: Down): string =>
  `${datacenter}/${code}/${code === 'agent-stopped' ? '' : causeOf(shownBy)}`;

function outageText({ code, datacenter, message }: LiveProblem, down: readonly Down[]): Message {
  if (down.length === 0) return code === 'quorum-lost' ? msg`${datacenter} has lost quorum` : message;
  const why = downText(down);
  if (code === 'stale') return msg`no server of ${datacenter} responds: ${why}`;
  return code === 'quorum-lost'
    ? msg`${datacenter} has lost quorum: ${why}`
    : msg`${datacenter} has no leader: ${why}`;
}

/** The problems and findings that lost data does not cause. */
const APART_FROM_DATA = new Set<LiveProblemCode | FindingCode>([
  ...codesWith('beside-data'),
  'disk-full',
  'disk-read-only',
]);

/** Explains nearly all problems of a datacenter that has lost its data: they cannot be solved before it is restored. */
const lostData: CauseRule<LiveCase> = (c) =>
  c.problems.map(
    (problem) =>
      problem.code === 'data-lost' && {
        ...shownIn(c, [problem]),
        code: 'data-lost',
        message: problem.message,
        next: problem.hint,
        explains: (one) =>
          one === problem || (one.datacenter === problem.datacenter && !APART_FROM_DATA.has(one.code)),
      },
  );

/** Drops the causes that only follow from a loss that `status` has found. Their advice would lead away from the restore. */
export function withoutEffectsOfLoss<C extends LiveCase>(c: C): C {
  const lost = c.problems.flatMap(({ code, datacenter }) => (code === 'data-lost' ? datacenter : []));
  const causes = c.causes.filter(
    ({ code, datacenter }) => APART_FROM_DATA.has(code) || !lost.includes(datacenter),
  );
  return { ...c, causes };
}

/** Explains a datacenter without a leader by its servers that are down. */
const outages: CauseRule<LiveCase> = (c) => {
  const open = openProblems(c).filter(({ code }) => LEADERLESS.has(code));
  const all = open.length === 0 ? [] : downAgents(c);
  const servers = all.filter(({ datacenter, node }) => node.role === 'server' && hasOutage(c, datacenter));
  // Clients whose hosts are unreachable for the same reason belong to the outage.
  const reasons = new Set(servers.filter(isCutOff).map(reasonOf));
  return [...groupBy(open, ({ datacenter }) => datacenter)].map(([datacenter, problems]) => {
    const down = all.filter(
      (one) => one.datacenter === datacenter && (servers.includes(one) || reasons.has(reasonOf(one))),
    );
    const [ofAll, ofAgents] = [ofServers(c, datacenter), ofDown(c, datacenter, down)];
    // The last rule quotes the logs of inspected agents.
    if (down.length === 0 && c.agents.length > 0) return undefined;
    return {
      ...shownIn(c, problems),
      code: down.length === 0 ? 'unexplained' : 'servers-down',
      nodes: namesOf(down),
      message: outageText(problems[0], down),
      explains: (problem) => ofAll(problem) || ofAgents(problem),
    };
  });
};

/** Explains the agents that are down for the same reason, while their datacenter has a leader or they are clients. */
const failures: CauseRule<LiveCase> = (c) =>
  [...groupBy(downAgents(c), reasonOf).values()].map((down) => {
    const [{ datacenter, code, shownBy, node }, ...others] = down;
    const hasOwnWords =
      others.length === 0 &&
      !node.noVolume &&
      code !== 'agent-stopped' &&
      (code !== 'member-failed' || shownBy.diagnosed === true);
    return {
      ...shownIn(c, [shownBy, ...others.map((one) => one.shownBy)]),
      ...placeOfNodes(namesOf(down)),
      ...(others.length === 0 && shownBy.host !== undefined && { host: shownBy.host }),
      code,
      message: hasOwnWords ? shownBy.message : downText(down),
      ...(code === 'member-failed' && { targets: namesOf(down), mayBeIntended: areDispensable(c, down) }),
      next: shownBy.hint,
      explains: ofDown(c, datacenter, down),
    };
  });

/** Explains the outdated services and checks of an agent that cannot update the catalog. */
const cannotSync: CauseRule<LiveCase> = (c) =>
  openProblems(c).map((problem) => {
    const { code, datacenter, node, message, hint } = problem;
    if (node === undefined || (code !== 'token-rejected' && code !== 'node-id-differs')) return undefined;
    const ofCatalog = ofOutdatedCatalog(datacenter, new Set([node]));
    return {
      ...shownIn(c, [problem]),
      code,
      node,
      message,
      next: hint,
      explains: (other) => other === problem || ofCatalog(other),
    };
  });

/** Returns one cause for the failing checks of each service, or of each node. */
const failingChecks: CauseRule<LiveCase> = (c) => {
  const critical = openProblems(c).filter(({ code }) => code === 'check-critical');
  const groups = groupBy(
    critical,
    ({ datacenter, service, node }) => `${datacenter}/${service ?? `/${node}`}`,
  );
  return [...groups.values()].map((checks) => {
    const [{ service, hint }] = checks;
    const [own, nodes] = [new Set(checks), [...new Set(checks.map(({ node = '' }) => node))]];
    const where = asNode(namesOr(nodes, msg`${nodes.length} nodes`));
    return {
      ...shownIn(c, checks),
      ...placeOfNodes(nodes),
      ...(service !== undefined && { service }),
      code: 'service-down',
      message:
        service === undefined
          ? msg`a health check of ${where} is failing`
          : msg`service ${service} is failing its health check on ${where}`,
      ...(hint && { next: msg`${CODES['service-down'].next} ${hint}` }),
      explains: (problem) => own.has(problem),
    };
  });
};

export const LOSS_RULES = [lostData];
export const TUNNEL_RULES = [brokenTunnel];
export const DOWN_RULES = [outages, failures];
export const SYNC_RULES = [cannotSync];
export const FAILING_RULES = [failingChecks];

export const LIVE_RULES: readonly CauseRule<LiveCase>[] = [
  ...LOSS_RULES,
  ...TUNNEL_RULES,
  ...DOWN_RULES,
  ...SYNC_RULES,
  ...FAILING_RULES,
];
