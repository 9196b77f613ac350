import type { Sentences } from './types.js';

export const applications: Sentences = [
  [
    '"{0}" is not a valid application name: use lower-case letters, digits and inner - and _, at most 63 characters',
    '“{0}”不是有效的应用名称：请使用小写字母、数字，中间可以有 - 和 _，最多 63 个字符',
  ],
  [
    '"{0}" cannot be used in an ACL rule: remove quotation marks, backslashes and {1}',
    '“{0}”不能用于 ACL 规则：请去掉引号、反斜杠和 {1}',
  ],
  [
    '"{0}" contains *, but ACL rules have no wildcards: list each service, and give keys as a prefix such as config/',
    '“{0}”含有 *，但 ACL 规则不支持通配符：请逐个列出服务，键则写成 config/ 这样的前缀',
  ],
  [
    '"{0}" begins with a slash, and Consul\'s keys do not: remove it',
    '“{0}”以斜杠开头，而 Consul 的键不以斜杠开头：请去掉它',
  ],
  ['"{0}" is neither the name nor the ID of a group', '“{0}”不是有效的用户组名称或 ID'],
  ['read the catalog', '读取服务目录'],
  ['register the service {0}', '注册服务 {0}'],
  ['read all keys', '读取所有键'],
  ['read keys that begin with {0}', '读取以 {0} 开头的键'],
  ['read and write all keys', '读写所有键'],
  ['read and write keys that begin with {0}', '读写以 {0} 开头的键'],
  ['create sessions for locks', '创建用于加锁的会话'],
  ['read the settings and metrics of agents', '读取 agent 的设置和指标'],
  ['"{0}" is listed twice', '“{0}”重复出现'],
  [
    'no node runs on "{0}", so the application has no agent there: add a client, or list another host',
    '“{0}”上没有节点，应用在那里没有可用的 agent：请添加 client，或改用其他主机',
  ],
  [
    'group has no effect without hosts: no env file is written',
    '没有 hosts 时不会写入环境变量文件，group 不起作用',
  ],
  ['this application can change and delete the keys of all others', '此应用可以修改和删除其他所有应用的键'],
  ['a lock is a key: add its prefix to keys.write', '锁保存在键中：请把它的前缀加入 keys.write'],
  ['another application is already named "{0}"', '已有名为“{0}”的应用'],
  ['the document has no such application', '文档中没有这个应用'],
];
