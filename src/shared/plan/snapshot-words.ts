import { commandLine } from '../shell/quote.js';
import { msg, suggest } from '../text/index.js';

/** Returns the texts of a step that saves a snapshot before agents change. */
export const snapshotWords = (datacenter: string) => ({
  title: msg`Save a snapshot of ${datacenter} on this computer`,
  after: msg`saved, verified and listed with the cluster’s snapshots${suggest('snapshot-list')}`,
  risk: 'none' as const,
  commands: [commandLine(['raftyard', 'snapshot', 'save', 'FILE', '--datacenter', datacenter])],
});
