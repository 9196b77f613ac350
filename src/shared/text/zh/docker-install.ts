/** Installing Docker on a host. */
import type { Sentences } from './types.js';

export const dockerInstall: Sentences = [
  ['Number of hosts, 1 to 64 (default: 3)', '主机数量，1 到 64（默认：3）'],
  ['{0} is {1} and must be {2}', '{0} 为 {1}，至少需要 {2}'],
  ['{0} MiB of memory is available and {1} MiB is needed', '可用内存为 {0} MiB，需要 {1} MiB'],
  [
    'Start fewer hosts, or free up memory. With Docker Desktop, raise its memory limit.',
    '请减少主机数量或释放内存。使用 Docker Desktop 时，请调高其内存上限。',
  ],
  [
    'Start fewer hosts, or raise the limits until the next reboot: {0}',
    '请减少主机数量，或临时调高限制（重启后失效）：{0}',
  ],
  ['Free up memory, and run: {0}', '请释放内存，并运行：{0}'],
  ['this computer has no room for {0}: {1}', '本机资源不足以运行 {0}：{1}'],
  ['a mirror address must not include a user or password', '镜像源地址不能包含用户名或密码'],
  [
    '"{0}" is not a mirror address such as https://mirror.example/docker-ce, without /linux',
    '“{0}”不是有效的镜像源地址，应形如 https://mirror.example/docker-ce，且不含 /linux',
  ],
  ['Docker for hosts without it', '缺少 Docker 时的安装来源'],
  ['Distribution’s package', '发行版的软件包'],
  [
    'Installed only when you ask for it, from the host’s own package sources.',
    '仅在明确要求时安装，使用主机自己的软件源。',
  ],
  ['Docker’s repository', 'Docker 官方软件源'],
  [
    'Installed only when you ask for it. Adds the repository and Docker’s signing key to the host.',
    '仅在明确要求时安装。会在主机上添加该软件源和 Docker 的签名密钥。',
  ],
  ['Mirror of Docker’s repository', 'Docker 软件源的镜像源'],
  [
    'Replaces download.docker.com. Only packages that Docker signed are accepted.',
    '用于替代 download.docker.com。只接受由 Docker 签名的软件包。',
  ],
  ['Install Docker', '安装 Docker'],
  ['Install Docker…', '安装 Docker…'],
  ['Docker installation plan', 'Docker 安装计划'],
  ['Docker was installed', 'Docker 已安装'],
  ['Docker installation', 'Docker 安装'],
  ['This installs Docker on hosts of {0}.', '此操作将在 {0} 的主机上安装 Docker。'],
  ['installing Docker…', '正在安装 Docker…'],
  [
    'Install Docker on hosts that have none, then plan again',
    '在没有 Docker 的主机上安装 Docker，然后重新生成计划',
  ],
];
