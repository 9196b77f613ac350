/**
 * The `prometheus` format: scrape configuration, rules and a Grafana dashboard. It references a token file but contains no token.
 *
 * Prometheus gets a token of its own, because Raftyard's read token can read every KV key. A dead host forwards nothing, so the alert rules
 * list the document's nodes in order to notice a missing one.
 */
import { hasPrometheus } from '../../desired/index.js';
import type { Topology } from '../../topology/types.js';
import { lacksLibraryMetrics, WITHOUT_LIBRARY_METRICS } from '../../versions/index.js';
import type { ExportInput } from '../nodes.js';
import { code, page, plainText, shellBlock } from '../text.js';
import type { ExportedFile } from '../types.js';
import { yamlText } from '../yaml.js';
import { DASHBOARD_FOLDER, DASHBOARD_PROVIDERS, DATA_SOURCES, dashboardOf } from './grafana.js';
import { ruleFile } from './rules.js';
import {
  forwarderConfig,
  jobOf,
  needsToken,
  RECEIVER,
  remoteAddress,
  scrapeFiles,
  serverConfig,
} from './scrape.js';

function notServed({ topology, nodes }: ExportInput): string[] {
  if (!nodes.every(({ version }) => hasPrometheus(version)))
    return [
      '**This version of Consul does not provide Prometheus metrics.** 此版本的 Consul 不提供 Prometheus 指标。',
    ];
  if (topology.prometheus === true)
    return [
      'Adopted agents keep their own `telemetry` block. Without `disable_hostname = true` there, gauge names include the hostname, so their panels stay empty, and `ConsulQuorumAtRisk` and `ConsulServerUnhealthy` never fire. 已接管的 agent 沿用自己的 `telemetry` 配置。若其中没有 `disable_hostname = true`，gauge 的名称会带上主机名，相应面板将没有数据，这两条告警也不会触发。',
    ];
  return [
    '**The agents do not serve these metrics yet.** Set `prometheus: true` in the document and apply it, which restarts the agents one at a time. 请先在文档中设置 `prometheus: true` 并执行变更，agent 会依次重启。',
  ];
}

function missingMetrics({ nodes }: ExportInput): string[] {
  const version = nodes.find((node) => lacksLibraryMetrics(node.version))?.version;
  if (version === undefined) return [];
  const { fixed } = WITHOUT_LIBRARY_METRICS;
  return [
    `Consul ${plainText(version)} reports no metrics of its Raft library; ${fixed} does. Until you upgrade, the panel “Last contact” stays empty, and \`ConsulServerUnhealthy\` reports slow followers instead of \`ConsulSlowFollowers\`. 此版本的 Consul 不提供 Raft 库的指标（${fixed} 已修复）。升级之前，“Last contact” 面板没有数据，Follower 响应缓慢时触发的是 \`ConsulServerUnhealthy\`，而不是 \`ConsulSlowFollowers\`。`,
  ];
}

function credentials(topology: Topology): string[] {
  const { api, secure } = topology;
  const token = needsToken(topology);
  const files = [
    ...(token ? [scrapeFiles(topology).token] : []),
    ...(secure.tls && api === 'exposed' ? [scrapeFiles(topology).ca] : []),
  ].map(code);
  if (files.length === 0) return [];
  return [
    '## Credentials (凭据)',
    `Not part of this export: ${files.join(', ')}. Place each file next to every \`prometheus.yml\` that references it, readable only by the Prometheus user. 这些文件不在导出内容中；请放在引用它的 \`prometheus.yml\` 旁边，并且只允许运行 Prometheus 的用户读取。`,
    token && !secure.acl
      ? 'Create a token with the rule `agent_prefix "" { policy = "read" }`. 请用这条规则创建令牌。'
      : shellBlock(['raftyard secrets prometheus FILE --out credentials']),
    ...(token && api === 'exposed' && !secure.tls
      ? ['Without `secure.tls`, the token is sent in plain text. 未启用 TLS 时，令牌以明文传输。']
      : []),
  ];
}

const WAN_TARGETS =
  'With several datacenters, a host that has `advertiseWan` is scraped at that address. If Prometheus can reach its `advertise` address, you can put that in `prometheus.yml` instead. 有多个数据中心时，设置了 `advertiseWan` 的主机通过该地址抓取；如果 Prometheus 能访问其 `advertise` 地址，也可以在 `prometheus.yml` 中改用后者。';

const FORWARDING = [
  '## Hosts with a loopback-only API (API 只监听回环地址的主机)',
  `These agents cannot be scraped remotely. Instead, Prometheus runs in agent mode on each host and forwards the samples, so you do not need to open a port. Copy \`hosts/HOST/prometheus.yml\` to the host, replace ${code(RECEIVER)} in it with the address of your Prometheus server, and run:`,
  `其他机器无法抓取这些 agent，也无需为此开放端口：由每台主机上以 agent 模式运行的 Prometheus 转发。请把该主机的文件复制过去，将其中的 ${code(RECEIVER)} 改为 Prometheus 服务器地址，然后运行：`,
  shellBlock([
    'prometheus --agent --config.file=prometheus.yml --web.listen-address=127.0.0.1:9091',
    '# Prometheus 2: --enable-feature=agent instead of --agent',
  ]),
  'The server accepts samples from anyone who can reach it. Protect it with a firewall or `--web.config.file`. 服务器会接收任何来源的样本，请用防火墙或 `--web.config.file` 加以保护。',
];

function readme(input: ExportInput, forwards: boolean): string {
  const { topology, nodes } = input;
  const rows = nodes.map((node) => {
    const address = remoteAddress(topology, node);
    return `| ${plainText(node.host)} | ${plainText(node.node)} | ${address === undefined ? 'locally' : `at ${code(address)}`} |`;
  });
  return page([
    `# ${plainText(topology.name)}: Prometheus and Grafana`,
    ...notServed(input),
    ...missingMetrics(input),
    ['| Host | Node | Scraped |', '|---|---|---|', ...rows].join('\n'),
    'Export again when nodes are added or removed. 增删节点后请重新导出。',
    ...(topology.api === 'exposed' && topology.datacenters.length > 1 ? [WAN_TARGETS] : []),
    ...credentials(topology),
    '## Prometheus',
    `Run Prometheus in this directory, or merge \`prometheus.yml\` into your existing configuration. ${code(scrapeFiles(topology).rules)} contains the alerts and the recording rules that the dashboard needs. Notifications require your own Alertmanager.`,
    '在此目录中运行，或把 `prometheus.yml` 的条目并入现有的配置。规则文件包含告警和仪表板所需的记录规则；发送通知需要自行部署 Alertmanager。',
    shellBlock([
      `prometheus --config.file=prometheus.yml${forwards ? ' --web.enable-remote-write-receiver' : ''}`,
    ]),
    ...(forwards ? FORWARDING : []),
    '## Grafana',
    'Import the file in `grafana/dashboards`, or provision it and restart Grafana. The data source expects Prometheus on the same machine. 可以直接导入仪表板文件，也可以按下面的方式预置后重启 Grafana；数据源默认连接同一台机器上的 Prometheus。',
    shellBlock([
      'cp -r grafana/provisioning /etc/grafana/',
      `mkdir -p ${DASHBOARD_FOLDER}`,
      `install -m 0644 -t ${DASHBOARD_FOLDER} grafana/dashboards/*.json`,
    ]),
  ]);
}

/** Returns the files for a Prometheus server, for the hosts that it cannot scrape, and for Grafana. */
export function prometheusFiles(input: ExportInput): ExportedFile[] {
  const { topology, nodes } = input;
  const local = nodes.filter((node) => remoteAddress(topology, node) === undefined);
  const file = (path: string, content: string): ExportedFile => ({ path, mode: 0o644, content });
  const yaml = (path: string, value: object, bare = false): ExportedFile =>
    file(
      path,
      yamlText(value, { comment: `Written by Raftyard for ${topology.name}; see README.md.`, bare }),
    );
  return [
    file('README.md', readme(input, local.length > 0)),
    yaml('prometheus.yml', serverConfig(input)),
    yaml(scrapeFiles(topology).rules, ruleFile(input), true),
    ...local.map((node) => yaml(`hosts/${node.host}/prometheus.yml`, forwarderConfig(topology, node))),
    file(`grafana/dashboards/${jobOf(topology)}.json`, `${JSON.stringify(dashboardOf(topology), null, 2)}\n`),
    yaml('grafana/provisioning/dashboards/consul.yml', DASHBOARD_PROVIDERS),
    yaml('grafana/provisioning/datasources/consul.yml', DATA_SOURCES),
  ];
}
