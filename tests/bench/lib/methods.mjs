/** The four compared methods of deploying a cluster on clean hosts. */
import { mkdtempSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { root, Stop } from '../../../scripts/lib/run.mjs';
import { output } from './hosts.mjs';

export const raftyard = (argv, options) =>
  output(process.execPath, [join(root, 'bin', 'raftyard.js'), ...argv], options);

/** Returns the classic-style start script for the host at this index, with its addresses and image. */
export function classicScript(hosts, index, image) {
  const number = String(index + 1).padStart(2, '0');
  const flags = index === 0 ? '-bootstrap-expect 3' : `-retry-join ${hosts[0].address}`;
  return `docker rm -f consul${number}

docker run -d \\
  --restart always \\
  -h node${index + 1} \\
  --net=host \\
  --name consul${number} ${image} \\
  -server -advertise ${hosts[index].address} ${flags}
`;
}

/** Manual deployment: creates and runs the start script on one host after another. */
export function scripts(hosts, image) {
  return async () => {
    for (const [index, host] of hosts.list.entries())
      await hosts.ssh(
        host,
        'mkdir -p /opt/consul && cd /opt/consul && cat > consul-start.sh && chmod +x consul-start.sh && sh /opt/consul/consul-start.sh',
        { input: classicScript(hosts.list, index, image) },
      );
  };
}

const playbook = (serial) => `- hosts: consul
  serial: ${serial}
  tasks:
    - name: Working directory
      ansible.builtin.file:
        path: /opt/consul
        state: directory
        mode: "0755"
    - name: Start script
      ansible.builtin.copy:
        src: "{{ inventory_hostname }}.sh"
        dest: /opt/consul/consul-start.sh
        mode: "0755"
    - name: Start Consul
      ansible.builtin.command: sh /opt/consul/consul-start.sh
`;

/** Runs a playbook with the same steps, with pipelining, `serial` hosts at a time. @param starts the script of each host */
export function ansible(hosts, starts, folder, serial = '100%') {
  const place = mkdtempSync(join(folder, 'ansible-'));
  const list = hosts.list.slice(0, starts.length);
  const common = hosts.options().filter((option) => option !== '-q');
  writeFileSync(join(place, 'site.yml'), playbook(serial));
  writeFileSync(
    join(place, 'ansible.cfg'),
    `[defaults]\nforks = 10\nretry_files_enabled = False\n[ssh_connection]\npipelining = True\nssh_args = -o ControlMaster=auto -o ControlPersist=60s ${common.join(' ')}\n`,
  );
  const lines = list.map(
    (host) => `${host.name} ansible_host=127.0.0.1 ansible_port=${host.sshPort} ansible_user=root`,
  );
  writeFileSync(
    join(place, 'hosts.ini'),
    `[consul]\n${lines.join('\n')}\n[consul:vars]\nansible_python_interpreter=/usr/bin/python3\n`,
  );
  for (const [index, host] of list.entries()) writeFileSync(join(place, `${host.name}.sh`), starts[index]);
  const env = ansibleIn(place);
  return () => output('ansible-playbook', ['-i', join(place, 'hosts.ini'), join(place, 'site.yml')], { env });
}

/** Returns an environment that keeps all of Ansible's files in one folder. */
export const ansibleIn = (place) => ({
  ...process.env,
  LC_ALL: 'C.UTF-8',
  ANSIBLE_CONFIG: join(place, 'ansible.cfg'),
  ANSIBLE_HOME: join(place, 'home'),
  ANSIBLE_NOCOLOR: '1',
});

/**
 * The baseline: starts the same containers as Raftyard with `docker run` on all hosts at once; mounted files are written before timing
 * starts. With `shared`, connections are already open; otherwise each logs in first.
 */
export async function baseline(hosts, document, { shared = true } = {}) {
  const { plan } = JSON.parse(await raftyard(['plan', document, '--json']));
  const runs = new Map();
  const files = [];
  for (const { host, action, commands } of plan.steps) {
    if (action.kind === 'container-run') runs.set(host, commands[0]);
    if (action.kind === 'file' && action.path.includes('/config/')) files.push({ host, ...action });
  }
  if (runs.size !== hosts.list.length) throw new Stop('The plan does not start a container on every host.');
  const byName = new Map(hosts.list.map((host) => [host.name, host]));
  return {
    prepare: () =>
      Promise.all(
        files.map(({ host, path, content }) =>
          hosts.ssh(byName.get(host), `mkdir -p "$(dirname '${path}')" && cat > '${path}'`, {
            input: content,
            shared: true,
          }),
        ),
      ),
    run: () =>
      Promise.all([...runs].map(([host, command]) => hosts.ssh(byName.get(host), command, { shared }))),
  };
}

/** Runs `raftyard apply`; returns the time to quorum from its summary, in milliseconds. */
export function apply(document) {
  return async () => {
    const lines = (await raftyard(['apply', document, '--yes', '--json'])).trim().split('\n');
    const { summary } = JSON.parse(lines.at(-1));
    return Object.values(summary.quorumMs)[0];
  };
}
