/** Closes the ports of running agents, and stops admitting old addresses. Either can cut off a member, so each host tries it first. */

import type { GuardSettings, PrivateRules } from '../../../desired/types.js';
import { groupBy } from '../../../group-by.js';
import type { Lane, PlanBuilder } from '../../../plan/builder.js';
import type { TrialAction } from '../../../plan/capability-data/port-guard.js';
import { type Draft, nodeWorkOf } from '../../../plan/draft.js';
import type { NodeWork } from '../../../plan/host/work.js';
import { isSampled, samplesOf } from '../../../plan/scale.js';
import { commandLine } from '../../../shell/quote.js';
import { msg, nameList, offering } from '../../../text/index.js';
import { equal } from '../../../topology/compare.js';
import { installedOn, notAdmitted } from './private-rules.js';
import { addGuard } from './steps.js';
import { differenceOf } from './wording.js';

const isServer = ({ node }: NodeWork): boolean => node.role === 'server';

const closesMore = (from: PrivateRules | undefined, to: PrivateRules | undefined): boolean =>
  (to?.consul ?? []).some((entry) => !from?.consul.includes(entry));

/** Returns whether every member and the address that it sends from are known. */
function knowsMembers({ membership, datacenters }: Draft): boolean {
  const areReported = datacenters.every(
    ({ leadership, works }) =>
      leadership === 'new' || works.some(({ facts }) => facts.agent?.members !== undefined),
  );
  return membership.inspected && (membership.known || areReported);
}

/** Blocks the plan if it closes Consul's ports to a live member that is not in the document. */
function refuseCutOff(builder: PlanBuilder, draft: Draft): void {
  const works = nodeWorkOf(draft);
  const closing = works.find(({ facts, guard }) => closesMore(installedOn(facts), guard?.last?.private));
  const admitted = closing?.guard?.last?.private?.admitted;
  if (admitted === undefined) return;
  const names = new Set([
    ...draft.nodes.map(({ node }) => node),
    ...draft.membership.leaving.map(({ name }) => name),
  ]);
  const others = works
    .flatMap(({ facts }) => facts.agent?.members ?? [])
    .filter(({ name, alive }) => alive && !names.has(name));
  const outside = new Set(
    notAdmitted(
      others.map(({ address }) => address),
      admitted,
    ),
  );
  if (outside.size === 0) return;
  const cutOff = others.flatMap(({ name, address }) => (outside.has(address) ? name : []));
  builder.issue({
    severity: 'blocker',
    code: 'private-cut-off',
    message: msg`Making Consul’s ports private would disconnect members that are not in the document: ${nameList(cutOff)}`,
    hint: offering(
      msg`Add their hosts or their networks to the document, or write no-consul instead of consul in privatePorts.`,
      'networks',
      'private-ports',
    ),
  });
}

/** Returns a function that names a node's peers. A server tests all members, and a client in a large cluster a sample. */
function peerFinder(draft: Draft): (work: NodeWork) => TrialAction['peers'] {
  const works = nodeWorkOf(draft);
  const datacenters = groupBy(works, ({ node }) => node.datacenter);
  const samples = new Map(
    isSampled(draft.topology)
      ? [...datacenters.values()].flatMap((own) => [...samplesOf(own, isServer)])
      : [],
  );
  return (work) => {
    const { datacenter, wanAddress } = work.node;
    const own = (isServer(work) ? undefined : samples.get(work)) ?? datacenters.get(datacenter) ?? [];
    const remote = isServer(work)
      ? works.filter((one) => isServer(one) && one.node.datacenter !== datacenter)
      : [];
    return [
      ...own
        .filter((one) => one !== work)
        .map((one) => ({ host: one.node.host, address: one.node.advertise, server: isServer(one) })),
      ...remote.map(({ node }) => ({
        host: node.host,
        address: node.wanAddress,
        server: true,
        overWan: wanAddress,
      })),
    ];
  };
}

/** Returns the part of the rules that can cut off a member. */
const tried = ({ consul, admitted, bridges }: PrivateRules): PrivateRules => ({
  consul,
  ports: [],
  admitted,
  bridges,
});

function addTrial(lane: Lane, action: TrialAction, needs: readonly string[]): void {
  lane.add(action, {
    title: msg`Try Consul’s private ports on ${lane.node.host}`,
    before: msg`untested`,
    after: msg`new TCP and UDP connections between the members work in both directions`,
    note: msg`Sets the rules only for the time of this test, so that they cannot cut off a member for good.`,
    needsRoot: true,
    needs,
    commands: action.peers.map(({ address, overWan }) =>
      commandLine(['nc', '-z', address, overWan === undefined ? '8301' : '8302']),
    ),
  });
}

/**
 * Adds the steps that take each guard from its first settings to its last.
 * @param settled the steps after which every agent has its final address
 */
export function addNarrowing(
  builder: PlanBuilder,
  draft: Draft,
  settled: readonly string[],
  isLed: boolean,
): void {
  refuseCutOff(builder, draft);
  const works = nodeWorkOf(draft);
  const mayNarrow = isLed && knowsMembers(draft);
  const peersOf = peerFinder(draft);
  const narrow = (work: NodeWork, needs: readonly string[]): string | undefined => {
    const { first, last } = work.guard ?? {};
    if (first === undefined || last === undefined) return undefined;
    const { local } = work.held === undefined ? last : first;
    const settings: GuardSettings = {
      bridge: last.bridge,
      api: work.held === undefined ? last.api : first.api,
      private: mayNarrow ? last.private : first.private,
      ...(last.labeled && { labeled: mayNarrow ? last.labeled : first.labeled }),
      ...(local && { local }),
    };
    if (equal(settings, first)) return undefined;
    const lane = builder.lane(work.node);
    const rules = settings.private;
    if (
      rules !== undefined &&
      rules.consul.length > 0 &&
      !equal(tried(rules), first.private && tried(first.private))
    )
      addTrial(
        lane,
        { kind: 'private-trial', bridge: last.bridge, rules: tried(rules), peers: peersOf(work) },
        needs,
      );
    return addGuard(lane, work.facts, settings, { before: differenceOf(first, settings), needs });
  };
  let needs = settled;
  for (const server of works.filter(isServer)) {
    const id = narrow(server, needs);
    if (id !== undefined) needs = [id];
  }
  for (const client of works.filter((work) => !isServer(work))) narrow(client, needs);

  const waiting = works.filter(
    ({ guard }) => !mayNarrow && closesMore(guard?.first?.private, guard?.last?.private),
  );
  if (waiting.length > 0)
    builder.issue({
      severity: 'warning',
      code: 'private-waits',
      message: msg`Consul’s ports stay open on ${nameList(waiting.map(({ node }) => node.host))}, because not all members can be tested`,
      hint: msg`Apply again without a limit, when the cluster has a leader and all hosts are reachable.`,
    });
}
