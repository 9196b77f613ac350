/** The playbook's optional DNS play, with its variables and its paragraph in the README. */

import type { DesiredNode } from '../../../desired/types.js';
import { ask, LEADER, waiting, waitUntilHealthy } from '../../../export/ansible/api.js';
import type { Task, Variables } from '../../../export/ansible/tasks.js';
import { plainPath, pullTask, WITH_DNS } from '../../../export/ansible/tasks.js';
import { folder } from '../../../export/nodes.js';
import { code } from '../../../export/text.js';
import { literal } from '../../../export/yaml.js';
import { commandLine } from '../../../shell/quote.js';
import { bridgeRules } from './firewall.js';
import { optInLines } from './readme.js';
import { DNS_SCRIPT } from './script.js';

/** Returns the script that lets containers, or the host, use Consul's DNS. */
export function dnsVariables(node: DesiredNode): Variables {
  if (node.dns === undefined) return {};
  return {
    raftyard_dns_source: literal(`${folder(node.host)}/${DNS_SCRIPT}`),
    raftyard_dns_script: literal(plainPath(`${node.workdir}/${DNS_SCRIPT}`)),
  };
}

/** Returns the DNS section. DNS is optional, since it restarts the hosts' engines. */
export function nameSection(node: DesiredNode): string[] {
  const { dns, workdir } = node;
  if (dns === undefined) return [];
  const does = dns.resolver
    ? `which starts the resolver (a CoreDNS container)${dns.containers ? ', configures containers to use it, and restarts Docker Engine and its containers' : ''}`
    : dns.containers
      ? 'which configures containers to use Consul DNS and restarts Docker Engine and its containers'
      : 'which configures systemd-resolved to forward .consul queries to Consul';
  return [
    `DNS: with ${code('-e raftyard_dns=true')}, which is the default if you give it a directory of secrets, the playbook also runs ${code(DNS_SCRIPT)} on one host at a time, ${does}. To undo this, run ${code(commandLine(['sh', `${workdir}/${DNS_SCRIPT}`, '--undo']))} on each host before you remove the agents. 加上 \`-e raftyard_dns=true\`（提供凭据目录时默认启用）时还会逐台运行该脚本（容器 DNS 需重启 Docker 引擎）；在主机上用 \`--undo\` 撤销。`,
    ...optInLines(dns),
    ...bridgeRules(node),
  ];
}

/** Optional, since it restarts the engine of every host. */
const dnsTasks = (hasResolver: boolean): readonly Task[] => [
  {
    name: 'Configure DNS',
    when: ['raftyard_dns_script is defined', WITH_DNS],
    block: [
      {
        name: 'Copy the DNS script',
        'ansible.builtin.copy': {
          src: '{{ raftyard_dns_source }}',
          dest: '{{ raftyard_dns_script }}',
          mode: '0755',
        },
      },
      ...(hasResolver ? [pullTask('Pull the image of the resolver', '{{ raftyard_dns_script }}')] : []),
      waitUntilHealthy(),
      {
        name: 'Run the DNS script',
        'ansible.builtin.command': { argv: ['/bin/sh', '{{ raftyard_dns_script }}'] },
        register: 'raftyard_dns_done',
        changed_when: "'changed: ' in raftyard_dns_done.stdout",
      },
      ask('Wait for a leader after the DNS change', LEADER, 'raftyard_dns_leader', {
        ...waiting("raftyard_dns_leader.json | default('') | length > 0", 120),
      }),
    ],
  },
];

export const dnsPlays = (nodes: readonly DesiredNode[]): readonly object[] => [
  {
    name: 'Configure DNS, one host at a time',
    hosts: 'raftyard',
    gather_facts: false,
    serial: 1,
    max_fail_percentage: 0,
    tasks: dnsTasks(nodes.some(({ dns }) => dns?.resolver !== undefined)),
  },
];
