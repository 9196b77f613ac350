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
  [
    'Unset DOCKER_HOST, or point it at a local unix:// socket or npipe:// pipe.',
    '请取消 DOCKER_HOST，或将其指向本机的 unix:// 套接字或 npipe:// 管道。',
  ],
  [
    'Docker Engine is running, but cannot pull {0}, from which practice hosts are built',
    'Docker Engine 正在运行，但无法拉取构建练习主机所需的 {0}',
  ],
  [
    'Check its network and proxy settings, or add a registry mirror to them.',
    '请检查 Docker 的网络和代理设置，或为其配置镜像加速器。',
  ],
  ['removing Docker from the hosts’ image', '正在从主机镜像中删除 Docker'],
  ['cannot remove Docker from the hosts’ image: {0}', '无法从主机镜像中删除 Docker：{0}'],
  ['practice hosts need Docker Engine, and none is running', '练习主机需要 Docker Engine，但它没有运行'],
  ['Install and start Docker Engine, then try again.', '请安装并启动 Docker Engine，然后重试。'],
  ['you have no permission to use Docker ({0})', '当前用户无权使用 Docker（{0}）'],
  [
    'Join the group docker (sudo usermod -aG docker $USER), and log in again.',
    '请加入 docker 组（sudo usermod -aG docker $USER），然后重新登录。',
  ],
  [
    'Docker runs Windows containers, and practice hosts need Linux',
    'Docker 当前运行的是 Windows 容器，而练习主机需要 Linux 容器',
  ],
  ['Switch Docker Desktop to Linux containers.', '请将 Docker Desktop 切换到 Linux 容器。'],
  ['{0} needs programs that exist only on Linux: {1}', '{0}需要仅在 Linux 上提供的程序：{1}'],
  ['building practice hosts with Debian {0}', '构建 Debian {0} 练习主机'],
  [
    'making an image from a Consul binary needs mmdebstrap, which this computer does not have',
    '用 Consul 二进制文件制作镜像需要 mmdebstrap，但本机没有该程序',
  ],
  [
    'Use an image from a registry, or a `docker save` archive.',
    '请使用镜像仓库中的镜像，或 `docker save` 归档。',
  ],
  [
    'the hosts of the practice range {0} were created with Docker',
    '练习环境 {0} 的主机在创建时已带有 Docker',
  ],
  [
    'Create the hosts without Docker, to try apply --install-docker',
    '创建不带 Docker 的主机，用于试用 apply --install-docker',
  ],
  ['{0} --install-docker', '{0} --install-docker'],
  ['{0} has neither apt nor dnf', '{0} 既没有 apt 也没有 dnf'],
  ['{0} has no Docker package of its own', '{0} 没有自带的 Docker 软件包'],
  ['Docker’s repository has no packages for {0}', 'Docker 软件源没有适用于 {0} 的软件包'],
  [
    'Let Raftyard install Docker{0}, or install it yourself.',
    '可以让 Raftyard 安装 Docker{0}，也可以自行安装。',
  ],
  [
    'the host already has a container engine ({0}), and Raftyard does not change it',
    '主机上已有容器引擎（{0}），Raftyard 不会改动它',
  ],
  ['Start or install Docker Engine yourself.', '请自行启动或安装 Docker Engine。'],
  ['the host does not run systemd', '主机没有运行 systemd'],
  ['{0} is read-only', '{0} 是只读的'],
  ['the packages need {0} MiB, and only {1} MiB is free', '软件包需要 {0} MiB，但只剩 {1} MiB'],
  ['Free up space in /usr and /var.', '请清理 /usr 和 /var 的空间。'],
  ['another package installation is running or was interrupted', '另一个软件包安装正在进行或曾被中断'],
  [
    'Wait for it to finish, or run `dpkg --configure -a` on the host.',
    '请等待其完成，或在主机上运行 `dpkg --configure -a`。',
  ],
  ['cannot install Docker: {0}', '无法安装 Docker：{0}'],
  [
    'Change installDocker.from in the document, or install Docker yourself.',
    '请修改文档中的 installDocker.from，或自行安装 Docker。',
  ],
  ['{0} already defines a package source for Docker', '{0} 已定义了 Docker 的软件源'],
  ['Remove that source, or install Docker from it yourself.', '请删除该软件源，或自行从中安装 Docker。'],
  [
    'Docker Engine ({0}) will be installed from the distribution’s packages, and will start at boot',
    '将从发行版的软件源安装 Docker Engine（{0}），并设为开机启动',
  ],
  [
    'Docker Engine ({0}) will be installed from {1}, and will start at boot',
    '将从 {1} 安装 Docker Engine（{0}），并设为开机启动',
  ],
  [
    'Docker adds firewall rules and turns on IP forwarding. Destroying the cluster does not remove it.',
    'Docker 会添加防火墙规则并开启 IP 转发。销毁集群不会卸载 Docker。',
  ],
  ['Install Docker Engine ({0})', '安装 Docker Engine（{0}）'],
  ['not installed', '未安装'],
  ['running, and enabled at boot', '运行中，且开机启动'],
  [
    'The signing key is built into Raftyard. A repository with another key is refused.',
    '签名密钥内置于 Raftyard，使用其他密钥的软件源会被拒绝。',
  ],
  ['remove the package {0} yourself', '自行卸载软件包 {0}'],
  [
    '/var/lib/docker has containers of an earlier installation, and Docker may start them',
    '/var/lib/docker 中留有以前安装时的容器，Docker 可能会启动它们',
  ],
  [
    'installDocker.mirror is not used for the distribution’s package',
    '安装发行版的软件包时不使用 installDocker.mirror',
  ],
  [
    'To use the mirror, set installDocker.from to docker.',
    '要使用该镜像源，请将 installDocker.from 设为 docker。',
  ],
  ['no reachable host needs Docker to be installed', '可访问的主机都不需要安装 Docker'],
  ['Plan the cluster instead{0}.', '请直接为集群生成计划{0}。'],
  [
    'Make it writable: remount its file system, or remove its immutable attribute.',
    '请使其可写：重新挂载文件系统，或去掉不可变属性。',
  ],
  ['the file system of {0} is full', '{0} 所在的文件系统已满'],
  ['Free up space or inodes there.', '请释放该处的空间或 inode。'],
  [
    '{0} is a directory, but Raftyard has to write a file there',
    '{0} 是目录，但 Raftyard 需要在该位置写入文件',
  ],
  [
    'the host lacks programs that Raftyard needs to write files: {0}',
    '主机缺少 Raftyard 写入文件所需的程序：{0}',
  ],
  ['Install coreutils, or the distribution’s equivalent.', '请安装 coreutils 或发行版中的等效软件包。'],
  [
    'Check that the host can reach its package sources, then try again.',
    '请确认主机能访问其软件源，然后重试。',
  ],
  [
    '{0} is unreachable or not signed with Docker’s key: {1}',
    '{0} 无法访问，或不是由 Docker 的密钥签名：{1}',
  ],
  [
    'Nothing was installed from it. Set installDocker.mirror to an unmodified mirror of download.docker.com, or use the distribution’s package.',
    '没有从中安装任何软件包。请将 installDocker.mirror 设为未经修改的 download.docker.com 镜像源，或改用发行版的软件包。',
  ],
  ['downloading and installing the packages', '正在下载并安装软件包'],
  ['See `journalctl -u docker` on the host.', '请在主机上查看 `journalctl -u docker`。'],
  ['Install Docker on these hosts?', '在这些主机上安装 Docker？'],
  [
    'Docker Engine and its images stay on the hosts, also where Raftyard installed it',
    'Docker Engine 及其镜像会保留在主机上，由 Raftyard 安装的也不例外',
  ],
  ['Docker on this computer cannot pull {0}: {1}', '本机的 Docker 无法拉取 {0}：{1}'],
];
