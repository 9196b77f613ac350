/** The steps that set up the tunnel by hand. They precede all others, in the READMEs and in the app. */
import { msg } from '../text/index.js';
import { code, shellBlock } from './text.js';

export const TUNNEL_SCRIPT = 'consul-tunnel.sh';

const [PRINT_KEY, START] = [`sh ${TUNNEL_SCRIPT} key`, `sh ${TUNNEL_SCRIPT} start LINE...`];

export const TUNNEL_STEPS = [
  {
    title: msg`On every host, install WireGuard and create its key. Note the line that it prints.`,
    command: PRINT_KEY,
  },
  { title: msg`On every host, start the tunnel with the lines of all hosts.`, command: START },
];

export const TUNNEL_SECTION = [
  '### First, the tunnel (先建立隧道)',
  `On every host, this installs ${code('wireguard-tools')}, creates a key that never leaves the host, and prints one line with its public key. 在每台主机上执行：安装 ${code('wireguard-tools')}，生成不会离开该主机的密钥，并输出一行含公钥的内容。`,
  shellBlock([PRINT_KEY]),
  'Then start the tunnel on every host, with the lines of all hosts as arguments. A cloud security group must admit its UDP port. 然后在每台主机上启动隧道，参数为所有主机输出的行。云安全组必须放行隧道的 UDP 端口。',
  shellBlock([START]),
];
