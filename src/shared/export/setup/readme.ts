/** The READMEs' sections on the set-up scripts. */

import { imageReferences } from '../../desired/capability-images.js';
import type { DesiredNode } from '../../desired/types.js';
import type { ExportInput } from '../nodes.js';
import { firewallSection, nodeTable } from '../readme.js';
import { CLUSTER_FOLDER } from '../secret-names.js';
import { code, plainText, shellBlock } from '../text.js';
import { TUNNEL_SECTION } from '../tunnel-steps.js';
import { CLUSTER_SCRIPT, SETUP_SCRIPT } from './scope.js';

export const HOST_SECRETS = '/root/host-secrets';
export const CLUSTER_SECRETS = '/root/cluster-secrets';

/** Returns the command of each step. */
export function setupCommands({ topology, nodes: [first] }: ExportInput) {
  const secrets = first?.secret === undefined ? '' : ` ${HOST_SECRETS}`;
  return {
    start: `sh ${SETUP_SCRIPT} start${secrets}`,
    cluster: `sh ${CLUSTER_SCRIPT}${topology.secure.acl ? ` ${CLUSTER_SECRETS}` : ''}`,
    join: `sh ${SETUP_SCRIPT} join${secrets}`,
    finish: `sh ${SETUP_SCRIPT} finish`,
  };
}

/** Returns the steps, which are the same for all hosts. */
function steps(input: ExportInput): string[] {
  const { topology, nodes } = input;
  const [first] = nodes;
  const { secure, dns } = topology;
  const server = plainText(first?.host ?? '');
  const commands = setupCommands(input);
  const images = [topology.image, ...Object.values(imageReferences(topology))]
    .map((image) => code(image))
    .join(', ');
  return [
    'Copy each host’s directory of this export to that host, and run the commands there as root. Finish a step everywhere before you begin the next. Each step can be repeated.',
    '请把导出内容中各主机的目录复制到对应主机，并在该目录中以 root 身份执行命令。所有主机完成一步后再开始下一步；每一步都可以重复执行。',
    `The steps pull these images if a host lacks them: ${images}. In a closed network, first bring them to each host with ${code('docker save')} and ${code('docker load')}.`,
    `主机缺少以下镜像时会自动拉取：${images}。在封闭网络中，请先用 ${code('docker save')} 和 ${code('docker load')} 把它们导入各主机。`,
    ...(first?.secret === undefined
      ? []
      : [
          `Copy each host’s directory of secrets to ${code(HOST_SECRETS)} on that host${secure.acl ? `, and ${code(CLUSTER_FOLDER)} to ${code(CLUSTER_SECRETS)} on ${server} only` : ''}. Delete these copies when you are done.`,
          `请把各主机的凭据目录复制为该主机上的 ${code(HOST_SECRETS)}${secure.acl ? `；${code(CLUSTER_FOLDER)} 只复制到 ${server}，路径为 ${code(CLUSTER_SECRETS)}` : ''}。完成后请删除这些副本。`,
        ]),
    ...(first?.tunnel === undefined ? [] : TUNNEL_SECTION),
    '### 1. On every host (每台主机)',
    'Start the agent. If the cluster already runs, take one host at a time. 启动 agent；若集群已在运行，请逐台执行。',
    shellBlock([commands.start]),
    `### 2. On ${server} only (仅 ${server})`,
    secure.acl
      ? 'Create the policies and tokens, and configure autopilot. 创建策略和令牌，并配置 autopilot。'
      : 'Configure autopilot. 配置 autopilot。',
    shellBlock([commands.cluster]),
    '### 3. On every host (每台主机)',
    'Install the rest of what the document has for this host, except DNS. 安装文档为该主机配置的其余内容（DNS 除外）。',
    shellBlock([commands.join]),
    '### 4. On every host, one at a time (每台主机，逐台执行)',
    dns?.containers || dns?.resolver
      ? 'Set up DNS, and check that a container resolves `consul.service.consul`. This can restart Docker; the host’s README says when. 配置 DNS，并验证容器能解析 `consul.service.consul`。此步骤可能重启 Docker，详见各主机的 README。'
      : 'Complete the host, and check that its agent sees a leader. 完成主机配置，并验证 agent 能看到 leader。',
    shellBlock([commands.finish]),
  ];
}

/** Returns the sections of the top-level README. */
export const setupOverview = (input: ExportInput): string[] => [
  '## Steps (步骤)',
  ...steps(input),
  '## Hosts (主机)',
  input.topology.firewall === 'open'
    ? 'Step 1 opens the ports in firewalld and ufw. For another firewall, see the host’s README first. 第 1 步会在 firewalld 和 ufw 中开放端口；使用其他防火墙时，请先阅读该主机的 README。'
    : 'These steps do not change the firewall, so see each host’s README first. 这些步骤不会修改防火墙，请先阅读各主机的 README。',
  nodeTable(input.nodes, { linked: true }),
];

/** Returns the beginning of a host's README. */
export const setupOnHost = (input: ExportInput, node: DesiredNode): string[] => [
  ...steps(input),
  ...firewallSection(node, true),
];
