/** Plan issues about the expiry of the CA and of certificates that remain on hosts. */
import { type Message, msg, suggest } from '../../text/index.js';
import { certificateLifetimeOf } from '../../topology/certificate-lifetime.js';
import type { Topology } from '../../topology/types.js';
import type { PlanBuilder } from '../builder.js';

/** Expiry dates (ISO 8601) from the secret store. */
export interface CertificateDates {
  /** Present only if the CA has expired, or is about to. */
  readonly ca?: { readonly ends: string; readonly expired: boolean };
  /** The latest certificate that Raftyard issued for each node, including former ones. */
  readonly nodes: ReadonlyMap<string, string>;
  /** The store has the CA's certificate, but not its key. */
  readonly cannotIssue?: true;
  /** Raftyard did not create the CA. */
  readonly ownCa?: true;
  /** The certificates in use that Raftyard did not issue, by node. The digest excludes intermediates. */
  readonly supplied?: ReadonlyMap<string, { readonly sha256: string; readonly due: boolean }>;
}

/** Returns how long the certificate on a node's host stays valid. Consul issues those of clients, by default for 72 hours. */
export function certificateValidity(
  topology: Topology,
  node: string,
  secrets: { readonly certificates?: CertificateDates } | undefined,
): Message {
  const dates = secrets?.certificates;
  const lifetime = certificateLifetimeOf(topology);
  if (dates === undefined)
    return lifetime === undefined
      ? msg`the certificate of ${node} can stay valid for as long as the CA`
      : msg`the certificate of ${node} stays valid for up to ${lifetime} after it was issued`;
  const ends = dates.nodes.get(node);
  return ends === undefined
    ? msg`the certificate of ${node} stays valid for up to 72 hours after its last renewal`
    : msg`the certificate of ${node} is valid until ${ends}`;
}

/** Blocks a plan whose CA has expired, and warns before that. */
export function caIssue(builder: PlanBuilder, dates: CertificateDates | undefined): void {
  if (dates?.ca === undefined) return;
  const { ends, expired } = dates.ca;
  builder.issue({
    severity: expired ? 'blocker' : 'warning',
    code: expired ? 'ca-expired' : 'ca-expires',
    message: expired
      ? msg`the CA of this cluster expired at ${ends}: it cannot issue valid certificates`
      : msg`the CA of this cluster expires at ${ends}, along with all its certificates`,
    hint: dates.ownCa
      ? msg`Create a new CA, import it${suggest('import-ca')}, and apply. See “Replace the CA” in the guide.`
      : msg`Replace the CA${suggest('rotate-ca')}.`,
  });
}
