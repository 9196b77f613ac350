/** Keeps two clusters with one `id` from sharing secrets and snapshots. */
import { CLUSTER_LABEL } from '../../desired/labels.js';
import { msg, nameList, suggest } from '../../text/index.js';
import type { PlanBuilder } from '../builder.js';
import type { Draft } from '../draft.js';
import type { PlanIssue } from '../types.js';
import {
  addressesIn,
  areRelated,
  continuedLineage,
  currentLineages,
  hasCluster,
  hostsOfCluster,
  isAnotherCluster,
} from './find.js';
import type { KnownClusters, Lineage } from './types.js';

/** Returns whether this computer has secrets for the document's `id`, and none of the hosts has received them. */
function noHostHasSecrets({ nodes, facts, options }: Draft): boolean {
  const newcomers = new Set(options.secrets?.newcomers?.map(({ host }) => host));
  return newcomers.size > 0 && nodes.every(({ host }) => newcomers.has(host) || !facts[host]?.reachable);
}

/** Returns the blocker for a document that has the ID of this deployed cluster. */
export const copyIssue = (other: Pick<Lineage, 'name' | 'servers'>): PlanIssue => ({
  severity: 'blocker',
  code: 'id-in-use',
  message: msg`The ID of this document belongs to the cluster ${other.name}, which runs on ${nameList(addressesIn(other))}`,
  hint: msg`If the document is a copy, give it its own ID${suggest('new-id')}. To move or rebuild ${other.name}, keep its name.`,
});

function idInUse({ topology, facts }: Draft, known: KnownClusters): PlanIssue | null {
  const own = continuedLineage(topology, facts, known);
  const other = [
    ...currentLineages(known).filter((one) => own === undefined || !areRelated(one, own)),
    ...(known.unrecorded === undefined ? [] : [known.unrecorded]),
  ].find((one) => isAnotherCluster(one, topology));
  if (other === undefined) return null;
  if (hostsOfCluster(topology, facts).length === 0) return copyIssue(other);
  // A new ID would leave a running cluster without its document.
  const hint = msg`Use a separate vault for each of the two clusters, or rebuild one with its own ID.`;
  return own === undefined ? null : { ...copyIssue(other), severity: 'warning', hint };
}

/** Reports secrets that were created for another lineage than the one that the plan deploys. */
function otherSecrets(draft: Draft, known: KnownClusters): PlanIssue | null {
  const { topology, facts, options } = draft;
  const owner = known.lineages.find(({ id }) => id === known.ofSecrets);
  const [primary] = topology.datacenters;
  const isAsked = options.startEmpty?.includes(primary?.name ?? '') === true;
  const isFirst = hostsOfCluster(topology, facts).length === 0;
  const hint = msg`If the document is a copy, give it its own ID${suggest('new-id')}. To rebuild that cluster with its secrets, start it without data${suggest('start-empty', primary?.name)}.`;
  if (owner === undefined)
    return isFirst &&
      known.deployed === true &&
      known.unrecorded === undefined &&
      noHostHasSecrets(draft) &&
      !isAsked
      ? {
          severity: 'blocker',
          code: 'id-in-use',
          message: msg`The ID of this document belongs to a cluster that this computer deployed on other hosts`,
          hint,
        }
      : null;
  const own = continuedLineage(topology, facts, known);
  if (own !== undefined && areRelated(own, owner)) return null;
  const blocker = {
    severity: 'blocker',
    code: 'other-lineage',
    message: msg`The secrets that this computer has for this ID belong to another deployment, ${owner.name}`,
  } as const;
  if (!isFirst)
    return own !== undefined && noHostHasSecrets(draft)
      ? {
          ...blocker,
          hint: msg`Use another vault for this cluster${suggest('vault')}, and restore its recovery kit there if it has one.`,
        }
      : null;
  if (owner.name !== topology.name && noHostHasSecrets(draft) && !isAsked) return { ...blocker, hint };
  return {
    severity: 'note',
    code: 'secrets-reused',
    message: msg`This rebuilds ${owner.name} with the secrets of its previous deployment`,
  };
}

/**
 * Returns the blocker for new hosts that have another cluster whose ID begins like the document's. The names of locks, volumes and firewall
 * rules contain only the first eight characters.
 */
function similarId({ topology, nodes, facts }: Draft): PlanIssue | null {
  const start = topology.id.slice(0, 8).toLowerCase();
  const hosts = nodes.flatMap(({ host }) => {
    const found = facts[host];
    if (found?.reachable !== true || hasCluster(found, topology.id)) return [];
    return found.containers.some(({ labels }) => labels[CLUSTER_LABEL]?.toLowerCase().startsWith(start))
      ? [host]
      : [];
  });
  if (hosts.length === 0) return null;
  return {
    severity: 'blocker',
    code: 'id-in-use',
    message: msg`The ID of another cluster on ${nameList(hosts)} also begins with ${start}, so the two would share locks, volumes and firewall rules`,
    hint:
      hostsOfCluster(topology, facts).length === 0
        ? msg`Give this document a new ID${suggest('new-id')}.`
        : msg`Choose other hosts, or remove the other cluster from these first.`,
  };
}

/** Adds the issues of a document whose `id` belongs to another deployment. */
export function lineageIssues(builder: PlanBuilder, draft: Draft): void {
  const similar = similarId(draft);
  if (similar !== null) builder.issue(similar);
  const { known } = draft.options;
  if (known === undefined) return;
  const taken = idInUse(draft, known);
  const secrets = taken?.severity === 'blocker' ? null : otherSecrets(draft, known);
  for (const issue of [taken, secrets]) if (issue !== null) builder.issue(issue);
}
