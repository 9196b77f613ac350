/** Problems that keep applications from using a cluster. */
import type { Sentences } from './types.js';

export const health: Sentences = [
  ["Consul's response to {0} has more than {1} values", 'Consul 对 {0} 的响应包含的值超过 {1} 个'],
  [
    'the health checks of {0} cannot be read, so their state is unknown',
    '无法读取 {0} 的健康检查，因此其状态未知',
  ],
  ['the services of {0} cannot be read', '无法读取 {0} 的服务'],
];
