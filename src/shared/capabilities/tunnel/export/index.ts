/** The tunnel in exports. */

import type { Task } from '../../../export/ansible/tasks.js';
import { folder, onDemand } from '../../../export/nodes.js';
import { TUNNEL_SCRIPT, TUNNEL_SECTION } from '../../../export/tunnel-steps.js';
import { literal } from '../../../export/yaml.js';
import type { ExportPart } from '../../contract/export.js';
import { tunnelLayout } from '../desired/files.js';
import { KEY_LINE, tunnelScript } from './script.js';

const scriptTask = (name: string, argv: string | readonly string[], register: string): Task => ({
  name,
  'ansible.builtin.command': { argv, stdin: "{{ lookup('ansible.builtin.file', raftyard_tunnel_script) }}" },
  register,
  changed_when: `'changed: ' in ${register}.stdout ~ ${register}.stderr`,
  when: ['raftyard_tunnel_script is defined', 'not ansible_check_mode'],
});

/** Only what has the form of a key is taken from a host's output. */
const KEY_LINES = `groups.raftyard | map('extract', hostvars) | selectattr('raftyard_tunnel_key.stdout', 'defined') | map(attribute='raftyard_tunnel_key.stdout') | map('regex_search', '${KEY_LINE}') | select | list`;

export const tunnelExport: ExportPart = {
  omissions: null,
  setup: ({ format }, { tunnel, clusterId }) => {
    // The playbook starts the tunnel itself, after its checks.
    if (tunnel === undefined || format === 'ansible') return {};
    const refusal = `The tunnel is not running. Start it with ${TUNNEL_SCRIPT} first.`;
    return { check: [`systemctl is-active -q ${tunnelLayout(clusterId).unit} || fail '${refusal}'`] };
  },
  files: (node) => {
    const { tunnel } = node;
    return tunnel === undefined ? [] : [onDemand(TUNNEL_SCRIPT, () => tunnelScript(node, tunnel), 0o755)];
  },
  beforeStart: ({ tunnel }) => (tunnel === undefined ? [] : TUNNEL_SECTION),
  afterStart: null,
  ansible: {
    readme: ({ tunnel }) =>
      tunnel === undefined
        ? []
        : [
            `The playbook installs wireguard-tools, and joins the hosts with a tunnel. That needs every host, so do not use \`--limit\`. A cloud security group must admit ${tunnel.port}/udp. playbook 会安装 wireguard-tools 并用隧道连通各主机；这需要所有主机参与，请勿使用 \`--limit\`。云安全组必须放行 ${tunnel.port}/udp。`,
          ],
    variables: ({ tunnel, host }) =>
      tunnel === undefined ? {} : { raftyard_tunnel_script: literal(`${folder(host)}/${TUNNEL_SCRIPT}`) },
    ufwRules: null,
    tasks: [
      scriptTask('Create the key of the tunnel', ['/bin/sh', '-s', 'key'], 'raftyard_tunnel_key'),
      scriptTask(
        'Start the tunnel',
        `{{ ['/bin/sh', '-s', 'start'] + (${KEY_LINES}) }}`,
        'raftyard_tunnel_started',
      ),
    ],
    plays: null,
  },
};
