/** Rules of the document for `api: containers`. */
import { msg } from '../../text/message.js';
import type { Draft } from '../../topology/draft.js';
import type { Report } from '../../topology/report.js';
import type { ApiExposure, BootstrapStyle, Secure, Topology } from '../../topology/types.js';
import { neededFor } from '../../versions/index.js';

/** Name of the feature in the capability table. */
export const CONTAINER_API = 'api: containers';

/** Returns `api` for a new document: containers get access only if ACLs limit what they can do. */
export const defaultApi = ({ acl }: Pick<Secure, 'acl'>, bootstrap: BootstrapStyle): ApiExposure =>
  acl && bootstrap === 'robust' ? 'containers' : 'loopback';

/** Returns whether clients other than the host's own programs can use the API without a token, which requires confirmation. */
export const needsApiConfirmation = ({ api, secure }: Pick<Topology, 'api' | 'secure'>): boolean =>
  api !== 'loopback' && !secure.acl;

/** Checks `api: containers` against the image and the ACL setting. */
export function checkContainerApi({ api, image, secure }: Draft, report: Report): void {
  if (api !== 'containers') return;
  const needed = neededFor(image, 'feature', CONTAINER_API);
  if (needed !== undefined)
    report.add(
      'api-version',
      ['api'],
      msg`api: containers needs Consul ${needed} or later, which can listen on two addresses; use a later image, or api: loopback`,
    );
  else if (!secure.acl)
    report.warn(
      'api-exposed',
      ['api'],
      msg`without ACLs, every container on these hosts controls the cluster; turn on secure.acl, or use api: loopback`,
    );
}
