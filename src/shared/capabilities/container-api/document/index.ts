/** Rules of the document for `api: containers`. */
import { msg } from '../../../text/message.js';
import type { Draft } from '../../../topology/draft.js';
import type { Report } from '../../../topology/report.js';
import { neededFor } from '../../../versions/index.js';
import type { DocumentPart } from '../../contract/document.js';

/** Name of the feature in the capability table. */
export const CONTAINER_API = 'api: containers';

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

export const containerApiDocument: DocumentPart = {
  check: (_value, draft, report) => checkContainerApi(draft, report),
  hostLists: null,
};
