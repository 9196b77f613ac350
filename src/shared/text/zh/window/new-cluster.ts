/** The first screen and the dialogs that create a cluster. */
import type { Sentences } from '../types.js';

export const newCluster: Sentences = [
  ['Raftyard has been run on a build of Consul {0}.', 'Raftyard 已在 Consul {0} 的一个构建版本上测试过。'],
  ['Raftyard has not been run on Consul {0}.', 'Raftyard 尚未在 Consul {0} 上测试过。'],
  ['Recommended because it still receives security fixes. {0}', '此版本仍有安全更新，推荐使用。{0}'],
  ['The community edition no longer receives security fixes. {0}', '社区版已不再提供安全更新。{0}'],
];
