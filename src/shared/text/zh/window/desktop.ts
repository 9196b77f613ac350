/** Desktop integration and packages. */
import type { Sentences } from '../types.js';

export const desktop: Sentences = [
  ['Window', '窗口'],
  ['Raftyard does not start without the Chromium sandbox', '未启用 Chromium 沙箱，Raftyard 无法启动'],
  [
    'See “Linux sandbox errors” in the installation guide, or accept the risk with --allow-no-sandbox.',
    '请参阅安装指南中的“Linux sandbox errors”一节；如愿意承担风险，可加上 --allow-no-sandbox。',
  ],
  ['Use this window with practice hosts only', '此窗口仅适合用于练习主机'],
  [
    'It runs on a third party’s build of Electron {0}, which gets no security updates. For real clusters, set ELECTRON_MIRROR and start again, or use the command line.',
    '当前使用第三方构建的 Electron {0}，该版本已停止安全更新。管理正式集群时，请设置 ELECTRON_MIRROR 后重新启动，或改用命令行。',
  ],
];
