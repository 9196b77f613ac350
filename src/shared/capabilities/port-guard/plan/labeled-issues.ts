/** Issues about the ports in use that a plan closes or opens to the internet, for all hosts together. Pure. */

import type { LabeledPort } from '../../../desired/labeled-ports.js';
import { groupBy } from '../../../group-by.js';
import type { LabeledContainer } from '../../../plan/capability-data/port-guard.js';
import { ANY_PORT, OWN_ADDRESSES } from '../../../plan/closing-ports.js';
import type { Draft } from '../../../plan/draft.js';
import type { ReachableFacts } from '../../../plan/facts.js';
import type { PlanIssue, PortInUse } from '../../../plan/types.js';
import { asName, joinReasons, type Message, msg, nameList, offering } from '../../../text/index.js';
import { entryText } from '../../../topology/private-ports.js';
import { coversPort, portEntries, subtractPorts } from '../../../values/index.js';
import type { PlannedHost } from '../../contract/plan.js';
import { BALANCERS_NETWORK, SHARED_NETWORK } from '../desired/labeled-ports.js';
import { closesPort, isListed, labeledOn, lastLabeledRules } from './labeled-rules.js';
import { installedOn } from './private-rules.js';

/** A labeled container's port whose reach changes. */
interface Use {
  readonly host: string;
  readonly container: string;
  readonly port: number;
}

interface HostChange {
  readonly host: string;
  /** Ports close for another reason than an edit of `publicPorts`: the host closes its first ones, or more containers count as labeled. */
  readonly isUnforeseen: boolean;
  /** It closes labeled ports already, and no port leaves `publicPorts`. */
  readonly onlyListsMore: boolean;
  /** It closes ports that were open, and its containers could not be read. */
  readonly closesUnknown: boolean;
  readonly wasPublic: readonly string[];
  readonly closing: readonly Use[];
  /** The containers whose own public addresses close. */
  readonly direct: readonly string[];
  readonly opening: readonly Use[];
  /** These open because their containers no longer count as labeled. */
  readonly unlabeled: readonly Use[];
  /** The closed ports that most of the shared network no longer reaches; undefined if they could not be read. */
  readonly lostToNeighbors: readonly Use[] | undefined;
}

const keepsRegistrar = ({ registrar }: ReachableFacts): boolean =>
  registrar !== undefined && (registrar.running ?? registrar.runningProblem) === undefined;

/** Returns nothing for a host that will close no labeled ports. */
function changeOn(input: PlannedHost): HostChange[] {
  const { node, facts } = input;
  const [before, after] = [labeledOn(facts), lastLabeledRules(input)];
  if (after === undefined) return [];
  const { host } = node;
  const { published, otherwise = [], direct } = facts.containerApi?.labeled ?? {};
  // A private port has issues of its own.
  const privatePorts = [...(node.privatePorts?.ports ?? []), ...(installedOn(facts)?.ports ?? [])];
  const usesOf = (containers: readonly LabeledContainer[] = [], changes: (one: LabeledPort) => boolean) =>
    containers
      .flatMap(({ container, ports }) =>
        [...new Set(ports.filter(changes).map(({ port }) => port))].map((port) => ({
          host,
          container,
          port,
        })),
      )
      .filter(({ port }) => !coversPort(privatePorts, port));
  // A registrar that stays has the document's settings, and changes the guard's list with or without this plan.
  const changesList = !keepsRegistrar(facts);
  const joinsList = (one: LabeledPort): boolean => changesList && isListed(facts, one) !== true;
  const mayBeClosed = (one: LabeledPort): boolean =>
    closesPort(before, one.port) && isListed(facts, one) !== false;
  const closes = (one: LabeledPort): boolean =>
    closesPort(after, one.port) && (!closesPort(before, one.port) || joinsList(one));
  const isFirst = before === undefined || before.kept !== undefined;
  const wasPublic = before?.publicPorts ?? [];
  const onlyListsMore = !isFirst && subtractPorts(wasPublic, after.publicPorts).length === 0;
  const isClosedAfter = ({ port }: LabeledPort): boolean => closesPort(after, port);
  const addressed = changesList || isFirst ? (direct ?? []) : [];
  const closing = [...usesOf(published, closes), ...usesOf(addressed, isClosedAfter)];
  const narrows = after.hasSharedNetwork === true && before?.hasSharedNetwork !== true;
  return [
    {
      host,
      isUnforeseen:
        isFirst ||
        (changesList && published === undefined) ||
        closing.some(({ port }) => closesPort(before, port)),
      onlyListsMore,
      closesUnknown: (changesList || !onlyListsMore) && published === undefined,
      wasPublic,
      closing,
      direct: addressed.map(({ container }) => container),
      opening: usesOf(published, (one) => mayBeClosed(one) && !closesPort(after, one.port)),
      unlabeled: changesList ? usesOf(otherwise, mayBeClosed) : [],
      lostToNeighbors: narrows ? published && usesOf(published, isClosedAfter) : [],
    },
  ];
}

const entriesOf = (uses: readonly Use[]): string[] => portEntries(uses.map(({ port }) => port));

const scopeOf = (uses: readonly Use[]): string[] => [
  ...new Set(uses.map(({ host, container, port }) => `${host} ${container} ${port}`)),
];

/** Names each container with its ports and hosts, such as `site (8080) on web1, web2`. */
function usersText(uses: readonly Use[]) {
  const onHosts = [...groupBy(uses, ({ host, container }) => `${host} ${container}`).values()].map((own) => ({
    host: own[0].host,
    user: `${own[0].container} (${entriesOf(own).join(', ')})`,
  }));
  return joinReasons(
    [...groupBy(onHosts, ({ user }) => user)].map(
      ([user, places]) => msg`${asName(user)} on ${nameList(places.map(({ host }) => host))}`,
    ),
  );
}

const UNKNOWN_PORTS: PortInUse = { entry: ANY_PORT, containers: [] };

const portsInUse = (uses: readonly Use[]): PortInUse[] =>
  entriesOf(uses).map((entry) => ({
    entry,
    containers: [
      ...new Set(uses.flatMap(({ port, container }) => (coversPort([entry], port) ? container : []))),
    ],
  }));

function closingText(uses: readonly Use[], unread: readonly string[]): Message {
  const known = msg`These ports of labeled containers close to the internet: ${usersText(uses)}`;
  if (unread.length === 0) return known;
  const unknown = msg`The containers of ${nameList(unread)} could not be read, so it is unknown which ports close there`;
  return uses.length === 0 ? unknown : msg`${known}. ${unknown}`;
}

const line = (entries: readonly string[]): string => `publicPorts: [${entries.join(', ')}]`;

function choiceHint(uses: readonly Use[], wasPublic: readonly string[]): Message {
  if (uses.length === 0)
    return msg`Add ${line(wasPublic)} to the document, and list in it the ports that visitors use.`;
  const keepsOpen = [...wasPublic, ...subtractPorts(entriesOf(uses), wasPublic)];
  return msg`Add one of these lines to the document, or list only the ports that visitors use:
${line(keepsOpen)}  # keeps them open, as today
${line([])}  # only the cluster and private addresses reach them`;
}

/** @param unreachable the hosts that this plan leaves as they are */
function closingIssue(
  { topology }: Draft,
  changes: readonly HostChange[],
  unreachable: readonly string[],
): PlanIssue | undefined {
  const affected = changes.filter(({ closing, closesUnknown }) => closing.length > 0 || closesUnknown);
  if (affected.length === 0) return undefined;
  const uses = affected.flatMap(({ closing }) => closing);
  const unread = affected.flatMap(({ host, closesUnknown }) => (closesUnknown ? host : []));
  const ports = portsInUse(uses);
  if (topology.publicPorts === undefined && !affected.every(({ onlyListsMore }) => onlyListsMore))
    return {
      severity: 'blocker',
      code: 'public-ports-needed',
      message: closingText(uses, [...unread, ...unreachable]),
      hint: choiceHint(uses, [...new Set(changes.flatMap(({ wasPublic }) => wasPublic))]),
      ports,
    };
  // Whoever wrote the list may not have known this host's containers.
  const needsConsent = affected.some(({ isUnforeseen }) => isUnforeseen);
  return {
    severity: needsConsent ? 'confirm' : 'warning',
    code: 'labeled-ports-close',
    ...(needsConsent && { scope: [...scopeOf(uses), ...unread] }),
    message: closingText(uses, unread),
    hint: offering(
      msg`The cluster and private addresses still reach them. To keep a port open, add it to publicPorts.`,
      'public-ports',
    ),
    ports: unread.length > 0 ? [...ports, UNKNOWN_PORTS] : ports,
  };
}

/** Visitors may use any port at such an address, also one that the container neither publishes nor exposes. */
const addressIssues = (changes: readonly HostChange[]): PlanIssue[] =>
  changes
    .filter(({ direct }) => direct.length > 0)
    .map(({ host, direct }) => ({
      severity: 'confirm',
      code: 'labeled-address-closes',
      host,
      scope: direct,
      message: msg`These labeled containers close to the internet at their own public addresses, also at ports that they do not publish: ${asName(nameList(direct))}`,
      hint: offering(
        msg`Ports 80 and 443 stay open, unless a closed port leads to them. To keep another open, add it to publicPorts.`,
        'public-ports',
      ),
      ports: [{ entry: OWN_ADDRESSES, containers: direct }],
    }));

/** The user's own machines may be in the shared network too. `publicPorts` would admit everybody in order to admit them. */
function sharedNetworkIssue(changes: readonly HostChange[]): PlanIssue | undefined {
  const uses = changes.flatMap(({ lostToNeighbors = [] }) => lostToNeighbors);
  const unread = changes.flatMap(({ host, lostToNeighbors }) => (lostToNeighbors === undefined ? host : []));
  if (uses.length + unread.length === 0) return undefined;
  const example = entryText({
    port: entriesOf(uses)[0] ?? '5432',
    from: ['192.168.130.7', BALANCERS_NETWORK],
  });
  const users = joinReasons([
    ...(uses.length > 0 ? [msg`${usersText(uses)}`] : []),
    ...(unread.length > 0 ? [msg`any labeled port on ${nameList(unread)}`] : []),
  ]);
  return {
    severity: 'confirm',
    code: 'labeled-shared-network',
    scope: [...scopeOf(uses), ...unread],
    message: msg`Linode shares ${SHARED_NETWORK} between its customers. From there, only the cluster and the load balancers in ${BALANCERS_NETWORK} will reach ${users}`,
    hint: offering(
      msg`If a machine of yours outside the cluster connects from there, name its address in privatePorts, as in ${example}.`,
      'private-ports',
    ),
    ports: [...portsInUse(uses), ...(unread.length > 0 ? [UNKNOWN_PORTS] : [])],
  };
}

function openingIssue(changes: readonly HostChange[]): PlanIssue | undefined {
  const unlabeled = changes.flatMap((change) => change.unlabeled);
  const uses = [...changes.flatMap(({ opening }) => opening), ...unlabeled];
  if (uses.length === 0) return undefined;
  return {
    severity: 'confirm',
    code: 'labeled-ports-open',
    scope: scopeOf(uses),
    message: msg`These ports of labeled containers open to the internet: ${usersText(uses)}`,
    hint:
      unlabeled.length === 0
        ? msg`To prevent that, leave them out of publicPorts.`
        : msg`To prevent that, leave them out of publicPorts, and replace the containers’ SERVICE_ variables with labels first.`,
  };
}

export function labeledPortIssues(draft: Draft): PlanIssue[] {
  const { nodes, facts: all, membership } = draft;
  const changes = nodes.flatMap((node) => {
    const facts = all[node.host];
    return facts?.reachable === true && facts.docker !== undefined
      ? changeOn({ node, facts, all, membership, adopted: facts.workdir.state?.adopted === true })
      : [];
  });
  const unreachable = nodes.flatMap(({ host }) => {
    const facts = all[host];
    return facts?.reachable === true && facts.docker !== undefined ? [] : host;
  });
  return [
    closingIssue(draft, changes, unreachable),
    ...addressIssues(changes),
    sharedNetworkIssue(changes),
    openingIssue(changes),
  ].filter((issue) => issue !== undefined);
}
