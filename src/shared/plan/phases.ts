/** Phases of the plan that brings the hosts to the state in the document. */

import { type CapabilityName, hooks, type Parts } from '../capabilities/contract/index.js';
import { checkAdoption } from './adopted/unfinished.js';
import { settingsIssues } from './agent-config/changes.js';
import { validateFirst } from './agent-config/validate.js';
import type { PlanBuilder } from './builder.js';
import { PLAN_PARTS } from './capabilities.js';
import { addAddressChecks } from './cluster/address-checks.js';
import { addMinQuorum, addSettings } from './cluster/autopilot.js';
import { settleBootstrapFlags } from './cluster/bootstrap-flags.js';
import { prepareDatacenter } from './cluster/datacenter.js';
import { addFailedChecks } from './cluster/failed-checks.js';
import { addFormerFirewalls } from './cluster/former-firewalls.js';
import { ipv6Issues } from './cluster/ipv6.js';
import { addLeaderlessIssues, isLeaderless } from './cluster/leadership.js';
import { addLeaving, addMoves } from './cluster/leaving.js';
import { leavingIssues } from './cluster/leaving-issues.js';
import { dataIssues } from './cluster/migration-issues.js';
import { addNodeRegistration } from './cluster/node-ids.js';
import { addBackupContainerRemovals } from './cluster/old-containers.js';
import { noteOldHosts } from './cluster/old-hosts.js';
import { onlyServerAddressIssues } from './cluster/only-server-address.js';
import { addInOrder, type MakeTokens } from './cluster/order.js';
import { hostsWithList } from './cluster/peer-lists.js';
import { reportReturned } from './cluster/returned.js';
import { atOnceBy, writesStop } from './cluster/rolling.js';
import { addSoleServerRenames } from './cluster/sole-server.js';
import { addStaleClosing } from './cluster/stale-rules.js';
import { takenAddressIssues } from './cluster/taken-addresses.js';
import { tunnelMoveIssues } from './cluster/tunnel-moves.js';
import { documentIssues } from './document-issues.js';
import { type Draft, findingPhase, nodeWorkOf, type Phase, phase } from './draft.js';
import { checkForwarding } from './host/forwarding.js';
import { archiveBlocker, pullWarning } from './host/image.js';
import { checkObstacles } from './host/obstacles.js';
import { checkRuntime } from './host/runtime.js';
import { addServices } from './host/services.js';
import { addSnapshots, refuseLegacyTokens, upgradeNote, versionIssues } from './host/versions.js';
import type { NodeWork } from './host/work.js';
import { moveWorkdirs } from './host/workdir-move.js';
import { limitIssues } from './limit.js';
import { lineageIssues } from './lineage/issues.js';
import { checkListen } from './listen.js';
import { hasJustLostData } from './lost-data/facts.js';
import { lostDataIssues } from './lost-data/issues.js';
import { networkIssues } from './networks.js';
import { withSafetySnapshots } from './safety-snapshots.js';
import { addTokens } from './security/acl.js';
import { addCaReplacement } from './security/ca-replacement.js';
import { addExposureCheck, afterExposedTokens, exposureIssues, unlessExposed } from './security/exposure.js';
import { keepGossipKeys } from './security/kept-gossip-keys.js';
import { removeKeysAfterRotation, repairKeyrings, warnOfQueuedRequests } from './security/keyring.js';
import { openAgentIssues } from './security/open-agents.js';
import { unfulfilledRequestIssue } from './security/requested.js';
import { addRounds } from './security/roll-out.js';
import { addRotation } from './security/rotation.js';
import { secretIssues } from './security/secrets.js';
import { aclSeen } from './security/seen.js';
import { tokensOf } from './security/token-state.js';
import { addLeftoverRemoval, addNodeTokenRemoval, writeTokens } from './security/tokens.js';
import { changesHost } from './step-kinds.js';
import { reportUnread } from './unread.js';
import { checkUnreported } from './unreported.js';

/** Reports risky choices in the document. */
const checkDocument = phase((builder, { topology, nodes, facts }) =>
  documentIssues(topology, nodes, facts, builder),
);

/** Reports settings that have no effect, and logs without a limit. */
const checkSettings = phase((builder, { topology, nodes, facts }) => {
  for (const issue of settingsIssues(topology, nodes, facts)) builder.issue(issue);
});

/** Reports issues of the Consul versions that are to run. */
const checkVersions = phase((builder, { topology, nodes, facts }) =>
  versionIssues(topology, nodes, facts, builder),
);

/** Reports images that a host may fail to pull, and archives that cannot be verified. */
const checkImages = phase((builder, { nodes, facts, options }) => {
  const unpulled = pullWarning(nodes, facts, options.archive === true);
  const unproven = archiveBlocker(nodes, facts, options.archiveKnown);
  for (const issue of [unpulled, unproven]) if (issue !== null) builder.issue(issue);
});

/** Reports blockers for the document's `secure` settings. */
const checkSecrets = phase((builder, { topology, nodes, facts, rollOut, options }) =>
  secretIssues(topology, nodes, facts, rollOut, options.secrets, builder),
);

/** Reports the effects on nodes that were removed from the document or moved to another host. */
const checkFormerNodes = phase((builder, draft) => leavingIssues(builder, draft));

/** Blocks changes that would lose the data of a datacenter. */
const checkDataLoss = phase(dataIssues);

/** Lets new nodes reach the agents that they replace. */
const openFormerFirewalls = findingPhase((builder, draft) => ({
  membership: addFormerFirewalls(builder, draft),
}));

/** Lets agents register again whose names the catalog has with other node IDs. */
const reregisterNodes = phase(addNodeRegistration);

/** Prepares every host with the steps that depend on no other host. */
const prepareHosts = findingPhase(
  (builder, { topology, nodes, facts, rollOut, membership, options, emptied }) => ({
    datacenters: topology.datacenters.map(({ name }) =>
      prepareDatacenter(
        name,
        nodes.filter(({ datacenter }) => datacenter === name),
        facts,
        {
          ...options,
          rollOut,
          membership,
          lostData: emptied.has(name) || hasJustLostData(topology, facts, name),
        },
        topology,
        builder,
      ),
    ),
  }),
);

/** Returns the function that adds the steps creating tokens, for whichever phase needs them first. */
const tokenMaker =
  (builder: PlanBuilder, draft: Draft): MakeTokens =>
  (needs) =>
    addTokens(builder, draft, nodeWorkOf(draft), needs);

/** Starts and recreates agents, with the tokens that they need. */
const startAgents = findingPhase((builder, draft) => ({
  ordered: addInOrder(builder, {
    ...draft,
    atOnce: atOnceBy(draft.topology),
    secrets: draft.options.secrets,
    makeTokens: tokenMaker(builder, draft),
  }),
}));

/** Returns the leaderless datacenters, where no agent may be stopped; none if a user typed the cluster's name. */
const leaderlessDatacenters = ({ datacenters, options, topology }: Draft): Draft['datacenters'] =>
  options.withoutLeader === topology.name ? [] : datacenters.filter(isLeaderless);

/** Returns whether the cluster has its leaders. Agents that reject the read token report none, although there is one. */
const isLed = (draft: Draft): boolean =>
  leaderlessDatacenters(draft).length === 0 || aclSeen(draft.facts) !== undefined;

/** Returns whether ACLs are in force: not while they are being turned on. */
const hasAcls = ({ topology, rollOut }: Draft): boolean => topology.secure.acl && !rollOut.active.has('acl');

/** Saves snapshots before servers get a newer Consul. */
const snapshotBeforeUpgrade = findingPhase((builder, draft) => {
  const { datacenters, options } = draft;
  const led = options.snapshot === false ? [] : datacenters.filter(({ leadership }) => leadership === 'led');
  return { saved: addSnapshots(builder, led, hasAcls(draft)) };
});

/** Lets new and changed addresses through the capabilities' own rules. */
const admitAddresses = findingPhase((builder, draft) => {
  const { membership, saved } = draft;
  const ids = hooks(PLAN_PARTS, 'admitAddresses').flatMap((add) => add(builder, draft));
  return {
    membership: { ...membership, opened: [...(membership.opened ?? []), ...ids] },
    saved: [...saved, ...ids],
  };
});

/** Frees the names of nodes that move to another host, and the hosts of nodes that are renamed. */
const moveNodes = findingPhase((builder, draft) => {
  const { datacenters, facts, saved } = draft;
  if (leaderlessDatacenters(draft).length > 0) return {};
  const { membership, works: renamed } = addSoleServerRenames(builder, draft, nodeWorkOf(draft));
  const works = addMoves(builder, membership, renamed, facts, {
    needs: saved,
    keepData: draft.options.keepData === true,
  });
  return {
    membership,
    datacenters: datacenters.map((datacenter) => ({
      ...datacenter,
      works: works.filter(({ node }) => node.datacenter === datacenter.name),
    })),
  };
});

/** Adds the steps of capabilities that precede the agents' own, on some hosts. */
const prepareCapabilitiesOn = (isChosen: (work: NodeWork) => boolean): Phase =>
  findingPhase((builder, draft) => {
    const datacenters = draft.datacenters.map((one) => ({ ...one, works: one.works.filter(isChosen) }));
    const ids = hooks(PLAN_PARTS, 'beforeAgents').flatMap((add) => add(builder, { ...draft, datacenters }));
    return { saved: [...draft.saved, ...ids] };
  });

/** A move starts an agent on such a host, so it is prepared first. The other hosts' steps may wait for the moved servers. */
const isNewHost = ({ facts }: NodeWork): boolean => facts.containers.length === 0;

/** Makes former nodes leave, and cleans up their hosts. Needs a leader. */
const removeFormerNodes = findingPhase((builder, draft) => {
  const { membership, ordered, facts, options } = draft;
  if (!membership.known || leaderlessDatacenters(draft).length > 0) return {};
  const keepData = options.keepData === true;
  const left = addLeaving(builder, membership, nodeWorkOf(draft), facts, { keepData });
  return { ordered: { ...ordered, ended: [...ordered.ended, ...left] } };
});

/** Restarts every agent to secure the cluster, or rotates the gossip key. Both need a leader. */
const rollOutSecurity = phase((builder, draft) => {
  const { rollOut, ordered, options, topology } = draft;
  if (leaderlessDatacenters(draft).length > 0) return;
  const works = nodeWorkOf(draft);
  if (rollOut.change === 'roll-out')
    addRounds(builder, works, {
      rollOut,
      atOnce: atOnceBy(topology),
      needs: ordered.ended,
      makeTokens: tokenMaker(builder, draft),
    });
  else if (rollOut.change === 'rotation' && options.secrets !== undefined)
    addRotation(builder, works, options.secrets, ordered.ended);
});

/** Changes the keys that agents use among each other. */
const changeAgentKeys: Phase = (draft) =>
  [rollOutSecurity, phase(removeKeysAfterRotation), phase(warnOfQueuedRequests)].reduce(
    (before, next) => next(before),
    draft,
  );

/** Registers services. */
const registerServices = phase((builder, draft) => {
  const { topology, rollOut, ordered } = draft;
  const late = rollOut.active.has('acl');
  addServices(
    builder,
    nodeWorkOf(draft).filter(({ held }) => held === undefined),
    topology.secure.acl,
    {
      late,
      tokens: late ? [] : ordered.given,
      proven: ordered.proven,
      makeTokens: tokenMaker(builder, draft),
    },
  );
});

/** Removes tokens of former nodes and firewall rules that are no longer needed. Skipped without a leader: membership is then unknown. */
const revokeFormerAccess = phase((builder, draft) => {
  if (leaderlessDatacenters(draft).length > 0) return;
  const works = nodeWorkOf(draft);
  const { membership } = draft;
  const former = [...membership.leaving.filter(({ moved }) => !moved), ...membership.gone];
  const nodes = former.map(({ name }) => name);
  const tokens = nodes.flatMap(tokensOf);
  const taken = hasAcls(draft)
    ? [...addNodeTokenRemoval(builder, draft, nodes, tokens), ...addLeftoverRemoval(builder, draft)]
    : [];
  addStaleClosing(builder, works, taken);
});

/** Sets autopilot's MinQuorum to the number of servers in the document. */
const setMinQuorum = phase((builder, draft) => {
  for (const { name } of draft.topology.datacenters)
    addMinQuorum(
      builder,
      draft.nodes.filter(({ datacenter }) => datacenter === name),
      draft.facts,
      nodeWorkOf(draft),
      draft.options.minQuorum,
    );
});

/** Applies the document's autopilot settings. */
const configureAutopilot = phase((builder, { datacenters, facts, topology }) => {
  for (const { works } of datacenters) addSettings(builder, works, facts, topology.autopilot);
});

/** Returns a capability's phase under its name, which `APPLY` must have. */
function capability<Name extends CapabilityName>(name: Name): Record<Name, Phase> {
  const own = phase((builder, draft) => {
    const revoke = (node: string, token: string): readonly string[] =>
      hasAcls(draft) ? addNodeTokenRemoval(builder, draft, [node], [token]) : [];
    PLAN_PARTS[name].phase(
      builder,
      draft,
      isLed(draft) ? { make: tokenMaker(builder, draft), revoke } : null,
    );
  });
  return { [name]: own } as Record<Name, Phase>;
}

/** Removes containers that an interrupted recreation left. */
const removeLeftoverContainers = phase((builder, draft) =>
  addBackupContainerRemovals(builder, nodeWorkOf(draft)),
);

/** Repeats the checks that failed in an earlier run. */
const repeatFailedChecks = phase(addFailedChecks);

/** Replaces the CA. That takes long, so it comes after everything that replaces or revokes a token. */
const replaceCa = phase((builder, draft) => addCaReplacement(builder, draft, isLed(draft)));

/** Reports consequences of the steps: interrupted writes, upgrades, and requested actions that the plan does not perform. */
const reportConsequences = phase((builder, draft) => {
  const { nodes, facts, rollOut, options } = draft;
  writesStop(builder, nodes, facts);
  refuseLegacyTokens(builder, nodeWorkOf(draft), options.secrets?.legacy);
  upgradeNote(builder, nodeWorkOf(draft));
  unfulfilledRequestIssue(builder, rollOut, options.secrets?.asked);
});

/** Reports the changes that are deferred in datacenters without a leader. */
const reportLeaderless = phase((builder, draft) => {
  // Without their token the agents do not name their leader, and the plan is blocked anyway.
  if (draft.issues.some(({ code }) => code === 'secrets-missing' || code === 'secrets-needed')) return;
  // An unfinished recovery blocks it too, and --without-leader would not help.
  if (hostsWithList(draft.topology, draft.observed).length > 0) return;
  const alone = !draft.steps.some(changesHost);
  const restarts = draft.rollOut.change !== 'none';
  for (const datacenter of leaderlessDatacenters(draft))
    addLeaderlessIssues(builder, datacenter, { restarts, alone, cluster: draft.topology.name });
});

/** Reports servers that were declared lost and have returned, and the old hosts of moved nodes. */
const reportReturnedServers = phase((builder, { topology, observed }) => {
  reportReturned(builder, topology, observed);
  noteOldHosts(builder, topology);
});

/** Puts snapshots first if any step deletes a server's data. */
const snapshotBeforeDataLoss: Phase = (draft) => ({
  ...draft,
  ...withSafetySnapshots(draft, draft.topology, draft.observed, draft.options),
});

/** Phases in order; each appends its steps and issues, except the last two, whose steps come first. */
export const APPLY = {
  checkLostData: phase(lostDataIssues),
  checkLineage: phase(lineageIssues),
  checkAdoption,
  checkDocument,
  checkOpenAgents: phase(openAgentIssues),
  checkListen,
  checkIpv6: phase(ipv6Issues),
  checkOnlyServerAddress: phase(onlyServerAddressIssues),
  checkTakenAddresses: phase(takenAddressIssues),
  checkRuntime,
  checkForwarding,
  checkSettings,
  checkVersions,
  checkImages,
  checkSecrets,
  checkExposure: phase(exposureIssues),
  checkFormerNodes,
  checkDataLoss,
  writeTokens,
  repairKeyrings: phase(repairKeyrings),
  reregisterNodes,
  openFormerFirewalls,
  prepareHosts,
  checkTunnelMoves: phase(tunnelMoveIssues),
  checkNetworks: phase(networkIssues),
  snapshotBeforeUpgrade,
  admitAddresses,
  testAddresses: findingPhase(addAddressChecks),
  prepareNewHosts: prepareCapabilitiesOn(isNewHost),
  moveNodes,
  prepareCapabilities: prepareCapabilitiesOn((work) => !isNewHost(work)),
  startAgents,
  removeFormerNodes,
  changeAgentKeys: unlessExposed(changeAgentKeys),
  registerServices,
  ...capability('applications'),
  ...capability('dns'),
  setMinQuorum,
  configureAutopilot,
  ...capability('scheduled-snapshots'),
  ...capability('registrar'),
  removeLeftoverContainers,
  revokeFormerAccess,
  changeExposedKeys: afterExposedTokens(changeAgentKeys),
  repeatFailedChecks,
  ...capability('port-guard'),
  settleBootstrapFlags: phase(settleBootstrapFlags),
  ...capability('tunnel'),
  replaceCa,
  checkReplacement: phase(addExposureCheck),
  moveWorkdirs,
  keepGossipKeys,
  reportConsequences,
  reportLeaderless,
  reportReturnedServers,
  checkObstacles,
  checkUnreported,
  reportUnread,
  checkLimit: phase(limitIssues),
  validateConfigFirst: validateFirst,
  snapshotBeforeDataLoss,
} satisfies Readonly<Record<string, Phase>> & Parts<Phase>;
