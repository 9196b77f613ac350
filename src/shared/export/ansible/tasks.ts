/** Building blocks of tasks. */

import { REGISTRY_PASSWORD } from '../../desired/image.js';
import { RaftyardError } from '../../errors.js';
import { msg } from '../../text/index.js';
import { show } from '../../topology/text.js';
import { SECRETS_VARIABLE } from '../secret-names.js';

export type Task = Readonly<Record<string, unknown>>;

/** Returns a read-only command: it runs in check mode too, and never counts as a change. */
export function readOnlyTask(
  name: string,
  argv: readonly string[],
  register: string,
  good: readonly number[],
): Task {
  return probeTask(name, argv, register, { failed_when: `${register}.rc not in [${good.join(', ')}]` });
}

/** Returns a command whose failure is a valid result: the program may not even be installed. */
export function probeTask(name: string, argv: readonly string[], register: string, more: Task = {}): Task {
  return {
    name,
    'ansible.builtin.command': { argv },
    register,
    changed_when: false,
    check_mode: false,
    failed_when: false,
    ...more,
  };
}

export type Variables = Record<string, unknown>;

/** Rejects paths that modules would change: they expand `$NAME` and a leading `~`, and nothing escapes that. */
export function plainPath(path: string): string {
  if (path.includes('$') || !path.startsWith('/')) {
    throw new RaftyardError('invalid-topology', msg`Ansible cannot use the path "${show(path)}"`, {
      hint: msg`Use a working directory without a dollar sign.`,
    });
  }
  return path;
}

const GIVEN_DIR = `lookup('ansible.builtin.env', '${SECRETS_VARIABLE}')`;
/** Whether the user gave the folder of `raftyard secrets hosts`. */
export const HAS_SECRETS_DIR = `${GIVEN_DIR} | length > 0`;
/** A lookup would search a relative path in Ansible's own folders. */
export const SECRETS_DIR = `([playbook_dir, ${GIVEN_DIR}] | path_join)`;

/** Whether the set-up scripts run. With only a gossip key and certificates, the playbook starts the agents and stops there. */
export const SETS_UP = `raftyard_setup_files is defined and (raftyard_secret_file is not defined or ${HAS_SECRETS_DIR})`;

export const WITH_DNS = `raftyard_dns | default(${HAS_SECRETS_DIR}) | bool`;

export const PASSWORD = `lookup('ansible.builtin.env', '${REGISTRY_PASSWORD}')`;

/** Passes the password over stdin: `environment` of a task becomes part of a command line, which every user of the host can read. */
const PULL = `IFS= read -r ${REGISTRY_PASSWORD}; export ${REGISTRY_PASSWORD}; exec /bin/sh "$1" --pull`;

/** Returns a task that runs a script with `--pull`. The script has the image's source, and verifies the pinned digest. */
export const pullTask = (name: string, script: string): Task => ({
  name,
  'ansible.builtin.command': { argv: ['/bin/sh', '-c', PULL, 'sh', script], stdin: `{{ ${PASSWORD} }}` },
  // Arguments of a task are logged on the host. Without a password there is nothing to hide, and errors are shown.
  no_log: `{{ ${PASSWORD} | length > 0 }}`,
  register: 'raftyard_pulled',
  changed_when: "'Pulling ' in raftyard_pulled.stdout",
});
