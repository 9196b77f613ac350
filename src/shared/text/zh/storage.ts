/** Key/value data, images and buckets. */
import type { Sentences } from './types.js';

export const storage: Sentences = [
  ['clients that use auto-encrypt do not start', '使用 auto-encrypt 的 client 无法启动'],
  [
    'must not be longer than {0} bytes in UTF-8, but is {1} (a Chinese character takes 3)',
    'UTF-8 编码后不能超过 {0} 字节，当前为 {1} 字节（一个汉字占 3 字节）',
  ],
  [
    'a bucket address must be https://SERVER/BUCKET or https://BUCKET.SERVER, optionally with a folder',
    '存储桶地址的格式为 https://服务器/存储桶 或 https://存储桶.服务器，后面可以带文件夹',
  ],
  ['{0} was uploaded, but the bucket cannot be listed: {1}', '{0} 已上传，但无法列出存储桶的内容：{1}'],
  ['{0} was uploaded, but is missing from the bucket listing', '{0} 已上传，但没有出现在存储桶的列表中'],
  ['The storage service is busy or unavailable. Try again later.', '存储服务繁忙或出现故障，请稍后重试。'],
  [
    'This storage service requires the bucket in the host name: https://BUCKET.SERVER.',
    '该存储服务要求把存储桶写在主机名中：https://存储桶.服务器。',
  ],
  [
    'The bucket is in the {0} region. Use that region’s address.',
    '该存储桶位于 {0} 区域，请使用该区域的地址。',
  ],
  [
    'this Docker version cannot select {0} from a multi-platform image: upgrade to Docker 28.1 or later, or run docker image rm {1} first',
    '此 Docker 无法从镜像的多个架构中选出 {0}：请升级到 Docker 28.1 或更高版本，或先运行 docker image rm {1}',
  ],
  [
    '{0} has no `docker` CLI, so its daily snapshots will fail',
    '{0} 上没有 `docker` 程序，每日快照会因此失败',
  ],
  [
    'Install it: on Debian 13 and later, `apt-get install docker-cli`.',
    '请安装该程序：在 Debian 13 及更高版本上运行 `apt-get install docker-cli`。',
  ],
  ['{0}; the previous services were restored', '{0}；已恢复之前的服务'],
  ['Correct the services in the document, and apply again.', '请修正文档中的服务，然后重新执行变更。'],
  [
    'Keep the current image. To return to an older Consul, create a new cluster with it and restore a snapshot from before the upgrade.',
    '请保留当前镜像。如需回到旧版 Consul，请用旧版本新建集群，再恢复升级前的快照。',
  ],
];
