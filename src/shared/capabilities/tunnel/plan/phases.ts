/** The tunnel before any agent changes, and after all have. */

import type { TunnelConfig } from '../../../desired/types.js';
import { lastSteps, type PlanBuilder } from '../../../plan/builder.js';
import type { FormerConfigs } from '../../../plan/capability-data/tunnel.js';
import { formerAddress } from '../../../plan/cluster/addresses.js';
import { type Draft, nodeWorkOf } from '../../../plan/draft.js';
import type { NodeWork } from '../../../plan/host/work.js';
import { isSkipped } from '../../../plan/skipped.js';
import { networksOf, tunnelLayout, unitFiles } from '../desired/files.js';
import {
  dueConfig,
  firstConfig,
  hasTunnel,
  isSameConfig,
  needsRestart,
  outdatedUnits,
  rememberedKey,
  wantedConfig,
  withFormerPeers,
} from './configs.js';
import { absentBlocker, boundIssues, bypassWarnings, outsideNote, pauseIssue } from './issues.js';
import {
  addConfig,
  addInstallation,
  addKey,
  addKeyReplacement,
  addPairTest,
  addTunnelRemoval,
} from './steps.js';

const movesAgent = ({ node, existing, need }: NodeWork): boolean =>
  need === 'replace' && formerAddress(node, existing) !== undefined;

const createsAgent = ({ need }: NodeWork): boolean => need === 'run';

const changesPath = ({ node, facts, existing }: NodeWork): boolean => {
  const { installed } = facts.tunnel ?? {};
  if (existing?.running !== true || installed === undefined) return false;
  return installed.port !== node.tunnel?.port || installed.mtu !== node.tunnel.mtu;
};

/** Returns what the hosts go back to if another port or MTU fails. No host can try those alone, or beside the present ones. */
const formerConfigs = (works: readonly NodeWork[]): FormerConfigs =>
  Object.fromEntries(
    works.flatMap(({ node, facts }) => {
      if (facts.tunnel?.installed === undefined) return [];
      const { addresses, port, mtu, peers } = facts.tunnel.installed;
      return [[node.host, { addresses, port, mtu, peers }]];
    }),
  );

/** Returns the hosts that would lose members, because this plan cannot give them their new peers. */
function hostsLeftOut(draft: Draft): string[] {
  const works = nodeWorkOf(draft);
  const inspected = works.map(({ facts }) => facts);
  const absent = draft.nodes.filter(({ host }) => draft.facts[host]?.reachable !== true);
  const hasNewKey = inspected.some(({ tunnel }) => tunnel?.key === undefined);
  const moves = works.some(movesAgent);
  const changesPort = works.some(
    (work) => changesPath(work) && work.facts.tunnel?.installed?.port !== work.node.tunnel?.port,
  );
  return absent
    .filter(({ host, advertise }) => {
      const isOutside = rememberedKey(advertise, inspected) === undefined;
      return changesPort || (moves && isOutside) || (hasNewKey && isSkipped(draft.facts, host));
    })
    .map(({ host }) => host);
}

/** Gives the new peers to the hosts whose agents are about to leave: a server needs its successors until then. */
function addToLeavingHosts(builder: PlanBuilder, draft: Draft, needs: readonly string[]): string[] {
  return draft.membership.leaving.flatMap(({ at, alive }) => {
    const installed = at?.facts.tunnel?.installed;
    if (at === undefined || !alive || installed === undefined) return [];
    if (draft.membership.placed.has(at.node.host)) return [];
    const peers = wantedConfig({ ...at.node, ...tunnelIn(draft) }, at.facts, draft.facts)?.peers ?? [];
    const { addresses, port, mtu } = installed;
    const config = withFormerPeers({ addresses, port, mtu, peers }, installed.peers);
    const restart = at.facts.tunnel?.running === undefined;
    if (!restart && isSameConfig(installed, config)) return [];
    return addConfig(builder.lane(at.node), at.facts, { config, restart, files: [], needs });
  });
}

function tunnelIn({ nodes }: Draft) {
  const tunnel = nodes[0]?.tunnel;
  return tunnel === undefined ? {} : { tunnel };
}

/** Sets up the tunnel and tests it. Returns the steps before which no agent starts or stops. */
export function openTunnel(builder: PlanBuilder, draft: Draft): readonly string[] {
  const works = nodeWorkOf(draft);
  const [first] = works;
  const tunnel = first?.node.tunnel;
  if (first === undefined || tunnel === undefined) return [];
  const leftOut = hostsLeftOut(draft);
  if (leftOut.length > 0) builder.issue(absentBlocker(leftOut));
  if (works.some(({ facts }) => facts.tunnel?.installed === undefined)) builder.issue(outsideNote(tunnel));

  const keys = works.flatMap(({ node, facts }) => {
    const lane = builder.lane(node);
    for (const issue of bypassWarnings(facts)) builder.issue(issue);
    if (facts.tunnel?.hasTools === false) addInstallation(lane, facts.tunnel);
    return facts.tunnel?.key === undefined ? addKey(lane) : [];
  });
  const configured = works.flatMap((work) => {
    const config = dueConfig(work, draft.facts);
    if (config === undefined) return [];
    const restart = needsRestart(work.facts.tunnel?.running, config);
    const files = outdatedUnits(work, config);
    return addConfig(builder.lane(work.node), work.facts, { config, restart, files, needs: keys });
  });
  const opened = [...configured, ...addToLeavingHosts(builder, draft, keys)];

  const changesMembers = works.some((work) => createsAgent(work) || movesAgent(work));
  if (works.length < 2 || (configured.length === 0 && !changesMembers)) return opened;
  const ends = tunnel.ends.filter(({ host }) => works.some(({ node }) => node.host === host));
  const firewalls = builder.steps.flatMap(({ id, action }) =>
    action.kind.startsWith('firewall-') ? id : [],
  );
  const prepared = works.flatMap(({ node }) => builder.lane(node).last ?? []);
  const isTrial = works.some(changesPath);
  if (isTrial) builder.issue(pauseIssue());
  const former = isTrial && { former: formerConfigs(works) };
  const test = addPairTest(builder, first.node, { ends, ...former }, [
    ...new Set([...opened, ...firewalls, ...(changesMembers ? prepared : [])]),
  ]);
  // A pair that stays silent must not keep an apply from repairing something else.
  if (!changesMembers && !isTrial) return opened;
  for (const { node } of works) builder.last.set(node.host, test);
  return [test];
}

/** Returns a test of whether a peer's address that the document no longer has must stay admitted. */
function stayingAddresses({ membership }: Draft, haveAllMoved: boolean): (address: string) => boolean {
  const { known, stuck, leaving, gone } = membership;
  const isAmong = (members: readonly { readonly address: string }[], address: string): boolean =>
    members.some((member) => member.address === address);
  return (address) => {
    if (!known || isAmong(stuck, address)) return true;
    return !haveAllMoved && !isAmong([...leaving, ...gone], address);
  };
}

function lastConfig(work: NodeWork, draft: Draft, haveAllMoved: boolean): TunnelConfig | undefined {
  const [wanted, first] = [wantedConfig(work.node, work.facts, draft.facts), firstConfig(work, draft.facts)];
  if (wanted === undefined || first === undefined) return undefined;
  const { addresses } = haveAllMoved ? wanted : first;
  const former = work.facts.tunnel?.installed?.peers ?? [];
  return withFormerPeers({ ...wanted, addresses }, former, stayingAddresses(draft, haveAllMoved));
}

/** Takes former members and addresses out of the tunnel, or removes it. Without a leader, the members are unknown. */
export function narrowTunnel(builder: PlanBuilder, draft: Draft): void {
  const works = nodeWorkOf(draft);
  const haveAllMoved = works.length === draft.nodes.length && works.every(({ held }) => held === undefined);
  // Resolvers and registrars use the former addresses until they are updated too.
  const [afterLeaving, afterAll] = [builder.before('closing'), lastSteps(builder)];
  for (const work of works) {
    const { node, facts } = work;
    const [first, last] = [firstConfig(work, draft.facts), lastConfig(work, draft, haveAllMoved)];
    if (first === undefined || last === undefined) {
      if (!hasTunnel(work) || !haveAllMoved || draft.membership.stuck.length > 0) continue;
      for (const issue of boundIssues(facts)) builder.issue(issue);
      addTunnelRemoval(builder.lane(node), afterAll);
    } else if (!isSameConfig(first, last)) {
      const restart = needsRestart(first, last);
      if (restart) for (const issue of boundIssues(facts, [node.advertise])) builder.issue(issue);
      const files = restart ? unitFiles(tunnelLayout(node.clusterId), networksOf(last)) : [];
      const needs = works.some(movesAgent) ? afterAll : afterLeaving;
      addConfig(builder.lane(node), facts, { config: last, restart, files, needs });
    }
  }
}

/**
 * Replaces the keys along with all other secrets, one host at a time. No record says which are new, so a run that continues the
 * replacement replaces them all again. Without every host, the replacement waits as a whole.
 */
export function replaceKeys(builder: PlanBuilder, draft: Draft): void {
  const works = nodeWorkOf(draft);
  if (draft.options.secrets?.exposure === undefined || works.length < draft.nodes.length) return;
  let needs = lastSteps(builder);
  for (const { node } of works)
    if (node.tunnel !== undefined) needs = [addKeyReplacement(builder.lane(node), node.tunnel.ends, needs)];
}
