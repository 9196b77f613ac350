/** The document of the demo and of the README's picture. */
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { parseDocument } from 'yaml';
import { DATABASE_PORT } from './demo-containers.mjs';
import { root } from './run.mjs';

/** @typedef {{ id: string, image: string, hosts: { address: string, advertise?: string }[] }} Practice a topology on practice hosts */

/**
 * Gives a new document the logins of the practice hosts, and a private port for the database.
 * @param {string} text
 * @param {Omit<Practice, 'image'>} practice
 */
export function onPracticeHosts(text, { id, hosts }) {
  const document = parseDocument(text);
  // With the ID of the hosts' range, a second run finds the cluster of the first.
  document.set('id', id);
  document.set('hosts', hosts);
  document.set('privatePorts', document.createNode(['consul', DATABASE_PORT], { flow: true }));
  return document.toString({ lineWidth: 0, flowCollectionPadding: false });
}

/**
 * Runs `raftyard init --service-discovery` for the practice hosts, and returns the demo's document.
 * @param {Practice} practice
 */
export async function demoDocument(practice) {
  const addresses = practice.hosts.map(({ address, advertise }) => advertise ?? address);
  const options = [
    '--service-discovery',
    '--no-private-network',
    '--name',
    'shop',
    '--image',
    practice.image,
  ];
  const init = [join(root, 'bin', 'raftyard.js'), 'init', ...addresses, ...options];
  const { stdout } = await promisify(execFile)(process.execPath, init);
  return onPracticeHosts(stdout, practice);
}
