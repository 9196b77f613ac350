/** Remembers which files a command read its documents from, so that their secrets files are found. */
import { AsyncLocalStorage } from 'node:async_hooks';

const current = new AsyncLocalStorage<Map<string, string>>();

/** Runs a command, and fills `paths` with the file of each document that it parses, by cluster ID. */
export const trackingDocuments = <T>(paths: Map<string, string>, work: () => T): T =>
  current.run(paths, work);

/** Notes the file of a cluster's document. */
export function noteDocument(cluster: string, file: string): void {
  current.getStore()?.set(cluster, file);
}
