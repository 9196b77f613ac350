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
];
