/**
 * The inventory: how to reach the hosts, and each host's desired state as variables. Every value of the topology is literal (see {@link
 * literal}); only text written here is a template.
 */

import { combined, hooks } from '../../capabilities/contract/index.js';
import { CONFIG_LABEL, type DesiredNode, parent } from '../../desired/index.js';
import { flushSecrets, testSecret } from '../../desired/script-secrets.js';
import { RaftyardError } from '../../errors.js';
import { groupBy } from '../../group-by.js';
import { oncePer } from '../../memo.js';
import { disableCommands, type ManagedFirewall, openCommands } from '../../shell/firewall.js';
import { commandLine, quote } from '../../shell/quote.js';
import { msg } from '../../text/message.js';
import { show } from '../../topology/text.js';
import type { Host, Topology } from '../../topology/types.js';
import { endpoint, LARGE_CLUSTER, parseSecretReference } from '../../values/index.js';
import { EXPORT_PARTS } from '../capabilities.js';
import { loginOf } from '../logins.js';
import { apiOf, belowWorkdir, type ExportInput, filesOf, firstToStart, folder, octal } from '../nodes.js';
import { rulesFor } from '../readme.js';
import { literal, yamlText } from '../yaml.js';
import { setupVariables } from './setup.js';
import type { Variables } from './tasks.js';
import { plainPath } from './tasks.js';

/** Folder with the files that the playbook copies: `files/docker01/config/raftyard.json`. */
export const FILES = 'files';

/** File with pinned host keys beside the inventory; absent if no host has one. */
export const KNOWN_HOSTS = 'known_hosts';

const hostsByName = oncePer(({ hosts }: Topology) => new Map(hosts.map((host) => [host.name, host])));

/** Returns the variables that reference a secret's source, never the secret itself. */
function secret(variable: string, reference: string | undefined): Variables {
  const { kind, target } = parseSecretReference(reference ?? 'prompt') ?? { kind: 'prompt', target: '' };
  if (kind === 'prompt') return {};
  if (kind === 'env') return { [variable]: `{{ lookup('ansible.builtin.env', '${target}') }}` };
  const path = `raftyard_${variable.replace(/^ansible_/, '')}_file`;
  return {
    [path]: literal(target),
    [variable]: `{{ lookup('ansible.builtin.file', ${path}) }}`,
  };
}

/** Returns the logins on the jump hosts that the document lists for a host. */
const listedJumps = (topology: Topology, host: Host) =>
  host.ssh.jump.map((name) => {
    const hop = hostsByName(topology).get(name);
    if (hop === undefined) {
      throw new RaftyardError(
        'invalid-topology',
        msg`the jump host "${show(name)}" is not listed under hosts`,
      );
    }
    return { address: hop.address, user: hop.ssh.user, port: hop.ssh.port };
  });

/** Returns the ProxyJump option of ssh, with hops as `user@host:port,…`. Without a user, ssh would take the local one. */
function jumpOption({ topology, logins }: ExportInput, host: Host): string[] {
  const hops = (loginOf(host, logins).jumps ?? listedJumps(topology, host)).map(({ address, user, port }) => {
    const destination = `${user}@${endpoint(address, port)}`;
    // `{`: part of a template of ours, where it cannot be tagged as literal; `#`: ssh reads a comment in ProxyJump.
    if (/[{#]/.test(destination)) {
      throw new RaftyardError(
        'invalid-topology',
        msg`Ansible cannot use the jump host "${show(destination)}"`,
      );
    }
    return destination;
  });
  return hops.length === 0 ? [] : ['-o', quote(`ProxyJump=${hops.join(',')}`)];
}

/** Returns extra arguments for ssh. Ansible splits them like a shell, and ssh splits the option's value again at spaces. */
function sshArguments(input: ExportInput, host: Host): Variables {
  const words = [
    ...(host.ssh.hostKeys.length === 0
      ? []
      : ['-o StrictHostKeyChecking=yes', `-o 'UserKnownHostsFile="{{ inventory_dir }}/${KNOWN_HOSTS}"'`]),
    ...jumpOption(input, host),
  ];
  return words.length === 0 ? {} : { ansible_ssh_common_args: words.join(' ') };
}

/** Returns the connection variables of a host. */
function connection(input: ExportInput, host: Host): Variables {
  const { ssh } = host;
  return {
    ansible_host: literal(host.address),
    ansible_port: ssh.port,
    ansible_user: literal(ssh.user),
    ...(ssh.identity === undefined ? {} : { ansible_ssh_private_key_file: literal(ssh.identity) }),
    ...sshArguments(input, host),
    ...secret('ansible_password', ssh.password),
    ...(ssh.user === 'root' ? {} : { ansible_become: true }),
    ...secret('ansible_become_password', ssh.sudoPassword),
  };
}

function files(node: DesiredNode): Variables {
  const all = node.files.map(({ path, mode }) => ({
    src: literal(`${folder(node.host)}/${belowWorkdir(node, path)}`),
    dest: literal(plainPath(path)),
    mode: octal(mode),
  }));
  const directories = [...new Set(node.files.map(({ path }) => parent(path)))];
  return {
    raftyard_directories: directories.map((path) => literal(plainPath(path))),
    raftyard_files: all,
    raftyard_script: literal(plainPath(filesOf(node).script.path)),
    // A running agent reloads this file if it has changed.
    ...(node.services?.file === undefined
      ? {}
      : { raftyard_services: literal(plainPath(node.services.file.path)) }),
  };
}

/** Returns the paths of the secrets; the key itself comes from the environment of the user who runs the playbook. */
function secrets({ secret }: DesiredNode): Variables {
  if (secret === undefined) return {};
  return {
    raftyard_secret_root: literal(plainPath(secret.root)),
    raftyard_secret_directory: literal(plainPath(parent(secret.path))),
    raftyard_secret_file: literal(plainPath(secret.path)),
    raftyard_secret_test: literal(testSecret(secret)),
    raftyard_secret_flush: literal(flushSecrets(secret)),
    raftyard_secret_mode: octal(secret.mode),
    raftyard_secret_keyed: secret.parts.some(({ part }) => part === 'gossip'),
    raftyard_secret_tokens: secret.parts.some(({ part }) => part === 'acl'),
    raftyard_secret_certificates: secret.files.map(({ path }) => path.slice(path.lastIndexOf('/') + 1)),
  };
}

/** Returns the rules as firewalld lists them, to detect missing ones, and the commands that add them, as in the READMEs. */
function firewall(node: DesiredNode): Variables {
  const { mode } = node.firewall;
  const opening = (kind: ManagedFirewall) => openCommands(kind, rulesFor(node, kind)).map(commandLine);
  const closing = (kind: ManagedFirewall) => disableCommands(kind).map(commandLine);
  if (mode === 'leave') return { raftyard_firewall: mode };
  if (mode === 'disable') return { raftyard_firewall: mode, raftyard_ufw_commands: closing('ufw') };
  return {
    raftyard_firewall: mode,
    raftyard_firewalld_rules: rulesFor(node, 'firewalld'),
    raftyard_firewalld_commands: opening('firewalld'),
    raftyard_ufw_commands: [
      ...opening('ufw'),
      ...openCommands(
        'ufw',
        hooks(EXPORT_PARTS, 'ansible').flatMap(({ ufwRules }) => ufwRules?.(node) ?? []),
      ).map(commandLine),
    ],
  };
}

/** Nodes with the same key need the same ports from the same hosts. */
const firewallKey = ({ datacenter, role }: DesiredNode): string => `${datacenter}/${role}`;

/**
 * Returns the firewall variables of a large cluster with rules for each host, once for all nodes that share them; each host then also
 * allows its own address. Undefined if every host has its own.
 */
const sharedFirewalls = oncePer(({ topology, nodes }: ExportInput): Record<string, Variables> | undefined => {
  if (nodes.length <= LARGE_CLUSTER || topology.firewall !== 'open' || topology.networks !== undefined)
    return undefined;
  return Object.fromEntries(
    [...groupBy(nodes, firewallKey)].map(([key, [node]]) => {
      const sources = [node.advertise, ...node.firewall.sources];
      return [key, firewall({ ...node, firewall: { ...node.firewall, sources } })];
    }),
  );
});

/** Returns a host's firewall variables, or references to the shared ones. */
function firewallOf(input: ExportInput, node: DesiredNode): Variables {
  const shared = sharedFirewalls(input)?.[firewallKey(node)];
  if (shared === undefined) return firewall(node);
  const own = "raftyard_firewalls[raftyard_datacenter ~ '/' ~ raftyard_role]";
  return {
    raftyard_role: node.role,
    ...Object.fromEntries(Object.keys(shared).map((name) => [name, `{{ ${own}.${name} }}`])),
  };
}

const serversOf = oncePer(({ nodes }: ExportInput) => nodes.filter(({ role }) => role === 'server'));
const firstHosts = oncePer(firstToStart);

/** Returns the desired state of a host as variables. */
function desired(input: ExportInput, node: DesiredNode): Variables {
  return {
    raftyard_node: literal(node.node),
    raftyard_datacenter: literal(node.datacenter),
    raftyard_starts_first: firstHosts(input.topology).has(node.host),
    raftyard_servers_expected: serversOf(input).filter(({ datacenter }) => datacenter === node.datacenter)
      .length,
    raftyard_api: apiOf(node),
    raftyard_container: literal(node.container.name),
    raftyard_configuration: literal(node.container.labels[CONFIG_LABEL] ?? ''),
    ...files(node),
    ...secrets(node),
    ...setupVariables(input, node),
    ...firewallOf(input, node),
    ...combined(hooks(EXPORT_PARTS, 'ansible').map(({ variables }) => variables(node))),
  };
}

function hostOf({ topology }: ExportInput, node: DesiredNode): Host {
  const host = hostsByName(topology).get(node.host);
  if (host === undefined)
    throw new RaftyardError('internal', msg`the document has no host "${show(node.host)}"`);
  return host;
}

/** Returns inventory.yaml. */
export function inventory(input: ExportInput): string {
  const group = (role: DesiredNode['role']) => ({
    hosts: Object.fromEntries(
      input.nodes
        .filter((node) => node.role === role)
        .map((node) => [node.host, { ...connection(input, hostOf(input, node)), ...desired(input, node) }]),
    ),
  });
  const clients = input.nodes.some((node) => node.role === 'client');
  const value = {
    all: {
      children: {
        raftyard: {
          vars: { raftyard_cluster: literal(input.topology.id), raftyard_firewalls: sharedFirewalls(input) },
          children: {
            raftyard_servers: group('server'),
            ...(clients ? { raftyard_clients: group('client') } : {}),
          },
        },
      },
    },
  };
  return yamlText(value, {
    comment: 'Hosts of a Consul cluster and their desired state. Written by Raftyard.',
  });
}

/** Returns the pinned keys in known_hosts format, for Ansible's ssh; undefined if the topology pins none. */
export function knownHosts({ topology, nodes, logins }: ExportInput): string | undefined {
  const used = new Set(nodes.map((node) => node.host));
  const lines = topology.hosts
    .filter((host) => used.has(host.name))
    .flatMap((host) => {
      const { ssh } = host;
      // ssh looks a key up under the address behind an alias.
      const { address } = loginOf(host, logins);
      const name = ssh.port === 22 ? address : `[${address}]:${ssh.port}`;
      return ssh.hostKeys.map((key) => `${name} ${key}`);
    });
  return lines.length === 0 ? undefined : `${[...new Set(lines)].join('\n')}\n`;
}
