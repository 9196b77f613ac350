/** Certificate lifetimes and renewal. */
import type { Sentences } from './types.js';

export const certificates: Sentences = [
  ['this has no effect without secure.tls', '未启用 secure.tls 时，此项不起作用'],
  [
    'certificates expire after {0}, and only an apply renews them: without one in the last third of that time, the agents can no longer connect to the servers',
    '证书在 {0} 后过期，且只有执行应用才会续期：如果在有效期的最后三分之一内没有应用，agent 将无法再连接 server',
  ],
];
