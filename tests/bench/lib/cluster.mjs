/** Provides a running cluster for the app to watch. */
import { copyFileSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { apply } from './methods.mjs';

/** Deploys a document on clean hosts while `work` runs; `work` receives the document's path. */
export async function withCluster(hosts, text, work) {
  const document = join(hosts.folder, 'running.raftyard');
  writeFileSync(document, text);
  await hosts.bare();
  try {
    await apply(document)();
    return await work(document);
  } finally {
    await hosts.bare();
  }
}

/** Returns a new home folder for the app, which knows the keys of the hosts. */
export function homeFor(hosts, name) {
  const home = join(hosts.folder, name);
  mkdirSync(join(home, 'app'), { recursive: true });
  copyFileSync(hosts.knownHosts, join(home, 'known_hosts'));
  return home;
}
