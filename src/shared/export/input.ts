/** Computes the common input of every format: the desired nodes in start order, and notes on what is left out. */

import { hooks } from '../capabilities/contract/index.js';
import { desiredNodes } from '../desired/index.js';
import { exportedScript } from '../desired/script.js';
import type { DesiredNode } from '../desired/types.js';
import type { Topology } from '../topology/types.js';
import { withoutConfigs } from './agent-config.js';
import { EXPORT_PARTS } from './capabilities.js';
import { walServers } from './log-store.js';
import { withLogins } from './logins.js';
import type { ExportInput } from './nodes.js';
import { filesOf, firstToStart, folder } from './nodes.js';
import type { ExportOptions } from './types.js';

/** Returns nodes in start order: bootstrap servers, then the other servers, then clients; otherwise in the document's order. */
function startOrder(topology: Topology, nodes: readonly DesiredNode[]): DesiredNode[] {
  const firstHosts = firstToStart(topology);
  const rank = (node: DesiredNode): number =>
    node.role === 'client' ? 2 : firstHosts.has(node.host) ? 0 : 1;
  return [...nodes].sort((a, b) => rank(a) - rank(b));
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

/** Returns a node with the start script of an export, which is composed only when it is read. */
function withExportedScript(node: DesiredNode): DesiredNode {
  const { script, configuration } = filesOf(node);
  const exported = {
    path: script.path,
    mode: script.mode,
    get content() {
      return exportedScript(node) ?? script.content;
    },
  };
  return { ...node, files: [exported, ...configuration] };
}

/** Returns the input of every format. @throws RaftyardError invalid-topology for a document that validation rejects. */
export function exportInput(topology: Topology, options: ExportOptions): ExportInput {
  const { style = topology.bootstrap, logins = {} } = options;
  const styled = { ...withLogins(topology, logins), bootstrap: style };
  const configured = withoutConfigs(styled);
  const { topology: chosen, notes } = withServices(configured.topology);
  const nodes = startOrder(
    chosen,
    desiredNodes(chosen, style === 'classic' ? walServers(styled) : undefined).map(withExportedScript),
  );
  for (const node of nodes) folder(node.host);
  return {
    topology: chosen,
    logins,
    nodes,
    notes: [
      ...notes,
      ...configured.notes,
      ...hooks(EXPORT_PARTS, 'omissions', 'applications').flatMap((omissions) => omissions(chosen)),
    ],
  };
}
