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
import { replaceFile } from '../shell/write-file.js';
import type { SecurePart } from '../topology/index.js';
import type { ExportInput } from './nodes.js';
import { KEY_FILE, SECRETS_FOLDER, TLS_FOLDER } from './secret-names.js';
import { code, shellBlock } from './text.js';

const hasPart = ({ secret }: DesiredNode, part: SecurePart): boolean =>
  secret?.parts.some((entry) => entry.part === part) === true;

/** Returns the section on getting the secrets from Raftyard; none if the cluster has none. */
export function keySection({ nodes: [node], setup, format }: ExportInput): string[] {
  if (node?.secret === undefined) return [];
  return [
    '## Secrets (凭据)',
    'This export contains no secrets, so it can go into git. On the computer that has Raftyard, write a directory of secrets for each host with this command, or with **Save secrets** on the Export page:',
    '导出内容不含凭据，可以放入 git。请在装有 Raftyard 的计算机上运行以下命令，或在“导出”页点击**保存凭据**，为每台主机生成一个凭据目录：',
    shellBlock([`raftyard secrets hosts FILE.raftyard --out ${SECRETS_FOLDER}`]),
    ...(setup || format === 'ansible'
      ? []
      : [
          'Copy the contents of each directory to its host, beside that host’s README, and delete them there when the agent runs. 请把各目录中的内容复制到对应主机上 README 所在的目录，agent 运行后即可删除。',
        ]),
    ...(hasPart(node, 'tls')
      ? [
          `The certificates are not renewed automatically. Before their ${code('certificateLifetime')} ends, write the secrets again and repeat the deployment. 证书不会自动续期；请在到期前重新生成凭据，并再次部署。`,
        ]
      : []),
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
  const create = [
    ...(after === undefined
      ? []
      : [
          `key=$(cat ${KEY_FILE})`,
          `case \${#key} in ${KEY_LENGTHS}) ;; *) echo '${KEY_FILE} does not contain a valid key' >&2; exit 1 ;; esac`,
        ]),
    ...replaceFile(text, secret.path, 0o444),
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
