/** Common input of every format: the desired nodes in start order, with host names that are safe as folder names. */

import { bootstrapServer, type DesiredFile, type DesiredNode, desiredNodes } from '../desired/index.js';
import { RaftyardError } from '../errors.js';
import { withoutConfigs } from '../features/agent-config/export.js';
import { applicationNotes } from '../features/applications/export.js';
import { registrarNotes } from '../features/registrar/export.js';
import { msg } from '../text/message.js';
import { show } from '../topology/text.js';
import type { Topology } from '../topology/types.js';
import type { ExportedFile, ExportOptions } from './types.js';

export interface ExportInput {
  /** With the chosen bootstrap style. */
  readonly topology: Topology;
  /** In start order. */
  readonly nodes: readonly DesiredNode[];
  /** Notes in the top-level README on what could not be exported. */
  readonly notes: readonly string[];
}

/** Returns a host's name as a folder name: it must be a single folder, below the export's own. */
export function folder(host: string): string {
  if (!/^[A-Za-z0-9][A-Za-z0-9._-]*$/.test(host)) {
    throw new RaftyardError('invalid-topology', msg`"${show(host)}" is not a valid directory name`, {
      hint: msg`Name hosts with letters, digits, dots, dashes and underscores.`,
    });
  }
  return host;
}

/** Returns nodes in start order: bootstrap servers, then the other servers, then clients; otherwise in the document's order. */
function startOrder(topology: Topology, nodes: readonly DesiredNode[]): DesiredNode[] {
  const firstHosts = firstToStart(topology);
  const rank = (node: DesiredNode): number =>
    node.role === 'client' ? 2 : firstHosts.has(node.host) ? 0 : 1;
  return [...nodes].sort((a, b) => rank(a) - rank(b));
}

/** Returns the hosts whose servers the others join: one of each datacenter in the classic style, none in the robust one. */
export function firstToStart(topology: Topology): ReadonlySet<string> {
  if (topology.bootstrap !== 'classic') return new Set();
  return new Set(
    topology.datacenters.flatMap((datacenter) => {
      const first = bootstrapServer(datacenter);
      return first === undefined ? [] : [first.host];
    }),
  );
}

/** Removes services in the classic style, which has no configuration files, and returns notes on services that the export lacks. */
function withServices(topology: Topology): Pick<ExportInput, 'topology' | 'notes'> {
  const served = topology.datacenters.some(({ nodes }) =>
    nodes.some(({ services }) => services !== undefined),
  );
  if (!served) return { topology, notes: [] };
  if (topology.bootstrap === 'classic')
    return {
      topology: {
        ...topology,
        datacenters: topology.datacenters.map((datacenter) => ({
          ...datacenter,
          nodes: datacenter.nodes.map(({ services: _services, ...node }) => node),
        })),
      },
      notes: [
        'Services are not included, because the classic style has no configuration files. Export in the robust style to include them. 经典模式没有配置文件，因此未包含服务定义；如有需要，请使用稳健模式导出。',
      ],
    };
  return {
    topology,
    notes: topology.secure.acl
      ? [
          'Services are not included, because registering them requires a token. `raftyard apply` creates the tokens and then registers the services. 启用 ACL 时，服务由 `raftyard apply` 在生成令牌后注册。',
        ]
      : [],
  };
}

/** Returns the input of every format. @throws RaftyardError invalid-topology for a document that validation rejects. */
export function exportInput(topology: Topology, options: ExportOptions): ExportInput {
  const styled = options.style === undefined ? topology : { ...topology, bootstrap: options.style };
  const configured = withoutConfigs(styled);
  const { topology: chosen, notes } = withServices(configured.topology);
  const nodes = startOrder(chosen, desiredNodes(chosen));
  for (const node of nodes) folder(node.host);
  return {
    topology: chosen,
    nodes,
    notes: [...notes, ...configured.notes, ...applicationNotes(chosen), ...registrarNotes(chosen)],
  };
}

/** Returns the start script and the container's configuration files separately. */
export function filesOf(node: DesiredNode): {
  readonly script: DesiredFile;
  readonly configuration: readonly DesiredFile[];
} {
  const [script, ...configuration] = node.files;
  if (script === undefined) throw new RaftyardError('internal', msg`${node.node} has no start script`);
  return { script, configuration };
}

/** Returns a file's path below the working directory: `config/raftyard.json`. */
export function belowWorkdir(node: DesiredNode, path: string): string {
  const root = `${node.workdir}/`;
  const rest = path.startsWith(root) ? path.slice(root.length) : '';
  if (rest === '' || rest.split('/').some((part) => part === '' || part === '.' || part === '..')) {
    throw new RaftyardError(
      'invalid-topology',
      msg`"${show(path)}" is not inside the working directory ${node.workdir}`,
    );
  }
  return rest;
}

/** Returns a mode as `chmod` and YAML files write it: `0644`. */
export const octal = (mode: number): string => `0${mode.toString(8)}`;

/**
 * Returns a text file that is composed only when it is read. For files with firewall rules: each host has rules for every other one,
 * nearly a gigabyte for 1,000 hosts, of which a preview shows one file.
 */
export const onDemand = (path: string, compose: () => string): ExportedFile => ({
  path,
  mode: 0o644,
  get content() {
    return compose();
  },
});
