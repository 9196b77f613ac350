/**
 * The playbook: the same for every topology, since all differences are in the inventory. It uses only modules of `ansible.builtin`, as in
 * ansible-core from 2.14 on; a second run changes nothing.
 *
 * consul-start.sh starts the containers, the same ones that the app creates. Output of hosts is only evaluated inside one expression and
 * never stored as text: Ansible would evaluate a stored variable as a template again.
 */

import { hooks } from '../../capabilities/contract/index.js';
import { CLUSTER_LABEL, CONFIG_LABEL } from '../../desired/labels.js';
import { KEY_PATTERN, PEM_END } from '../../desired/script-secrets.js';
import { freshTemplateOf, GOSSIP_KEY, secretPlaceholder } from '../../desired/secrets.js';
import type { DesiredNode } from '../../desired/types.js';
import { flushFile } from '../../shell/flush.js';
import { EXPORT_PARTS } from '../capabilities.js';
import { KEY_FILE, SECRETS_VARIABLE, TLS_FOLDER } from '../secret-names.js';
import { yamlText } from '../yaml.js';
import { ANYWAY, ask, LEADER, waiting, waitUntilHealthy } from './api.js';
import { DISABLE_FIREWALL, OPEN_FIREWALL } from './firewall.js';
import { CLUSTER_STEP, hostStep } from './setup.js';
import {
  HAS_SECRETS_DIR,
  probeTask,
  pullTask,
  readOnlyTask,
  SECRETS_DIR,
  SETS_UP,
  type Task,
  WITH_DNS,
} from './tasks.js';

/** Reduces the host's state to a fixed keyword, so that text from the host is never stored. */
const STATE = [
  '{%- set found = (raftyard_found.stdout | from_json | first) if raftyard_found.rc == 0 else {} -%}',
  '{%- set labels = (found.Config.Labels or {}) if found else {} -%}',
  '{%- if not found -%}absent',
  `{%- elif labels.get('${CLUSTER_LABEL}') != raftyard_cluster -%}foreign`,
  `{%- elif labels.get('${CONFIG_LABEL}') != raftyard_configuration -%}outdated`,
  '{%- elif not found.State.Running -%}stopped',
  '{%- else -%}good{%- endif -%}',
].join('');

const CHECK: readonly Task[] = [
  readOnlyTask('Check that Docker is running', ['docker', 'version'], 'raftyard_docker', [0]),
  readOnlyTask(
    'Inspect the existing container',
    ['docker', 'container', 'inspect', '{{ raftyard_container }}'],
    'raftyard_found',
    [0, 1],
  ),
  { name: 'Determine the container state', 'ansible.builtin.set_fact': { raftyard_state: STATE } },
  {
    name: 'Fail if the container does not belong to this cluster',
    'ansible.builtin.fail': {
      msg: 'A container named {{ raftyard_container }} already exists and does not belong to this cluster. Rename or remove it, or pass -e raftyard_replace=true to remove it now.',
    },
    when: ["raftyard_state == 'foreign'", 'not (raftyard_replace | default(false) | bool)'],
  },
];

const FILES: readonly Task[] = [
  {
    name: 'Create directories',
    'ansible.builtin.file': { path: '{{ item }}', state: 'directory', mode: '0755' },
    loop: '{{ raftyard_directories }}',
  },
  {
    name: 'Copy the start script and configuration',
    'ansible.builtin.copy': { src: '{{ item.src }}', dest: '{{ item.dest }}', mode: '{{ item.mode }}' },
    loop: '{{ raftyard_files }}',
    loop_control: { label: '{{ item.dest }}' },
    // An outdated agent could restart with files that only the new version can read. The script writes them when it replaces the agent.
    when: "raftyard_state != 'outdated' or item.dest == raftyard_script",
    register: 'raftyard_copied',
  },
];

/** Services are reloaded without a restart. */
const RELOAD: readonly Task[] = [
  {
    name: 'Reload service definitions',
    'ansible.builtin.command': { argv: ['docker', 'exec', '{{ raftyard_container }}', 'consul', 'reload'] },
    when: [
      "raftyard_state == 'good'",
      'raftyard_services is defined',
      "raftyard_copied.results | selectattr('changed') | selectattr('item.dest', 'equalto', raftyard_services) | list | length > 0",
    ],
  },
];

const HOST_SECRETS = `${SECRETS_DIR} ~ '/' ~ inventory_hostname`;

const KEY = `(lookup('ansible.builtin.file', ${HOST_SECRETS} ~ '/${KEY_FILE}') if ${HAS_SECRETS_DIR} else lookup('ansible.builtin.env', 'CONSUL_GOSSIP_KEY'))`;

const TLS_DIR = "lookup('ansible.builtin.env', 'CONSUL_TLS_DIR')";

/** The folder with the host's certificates; empty if none was given. */
const TLS = `(${HOST_SECRETS} ~ '/${TLS_FOLDER}' if ${HAS_SECRETS_DIR} else ${TLS_DIR} and ${TLS_DIR} ~ '/' ~ inventory_hostname)`;

const GIVE_SECRETS = `Set ${SECRETS_VARIABLE} to the directory that \`raftyard secrets hosts\` writes.`;

/**
 * Replaces the certificates that differ, once all are on the disk: an agent cannot start with only one file of a new pair. Arguments: the
 * directory, the mode, and whether to only compare. Each line of the input has a file's name and its content in base64.
 */
const COPY_CERTIFICATES = `set -e
trap '' HUP INT TERM PIPE
umask 077
changed=
trap 'for name in $changed; do rm -f "$1/$name.new"; done' EXIT
while read -r name content; do
  [ -n "$name" ] || continue
  if [ -f "$1/$name" ] && [ "$(base64 <"$1/$name" | tr -d '[:space:]')" = "$content" ] && [ -n "$(find "$1/$name" -perm "$2")" ]; then continue; fi
  [ "$3" = false ] || { echo "$name"; continue; }
  changed="$changed $name"
  echo "$content" | base64 -d >"$1/$name.new"
  chmod "$2" "$1/$name.new"
  ${flushFile('"$1/$name.new"')}
done
for name in $changed; do mv -f "$1/$name.new" "$1/$name"; done
echo "$changed"`;

/** File in a host's folder below `files/`: the secret file with a placeholder for the key. */
export const SECRET_TEMPLATE = 'secret.json.j2';

/** Returns the content of a node's {@link SECRET_TEMPLATE}; undefined if it has no secrets. */
export function secretTemplate({ secret }: DesiredNode): string | undefined {
  return secret === undefined
    ? undefined
    : freshTemplateOf(secret).replace(secretPlaceholder(GOSSIP_KEY), () => `{{ ${KEY} }}`);
}

/** The key is written, never shown; a host that already has it needs none. */
const SECRETS: readonly Task[] = [
  {
    name: 'Install keys and certificates',
    when: ['raftyard_secret_file is defined', `not (${SETS_UP})`],
    block: [
      probeTask(
        'Check for existing secrets',
        ['/bin/sh', '-c', '{{ raftyard_secret_test }}'],
        'raftyard_secret_found',
      ),
      {
        name: 'Validate the gossip key',
        'ansible.builtin.fail': {
          msg: `The gossip key is not valid. ${GIVE_SECRETS}`,
        },
        when: ['raftyard_secret_keyed', `${KEY} | length > 0`, `${KEY} is not match('^${KEY_PATTERN}$')`],
      },
      {
        name: 'Require the gossip key on the first run',
        'ansible.builtin.fail': {
          msg: `This cluster uses gossip encryption, and {{ inventory_hostname }} has no key yet. ${GIVE_SECRETS}`,
        },
        when: ['raftyard_secret_keyed', 'raftyard_secret_found.rc != 0', `${KEY} | length == 0`],
      },
      probeTask(
        'Check for existing certificates',
        ['grep', '-qs', '-e', PEM_END, '{{ raftyard_secret_directory }}/{{ item }}'],
        'raftyard_certificates_found',
        { loop: '{{ raftyard_secret_certificates }}' },
      ),
      {
        name: 'Require certificates on the first run',
        'ansible.builtin.fail': {
          msg: `This cluster uses TLS, and {{ inventory_hostname }} has no certificates yet. ${GIVE_SECRETS}`,
        },
        when: [
          "raftyard_certificates_found.results | rejectattr('rc', 'equalto', 0) | list | length > 0",
          `${TLS} | length == 0`,
        ],
      },
      {
        name: 'Create the root-only secrets directory',
        'ansible.builtin.file': { path: '{{ raftyard_secret_root }}', state: 'directory', mode: '0700' },
      },
      {
        name: 'Create the directory that the container mounts',
        'ansible.builtin.file': { path: '{{ raftyard_secret_directory }}', state: 'directory', mode: '0755' },
      },
      {
        name: 'Copy certificates',
        'ansible.builtin.command': {
          argv: [
            '/bin/sh',
            '-c',
            COPY_CERTIFICATES,
            'sh',
            '{{ raftyard_secret_directory }}',
            '{{ raftyard_secret_mode }}',
            '{{ ansible_check_mode | lower }}',
          ],
          stdin: `{% for name in raftyard_secret_certificates %}{{ name }} {{ lookup('ansible.builtin.file', ${TLS} ~ '/' ~ name, rstrip=false) | b64encode }}\n{% endfor %}`,
        },
        register: 'raftyard_replaced',
        changed_when: 'raftyard_replaced.stdout | length > 0',
        check_mode: false,
        no_log: true,
        when: `${TLS} | length > 0`,
      },
      {
        name: 'Write the agent secret file',
        // A template, since Ansible would parse text that looks like JSON, and write it in another form.
        'ansible.builtin.template': {
          src: `files/{{ inventory_hostname }}/${SECRET_TEMPLATE}`,
          dest: '{{ raftyard_secret_file }}',
          mode: '{{ raftyard_secret_mode }}',
        },
        no_log: true,
        // Keep an existing file: it may contain tokens that the playbook cannot restore.
        when: [
          `not raftyard_secret_keyed or ${KEY} | length > 0`,
          'not (raftyard_secret_tokens and raftyard_secret_found.rc == 0)',
        ],
      },
      {
        name: 'Flush the secrets to the disk',
        'ansible.builtin.command': { argv: ['/bin/sh', '-c', '{{ raftyard_secret_flush }}'] },
        changed_when: false,
      },
    ],
  },
];

const IMAGE = pullTask('Pull the image if it is missing', '{{ raftyard_script }}');

const START = {
  'ansible.builtin.command': {
    argv: `{{ ['/bin/sh', raftyard_script] + (['--replace'] if ${ANYWAY} else []) }}`,
  },
};

/** An agent that is joined before its API answers fails its first attempt, and retries 30 seconds later. */
const RUN: readonly Task[] = [
  {
    name: 'Start stopped containers',
    'ansible.builtin.command': { argv: ['docker', 'start', '{{ raftyard_container }}'] },
    when: "raftyard_state == 'stopped'",
  },
  {
    name: 'Start the bootstrap servers',
    ...START,
    when: ["raftyard_state in ['absent', 'foreign']", 'raftyard_starts_first'],
  },
  ask('Wait for the bootstrap servers to respond', LEADER, 'raftyard_first', {
    until: 'raftyard_first.status == 200',
    retries: 60,
    delay: 1,
    when: ["raftyard_state != 'good'", 'raftyard_starts_first', 'not ansible_check_mode'],
  }),
  {
    name: 'Start the remaining agents in parallel',
    ...START,
    when: ["raftyard_state in ['absent', 'foreign']", 'not raftyard_starts_first'],
  },
];

/** The script itself refuses to replace a server while another one is down. */
const REPLACE: readonly Task[] = [
  {
    name: 'Replace the outdated container',
    when: "raftyard_state == 'outdated'",
    block: [
      ask('Check whether the cluster has a leader', LEADER, 'raftyard_before', { failed_when: false }),
      { name: 'Recreate the container', ...START },
      ask('Wait for the recreated agent to report a leader', LEADER, 'raftyard_after', {
        ...waiting("raftyard_after.json | default('') | length > 0", 120),
        when: ['not ansible_check_mode', "raftyard_before.json | default('') | length > 0"],
      }),
      {
        ...waitUntilHealthy(["raftyard_before.json | default('') | length > 0"]),
        // If replacement is forced while another server is down, the cluster cannot become healthy.
        ignore_errors: `{{ ${ANYWAY} }}`,
      },
    ],
  },
];

/** Shows the last log lines of an agent that does not reach quorum. In one expression, since they are text from the host. */
const LAST_LOG_LINES: readonly Task[] = [
  probeTask(
    'Read the agent log',
    ['docker', 'logs', '--tail', '15', '{{ raftyard_container }}'],
    'raftyard_words',
  ),
  {
    name: 'Report the missing quorum',
    'ansible.builtin.fail': {
      msg: "{{ raftyard_node }} is not in a quorum of {{ raftyard_servers_expected }} servers. Last log lines: {{ (raftyard_words.stdout_lines + raftyard_words.stderr_lines) | join(' / ') }}",
    },
  },
];

const ARRIVE: readonly Task[] = [
  ask('Wait for every agent to report a leader', LEADER, 'raftyard_leader', {
    ...waiting("raftyard_leader.json | default('') | length > 0", 120),
  }),
  ask('Wait until all servers are Raft peers', '/v1/status/peers', 'raftyard_peers', {
    ...waiting('raftyard_peers.json | default([]) | length == raftyard_servers_expected', 120),
  }),
  {
    name: 'Show the leader',
    'ansible.builtin.debug': {
      msg: '{{ raftyard_node }} sees the leader of {{ raftyard_datacenter }} at {{ raftyard_leader.json }}, {{ raftyard_peers.json | length }} servers',
    },
    when: 'not ansible_check_mode',
  },
];

const QUORUM: readonly Task[] = [{ name: 'Verify quorum', block: ARRIVE, rescue: LAST_LOG_LINES }];

/** Returns a play that ends the run if any host fails. */
const together = (name: string, ...tasks: readonly Task[]) => ({
  name,
  hosts: 'raftyard',
  gather_facts: false,
  any_errors_fatal: true,
  tasks,
});

const START_PLAYS = [
  {
    name: 'Prepare and start',
    hosts: 'raftyard',
    gather_facts: false,
    tasks: [
      ...FILES,
      ...SECRETS,
      OPEN_FIREWALL,
      DISABLE_FIREWALL,
      ...hooks(EXPORT_PARTS, 'ansible').flatMap(({ tasks }) => tasks),
      IMAGE,
      ...RUN,
      ...RELOAD,
    ],
  },
  {
    name: 'Replace outdated containers, one host at a time',
    hosts: 'raftyard',
    gather_facts: false,
    serial: 1,
    max_fail_percentage: 0,
    tasks: REPLACE,
  },
];

/** Returns playbook.yaml. */
export function playbook(nodes: readonly DesiredNode[]): string {
  const more = hooks(EXPORT_PARTS, 'ansible').flatMap(({ plays }) => plays?.(nodes) ?? []);
  const plays = [
    together('Check hosts', ...CHECK),
    together(
      'Install secrets',
      hostStep('Check the secrets', 'check'),
      hostStep('Prepare the host', 'prepare'),
    ),
    ...START_PLAYS,
    together('Set up the cluster', CLUSTER_STEP, hostStep('Join the cluster', 'join')),
    { name: 'Wait for quorum', hosts: 'raftyard', gather_facts: false, tasks: QUORUM },
    ...more,
    together('Verify', hostStep('Resolve a name in a container', 'verify', WITH_DNS)),
  ];
  return yamlText(plays, {
    comment: 'Deploys the Consul cluster in inventory.yaml. Safe to run again. Written by Raftyard.',
    bare: true,
  });
}
