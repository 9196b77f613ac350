/** Tasks that open ports in a host's firewall, disable it, or leave it unchanged, according to the topology. */

import { busyFunction } from '../../desired/busy.js';
import { RESTART_HOME, RESTART_OR_FAIL, sparesBusyHosts } from '../../desired/engine-restart.js';
import type { Topology } from '../../topology/types.js';
import type { ExportedFile } from '../types.js';
import { FILES } from './inventory.js';
import { probeTask, type Task } from './tasks.js';

const UFW_STATUS = probeTask('Check whether ufw is active', ['ufw', 'status'], 'raftyard_ufw_state', {
  environment: { LC_ALL: 'C' },
});
const UFW_ACTIVE = "'Status: active' in raftyard_ufw_state.stdout | default('')";

const dockerChain = (name: string, register: string): Task =>
  probeTask(name, ['iptables', '-t', 'nat', '-n', '-L', 'DOCKER'], register);

/** firewalld is never reloaded: that flushes Docker's rules. */
export const OPEN_FIREWALL: Task = {
  name: 'Open the ports',
  when: "raftyard_firewall == 'open'",
  block: [
    probeTask('Check whether firewalld is running', ['firewall-cmd', '--state'], 'raftyard_firewalld_state'),
    {
      name: 'List runtime and permanent firewalld rules',
      'ansible.builtin.command': { argv: '{{ item }}' },
      register: 'raftyard_firewalld_listed',
      changed_when: false,
      check_mode: false,
      loop: [
        ['firewall-cmd', '--list-rich-rules'],
        ['firewall-cmd', '--permanent', '--list-rich-rules'],
        ['firewall-cmd', '--list-ports'],
        ['firewall-cmd', '--permanent', '--list-ports'],
      ],
      when: 'raftyard_firewalld_state.rc == 0',
    },
    {
      name: 'Open the ports in firewalld',
      'ansible.builtin.command': { cmd: '{{ item }}' },
      loop: '{{ raftyard_firewalld_commands }}',
      when: [
        'raftyard_firewalld_state.rc == 0',
        // A rich rule is a whole line; ports are words of a line.
        '(raftyard_firewalld_rules | difference(raftyard_firewalld_now) + raftyard_firewalld_rules | difference(raftyard_firewalld_later)) | length > 0',
      ],
      vars: {
        raftyard_firewalld_now: listed(0, 2),
        raftyard_firewalld_later: listed(1, 3),
      },
    },
    UFW_STATUS,
    {
      name: 'Open the ports in ufw',
      'ansible.builtin.command': { cmd: '{{ item }}' },
      register: 'raftyard_ufw_opened',
      environment: { LC_ALL: 'C' },
      changed_when: "'added' in raftyard_ufw_opened.stdout or 'updated' in raftyard_ufw_opened.stdout",
      loop: '{{ raftyard_ufw_commands }}',
      when: UFW_ACTIVE,
    },
  ],
};

/** Returns the output of two commands as one list: rich rules by line, ports by word. */
function listed(rich: number, ports: number): string {
  const out = (index: number): string => `raftyard_firewalld_listed.results[${index}].stdout`;
  return `{{ ${out(rich)}.splitlines() | map('trim') | list + ${out(ports)}.split() }}`;
}

const RESTART_PATH = `${FILES}/restart-docker.sh`;

/** `check` runs before firewalld stops. If the host has become busy since then, the start of firewalld makes Docker restore its rules. */
const REFUSE_IF_BUSY = `if [ "$1" != resume ] && is_busy; then
  [ "$1" = check ] || systemctl enable --now firewalld.service
  echo 'firewalld keeps running, because stopping it can need a restart of Docker, and this host has other containers. Export with firewall: open, or use raftyard apply, which needs no restart.' >&2
  exit 1
fi`;

export const restartFile = (topology: Topology): ExportedFile => ({
  path: RESTART_PATH,
  mode: 0o755,
  content: [
    '#!/bin/sh',
    '# Restarts Docker and its containers for the playbook. Written by Raftyard.',
    RESTART_OR_FAIL,
    ...(sparesBusyHosts(topology) ? [busyFunction(topology.id), REFUSE_IF_BUSY] : []),
    `restart_or_fail "$1" ''\n`,
  ].join('\n'),
});

const restartScript = (mode: 'check' | 'restart' | 'resume', more: Task = {}): Task => ({
  'ansible.builtin.script': { cmd: `${RESTART_PATH} ${mode}`, executable: '/bin/sh', ...more },
});

export const DISABLE_FIREWALL: Task = {
  name: 'Disable the firewall',
  when: "raftyard_firewall == 'disable'",
  block: [
    {
      name: 'Finish an interrupted restart of Docker',
      ...restartScript('resume', { removes: RESTART_HOME }),
    },
    // Stopping firewalld flushes Docker's rules (moby #28476), and only a start of Docker creates them again.
    dockerChain('Check for Docker iptables rules', 'raftyard_chains_before'),
    { name: 'Gather service facts', 'ansible.builtin.service_facts': {} },
    {
      name: 'Check that a restart of Docker would delete no container',
      ...restartScript('check'),
      changed_when: false,
      when: [
        'raftyard_chains_before.rc == 0',
        "ansible_facts.services['firewalld.service'].state | default('') == 'running'",
      ],
    },
    {
      name: 'Stop firewalld',
      'ansible.builtin.systemd': { name: 'firewalld.service', state: 'stopped', enabled: false },
      register: 'raftyard_firewalld_stopped',
      when: "ansible_facts.services['firewalld.service'] is defined and ansible_facts.services['firewalld.service'].status not in ['not-found', 'masked']",
    },
    UFW_STATUS,
    {
      name: 'Stop ufw',
      'ansible.builtin.command': { cmd: '{{ item }}' },
      loop: '{{ raftyard_ufw_commands }}',
      when: UFW_ACTIVE,
    },
    dockerChain('Check whether the Docker rules still exist', 'raftyard_chains_after'),
    {
      name: 'Restart Docker to restore its rules',
      ...restartScript('restart'),
      throttle: 1,
      when: [
        'raftyard_firewalld_stopped is changed',
        'raftyard_chains_before.rc == 0',
        'raftyard_chains_after.rc != 0',
      ],
    },
  ],
};
