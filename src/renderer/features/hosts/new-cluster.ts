/** Turns the choices of the New cluster dialog into a document. Pure. */

import { documentFromHosts, rolesOf } from '../../../shared/features/inventory/new-document.js';
import { type Message, msg } from '../../../shared/text/index.js';
import { discoveryObstacle } from '../../../shared/topology/discovery.js';
import {
  addHosts,
  fromTemplate,
  type Role,
  readModel,
  TEMPLATE_SERVERS,
  TopologyDocument,
} from '../../../shared/topology/index.js';
import { withNeededTunnel } from '../../../shared/topology/tunnel-choice.js';
import { isImageReference, withoutTag } from '../../../shared/values/index.js';
import { DEFAULT_IMAGE } from '../../../shared/versions/index.js';
import type { EnteredHost } from './form.js';
import type { Login } from './login-form.js';

/** `automatic`: the roles follow from the list of hosts. `empty`: no nodes. */
export type Layout = 'automatic' | 'one' | 'empty';

export interface NewCluster {
  readonly layout: Layout;
  /** Undefined while the field is invalid. */
  readonly image: string | undefined;
  readonly secure: boolean;
  /** Must be false if {@link obstacleToDiscovery} finds one. */
  readonly discovery: boolean;
  readonly hosts: readonly EnteredHost[];
  readonly shared: Login;
}

/** Returns the image for a version or an image reference; undefined if the text is neither. */
export function imageOf(typed: string): string | undefined {
  const text = typed.trim();
  const isVersion = /^v?\d+\.\d+(\.\d+)?(-[\w.]+)?$/.test(text);
  if (isVersion) return `${withoutTag(DEFAULT_IMAGE)}:${text.replace(/^v/, '')}`;
  return isImageReference(text) && !/^[\d.]+$/.test(text) ? text : undefined;
}

/** Returns why a new cluster cannot have service discovery; undefined if it can. */
export const obstacleToDiscovery = (image = DEFAULT_IMAGE): Message | undefined =>
  discoveryObstacle(fromTemplate('one', { name: 'preview', image, secure: false, addresses: ['192.0.2.1'] }));

/** Returns the text of the new document. A host that is only a jump host gets no node. */
export function documentOf(
  name: string,
  { layout, image = DEFAULT_IMAGE, secure, discovery, ...entered }: NewCluster,
): string {
  const hosts = entered.hosts.filter((host) => host.jumpOnly !== true);
  const settings = { name, image, secure, discovery, ssh: entered.shared };
  const text =
    layout === 'automatic' && hosts.length > 0
      ? documentFromHosts({ ...settings, hosts })
      : fromTemplate(layout === 'automatic' ? 'three' : layout, { ...settings, addresses: hosts });
  return withNeededTunnel(
    hosts.some(({ jump }) => jump !== undefined) ? withJumps(text, entered.hosts) : text,
  );
}

function withJumps(text: string, hosts: readonly EnteredHost[]): string {
  const jumpHosts = hosts.filter((host) => host.jumpOnly === true);
  const document = TopologyDocument.open(addHosts(text, jumpHosts));
  const jumps = new Map(hosts.map(({ name, jump }) => [name, jump]));
  for (const { name = '', path } of document.draft.hosts) {
    const jump = jumps.get(name);
    if (jump !== undefined) document.set([...path, 'ssh', 'jump'], [...jump]);
  }
  return document.toString();
}

export interface Preview {
  /** By host name. */
  readonly roles: ReadonlyMap<string, Role>;
  /** Number of hosts that the layout still needs. */
  readonly missing: number;
  /** The first error that the document would have although no host is missing. */
  readonly error: Message | undefined;
  /** Whether the document could be planned. */
  readonly complete: boolean;
}

/** Describes the document that {@link documentOf} would return. */
export function previewOf(choice: NewCluster): Preview {
  const { layout } = choice;
  if (layout === 'empty') return { roles: new Map(), missing: 0, error: undefined, complete: false };
  const hosts = choice.hosts.filter((host) => host.jumpOnly !== true);
  const roles = layout === 'automatic' ? rolesOf(hosts) : (['server'] as const);
  const missing = hosts.length > 0 ? 0 : TEMPLATE_SERVERS[layout === 'automatic' ? 'three' : layout];
  const model = missing > 0 ? undefined : readModel(documentOf('preview', choice));
  const error = model?.findings.find(({ severity }) => severity === 'error');
  const host = error?.path[0] === 'hosts' ? model?.draft.hosts[Number(error.path[1])]?.name : undefined;
  return {
    roles: new Map(hosts.map(({ name }, i) => [name, roles[i] ?? 'client'])),
    missing,
    error: error && (host === undefined ? error.message : msg`${host}: ${error.message}`),
    complete: model?.topology !== undefined,
  };
}
