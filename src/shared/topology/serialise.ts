/** Serializes a topology to a readable document in the topology's format, without the keys that repeat a default. */

import { Document, isSeq } from 'yaml';
import { defined } from '../values/defined.js';
import { configOf } from './agent-config/keys.js';
import { asWritten } from './defaults.js';
import { defaultContainer } from './draft.js';
import { DOCUMENT_VERSION } from './format.js';
import type { Fields } from './lenient.js';
import { defaultAdvertise, defaultAgent } from './read.js';
import { writtenSecure } from './secure-parts.js';
import { omitsBodies, writeServices } from './services-shape.js';
import { type Settings, writeSettings } from './setting-kinds.js';
import { SETTINGS } from './settings.js';
import { PARSE_OPTIONS } from './source.js';
import { outsideAddress } from './tunnel.js';
import type { Host, Node, SshSettings, Topology } from './types.js';

const HEADER = ' A Consul cluster on Docker hosts. Check it with: raftyard validate FILE';
const PRIVATE_PORTS =
  " Only the cluster's hosts and their containers reach these. Add your own, such as 5432.";

/** Print options of every document: long lines are not folded. */
export const PRINT_OPTIONS = { lineWidth: 0, indentSeq: true } as const;

const unless = <T>(omit: boolean, key: string, value: T): Record<string, T> => (omit ? {} : { [key]: value });

/** Returns the settings in the order of their declarations. Format 1 also spells out its choices, as released files on the hosts do. */
function writeTopLevel(topology: Topology): Fields {
  const written = asWritten({ raftyard: topology.version, ...writeSettings(SETTINGS, topology) });
  if (topology.version === 1) return written;
  const secure = writtenSecure(topology, topology.secure, topology.secureByOmission);
  const values: Fields = { ...written, secure };
  const differing = Object.entries(SETTINGS as Settings).filter(
    ([key, setting]) => values[key] !== undefined && values[key] !== setting.default,
  );
  return Object.fromEntries(differing.map(([key]) => [key, values[key]]));
}

function writeNode(node: Node, topology: Topology): Record<string, unknown> {
  return {
    name: node.name,
    host: node.host,
    role: node.role,
    ...unless(!node.bootstrap, 'bootstrap', true),
    ...unless(
      topology.version === 2 && node.container === defaultContainer(node.name),
      'container',
      node.container,
    ),
    ...unless(node.agentOptions.length === 0, 'agentOptions', node.agentOptions),
    ...configOf(node.config),
    ...writeServices(node.services, omitsBodies(topology)),
  };
}

function writeSsh(ssh: SshSettings): Record<string, unknown> {
  return {
    ...defined({ client: ssh.client }),
    ...unless(ssh.open?.includes('user') === true, 'user', ssh.user),
    ...unless(ssh.open?.includes('port') === true, 'port', ssh.port),
    ...defined({ identity: ssh.identity }),
    ...unless(ssh.agent === defaultAgent(ssh), 'agent', ssh.agent),
    ...defined({ password: ssh.password, passphrase: ssh.passphrase, sudoPassword: ssh.sudoPassword }),
    ...unless(ssh.hostKeys.length === 0, 'hostKeys', ssh.hostKeys),
    ...unless(ssh.jump.length === 0, 'jump', ssh.jump),
  };
}

/** Returns a host as written under `hosts`. */
export function writeHost(host: Host): Record<string, unknown> {
  const ssh = writeSsh(host.ssh);
  return {
    name: host.name,
    address: host.address,
    ...unless(outsideAddress(host) === defaultAdvertise(host.address), 'advertise', outsideAddress(host)),
    ...defined({
      advertiseWan: host.advertiseWan,
      tunnelEndpoint: host.tunnel?.endpoint,
      tunnelAddress: host.tunnel?.address,
      httpApi: host.httpApi,
      token: host.token,
      listen: host.listen,
      runtime: host.runtime,
      unmanaged: host.unmanaged,
    }),
    ...unless(Object.keys(ssh).length === 0, 'ssh', ssh),
  };
}

/** Returns the document of a cluster that is connected by address. */
export function addressDocument({
  version = DOCUMENT_VERSION,
  id,
  name,
  label,
  connection,
  expect,
  mute,
}: Pick<Topology, 'id' | 'name' | 'label' | 'connection' | 'expect' | 'mute'> &
  Partial<Pick<Topology, 'version'>>): string {
  const document = new Document(
    { raftyard: version, id, name, label, connection, expect, mute },
    PARSE_OPTIONS,
  );
  document.commentBefore =
    ' A Consul cluster that is connected by address. Check it with: raftyard status FILE';
  return document.toString(PRINT_OPTIONS);
}

/** Parts of a document that a topology does not keep, since reading expands them. */
interface Shorthands {
  /** SSH settings for all hosts. */
  readonly ssh?: object;
  /** Client groups of the first datacenter. */
  readonly clients?: readonly object[];
}

/**
 * Returns a new document for a topology; reading it returns the same topology. To change a document written by a user, use {@link
 * TopologyDocument}, which keeps comments.
 */
export function serialiseTopology(topology: Topology, { ssh = {}, clients = [] }: Shorthands = {}): string {
  if (topology.connection !== undefined) return addressDocument(topology);
  const document = new Document(
    {
      raftyard: topology.version,
      id: topology.id,
      ...writeTopLevel(topology),
      ...unless(Object.keys(ssh).length === 0, 'ssh', ssh),
      datacenters: topology.datacenters.map(({ name, nodes }, i) => ({
        name,
        nodes: nodes.map((node) => writeNode(node, topology)),
        ...unless(i > 0 || clients.length === 0, 'clients', clients),
      })),
      hosts: topology.hosts.map(writeHost),
    },
    // Equal lists (agent options of two nodes) must not become YAML anchors and aliases.
    { ...PARSE_OPTIONS, aliasDuplicateObjects: false },
  );
  document.commentBefore = HEADER;
  const privatePorts = document.get('privatePorts');
  if (isSeq(privatePorts)) {
    privatePorts.flow = true;
    if (privatePorts.items.length > 0) privatePorts.comment = PRIVATE_PORTS;
  }
  return document.toString({ ...PRINT_OPTIONS, flowCollectionPadding: false });
}
