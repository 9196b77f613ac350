/** Confirmations and warnings that a plan shows before it starts registrars. */
import { desiredImage } from '../../../desired/image.js';
import type { DesiredNode } from '../../../desired/types.js';
import { groupBy } from '../../../group-by.js';
import type { ReachableFacts } from '../../../plan/facts.js';
import type { PlanIssue } from '../../../plan/types.js';
import { type Message, msg, nameList, offering, suggest } from '../../../text/index.js';
import type { Topology } from '../../../topology/types.js';
import { parseImage, withoutDigest } from '../../../values/index.js';
import { firstWith, has } from '../../../versions/index.js';
import { FORMER_REGISTRAR_IMAGES, REGISTRAR_IMAGE } from '../desired/image.js';
import { registrarName } from '../desired/paths.js';
import { ownRegistrar } from './removal.js';

/** Returns why a host cannot have a registrar; undefined if it can. */
export function registrarBlocker(node: DesiredNode, facts: ReachableFacts): PlanIssue | undefined {
  const { host, version = '' } = node;
  if (facts.registrar?.container !== undefined && ownRegistrar(node, facts) === undefined)
    return {
      severity: 'conflict',
      code: 'foreign-container',
      host,
      message: msg`a container named ${registrarName(node.clusterId)} exists and is not the registrar of this cluster`,
      hint: msg`Rename or remove that container.`,
    };
  if (has(node.version, 'key', 'services.meta')) return undefined;
  return {
    severity: 'blocker',
    code: 'registrar-version',
    host,
    message: msg`${node.node} runs Consul ${version}, and registering containers needs ${firstWith('key', 'services.meta')} or later`,
    hint: offering(msg`Upgrade Consul first, or remove registerContainers.`, 'registrar'),
  };
}

/** Returns which names containers can claim. */
export function claims({ registerContainers, secure }: Topology): Message {
  const names = registerContainers?.services;
  if (names === undefined) return msg`any container may claim any service name except consul`;
  return secure.acl
    ? msg`any container may claim these names, and the token allows no others: ${names}`
    : msg`any container may claim these names, and without ACLs only the registrar refuses others: ${names}`;
}

/** Returns the confirmation for hosts whose Docker socket is given to a registrar for the first time. */
export const socketIssue = (topology: Topology, hosts: readonly string[]): PlanIssue => ({
  severity: 'confirm',
  code: 'registrar-socket',
  scope: hosts,
  message: msg`The registrar mounts the Docker socket on ${nameList(hosts)}, which gives it root access to the host. From then on, ${claims(topology)}.`,
  ...(topology.registerContainers?.services === undefined
    ? {
        anyName: true,
        hint: offering(
          msg`A container that claims a name receives its traffic, and images can carry labels too. To limit the names, set registerContainers.services.`,
          'registrar-services',
        ),
      }
    : {}),
});

/** Returns the confirmation for an image that is not Docker Hub's official one, in any version; none if it is. A mirror can serve anything under its name. */
export function imageIssues(wanted: Pick<Topology, 'image' | 'pull'>): readonly PlanIssue[] {
  const { registry, path } = parseImage(wanted.image);
  if (registry === '' && path === 'node' && wanted.pull?.mirror === undefined) return [];
  return [
    {
      severity: 'confirm',
      code: 'registrar-image',
      message: msg`The registrar runs in ${desiredImage(wanted).from} instead of the official ${REGISTRAR_IMAGE}: whoever controls that image gets root access to the hosts.`,
    },
  ];
}

/** Returns the notes on registrars that keep a former default image. @param offline the hosts that cannot get the current one */
export function oldImageIssues(
  image: string,
  offline: readonly { readonly host: string; readonly image: string }[],
): readonly PlanIssue[] {
  const note = { severity: 'note', code: 'registrar-image-old' } as const;
  if (offline.length > 0)
    return [...groupBy(offline, (one) => one.image)].map(([kept, hosts]) => ({
      ...note,
      message: msg`The registrar keeps ${kept} on ${nameList(hosts.map(({ host }) => host))}, because Docker could not confirm that it can pull ${REGISTRAR_IMAGE}.`,
      hint: msg`To update it, pull the new image on these hosts, or load a saved image${suggest('image-archive')}.`,
    }));
  const named = withoutDigest(image);
  if (!FORMER_REGISTRAR_IMAGES.includes(named)) return [];
  return [
    {
      ...note,
      message: msg`The document keeps the registrar on ${named}, and the default is now ${REGISTRAR_IMAGE}.`,
      hint: offering(
        msg`To update it, remove registerContainers.image. You can then pin the new image.`,
        'registrar-image',
      ),
    },
  ];
}
