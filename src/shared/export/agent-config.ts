/** Handles `config` settings that an export cannot represent. */

import { mapConfigs } from '../desired/agent-config/settings.js';
import { msg } from '../text/message.js';
import { effectiveConfig } from '../topology/agent-config/keys.js';
import { checksIn } from '../topology/agent-config/values.js';
import { allNodes } from '../topology/index.js';
import type { Topology } from '../topology/types.js';
import type { Omission } from './types.js';

const CLASSIC =
  'The settings under `config` are not included, because the classic style has no configuration files. Export in the robust style to include them. 经典模式没有配置文件，因此未包含 `config` 中的设置；如有需要请使用稳健模式导出。';
const CHECKS =
  'The checks under `config` are not included, because registering them requires a token. `raftyard apply` registers them. 启用 ACL 时，`config` 中的检查由 `raftyard apply` 注册。';

/** Removes every `config` in the classic style, and returns what the export lacks. @param setup whether it has the set-up scripts */
export function withoutConfigs(
  topology: Topology,
  setup: boolean,
): {
  readonly topology: Topology;
  readonly omissions: readonly Omission[];
} {
  const configs = allNodes(topology).map(({ node }) => effectiveConfig(topology, node));
  if (topology.bootstrap === 'classic' && configs.some((config) => Object.keys(config).length > 0))
    return {
      topology: mapConfigs(topology, () => ({})),
      omissions: [{ what: msg`the settings under config`, readme: [CLASSIC] }],
    };
  const checks = !setup && topology.secure.acl && configs.some((config) => checksIn(config).length > 0);
  return { topology, omissions: checks ? [{ what: msg`the checks under config`, readme: [CHECKS] }] : [] };
}
