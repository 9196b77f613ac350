import { REGISTRY_PASSWORD } from '../../../desired/image.js';
import type { DesiredDns, DesiredNode, DesiredResolver } from '../../../desired/types.js';
import { code, shellBlock } from '../../../export/text.js';
import { bridgeRules } from './firewall.js';
import { DNS_SCRIPT } from './script.js';

const RUN_BY_SETUP = 'Step 4 runs this script. 第 4 步会运行该脚本。';

/** Returns the paragraph about containers that have to opt in; none if Docker's settings always change. */
export function optInLines({ at, containers, sparesBusyHost }: DesiredDns): string[] {
  const how = `a container resolves services with ${code('dns:')} or ${code('--dns')} and the address that the script prints.`;
  const chinese = '不会修改或重启 Docker；容器需通过 `dns:` 或 `--dns` 指定脚本输出的地址，才能解析服务。';
  if (containers)
    return sparesBusyHost
      ? [
          `On a host with other containers, Docker is neither changed nor restarted. There, ${how} 如果主机上已有其他容器，则${chinese}`,
        ]
      : [];
  return at === 'bridge' ? [`Docker is neither changed nor restarted, so ${how} 脚本${chinese}`] : [];
}

/** Returns the DNS section for a host with a resolver. The firewall comes first, because containers will have no other DNS server. */
function resolverSection(
  node: DesiredNode,
  dns: DesiredDns,
  { container, image }: DesiredResolver,
  setup: boolean,
): string[] {
  const { bridge, upstream } = dns;
  return [
    '## DNS',
    `${code(DNS_SCRIPT)} starts the resolver, a CoreDNS container named ${code(container.name)}, on port 53 of Docker’s bridge ${code(bridge)}. The resolver sends .consul queries to the agent, or to the servers while the agent is down, and all other queries to the upstream DNS servers. 脚本会启动解析器（CoreDNS 容器）。`,
    ...(dns.containers
      ? [
          `The script then makes it the only DNS server in ${code('/etc/docker/daemon.json')} and restarts Docker Engine, which also restarts its containers. 随后将其设为 Docker 唯一的 DNS 服务器，并重启 Docker 引擎及其容器。`,
        ]
      : []),
    ...optInLines(dns),
    ...(upstream.length === 0
      ? [
          'The document specifies no upstream DNS servers, so the resolver uses Docker’s current servers, or else the host’s. 文档未指定上游 DNS 服务器，解析器将沿用 Docker 当前的 DNS 服务器；若没有，则沿用主机的。',
        ]
      : []),
    ...(image.user === undefined
      ? []
      : [
          `To pull the resolver’s image, the script needs the registry’s password in ${code(REGISTRY_PASSWORD)}, or an existing Docker login. 拉取解析器镜像时，需要通过该环境变量提供镜像仓库密码，或事先登录仓库。`,
        ]),
    ...bridgeRules(node, setup),
    ...(setup
      ? [RUN_BY_SETUP]
      : [
          'Run the script as root on one host at a time, once the agent responds. agent 启动并正常响应后，以 root 身份逐台执行：',
          shellBlock([`sh ${DNS_SCRIPT}`]),
        ]),
    'Undo these changes before you remove the agents. The resolver is kept while Docker or a container still uses it. 移除 agent 之前请先撤销上述变更；只要 Docker 或任何容器仍在使用解析器，就会保留它：',
    shellBlock([`sh ${DNS_SCRIPT} --undo`]),
  ];
}

/** Returns the DNS section of a host's README. @param setup whether the set-up script runs the DNS script */
export function dnsSection(node: DesiredNode, setup = false): string[] {
  const { dns } = node;
  if (dns === undefined) return [];
  if (dns.resolver !== undefined) return resolverSection(node, dns, dns.resolver, setup);
  return [
    '## DNS',
    dns.containers
      ? `Consul serves DNS on port ${dns.port} of Docker’s bridge ${code(dns.bridge)}. ${code(DNS_SCRIPT)} configures containers to use it: the script updates ${code('/etc/docker/daemon.json')} and restarts Docker Engine, which also restarts its containers. Containers that keep running use Consul DNS after their next restart. Run it on one host at a time, once the agent responds.`
      : `${code(DNS_SCRIPT)} configures systemd-resolved on this host to forward .consul queries to Consul.`,
    ...optInLines(dns),
    ...(setup
      ? [RUN_BY_SETUP]
      : [
          'agent 启动并正常响应后，以 root 身份逐台执行（容器 DNS 需重启 Docker 引擎）：',
          shellBlock([`sh ${DNS_SCRIPT}`]),
        ]),
    ...(dns.upstream.length === 0
      ? [
          'The document specifies no upstream DNS servers. The script uses the host’s current servers, and Consul resolves only .consul names. 文档未指定上游 DNS 服务器，脚本将沿用主机当前的 DNS 服务器。',
        ]
      : []),
    ...bridgeRules(node),
    'Undo these changes before you remove the agents. 移除 agent 之前请先撤销上述变更：',
    shellBlock([`sh ${DNS_SCRIPT} --undo`]),
  ];
}
