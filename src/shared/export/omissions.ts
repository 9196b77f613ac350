/** What an export leaves out of the core's work. The capabilities name their own omissions. */
import { imageFamily } from '../consul/index.js';
import { savesDaily } from '../desired/snapshot-folder.js';
import { msg } from '../text/message.js';
import { allNodes } from '../topology/index.js';
import type { Topology } from '../topology/types.js';
import { reaches } from '../values/index.js';
import { shellBlock } from './text.js';
import type { Omission } from './types.js';

const tokens = ({ datacenters }: Topology): Omission => ({
  what:
    datacenters.length > 1 ? msg`ACL policies and tokens across datacenters` : msg`ACL policies and tokens`,
  readme: [
    'ACLs are enabled, but these files create no tokens. The cluster elects a leader, but resolves no name, and its agents cannot update the catalog. This command creates the tokens and assigns them to the agents:',
    '本集群启用了 ACL，但这些文件不会创建令牌。集群可以选出 leader，但无法解析域名，agent 也无法更新服务目录。请用以下命令生成令牌并分发给每个 agent：',
    shellBlock(['raftyard apply FILE.raftyard']),
  ],
});

const AUTOPILOT: Omission = {
  what: msg`the autopilot settings`,
  readme: [
    'The autopilot settings are not included. Set them with `consul operator autopilot set-config`. 导出内容不包含 autopilot 设置，请用该命令自行设置。',
  ],
};

const RAFT_SNAPSHOTS: Omission = {
  what: msg`the Raft snapshots that keep DNS working after a power failure`,
  readme: [
    'Without daily snapshots, only one server has a token that can take a Raft snapshot. If all servers restart together, DNS can therefore stop until you repeat the steps. To prevent that, set `dailySnapshots` and `snapshotToken` in the document. 未启用每日快照时，只有一台 server 持有可生成 Raft 快照的令牌，因此所有 server 同时重启后 DNS 可能失效，需重新执行这些步骤；在文档中设置 `dailySnapshots` 和 `snapshotToken` 即可避免。',
  ],
};

/** @param setup whether the export has the set-up scripts */
export function clusterOmissions(topology: Topology, setup: boolean): Omission[] {
  const { secure, autopilot, image } = topology;
  if (!setup) return [...(secure.acl ? [tokens(topology)] : []), ...(autopilot ? [AUTOPILOT] : [])];
  const servers = allNodes(topology).filter(({ node }) => node.role === 'server');
  const isAffected = secure.acl && reaches(imageFamily(image).version ?? '', '1.15.0') !== false;
  return isAffected && servers.length > 1 && !savesDaily(topology) ? [RAFT_SNAPSHOTS] : [];
}
