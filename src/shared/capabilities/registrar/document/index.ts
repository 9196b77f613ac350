/** Validation of `registerContainers` against the rest of the document. */
import { msg } from '../../../text/message.js';
import type { Draft } from '../../../topology/draft.js';
import { fields, list, text } from '../../../topology/lenient.js';
import type { Report } from '../../../topology/report.js';
import { isImageReference, parseImage } from '../../../values/index.js';
import { neededFor } from '../../../versions/index.js';
import type { DocumentPart } from '../../contract/document.js';

const KEY = 'registerContainers';

/** Checks that the cluster can have registrars; wrong types and single values are reported by the schema. */
export function checkRegisterContainers(value: unknown, draft: Draft, report: Report): void {
  const written = fields(value)[KEY];
  if (written === undefined || written === false) return;
  const needed = neededFor(draft.image, 'key', 'services.meta');
  if (needed !== undefined)
    report.add('registrar-version', [KEY], msg`registering containers needs Consul ${needed} or later`, {
      at: 'key',
    });
  if (list(fields(value)['hosts']).some((host) => fields(host)['token'] !== undefined))
    report.add(
      'registrar-token',
      [KEY],
      msg`Raftyard does not manage the ACLs of a cluster whose hosts have a token, so it cannot create tokens for the registrars`,
      { at: 'key' },
    );
  const image = text(fields(written)['image']);
  if (image === undefined || !isImageReference(image)) return;
  const { tag = 'latest', digest } = parseImage(image);
  if (digest === undefined && tag === 'latest')
    report.warn(
      'image-tag',
      [KEY, 'image'],
      msg`without a version tag, hosts may run different versions of Node.js`,
    );
}

export const registrarDocument: DocumentPart = {
  check: checkRegisterContainers,
  hostLists: null,
};
