/** Whether a document's address still leads to its cluster. Pure. */
import { type Message, msg, suggest } from '../text/index.js';

export interface IdentifiedServer {
  readonly id: string;
  readonly name: string;
  readonly address: string;
}

/** Asks whether a document shall stand for the cluster that now answers. */
export interface NewClusterQuestion {
  /** The document's name. */
  readonly cluster: string;
  readonly address: string;
  readonly servers: readonly IdentifiedServer[];
  /** The document lists one of the servers, as it does after a change of its address is undone. */
  readonly listed: boolean;
}

export const otherClusterText = (address: string): Message =>
  msg`${address} leads to a different cluster than before`;

export const OTHER_CLUSTER_HINT = msg`Changes and backups are blocked. Check the address and any tunnel, or accept the new cluster${suggest('accept-new-cluster')}.`;

export const unknownClusterText = (address: string): Message =>
  msg`Raftyard cannot read the servers’ node IDs, so it cannot verify that ${address} still leads to the same cluster.`;

/** Returns the sentences before and after the list of servers. */
export const newClusterText = ({ cluster, address, listed }: NewClusterQuestion) => ({
  finding: listed
    ? msg`The document lists the servers at ${address}, but this computer last used ${cluster} for a different cluster. These servers answer now:`
    : msg`None of the servers at ${address} is a known server of ${cluster}:`,
  effect: msg`If you accept, this document changes and backs up that cluster from now on. Earlier snapshots are kept, and marked as another cluster’s.`,
});
