/** Computes the common input of every format: the desired nodes in start order, and notes on what is left out. */

import { hooks } from '../capabilities/contract/index.js';
import { desiredNodes } from '../desired/index.js';
import { exportedScript } from '../desired/script.js';
import type { DesiredNode } from '../desired/types.js';
import { msg } from '../text/message.js';
import type { Topology } from '../topology/types.js';
import { withoutConfigs } from './agent-config.js';
import { EXPORT_PARTS } from './capabilities.js';
import { walServers } from './log-store.js';
import { withLogins } from './logins.js';
import type { ExportInput } from './nodes.js';
import { filesOf, firstToStart, folder } from './nodes.js';
import { clusterOmissions } from './omissions.js';
import { hasSetup } from './setup/scope.js';
import type { ExportFormat, ExportOptions, Omission } from './types.js';

/** Returns nodes in start order: bootstrap servers, then the other servers, then clients; otherwise in the document's order. */
function startOrder(topology: Topology, nodes: readonly DesiredNode[]): DesiredNode[] {
  const firstHosts = firstToStart(topology);
  const rank = (node: DesiredNode): number =>
    node.role === 'client' ? 2 : firstHosts.has(node.host) ? 0 : 1;
  return [...nodes].sort((a, b) => rank(a) - rank(b));
}

const noServices = (reason: string): Omission[] => [{ what: msg`the document’s services`, readme: [reason] }];

/** Removes services in the classic style, which has no configuration files, and returns notes on services that the export lacks. */
function withServices(topology: Topology, setup: boolean): Pick<ExportInput, 'topology' | 'omissions'> {
  const served = topology.datacenters.some(({ nodes }) =>
    nodes.some(({ services }) => services !== undefined),
  );
  if (!served) return { topology, omissions: [] };
  if (topology.bootstrap === 'classic')
    return {
      topology: {
        ...topology,
        datacenters: topology.datacenters.map((datacenter) => ({
          ...datacenter,
          nodes: datacenter.nodes.map(({ services: _services, ...node }) => node),
        })),
      },
      omissions: noServices(
        'Services are not included, because the classic style has no configuration files. Export in the robust style to include them. 经典模式没有配置文件，因此未包含服务定义；如有需要，请使用稳健模式导出。',
      ),
    };
  return {
    topology,
    omissions:
      topology.secure.acl && !setup
        ? noServices(
            'Services are not included, because registering them requires a token. `raftyard apply` creates the tokens and then registers the services. 启用 ACL 时，服务由 `raftyard apply` 在生成令牌后注册。',
          )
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

const withoutLabeledPorts = ({ labeledPorts: _, ...node }: DesiredNode): DesiredNode => node;

const NO_PROGRAM = "throw new Error('This preview lacks the program.');\n";

/** Returns the input of every format. @throws RaftyardError invalid-topology for a document that validation rejects. */
export function exportInput(topology: Topology, format: ExportFormat, options: ExportOptions): ExportInput {
  const { style = topology.bootstrap, logins = {}, registrarProgram = NO_PROGRAM } = options;
  const styled = { ...withLogins(topology, logins), bootstrap: style };
  const setup = format !== 'config' && hasSetup(topology);
  const configured = withoutConfigs(styled, setup);
  const { topology: chosen, omissions } = withServices(configured.topology, setup);
  // Only the set-up scripts start a registrar. No plan warns the users of an export, so in format 1 their ports stay open.
  const closesLabeledPorts = setup && topology.version > 1;
  const nodes = startOrder(
    chosen,
    desiredNodes(chosen, style === 'classic' ? walServers(styled) : undefined)
      .map((node) => (closesLabeledPorts ? node : withoutLabeledPorts(node)))
      .map(withExportedScript),
  );
  for (const node of nodes) folder(node.host);
  return {
    topology: chosen,
    logins,
    nodes,
    format,
    setup,
    registrarProgram,
    omissions: [
      ...clusterOmissions(chosen, setup),
      ...omissions,
      ...configured.omissions,
      ...hooks(EXPORT_PARTS, 'omissions', 'applications').flatMap((of) => of(chosen, setup)),
    ],
  };
}
