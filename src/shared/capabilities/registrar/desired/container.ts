/** Desired state of the registrar on a node's host. */

import { API_PORT } from '../../../consul/index.js';
import { COMPANION_HOST_CONFIG } from '../../../desired/companion.js';
import { CONFIG_LABEL } from '../../../desired/labels.js';
import { secretPlaceholder } from '../../../desired/paths.js';
import { DOCKER_SOCKET } from '../../../desired/services.js';
import type { CompanionContainer, DesiredNode } from '../../../desired/types.js';
import { digestOf } from '../../../digest.js';
import { hostsOfNodes } from '../../../topology/host-names.js';
import { registrarSettingsOf } from '../../../topology/registrar-preview.js';
import type { Topology } from '../../../topology/types.js';
import {
  canonicalAddress,
  endpoint,
  LARGE_CLUSTER,
  parseEndpoint,
  parseImage,
  runReference,
} from '../../../values/index.js';
import { HOSTS_OPTION, type RegistrarSettings, registrarCommand } from '../labels/settings.js';
import type { MappingOptions } from '../labels/types.js';
import { registrarToken } from './acl.js';
import { HOSTS_LABEL, LAST_ANSWERS_LABEL, REGISTRAR_LABEL, registrarName, registrarPaths } from './paths.js';

/** Returns the options with which a node's containers are mapped to services. */
export function mappingOptions(
  topology: Topology,
  {
    node,
    advertise,
    wanAddress = advertise,
    localAddress,
  }: Pick<DesiredNode, 'node' | 'advertise' | 'localAddress'> & { readonly wanAddress?: string },
): MappingOptions {
  // Without a registrar, `containers` shows what one would register.
  const { services, variables, fastChecks, checkOutput } = registrarSettingsOf(topology);
  return {
    node,
    address: canonicalAddress(advertise),
    ...(localAddress === undefined ? {} : { checkAddress: localAddress }),
    ...(topology.wanServices && wanAddress !== advertise && { wanAddress: canonicalAddress(wanAddress) }),
    ...(services === undefined ? {} : { allowedNames: services }),
    ...(variables === false && { labelsOnly: true }),
    ...(fastChecks === true && { fastChecks }),
    ...(checkOutput === true && { checkOutput }),
  };
}

/** Returns the text of the settings file; with ACLs it has a placeholder for the token. */
export function settingsTemplate(topology: Topology, node: DesiredNode): string {
  const { address = '127.0.0.1', port = API_PORT } = parseEndpoint(node.httpApi ?? '') ?? {};
  const settings: RegistrarSettings = {
    agent: `http://${endpoint(address, Number(port))}`,
    ...(topology.secure.acl ? { token: secretPlaceholder(registrarToken(node.node)) } : {}),
    ...mappingOptions(topology, node),
    dockerSocket: DOCKER_SOCKET,
    statusFile: registrarPaths(node.workdir).status,
  };
  return `${JSON.stringify(settings, null, 2)}\n`;
}

/**
 * Returns the hosts by which `redeploy` names the nodes, as JSON; undefined if none is named differently. In a large cluster, a registrar
 * knows only its own, to keep plans small.
 */
export function hostsKnownTo(topology: Topology, { node }: DesiredNode): string | undefined {
  const isLarge = topology.hosts.length > LARGE_CLUSTER;
  const all = hostsOfNodes(topology);
  const known = (isLarge ? [node] : [...all.keys()]).filter((name) => all.has(name));
  return known.length === 0
    ? undefined
    : JSON.stringify(Object.fromEntries(known.map((name) => [name, all.get(name)])));
}

/**
 * Returns whether a registrar would name a node by a host that it no longer has. A node that it does not know is no reason to replace it,
 * which would end its running redeploys.
 * @param known what {@link hostsKnownTo} returned for it
 */
export function knowsWrongHost(topology: Topology, known = ''): boolean {
  if (known === '') return false;
  return topology.datacenters.some(({ nodes }) =>
    nodes.some(({ name, host }) => {
      const key = `${JSON.stringify(name)}:`;
      return known.includes(key) && !known.includes(key + JSON.stringify(host));
    }),
  );
}

/**
 * Returns the registrar's container. Its configuration label changes with the image, the program and the settings, but not with the token
 * or the hosts.
 * @param wanted `image` as in the document; `program` is the SHA-256 of the bundle
 */
export function registrarContainer(
  { clusterId, workdir, datacenter, dns }: DesiredNode,
  wanted: { readonly image: string; readonly program: string; readonly template: string },
  hosts?: string,
): CompanionContainer {
  const { config, state, program, settings } = registrarPaths(workdir);
  const folder = dns?.resolver?.lastAnswers;
  const writable = folder === undefined ? [state] : [state, folder];
  const made = {
    image: runReference(wanted.image),
    command: [
      ...registrarCommand(program, settings),
      ...(folder ? ['last-answers', folder, datacenter] : []),
    ],
    binds: [
      `${DOCKER_SOCKET}:${DOCKER_SOCKET}:ro`,
      `${config}:${config}:ro`,
      ...writable.map((path) => `${path}:${path}`),
    ],
  };
  const digest = parseImage(wanted.image).digest ?? '';
  return {
    name: registrarName(clusterId),
    ...made,
    command: hosts === undefined ? made.command : [...made.command, HOSTS_OPTION + hosts],
    labels: {
      [REGISTRAR_LABEL]: clusterId,
      ...(folder && { [LAST_ANSWERS_LABEL]: folder }),
      ...(hosts && { [HOSTS_LABEL]: hosts }),
      [CONFIG_LABEL]: digestOf({ ...wanted, ...made, digest, host: COMPANION_HOST_CONFIG }),
    },
  };
}
