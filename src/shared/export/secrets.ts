/** README sections on keys and certificates, which no exported file contains. */

import {
  baseName,
  type DesiredNode,
  freshTemplateOf,
  GOSSIP_KEY,
  parent,
  secretPlaceholder,
} from '../desired/index.js';
import { refuseIgnoredWal } from '../desired/log-store.js';
import { flushSecrets, KEY_LENGTHS, testSecret } from '../desired/script-secrets.js';
import { commandLine, quote } from '../shell/quote.js';
import type { SecurePart } from '../topology/index.js';
import { code, shellBlock } from './text.js';

/** File beside the exported ones that holds the key while users distribute it. */
const KEY_FILE = 'gossip.key';
/** Folder beside the exported files with the certificates of a host. */
const TLS_FOLDER = 'tls';

const hasPart = ({ secret }: DesiredNode, part: SecurePart): boolean =>
  secret?.parts.some((entry) => entry.part === part) === true;

/** Returns the sections on creating the gossip key, once for the whole cluster, and on certificates and tokens. */
export function keySection(nodes: readonly DesiredNode[]): string[] {
  const [node] = nodes;
  if (node?.secret === undefined) return [];
  return [
    ...(hasPart(node, 'gossip')
      ? [
          '## Gossip key (Gossip 密钥)',
          `Gossip is encrypted, and the key is not included in this export. All hosts use the same key. Create it once and copy it to each host as ${code(KEY_FILE)}, readable only by root. You can also use the key from Raftyard’s recovery kit.`,
          '本集群的 gossip 已加密，密钥不在这些文件中；所有主机使用同一个密钥，生成一次后分发到每台主机。',
          shellBlock([
            `(umask 077; key=$(${commandLine(['docker', 'run', '--rm', node.container.image, 'keygen'])}) && printf '%s\\n' "$key" > ${KEY_FILE})`,
          ]),
        ]
      : []),
    ...(hasPart(node, 'tls')
      ? [
          '## Certificates (证书)',
          `The agents use TLS. Their certificates are not included in this export. Copy each host’s certificates to a ${code(TLS_FOLDER)} directory on that host, readable only by root. This command creates a directory for every host:`,
          '本集群的 agent 之间使用 TLS，证书不在这些文件中；每台主机的证书放在 `tls` 目录中，由 Raftyard 生成：',
          shellBlock(['raftyard secrets certificates FILE.raftyard --out certificates']),
          'In the app, choose **Save certificates** on the Export page. 桌面应用中可在“导出”页点击**保存证书**。',
          `The certificates are valid for the document’s ${code('certificateLifetime')} (one year by default) and are not renewed automatically. Before they expire, run that command again, copy the new certificates to the hosts, and reload the agents.`,
          '证书有效期由文档中的 `certificateLifetime` 决定（默认一年），这些文件不会自动续期；请在到期前重新运行该命令，分发新证书并重新加载 agent。',
        ]
      : []),
    ...tokenSection(node),
  ];
}

/** Returns a command that writes a temporary file, and one that moves it into place. */
const put = (from: string, path: string): string[] => [
  commandLine(['install', '-m', '0444', from, `${path}.new`]),
  commandLine(['mv', '-f', `${path}.new`, path]),
];

/**
 * Returns the commands that start an agent; with secrets or a check of the Raft log, as one command that ends at the first failure. A shell
 * that receives them line by line would start the agent without its secrets, and Consul would run unencrypted and open to everyone.
 * @param data the data directory of an agent without a container
 */
export function startCommands(
  node: DesiredNode,
  commands: readonly string[],
  data?: string,
): readonly string[] {
  const check = refuseIgnoredWal(node, data);
  return node.secret === undefined && check.length === 0
    ? commands
    : ['(', 'set -eu', ...check, ...commands, ')'];
}

/** Returns commands that put key and certificates where the agent reads them, for formats whose own files do not. */
export function keyCommands(node: DesiredNode): string[] {
  const { secret } = node;
  if (secret === undefined) return [];
  const [before = '', after] = freshTemplateOf(secret).trimEnd().split(secretPlaceholder(GOSSIP_KEY));
  const directory = parent(secret.path);
  const text =
    after === undefined
      ? `printf '%s\\n' ${quote(before)}`
      : `printf '%s%s%s\\n' ${quote(before)} "$key" ${quote(after)}`;
  const [write = '', place = ''] = put('/dev/stdin', secret.path);
  const create = [
    ...(after === undefined
      ? []
      : [
          `key=$(cat ${KEY_FILE})`,
          `case \${#key} in ${KEY_LENGTHS}) ;; *) echo '${KEY_FILE} does not contain a valid key' >&2; exit 1 ;; esac`,
        ]),
    `${text} | ${write}`,
    place,
  ];
  return [
    commandLine(['install', '-d', '-m', '0700', secret.root]),
    commandLine(['install', '-d', '-m', '0755', directory]),
    // Keep an existing file: it may contain tokens that these commands cannot restore.
    ...(hasPart(node, 'acl') ? [`if ! { ${testSecret(secret)}; }; then`, ...create, 'fi'] : create),
    ...secret.files.flatMap(({ path }) => put(`${TLS_FOLDER}/${baseName(path)}`, path)),
    flushSecrets(secret),
  ];
}

/** Returns the paragraph on the entrypoint; none without secrets. */
export const restartNote = ({ secret }: DesiredNode): string[] =>
  secret === undefined
    ? []
    : [
        `The container’s entrypoint checks ${code(secret.path)} at every start, and refuses to start the agent if the file is incomplete. 容器的入口脚本每次启动时都会检查凭据文件，文件不完整则拒绝启动 agent。`,
      ];

/** Returns the variables that pass the key and the folder of certificates to consul-start.sh. */
export function scriptKey(node: DesiredNode): string {
  return [
    hasPart(node, 'gossip') ? `CONSUL_GOSSIP_KEY_FILE=${KEY_FILE} ` : '',
    hasPart(node, 'tls') ? `CONSUL_TLS_DIR=${TLS_FOLDER} ` : '',
  ].join('');
}

/** Returns the section on tokens if ACLs are on: the cluster itself creates them, and no file contains them. */
export function tokenSection(node: DesiredNode): string[] {
  if (!hasPart(node, 'acl')) return [];
  return [
    '## Tokens (令牌)',
    'ACLs are enabled, so requests require a token, except DNS and reading the catalog. The cluster elects a leader, but the agents do not appear in the catalog until they have tokens. This command creates the tokens and assigns them to the agents:',
    '本集群启用了 ACL，除 DNS 查询和读取服务目录外，请求都需要令牌。集群选出 leader 后，用以下命令生成令牌并分发给每个 agent：',
    shellBlock(['raftyard apply FILE.raftyard']),
  ];
}
