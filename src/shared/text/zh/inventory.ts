/** Host lists and the init command. */
import type { Sentences } from './types.js';

export const inventory: Sentences = [
  ['… and {0} more', '… 另有 {0} 条'],
  ['the list has only clients; add a server', '列表中只有 client；请添加 server'],
  [
    '--servers is {0}, but only {1} of the hosts can be servers',
    '--servers 为 {0}，但只有 {1} 台主机可作为 server',
  ],
  ['--servers is ignored, because the list has roles', '列表已指定角色，忽略 --servers'],
  ['{0}:{1}: {2}', '{0}:{1}：{2}'],
  ['the host list has errors', '主机列表有错误'],
  ['Correct or remove these lines. No document was written.', '请修改或删除这些行。未写入文档。'],
  ['the list contains no hosts', '列表中没有主机'],
  ['Wrote {0} ({1}). To deploy it: raftyard apply {2}', '已写入 {0}（{1}）。部署命令：raftyard apply {2}'],
  [
    'Create a document for a secured cluster, without connecting to the hosts',
    '为启用安全功能的集群创建文档，不连接主机',
  ],
  [
    'Hosts as [user@]address[:port]; an address may have a range such as 10.0.0.[11:40]',
    '主机，格式为 [user@]address[:port]；地址可包含范围，如 10.0.0.[11:40]',
  ],
  [
    'Ansible inventory, Terraform output, table or other host list; - for standard input',
    'Ansible 清单、Terraform 输出、表格或其他主机列表；- 表示标准输入',
  ],
  [
    'Number of servers, unless the list has roles (default: 3)',
    'server 数量，列表已指定角色时无效（默认：3）',
  ],
  ['Cluster name (default: the name of the output file)', '集群名称（默认：输出文件的名称）'],
  ['Consul image (default: the recommended version)', 'Consul 镜像（默认：推荐版本）'],
  ['SSH user of the hosts that have none', 'SSH 用户，用于未指定用户的主机'],
  ['Private key file of the hosts that have none', '私钥文件，用于未指定私钥的主机'],
  ['skipped {0}: its connection is "{1}", not SSH', '已跳过 {0}：连接方式是“{1}”，不是 SSH'],
  ['cannot evaluate "{0}"; write the value itself', '无法对“{0}”求值；请直接写出其值'],
  [
    'the jump host was not copied; set ssh.jump in the document, or ProxyJump in ~/.ssh/config',
    '未导入跳板机；请在文档中设置 ssh.jump，或在 ~/.ssh/config 中设置 ProxyJump',
  ],
  ['this file is a workbook, not text', '此文件是工作簿，不是文本'],
  ['Save the sheet as CSV.', '请将工作表另存为 CSV。'],
  ['the list is larger than 4 MiB', '列表超过 4 MiB'],
  ['this line is too long; put each host on its own line', '此行过长；请每行写一台主机'],
  ['a document has at most {0} hosts', '一个文档最多包含 {0} 台主机'],
  ['"{0}" is not a valid range', '“{0}”不是有效的范围'],
  ['"{0}" is not an IP address', '“{0}”不是 IP 地址'],
  ['"{0}" is not a port from 1 to 65535', '“{0}”不是 1 到 65535 之间的端口'],
  ['"{0}" is not a user name', '“{0}”不是用户名'],
  ['skipped {0}: not the address of another host', '已跳过 {0}：不是其他主机的地址'],
  ['skipped {0}: already in the document', '已跳过 {0}：文档中已有此主机'],
  ['{0} is already on line {1}', '{0} 已出现在第 {1} 行'],
  [
    'ignored the name "{0}": use letters, digits, dots and dashes',
    '已忽略名称“{0}”：请使用字母、数字、点和连字符',
  ],
  [
    'expected an address such as 10.0.0.1, root@host:22 or 10.0.0.[11:40], with an optional name',
    '此处应为地址，如 10.0.0.1、root@host:22 或 10.0.0.[11:40]，可附带名称',
  ],
  [
    'cannot tell what the columns are; add a header row such as name,address,user,port',
    '无法判断各列的含义；请添加表头，如 name,address,user,port',
  ],
  [
    'this line has two addresses; put each host on its own line, or add the header row address,advertise',
    '此行有两个地址；请每行写一台主机，或添加表头 address,advertise',
  ],
  ['unknown section type "{0}"; expected vars or children', '未知的小节类型“{0}”；应为 vars 或 children'],
  ['expected a variable, as in ansible_user=root', '此处应为变量，如 ansible_user=root'],
  ['this ssh command has no host', '此 ssh 命令没有指定主机'],
  ['skipped a block for several hosts', '已跳过适用于多台主机的配置块'],
  [
    'unexpected "{0}" in a group; expected hosts, children or vars',
    '组中不应出现“{0}”；应为 hosts、children 或 vars',
  ],
  ['this is not valid JSON or YAML', '不是有效的 JSON 或 YAML'],
  [
    'this file configures an inventory plugin; use the output of ansible-inventory --list',
    '此文件是清单插件的配置；请改用 ansible-inventory --list 的输出',
  ],
  ['skipped a line above the header row', '已跳过表头上方的一行'],
  ['skipped a row without an address', '已跳过没有地址的一行'],
  [
    'ignored the role "{0}", which is neither server nor client',
    '已忽略角色“{0}”：既不是 server 也不是 client',
  ],
  ['skipped "{0}": other addresses of the same hosts', '已跳过“{0}”：同一批主机的其他地址'],
  ['skipped "{0}": not a list of cluster hosts', '已跳过“{0}”：不是集群主机列表'],
  [
    '"{0}" is not an IP address or a range such as 10.0.0.[11:40]',
    '“{0}”不是 IP 地址，也不是 10.0.0.[11:40] 这样的范围',
  ],
  ['this line is a Markdown code fence; delete it', '此行是 Markdown 代码块标记；请删除'],
  [
    'this is a non-breaking or invisible space, as web pages use; replace it with an ordinary space',
    '此处是网页中常见的不换行空格或不可见空格；请改为普通空格',
  ],
  ['this is a full-width space; replace it with ordinary spaces', '此处是全角空格；请改为半角空格'],
  ['this is a full-width colon; replace it with : and a space', '此处是全角冒号；请改为半角冒号加空格'],
  ['skipped {0}: it is a jump host', '已跳过 {0}：这是跳板机'],
];
