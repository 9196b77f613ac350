/** The firewall rules for DNS in exports. */
import type { DesiredNode } from '../../../desired/types.js';
import { shellBlock } from '../../../export/text.js';
import { commandLine } from '../../../shell/quote.js';

/** Returns the README's lines on how containers pass the host's own packet filter. */
export function bridgeRules({ dns, firewall }: DesiredNode): string[] {
  if (dns?.at !== 'bridge' || firewall.mode === 'disable') return [];
  const rule = (protocol: string): string =>
    commandLine(
      ['iptables', '-I', 'INPUT', '-i', dns.bridge, '-p', protocol].concat('--dport', '53', '-j', 'ACCEPT'),
    );
  return [
    'firewalld allows containers to reach the bridge by default; ufw and iptables need a rule. firewalld 默认放行容器访问网桥；ufw 和 iptables 需要添加规则：',
    shellBlock([
      commandLine(['ufw', 'allow', 'in', 'on', dns.bridge, 'to', 'any', 'port', '53']),
      ...['udp', 'tcp'].map(rule),
    ]),
  ];
}
