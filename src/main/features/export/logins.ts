/** Completes the hosts' logins for an export from this computer's SSH configuration, as apply does. Connects to nothing. */

import {
  type ExportedFile,
  type ExportFormat,
  type ExportLogins,
  exportTopology,
} from '../../../shared/export/index.js';
import type { BootstrapStyle, Host, Topology } from '../../../shared/topology/types.js';
import { hopOf, SshConfiguration } from '../../host/ssh/route.js';
import { readRegistrarProgram } from '../../store/registrar-program.js';

/** Returns the login of every host, including jump hosts. */
export function exportLogins({ hosts }: Topology, configuration = new SshConfiguration()): ExportLogins {
  const byName = new Map(hosts.map((host) => [host.name, host]));
  /** `ssh` follows the jump hosts of its configuration itself. The first hop may have jump hosts of its own. */
  const hopsTo = (host: Host, path: readonly string[]): Host[] => {
    const { jump } = host.ssh.client === 'openssh' ? host.ssh : configuration.route(host).host.ssh;
    const hops = jump.map((name) => byName.get(name) ?? hopOf(name));
    const [first] = hops;
    if (first === undefined || path.includes(first.name)) return [];
    return [...hopsTo(first, [...path, first.name]), ...hops];
  };
  return Object.fromEntries(
    hosts.map((host) => {
      const { address, ssh } = configuration.route(host).host;
      // Only `ssh` evaluates conditions such as `Match exec`, and a document may not run it without consent.
      const uncertain = ssh.client === 'openssh' && ssh.open !== undefined && configuration.skipsBlocks(host);
      // An alias stays, so that ssh finds its keys.
      const jumps = hopsTo(host, [host.name]).map((hop) => {
        const { user, port } = configuration.route(hop).host.ssh;
        return { address: hop.address, user, port };
      });
      return [host.name, { address, user: ssh.user, port: ssh.port, uncertain, jumps }];
    }),
  );
}

/** Returns the files of an export from this computer. Only a playbook logs in to hosts. @throws as {@link exportTopology} */
export const exportHere = (
  topology: Topology,
  format: ExportFormat,
  style: BootstrapStyle | undefined,
): ExportedFile[] =>
  exportTopology(topology, format, {
    style,
    registrarProgram: topology.registerContainers && readRegistrarProgram(),
    logins: format === 'ansible' ? exportLogins(topology) : undefined,
  });
