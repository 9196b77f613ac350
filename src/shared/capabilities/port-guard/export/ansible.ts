/** The variables and tasks with which the playbook installs the guard. */
import { baseName } from '../../../desired/paths.js';
import type { DesiredNode } from '../../../desired/types.js';
import { probeTask, type Task } from '../../../export/ansible/tasks.js';
import { folder, octal } from '../../../export/nodes.js';
import { literal } from '../../../export/yaml.js';
import { SEARCH_PATH } from '../../../shell/quote.js';
import { guardLayout } from '../desired/guard.js';
import { CAN_GUARD, guardFilesOf, isGuardOptional, needsGuard, UNGUARDED } from './files.js';

/** Returns a host's variables for {@link GUARD_TASKS}; none without a guard. */
export function guardVariables(node: DesiredNode): Record<string, unknown> {
  if (!needsGuard(node)) return {};
  const { script, unit } = guardLayout(node.clusterId, node.workdir);
  return {
    raftyard_guard_script: literal(script),
    raftyard_guard_unit: literal(unit),
    ...(isGuardOptional(node) && { raftyard_guard_optional: true }),
    raftyard_guard_files: guardFilesOf(node).map(({ path, mode }) => ({
      src: literal(`${folder(node.host)}/${baseName(path)}`),
      dest: literal(path),
      mode: octal(mode),
    })),
  };
}

const CANNOT_GUARD = 'raftyard_guard_optional is defined and raftyard_guard_possible.rc != 0';

const API_GUARD: Task = {
  name: 'Block remote access to the container API',
  when: `raftyard_guard_script is defined and not (${CANNOT_GUARD})`,
  block: [
    {
      name: 'Copy the script and the systemd unit',
      'ansible.builtin.copy': { src: '{{ item.src }}', dest: '{{ item.dest }}', mode: '{{ item.mode }}' },
      loop: '{{ raftyard_guard_files }}',
      loop_control: { label: '{{ item.dest }}' },
      register: 'raftyard_guard_copied',
    },
    probeTask(
      'Check whether the rules are installed',
      ['/bin/sh', '{{ raftyard_guard_script }}', '--check'],
      'raftyard_guard_set',
    ),
    {
      name: 'Start and enable the service',
      'ansible.builtin.systemd': {
        name: '{{ raftyard_guard_unit }}',
        enabled: true,
        daemon_reload: '{{ raftyard_guard_copied is changed }}',
        state:
          "{{ 'restarted' if raftyard_guard_copied is changed or raftyard_guard_set.rc != 0 else 'started' }}",
      },
      when: 'not ansible_check_mode',
    },
  ],
};

export const GUARD_TASKS: readonly Task[] = [
  probeTask(
    'Check for systemd and a packet filter',
    ['/bin/sh', '-c', `${SEARCH_PATH}; ${CAN_GUARD}`],
    'raftyard_guard_possible',
    { when: 'raftyard_guard_optional is defined' },
  ),
  {
    name: 'Report that labeled ports stay open',
    'ansible.builtin.debug': { msg: UNGUARDED },
    when: CANNOT_GUARD,
  },
  API_GUARD,
];
