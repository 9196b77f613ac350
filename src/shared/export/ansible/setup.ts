/** The tasks that run the set-up scripts. */
import { REGISTRY_PASSWORD } from '../../desired/image.js';
import type { DesiredNode } from '../../desired/types.js';
import type { ExportInput } from '../nodes.js';
import { hostSecretFiles } from '../secret-folder.js';
import { CLUSTER_FOLDER, OWNER_FILE, TOKENS_FILE } from '../secret-names.js';
import { setupFiles } from '../setup/host-script.js';
import { CLUSTER_SCRIPT, SETUP_SCRIPT } from '../setup/scope.js';
import { PASSWORD, SECRETS_DIR, SETS_UP, type Task, type Variables } from './tasks.js';

/** Returns the names of the files that a host's steps need. */
export function setupVariables(input: ExportInput, node: DesiredNode): Variables {
  if (!input.setup) return {};
  return {
    raftyard_setup_files: setupFiles(input, node).map(({ path }) => path),
    raftyard_host_secrets: node.secret
      ? [OWNER_FILE, ...hostSecretFiles(input, node).map(({ path }) => path)]
      : [],
    ...(node === input.nodes[0] && {
      raftyard_cluster_secrets: input.topology.secure.acl ? [OWNER_FILE, TOKENS_FILE] : [],
    }),
  };
}

/** The input has the registry's password, then a line with the name and content of each file. /run is in memory, so no disk gets them. */
const UNPACK_AND_RUN = `set -e
umask 077
IFS= read -r ${REGISTRY_PASSWORD}; export ${REGISTRY_PASSWORD}
folder=$(mktemp -d /run/consul-setup.XXXXXX)
trap 'rm -rf "$folder"' EXIT
trap 'exit 1' HUP INT TERM PIPE
cd "$folder"
while read -r name content; do
  [ -n "$name" ] || continue
  mkdir -p "$(dirname "$name")"
  printf %s "$content" | base64 -d >"$name"
done
sh "$@" secrets`;

/** A missing file arrives empty, so that the script names it; `no_log` would hide Ansible's own message. */
const packed = (names: string, from: string, to: string): string =>
  `{% for name in ${names} %}${to}{{ name }} {{ lookup('ansible.builtin.file', ${from} ~ '/' ~ name, rstrip=false, errors='ignore') | default('', true) | b64encode }}\n{% endfor %}`;

/** @param secrets the variable that lists the files, and the expression for their folder */
function scriptTask(
  name: string,
  command: readonly string[],
  secrets: readonly [string, string],
  when: readonly string[],
): Task {
  const files = packed('raftyard_setup_files', "playbook_dir ~ '/files/' ~ inventory_hostname", '');
  return {
    name,
    when: [SETS_UP, 'not ansible_check_mode', ...when],
    block: [
      {
        name: `Run ${command.join(' ')}`,
        'ansible.builtin.command': {
          argv: ['/bin/sh', '-c', UNPACK_AND_RUN, 'sh', ...command],
          stdin: `{{ ${PASSWORD} }}\n${files}${packed(secrets[0], `${SECRETS_DIR} ~ '/' ~ ${secrets[1]}`, 'secrets/')}`,
        },
        register: 'raftyard_step',
        changed_when: "'changed: ' in raftyard_step.stdout",
        failed_when: false,
        no_log: true,
      },
      {
        name: `Report why ${command.join(' ')} failed`,
        'ansible.builtin.fail': { msg: '{{ raftyard_step.stderr }}' },
        when: 'raftyard_step.rc != 0',
      },
    ],
  };
}

export const hostStep = (name: string, step: string, ...when: string[]): Task =>
  scriptTask(name, [SETUP_SCRIPT, step], ['raftyard_host_secrets', 'inventory_hostname'], when);

export const CLUSTER_STEP = scriptTask(
  'Configure the cluster',
  [CLUSTER_SCRIPT],
  ['raftyard_cluster_secrets', `'${CLUSTER_FOLDER}'`],
  ['raftyard_cluster_secrets is defined'],
);
