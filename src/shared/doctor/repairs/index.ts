/** Finds the repair of a finding. Pure. */
import { hasLostData, isSplit } from '../../live/server-sets.js';
import { msg } from '../../text/index.js';
import type { FindingCode } from '../codes.js';
import type { Finding, InspectedEvidence } from '../types.js';
import { allowDns, newAgentToken } from './acl.js';
import { deregister, deregisterNode, destroySession, forceLeave } from './catalog.js';
import { allowRejoin, moveDamaged, newNodeId, restoreAccess, useClusterKey } from './data.js';
import { openPorts } from './ports.js';
import {
  raiseConnectionLimit,
  raiseFileLimit,
  reloadCertificate,
  start,
  startDocker,
  stopAwaiting,
} from './process.js';
import { chooseSide, leads, repairPeers, sidesOf } from './raft.js';
import {
  endBootstrap,
  rename,
  setAdvertise,
  setBind,
  setDatacenter,
  setExpect,
  setJoin,
} from './settings.js';
import { byOperation, type Repairer, Site } from './site.js';
import type { Repair, RepairOperation, RepairStep } from './types.js';

/** An apply restores what the document describes; elsewhere the other repair is used. */
const applyOr =
  (otherwise?: Repairer): Repairer =>
  (site) =>
    site.managed ? byOperation(msg`Apply the document`, { kind: 'apply' }) : otherwise?.(site);

const REPAIRERS: Readonly<Partial<Record<FindingCode, Repairer>>> = {
  'agent-stopped': start,
  'agent-paused': start,
  'start-timeout': stopAwaiting,
  'no-agent': applyOr(),
  'docker-unavailable': startDocker,
  'config-invalid': applyOr(),
  'bind-address': applyOr(setBind),
  'permission-denied': (site) => restoreAccess(site) ?? applyOr()(site),
  'data-corrupt': moveDamaged,
  'offline-too-long': allowRejoin,
  'file-limit': raiseFileLimit,
  'certificate-unreadable': applyOr(),
  'certificate-expired': applyOr(),
  'certificate-not-yet-valid': applyOr(),
  'certificate-untrusted': applyOr(),
  'certificate-name': applyOr(),
  'certificate-ends': applyOr(),
  'certificate-not-loaded': reloadCertificate,
  'tls-mismatch': applyOr(),
  'auto-encrypt-failed': applyOr(),
  'gossip-key-mismatch': useClusterKey,
  'keyring-differs': applyOr(),
  'datacenter-mismatch': applyOr(setDatacenter),
  'node-id-duplicate': newNodeId,
  'node-name-duplicate': rename,
  'advertise-unreachable': applyOr(setAdvertise),
  'gossip-blocked': openPorts,
  'rpc-blocked': openPorts,
  'udp-blocked': openPorts,
  'udp-filtered': openPorts,
  'wan-blocked': (site) => openPorts(site) ?? applyOr()(site),
  'not-joining': applyOr(setJoin),
  'split-servers': chooseSide,
  'bootstrap-missing': applyOr(setExpect),
  'bootstrap-mismatch': applyOr(setExpect),
  'bootstrap-unmet': applyOr(setExpect),
  'bootstrap-left-on': (site) => (site.managed ? undefined : endBootstrap(site)),
  'peer-address-changed': repairPeers,
  'server-data-lost': repairPeers,
  'servers-down': repairPeers,
  'stale-peer': repairPeers,
  'node-id-differs': applyOr(deregisterNode),
  'token-rejected': applyOr(newAgentToken),
  'agent-token-denied': applyOr(newAgentToken),
  'dns-denied': applyOr(allowDns),
  'dns-hidden': (site) =>
    site.evidence.managesDns && site.live.problems.some(({ code }) => code === 'dns-denied')
      ? applyOr()(site)
      : undefined,
  'connection-limit': raiseConnectionLimit,
  'member-failed': forceLeave,
  // Autopilot removes a server's old name, and with it, for a while, its vote.
  'node-renamed': (site) =>
    site.members.some(({ name, server }) => server && name === site.finding.node)
      ? undefined
      : forceLeave(site),
  'zombie-instance': deregister,
  'lock-without-ttl': destroySession,
  'service-missing': applyOr(),
  'node-differs': applyOr(),
  'registrar-down': applyOr(),
  'resolver-down': applyOr(),
  'tunnel-down': applyOr(),
  'tunnel-silent': applyOr(),
  'env-file-outdated': applyOr(),
  'port-open': applyOr(),
};

/** The operations that cannot remove one side of a split cluster, or write to the wrong one. */
const SAFE_WHILE_SPLIT: readonly RepairOperation['kind'][] = ['start', 'snapshot-sides'];

/** A terminal would not show such a command as it runs. */
const isPrintable = ({ commands }: RepairStep): boolean => !/[\p{Cc}\p{Cf}]/u.test(commands.join(''));

/** Returns undefined if a repair would be a guess. Never call it with the evidence of a report, which is untrusted. */
export function repairOf(finding: Finding, evidence: InspectedEvidence): Repair | undefined {
  const repairer = REPAIRERS[finding.code];
  if (repairer === undefined) return undefined;
  const site = new Site(finding, evidence);
  const repair = repairer(site);
  if (repair === undefined) return undefined;
  const { operation, steps, choices = [] } = repair;
  if (operation !== undefined && !SAFE_WHILE_SPLIT.includes(operation.kind))
    if (isSplit(site.live.problems) || sidesOf(site).length > 1 || site.servers.filter(leads).length > 1)
      return undefined;
  // A server that was declared lost blocks every apply, and must not start with its old data.
  const lost = site.lostServers;
  if (operation?.kind === 'apply' && lost.length > 0) return undefined;
  if (operation?.kind === 'start' && lost.includes(operation.node)) return undefined;
  // Only the user may decide to go on without the data.
  if (operation !== undefined && hasLostData(site.live.problems)) return undefined;
  return [...steps, ...choices.flatMap((choice) => choice.steps)].every(isPrintable) ? repair : undefined;
}

/** Returns the commands of a step as one that can be pasted, and stops at the first failure. */
export const scriptOf = ({ commands }: Pick<RepairStep, 'commands'>): string => commands.join(' &&\n');
