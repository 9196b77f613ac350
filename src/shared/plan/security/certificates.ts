/** Certificates of running agents in a plan: reloading them, and recovering a datacenter whose certificates have expired. */
import type { DesiredNode } from '../../desired/index.js';
import { isFromNextCa } from '../../desired/next-ca.js';
import { commandLine } from '../../shell/quote.js';
import { asAgent, msg } from '../../text/index.js';
import type { Lane, PlanBuilder } from '../builder.js';
import type { ContainerFacts, ReachableFacts } from '../facts.js';
import type { NodeWork } from '../host/work.js';
import type { PlanSecrets, SecretNeed } from './secrets.js';

/** Changes that an agent's certificates need. */
export interface CertificateNeed {
  /** Certificate files to write. */
  readonly files: readonly SecretNeed[];
  /** The agent uses other certificates than the stored ones. */
  readonly outdated: boolean;
  /** Other agents cannot connect to this server: its files are written before anything else, and wait for no quorum. */
  readonly unusable: boolean;
}

/** Returns the file with an agent's own certificate; undefined if it has none, as with auto-encrypt. */
const ownCertificate = ({ secret }: DesiredNode): SecretNeed | undefined =>
  secret?.files.find(({ path }) => path.endsWith('/agent.pem'));

/** Compares an agent's files, and the certificate that it presents, with the stored ones. @param needs its secret files to write */
export function certificateNeed(
  node: DesiredNode,
  { certificate: presented, agent, workdir }: ReachableFacts,
  existing: ContainerFacts | undefined,
  needs: readonly SecretNeed[],
  secrets: PlanSecrets | undefined,
): CertificateNeed {
  const files = needs.filter(({ path }) => path !== node.secret?.path);
  const own = ownCertificate(node);
  const had = existing !== undefined && workdir.files.some(({ path }) => path === own?.path);
  if (own === undefined || secrets === undefined || !had)
    return { files, outdated: files.length > 0, unusable: false };
  const supplied = isFromNextCa(own) ? undefined : secrets.certificates?.supplied?.get(node.node);
  const stored = supplied?.sha256 ?? secrets.digest(own.template);
  const outdated = files.length > 0 || (presented !== undefined && presented.sha256 !== stored);
  const broken = presented === undefined ? (agent?.leader ?? '') === '' : presented.expired;
  return { files, outdated, unusable: node.role === 'server' && outdated && broken };
}

/** Adds a reload of an agent that keeps running: it reads its certificates again without a restart. @returns its ID */
export function addReload(lane: Lane, { certificate: presented }: ReachableFacts): string {
  const { node } = lane;
  const certificate = node.role === 'server' ? ownCertificate(node)?.path : undefined;
  return lane.add(
    { kind: 'agent-reload', ...(certificate === undefined ? {} : { certificate }) },
    {
      title: msg`Reload the certificates of ${node.node}`,
      before:
        presented?.expired === true
          ? msg`its certificate expired at ${presented.ends}`
          : msg`the previous certificate is still in use`,
      after: msg`new connections use the new certificate; nothing is restarted`,
      commands: [commandLine(['docker', 'exec', node.container.name, 'consul', 'reload'])],
    },
  );
}

/**
 * Adds restarts of the clients that lost their servers. A client without a valid certificate requests one at intervals of up to ten
 * minutes, but immediately when it starts. Source: agent/auto-config/auto_config.go of Consul 1.16.
 * @param needs steps after which the servers have a leader
 */
export function addClientRestarts(
  builder: PlanBuilder,
  works: readonly NodeWork[],
  needs: readonly string[],
): void {
  for (const { node, existing, certificates } of works) {
    if (certificates?.restart === undefined || existing === undefined) continue;
    const optional = certificates.restart === 'unless-back';
    builder.lane(node).add(
      { kind: 'container-restart', name: existing.name, ...(optional ? { unlessBack: true } : {}) },
      {
        title: optional
          ? msg`Restart ${asAgent(node.node)} unless it reconnects by itself`
          : msg`Restart ${asAgent(node.node)} with its new certificates`,
        before: msg`it cannot connect to the servers`,
        after: msg`connected, with a valid certificate`,
        risk: 'medium',
        commands: [commandLine(['docker', 'restart', existing.name])],
        needs,
      },
    );
  }
}
