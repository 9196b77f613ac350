import { beforeEach, expect, it } from 'vitest';
import { registerCommand } from '../../../../src/renderer/commands/commands.js';
import { entriesFor, fixedEntries } from '../../../../src/renderer/features/palette/entries.js';
import { indexOf, search } from '../../../../src/renderer/features/palette/search.js';
import { useDocument } from '../../../../src/renderer/stores/document.js';
import { useUi } from '../../../../src/renderer/stores/ui.js';
import { english, loadLanguage } from '../../../../src/shared/text/index.js';
import { serialiseTopology, setField } from '../../../../src/shared/topology/index.js';
import { threeServers } from '../../plan/fixture.js';

const PLAIN = serialiseTopology(threeServers());
let full = setField(PLAIN, ['datacenters', 0, 'nodes', 0, 'services'], [{ name: 'web', port: 80 }]);
full = setField(full, ['datacenters', 0, 'clients'], [{ addresses: ['192.0.2.[100:160]'] }]);
full = setField(full, ['applications'], [{ name: 'orders', hosts: ['docker01'] }]);

const open = (text: string) => useDocument.getState().open({ path: null, text, layout: {} });
const find = (query: string) => search(indexOf([...fixedEntries(true), ...entriesFor(query)]), query);
const titles = (query: string): string[] => find(query).map(({ title }) => english(title));

beforeEach(async () => {
  await loadLanguage('zh');
  open(full);
  return () => useUi.setState(useUi.getInitialState());
});

const QUERIES = {
  'Remove the node node3': [
    'remove node3',
    'delete node3',
    'decommission node3',
    '删除node3',
    '移除节点 node3',
  ],
  'Remove the node client-192-0-2-160': ['delete client-192-0-2-160'],
  'Remove the node client-192-0-2-100': ['remove a client'],
  'Remove the host docker02': ['delete docker02', '删除主机docker02'],
  'Edit the node node2': ['rename node2', '重命名node2'],
  'Put docker01 into maintenance': ['drain', 'drain node', 'maintenance mode', '下线', '下线节点'],
  'Put docker02 into maintenance': ['cordon node2', 'node2下线'],
  'Restart Consul on docker02': ['restart docker02', 'reboot node2', '重启node2'],
  'Stop Consul on docker02': ['stop docker02', 'shut down node2', '停止node2'],
  'Start Consul on docker02': ['start docker02', 'start node2', '启动node2'],
  'Add a server': ['add server', 'new server', '新增server'],
  'Add a datacenter': ['create datacenter', '新建数据中心'],
  'Add service…': ['add a service', 'create service', '注册服务', '创建服务'],
  'Edit the service web': ['edit service', 'change web', '修改服务'],
  'Remove the service web': [
    'remove service',
    'delete the service',
    'deregister web',
    '删除服务',
    '注销服务',
  ],
  'Edit the application orders': ['edit orders', '修改应用'],
  'Remove the application orders': ['delete orders', 'disconnect orders', '删除应用'],
  'Rotate the token of orders…': ['rotate token', 'renew orders', '轮换应用令牌'],
  'Rotate gossip key…': ['rotate', 'replace gossip key', '更换密钥'],
  'Back up…': ['backup', 'take snapshot', 'save snapshot', 'create backup', '备份', '创建快照', '保存快照'],
  'Restore…': ['restore', 'restore snapshot', '还原', '恢复快照'],
  'Delete a snapshot…': ['remove backup', '删除快照', '删除备份'],
  'Test a snapshot in a drill…': ['drill', '恢复演练'],
  'Delete keys or a folder…': ['delete', 'remove key', 'delete folder', '删除', '移除键'],
  'New key…': ['add key', '添加键'],
  'Switch cluster…': ['switch', '切换集群'],
  'Destroy…': ['destroy', 'delete cluster', '删除集群'],
  History: ['Run history', 'show history', '审计', '查看历史'],
  Plan: ['check hosts', 'preflight', '检查主机'],
  Logs: ['logs'],
  Overview: ['overview'],
  Firewall: ['firewall'],
  node2: ['node2'],
};

it.each(
  Object.entries(QUERIES).flatMap(([title, queries]) => queries.map((query) => [query, title] as const)),
)('answers %j with %j', (query, title) => expect(titles(query)[0]).toBe(title));

it.each(['delete', 'remove', 'del', '删除', '移除'])(
  'answers %j with every kind of removal before Destroy',
  (query) => {
    const found = titles(query);
    const before = found.includes('Destroy…') ? found.slice(0, found.indexOf('Destroy…')) : found;
    for (const kind of ['keys', 'node', 'host', 'service', 'application', 'snapshot'])
      expect(before.join()).toContain(kind);
    open(PLAIN);
    expect(english(find(query).find(({ unavailable }) => unavailable === undefined)?.title ?? '')).toMatch(
      /^(Delete|Remove)/,
    );
  },
);

it.each([
  ['drain node2', { dialog: { kind: 'maintenance', target: { node: 'node2' } } }],
  ['delete web', { view: 'services', dialog: { kind: 'service', which: 'remove' } }],
  ['edit orders', { view: 'access', dialog: { kind: 'access', which: 'edit' } }],
  ['drill', { view: 'backups', dialog: { task: 'drill' } }],
])('begins the task for %j', (query, state) => {
  find(query)[0]?.run();
  expect(useUi.getState()).toMatchObject(state);
});

it('removes the named node, whatever was selected', () => {
  let removed: unknown;
  const unregister = registerCommand('delete', () => {
    removed = useUi.getState().selection;
  });
  useUi.getState().select([{ kind: 'host', host: 0 }]);
  find('remove node3')[0]?.run();
  unregister();
  expect(removed).toEqual([{ kind: 'node', datacenter: 0, node: 2 }]);
});

it.each(['drain node2', '下线 node2'])('never takes %j for a removal', (query) => {
  expect(titles(query)).toEqual(['Put docker02 into maintenance']);
});
