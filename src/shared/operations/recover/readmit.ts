/** Continues with the data of returned servers, if the servers that replaced them have lost theirs. */
import { statePath } from '../../desired/paths.js';
import type { DesiredNode } from '../../desired/types.js';
import type { PlanBuilder } from '../../plan/builder.js';
import { recordedGone, returnedServers } from '../../plan/cluster/gone.js';
import type { LastData } from '../../plan/cluster/last-data.js';
import { tracesIn } from '../../plan/cluster/peer-lists.js';
import { desiredOn } from '../../plan/discovered.js';
import type { Facts, GoneServer, ReachableFacts } from '../../plan/facts.js';
import { existingContainer } from '../../plan/host/compare.js';
import { isInspected } from '../../plan/host/containers.js';
import { changeableBlockers } from '../../plan/host/issues.js';
import { addRevokeAgain } from '../../plan/security/revoke-again.js';
import { isBlank } from '../../plan/server-data.js';
import type { PlanIssue } from '../../plan/types.js';
import { commandLine } from '../../shell/quote.js';
import { asName, type Message, msg, suggest } from '../../text/index.js';
import type { Topology } from '../../topology/types.js';
import { openValues } from './begun.js';

interface Site {
  readonly topology: Topology;
  readonly facts: Facts;
}

const namesOf = ({ returned }: LastData): string[] => returned.map(({ node }) => node);

/** Returns the document's servers of the datacenter, except those on the returned servers' hosts. */
const otherServers = ({ topology, facts }: Site, { datacenter, returned }: LastData): DesiredNode[] =>
  desiredOn(topology, facts).filter(
    (node) =>
      node.role === 'server' &&
      node.datacenter === datacenter &&
      !returned.some(({ host }) => host === node.host),
  );

/** Returns those whose hosts cannot be inspected. Only the user can declare them lost. */
export const unseenServers = (site: Site, last: LastData): DesiredNode[] =>
  otherServers(site, last).filter(({ host }) => !isInspected(site.facts[host]));

/** Returns how to settle whether a server has data; undefined if it provably has none. */
function wayToSettle(node: DesiredNode, found: ReachableFacts, isLeft: boolean): Message | undefined {
  const container = existingContainer(node, found);
  const volume = found.volume?.name;
  if (container === undefined ? volume === undefined || isLeft : isBlank(container, found)) return undefined;
  const start = container ? ['docker', 'start', container.name] : ['sh', node.files[0]?.path ?? ''];
  const discard = [
    ...(container ? [commandLine(['docker', 'rm', '-f', container.name])] : []),
    ...(volume ? [commandLine(['docker', 'volume', 'rm', volume])] : []),
  ].join(' && ');
  return msg`To use its data, first stop the returned servers’ containers, and then run ${commandLine(start)} on ${node.host}. If its data is lost, run ${discard} there instead. Then run the recovery again${suggest('recover')}.`;
}

/** Returns a blocker for each server that may still have newer data than the returned ones. */
function doubtsOf(site: Site, last: LastData, gone: readonly string[]): PlanIssue[] {
  const { topology, facts } = site;
  // These belong to returned servers whose wipe was interrupted.
  const left = openValues(topology, facts)?.volumes ?? [];
  return otherServers(site, last).flatMap((server): PlanIssue[] => {
    const { node, host } = server;
    const found = facts[host];
    const message = msg`${namesOf(last)} may have the last data of ${last.datacenter}, because it is unknown whether ${node} still has any`;
    if (!isInspected(found)) {
      const hint = msg`Make ${host} and its Docker Engine reachable. If ${node} is permanently lost, use ${commandLine(['--gone', node])} to continue with the old data.`;
      return gone.includes(node) ? [] : [{ severity: 'blocker', code: 'maybe-there', node, message, hint }];
    }
    const isLeft = left.some((one) => one.host === host && one.name === found.volume?.name);
    const hint = wayToSettle(server, found, isLeft);
    return hint === undefined ? [] : [{ severity: 'blocker', code: 'returned', host, message, hint }];
  });
}

/**
 * Returns the marks to remove: those of the latest recovery from which a server has returned, because its servers
 * have the newest data. The other servers that it lost have the same history, unless they are declared lost again.
 */
function marksToRemove(site: Site, last: LastData): readonly GoneServer[] {
  const { topology, facts } = site;
  const back = returnedServers(topology, facts)
    .filter((one) => last.returned.some(({ host }) => host === one.facts.host))
    .map(({ gone }) => gone);
  const latest = back
    .map(({ since }) => since)
    .sort()
    .at(-1);
  const unseen = unseenServers(site, last).map(({ node }) => node);
  const present = otherServers(site, last).flatMap(({ node }) => (unseen.includes(node) ? [] : node));
  return recordedGone(topology, facts).filter(
    ({ id, node, since }) =>
      since === latest && (back.some((one) => one.id === id) || present.includes(node)),
  );
}

function addUnmarking(
  builder: PlanBuilder,
  { topology, facts }: Site,
  marks: readonly GoneServer[],
): string[] {
  const path = statePath(topology.workdir);
  return tracesIn(topology, facts).flatMap(({ found, gone }) => {
    const [removed, kept] = [true, false].map((wanted) =>
      gone.filter(({ id }) => marks.some((one) => one.id === id) === wanted),
    );
    if (found.workdir.state === undefined || !removed?.length) return [];
    const { host } = found;
    for (const issue of changeableBlockers({ host, workdir: topology.workdir }, found)) builder.issue(issue);
    const { since: _since, updated: _updated, lastPlan: _plan, gone: _gone, ...state } = found.workdir.state;
    const names = removed.map(({ node }) => node);
    return builder.add(
      host,
      {
        kind: 'lost-marks-remove',
        statePath: path,
        state: { ...state, ...(kept?.length && { gone: kept }) },
      },
      {
        title: msg`Take ${names} back into the cluster`,
        before: msg`${path} records them as permanently lost`,
        after: msg`their data is the cluster’s data again`,
        risk: 'high',
        needsRoot: true,
        commands: [`write ${path}`],
      },
    );
  });
}

/** Adds the steps that take the returned servers back, or the blockers that say what must be known first. It deletes nothing. */
export function addReadmissions(
  builder: PlanBuilder,
  site: Site,
  all: readonly LastData[],
  gone: readonly string[],
): void {
  const doubts = all.flatMap((last) => doubtsOf(site, last, gone));
  for (const issue of doubts) builder.issue(issue);
  if (doubts.length > 0) return;
  const marks = all.map((last) => marksToRemove(site, last));
  const unmarked = addUnmarking(builder, site, marks.flat());
  for (const [index, last] of all.entries()) {
    const { datacenter, returned } = last;
    const own = marks[index] ?? [];
    const taken = returned.filter(({ node }) => own.some((one) => one.node === node));
    builder.issue({
      severity: 'confirm',
      code: 'returned',
      message: msg`No other server of ${datacenter} has data, so it continues with the old data of ${taken.map(({ node }) => node)}. The writes since the recovery of ${own[0]?.since ?? ''} are lost`,
      hint: msg`If a snapshot has those writes, restore it afterwards${suggest('snapshot-list')}.`,
    });
    for (const { node, host } of unseenServers(site, last))
      builder.issue({
        severity: 'warning',
        code: 'id-unknown',
        host,
        message: msg`${host} may still record the returned servers as lost. Move ${asName(node)} to another host, and remove ${host} from the document`,
      });
    const led = desiredOn(site.topology, site.facts).find((node) =>
      taken.some(({ host, agent }) => host === node.host && agent?.leader),
    );
    if (led !== undefined) addRevokeAgain(builder, site.topology, site.facts, led, unmarked);
  }
}

/**
 * Blocks a recovery of which only some servers have read their lists, until one of them provably has data. Its new
 * leader would overwrite the logs of the returned servers.
 */
export function addDoubts(builder: PlanBuilder, site: Site, last: LastData): void {
  const doubts = doubtsOf(site, last, []).filter(({ code }) => code === 'returned');
  for (const issue of doubts) builder.issue(issue);
}
