/** Serialises a topology to a readable document: choices are written out, defaults are omitted. */
import { Document } from 'yaml';
import { agentSettingsOf, configOf } from '../features/agent-config/document.js';
import { writeApplication } from '../features/applications/document.js';
import { writeRegisterContainers } from '../features/registrar/document.js';
import { writeDns } from './dns.js';
import { DEFAULT_WORKDIR, defaultAdvertise, defaultAgent } from './read.js';
import { isSecured, writeSecure } from './secure-parts.js';
import { writeServices } from './services-shape.js';
import { PARSE_OPTIONS } from './source.js';
import { DOCUMENT_VERSION, type Host, type Node, type SshSettings, type Topology } from './types.js';

const HEADER = ' A Consul cluster on Docker hosts. Check it with: raftyard validate FILE';

/** Print options of every document: long lines are not folded. */
export const PRINT_OPTIONS = { lineWidth: 0, indentSeq: true } as const;

const unless = <T>(omit: boolean, key: string, value: T): Record<string, T> => (omit ? {} : { [key]: value });

function writeNode(node: Node): Record<string, unknown> {
  return {
    name: node.name,
    host: node.host,
    role: node.role,
    ...unless(!node.bootstrap, 'bootstrap', true),
    container: node.container,
    ...unless(node.agentOptions.length === 0, 'agentOptions', node.agentOptions),
    ...configOf(node.config),
    ...writeServices(node.services),
  };
}

function writeSsh(ssh: SshSettings): Record<string, unknown> {
  return {
    ...unless(ssh.client === undefined, 'client', ssh.client),
    ...unless(ssh.open?.includes('user') === true, 'user', ssh.user),
    ...unless(ssh.open?.includes('port') === true, 'port', ssh.port),
    ...unless(ssh.identity === undefined, 'identity', ssh.identity),
    ...unless(ssh.agent === defaultAgent(ssh), 'agent', ssh.agent),
    ...unless(ssh.password === undefined, 'password', ssh.password),
    ...unless(ssh.passphrase === undefined, 'passphrase', ssh.passphrase),
    ...unless(ssh.sudoPassword === undefined, 'sudoPassword', ssh.sudoPassword),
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
    ...unless(host.advertise === defaultAdvertise(host.address), 'advertise', host.advertise),
    ...unless(host.advertiseWan === undefined, 'advertiseWan', host.advertiseWan),
    ...unless(host.httpApi === undefined, 'httpApi', host.httpApi),
    ...unless(host.token === undefined, 'token', host.token),
    ...unless(Object.keys(ssh).length === 0, 'ssh', ssh),
  };
}

/**
 * Returns a new document for a topology; reading it returns the same topology. To change a document written by a user, use {@link
 * TopologyDocument}, which keeps comments.
 */
export function serialiseTopology(topology: Topology): string {
  const document = new Document(
    {
      raftyard: DOCUMENT_VERSION,
      id: topology.id,
      name: topology.name,
      ...unless(topology.label === undefined, 'label', topology.label),
      image: topology.image,
      ...unless(topology.pull === undefined, 'pull', topology.pull),
      bootstrap: topology.bootstrap,
      api: topology.api,
      firewall: topology.firewall,
      data: topology.data,
      ...unless(!isSecured(topology.secure), 'secure', writeSecure(topology.secure)),
      ...unless(
        topology.certificateLifetime === undefined,
        'certificateLifetime',
        topology.certificateLifetime,
      ),
      ...(topology.dns === undefined ? {} : { dns: writeDns(topology.dns) }),
      ...unless(topology.workdir === DEFAULT_WORKDIR, 'workdir', topology.workdir),
      ...unless(topology.raftMultiplier === 1, 'raftMultiplier', topology.raftMultiplier),
      ...unless(topology.agentOptions.length === 0, 'agentOptions', topology.agentOptions),
      ...agentSettingsOf(topology),
      ...unless(topology.scriptChecks !== true, 'scriptChecks', true),
      ...unless(topology.prometheus !== true, 'prometheus', true),
      ...unless(topology.disableUpdateCheck !== true, 'disableUpdateCheck', true),
      ...unless(topology.serverRejoinAgeMax === undefined, 'serverRejoinAgeMax', topology.serverRejoinAgeMax),
      ...unless(topology.clientsAtOnce === undefined, 'clientsAtOnce', topology.clientsAtOnce),
      ...unless(topology.autopilot === undefined, 'autopilot', topology.autopilot),
      ...unless(topology.dailySnapshots === undefined, 'dailySnapshots', topology.dailySnapshots),
      ...unless(topology.snapshotDays === undefined, 'snapshotDays', topology.snapshotDays),
      ...unless(topology.snapshotToken !== true, 'snapshotToken', true),
      ...(topology.registerContainers === undefined
        ? {}
        : { registerContainers: writeRegisterContainers(topology.registerContainers) }),
      ...(topology.applications === undefined
        ? {}
        : { applications: topology.applications.map(writeApplication) }),
      datacenters: topology.datacenters.map((d) => ({ name: d.name, nodes: d.nodes.map(writeNode) })),
      hosts: topology.hosts.map(writeHost),
    },
    // Equal lists (agent options of two nodes) must not become YAML anchors and aliases.
    { ...PARSE_OPTIONS, aliasDuplicateObjects: false },
  );
  document.commentBefore = HEADER;
  return document.toString(PRINT_OPTIONS);
}
