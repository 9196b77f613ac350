/** Decides whether a new document has service discovery. */
import { RaftyardError } from '../../../../shared/errors.js';
import { msg } from '../../../../shared/text/index.js';
import {
  DISCOVERY_EXPLAINED,
  discoveryObstacle,
  withDiscoveryComment,
} from '../../../../shared/topology/discovery.js';
import type { App } from '../../../cli/app.js';

/**
 * Returns the document with service discovery if the user wants it, and otherwise with its keys as comments. A cluster that cannot have
 * it gets neither, and no question.
 * @param write returns the document with or without service discovery
 * @throws RaftyardError usage if the option asks for it and the cluster cannot have it
 */
export async function withChosenDiscovery(
  app: App,
  wanted: boolean | undefined,
  write: (discovery: boolean) => string,
): Promise<string> {
  const plain = write(false);
  const obstacle = discoveryObstacle(plain);
  if (obstacle === undefined) return (wanted ?? (await ask(app))) ? write(true) : withDiscoveryComment(plain);
  if (wanted !== true) return plain;
  throw new RaftyardError('usage', msg`this cluster cannot have service discovery: ${obstacle}`, {
    hint: msg`Choose a later Consul with --image, or leave out --service-discovery.`,
  });
}

async function ask(app: App): Promise<boolean> {
  if (!app.io.interactive || app.json) return false;
  app.err.line(DISCOVERY_EXPLAINED);
  return await app.confirm(msg`Set up service discovery?`, true);
}
