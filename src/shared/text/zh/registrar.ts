/** The registrar in document, plan and status, and `raftyard containers`. */
import type { Sentences } from './types.js';

export const registrar: Sentences = [
  // Document
  [
    "containers cannot claim consul, the service of Consul's servers",
    '容器不能使用 consul 这个名称，它是 Consul server 自己的服务',
  ],
  [
    '"{0}" is not a name that a container can claim: use letters, digits and . _ -, without wildcards',
    '“{0}”不是容器可以使用的服务名：只能包含字母、数字和 . _ -，不支持通配符',
  ],
  [
    'must be true, false, or a mapping such as { services: [web, api] }',
    '必须是 true、false 或映射，例如 { services: [web, api] }',
  ],
  ['registering containers needs Consul {0} or later', '注册容器需要 Consul {0} 或更高版本'],
  [
    'Raftyard does not manage the ACLs of a cluster whose hosts have a token, so it cannot create tokens for the registrars',
    '主机配置了 token 时，集群的 ACL 不由 Raftyard 管理，因此无法为注册器创建令牌',
  ],
  [
    'without a version tag, hosts may run different versions of Node.js',
    '没有版本标签时，各主机可能运行不同版本的 Node.js',
  ],
  // Plan
  [
    'a container named {0} exists and is not the registrar of this cluster',
    '已存在名为 {0} 的容器，但它不是本集群的注册器',
  ],
  ['Rename or remove that container.', '请重命名或删除该容器。'],
  [
    '{0} runs Consul {1}, and registering containers needs {2} or later',
    '{0} 运行的是 Consul {1}，而注册容器需要 {2} 或更高版本',
  ],
  ['Upgrade Consul first, or remove registerContainers.', '请先升级 Consul，或删除 registerContainers。'],
  ['any container may claim any service name except consul', '任何容器都可以注册为除 consul 以外的任意服务'],
  [
    'any container may claim these names, and the token allows no others: {0}',
    '任何容器都可以注册为以下服务，令牌不允许其他名称：{0}',
  ],
  [
    'any container may claim these names, and without ACLs only the registrar refuses others: {0}',
    '任何容器都可以注册为以下服务；未启用 ACL，其他名称仅由注册器拒绝：{0}',
  ],
  [
    'The registrar mounts the Docker socket on {0}, which gives it root access to the host. From then on, {1}.',
    '注册器将获得 {0} 的 Docker 套接字，这等同于主机的 root 权限。此后，{1}。',
  ],
  [
    'A container that claims a name receives its traffic, and images can carry labels too. To limit the names, set registerContainers.services.',
    '注册了某个名称的容器会收到该服务的流量，而镜像本身也可以带有标签。如需限制名称，请设置 registerContainers.services。',
  ],
  [
    'The registrar runs in {0} instead of the official {1}: whoever controls that image gets root access to the hosts.',
    '注册器将使用 {0} 而不是官方的 {1}：控制该镜像的人将获得这些主机的 root 权限。',
  ],
  ['Start the registrar of {0}', '启动 {0} 的注册器'],
  ['Recreate the registrar of {0}', '重建 {0} 的注册器'],
  ['Remove the registrar of {0}', '移除 {0} 的注册器'],
  ['there is no registrar', '没有注册器'],
  ['the registrar is not running', '注册器未运行'],
  ['the registrar has a different image, program or settings', '注册器的镜像、程序或设置不同'],
  ['the registrar has its previous settings', '注册器仍使用原来的设置'],
  ['labeled containers are registered as services', '带标签的容器会注册为服务'],
  ['labeled containers are registered as services; {0}', '带标签的容器会注册为服务；{0}'],
  ['no registrar, and none of the services that it registered', '注册器及其注册的服务均已移除'],
  ['The containers keep running, but their names no longer resolve.', '容器继续运行，但其服务名不再能解析。'],
  ['Services with allowed names stay registered during the change.', '在此期间，名称被允许的服务保持注册。'],
  [
    'destroy removes it, as does applying without registerContainers',
    'destroy 会将其移除；删除 registerContainers 后执行变更也会移除',
  ],
  ['Raftyard was updated after the plan was created', '生成计划后 Raftyard 已更新'],
  ['cannot remove the registrar', '无法移除注册器'],
  // Drift and status
  ['Registrars', '注册器'],
  ['apply starts, recreates or removes them to match the document', 'apply 会按文档启动、重建或移除它们'],
  ['{0}: a registrar that is not in the document', '{0}：存在文档中没有的注册器'],
  ['{0} has no registrar: its containers are not registered', '{0} 没有注册器：其容器不会被注册'],
  [
    'the registrar of {0} is not running: container changes no longer reach the catalog',
    '{0} 的注册器未运行：服务目录不再随其容器更新',
  ],
  ['Apply the document to start the registrar{0}.', '请执行变更以启动注册器{0}。'],
  // Containers
  [
    'List the containers on each host with their services, or why they are not registered',
    '列出每台主机的容器及其服务，或未注册的原因',
  ],
  ['List only this node’s host', '仅列出此节点所在的主机'],
  [
    'Deregister this stale instance from the agent selected by --node',
    '在 --node 的 agent 上注销这个残留实例',
  ],
  ['not registered', '未注册'],
  ['unknown', '未知'],
  ['stale:', '残留：'],
  ['the agent of {0} does not respond: {1}', '{0} 的 agent 没有响应：{1}'],
  ['The document does not set registerContainers.', '文档未设置 registerContainers。'],
  [
    "It was registered through the agent's API, and its check is critical.",
    '该实例通过 agent 的 API 注册，且健康检查未通过。',
  ],
  ['Its container no longer exists.', '其容器已不存在。'],
  ['Its container {0} no longer provides it.', '其容器 {0} 已不再提供该服务。'],
  ['It is in the catalog, but its agent does not have it.', '该实例存在于服务目录中，但 agent 上没有。'],
  ['--deregister requires --node', '--deregister 需要同时指定 --node'],
  ['Deregister {0} on {1}?', '要在 {1} 上注销 {0} 吗？'],
  ['Deregister {0} on {1}', '在 {1} 上注销 {0}'],
  ['Deregistered {0} on {1}.', '已在 {1} 上注销 {0}。'],
  ['{0} has no instance {1}.', '{0} 上没有实例 {1}。'],
  ['the running container {0} provides {1}', '{1} 由正在运行的容器 {0} 提供'],
  [
    'Stop the container, or remove the instance from DNS with maintenance mode{0}.',
    '请停止该容器，或用维护模式将该实例从 DNS 中摘除{0}。',
  ],
  [
    'the consul service belongs to the Consul servers and cannot be removed',
    'consul 是 Consul server 自己的服务，不能移除',
  ],
  ['{0} is a service of {1} in the document', '{0} 是文档中为 {1} 定义的服务'],
  ['Remove it from the document, and apply.', '请从文档中删除它，然后执行变更。'],
  // Images
  ['It also contains the registrar image {0}.', '其中还包含注册器的镜像 {0}。'],
  ['loading the Node.js image', '加载 Node.js 镜像'],
];
