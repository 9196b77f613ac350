/** Reads from the hosts' files how far the replacement of the CA has come. */
import type { DesiredNode } from '../../desired/index.js';
import { filesDuringReplacement, fromNextCa, TRUSTED, type Trust } from '../../desired/next-ca.js';
import type { Facts, ReachableFacts } from '../facts.js';
import { digestAt } from '../host/files.js';
import type { CertificateDates } from './certificate-dates.js';

/** The part of `PlanSecrets` that is needed here. */
interface Secrets {
  readonly digest: (template: string) => string | undefined;
  readonly replaceCa?: boolean;
  readonly certificates?: CertificateDates;
}

export interface CaProgress {
  /** The latest round that any agent has begun. All agents have completed the earlier ones. */
  readonly round: 1 | 2 | 3;
  /** No host has a CA yet. */
  readonly fresh: boolean;
  /** The agents get the last round's files at once, because no working connection depends on the old CA. */
  readonly direct: boolean;
}

/** Returns whether a plan replaces the CA: on request, or because the store has a next one. */
export const replacesCa = (secrets: Secrets | undefined): boolean =>
  secrets?.replaceCa === true || secrets?.digest(TRUSTED.new) !== undefined;

/** Returns a node's ca.pem. */
export const caFileOf = ({ secret }: DesiredNode) =>
  secret?.files.find(({ path }) => path.endsWith('/ca.pem'));

/** Returns a node's own certificate and key; none with auto-encrypt. */
export const ownFilesOf = (node: DesiredNode) =>
  node.secret?.files.filter((file) => file !== caFileOf(node)) ?? [];

interface OnHost {
  readonly node: DesiredNode;
  readonly found: ReachableFacts | undefined;
  readonly hasCa: boolean;
  /** Undefined if the file is missing or damaged. */
  readonly trust: Trust | undefined;
  readonly reissued: boolean;
}

function onHost(node: DesiredNode, facts: Facts, secrets: Secrets): OnHost {
  const host = facts[node.host];
  const found = host?.reachable === true ? host : undefined;
  const digestOf = (path = ''): string | undefined => found && digestAt(found, path);
  const holds = (path: string | undefined, template: string): boolean =>
    digestOf(path) !== undefined && digestOf(path) === secrets.digest(template);
  const ca = caFileOf(node)?.path;
  return {
    node,
    found,
    hasCa: digestOf(ca) !== undefined,
    trust: (['new', 'both', 'old'] as const).find((one) => holds(ca, TRUSTED[one])),
    reissued: ownFilesOf(node).some(({ path, template }) => holds(path, fromNextCa(template))),
  };
}

/** Returns whether the servers' certificates have expired, and the old CA cannot renew them. */
function isBeyondRenewal(hosts: readonly OnHost[], { certificates }: Secrets): boolean {
  if (certificates?.ca?.expired === true) return true;
  const servers = hosts.filter(({ node, reissued }) => node.role === 'server' && !reissued);
  return (
    certificates?.cannotIssue === true &&
    servers.length > 0 &&
    servers.every(({ found }) => found?.certificate?.expired === true)
  );
}

/** Returns the CAs that an agent must trust before the remaining rounds. */
function trustBefore({ node, trust }: OnHost, { round, direct }: CaProgress): Trust {
  if (direct || trust === 'new') return 'new';
  if (round === 1 && trust === 'old') return 'old';
  // A new client takes the CAs of whichever server answers first, so it still needs the last round.
  return round === 3 && trust === undefined && node.role === 'server' ? 'new' : 'both';
}

/**
 * Returns the progress, and the nodes with the TLS files of the point that each has reached. The other phases therefore repair those files,
 * but neither undo a round nor run ahead.
 */
export function withCaProgress(
  nodes: readonly DesiredNode[],
  facts: Facts,
  secrets: Secrets | undefined,
): { readonly nodes: readonly DesiredNode[]; readonly ca?: CaProgress } {
  if (secrets === undefined || !replacesCa(secrets) || !nodes.some(caFileOf)) return { nodes };
  const hosts = nodes.map((node) => onHost(node, facts, secrets));
  const fresh = hosts.every(({ found, hasCa }) => found !== undefined && !hasCa);
  const direct = fresh || isBeyondRenewal(hosts, secrets);
  const dropping = direct || hosts.some(({ trust }) => trust === 'new');
  const round = dropping ? 3 : hosts.some(({ reissued }) => reissued) ? 2 : 1;
  const ca: CaProgress = { round, fresh, direct };
  return {
    ca,
    nodes: hosts.map((host) => {
      const { node, hasCa, reissued } = host;
      if (node.secret === undefined) return node;
      const isNext = reissued || round === 3 || (round === 2 && !hasCa);
      const files = filesDuringReplacement(node.secret.files, trustBefore(host, ca), isNext);
      return { ...node, secret: { ...node.secret, files } };
    }),
  };
}
