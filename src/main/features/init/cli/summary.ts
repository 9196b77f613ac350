/** What `init` understood of a host list. */
import { needsAdvertise } from '../../../../shared/features/inventory/advertise.js';
import type { ListedHost } from '../../../../shared/features/inventory/index.js';
import { datacenterOf, rolesOf } from '../../../../shared/features/inventory/new-document.js';
import { msg } from '../../../../shared/text/index.js';
import type { Role } from '../../../../shared/topology/index.js';
import { endpoint } from '../../../../shared/values/index.js';
import { type Style, table } from '../../../cli/print/style.js';

export interface UnderstoodHost {
  readonly host: string;
  /** `[user@]address[:port]` */
  readonly login: string;
  /** The advertise address; null if it is still to be filled in. */
  readonly address: string | null;
  readonly role: Role;
  readonly datacenter: string;
  /** What the list did not say. */
  readonly defaults: readonly ('host' | 'user' | 'role' | 'datacenter')[];
}

export function understood(
  hosts: readonly ListedHost[],
  options: { readonly servers?: number; readonly user?: string },
): UnderstoodHost[] {
  const roles = rolesOf(hosts, options.servers);
  return hosts.map((host, index) => {
    const { name, address, port, advertise, user = options.user, role, datacenter } = host;
    const given = { host: host.isNamed, user, role, datacenter };
    return {
      host: name,
      login: `${user === undefined ? '' : `${user}@`}${port === undefined ? address : endpoint(address, port)}`,
      address: needsAdvertise(host) ? null : (advertise ?? address),
      role: roles[index] ?? 'client',
      datacenter: datacenterOf(host),
      defaults: (['host', 'user', 'role', 'datacenter'] as const).filter((key) => !given[key]),
    };
  });
}

/** Returns the hosts as a table, with a star on each value that is not from the list. */
export function summaryLines(hosts: readonly UnderstoodHost[], style: Style): string[] {
  if (hosts.length === 0) return [];
  const { say } = style;
  const [head = '', ...rows] = table([
    [msg`Host`, msg`Login`, msg`Address`, msg`Role`, msg`Datacenter`].map((title) =>
      say(title).toUpperCase(),
    ),
    ...say(hosts).map((one) => {
      const marked = (key: 'host' | 'role' | 'datacenter'): string =>
        `${one[key]}${one.defaults.includes(key) ? '*' : ''}`;
      return [marked('host'), one.login, one.address ?? '?', marked('role'), marked('datacenter')];
    }),
  ]);
  const defaults = hosts.flatMap((one) => one.defaults);
  return [
    style('dim', head),
    ...rows,
    ...(defaults.some((key) => key !== 'user')
      ? [style('dim', msg`* Not in the list; chosen by Raftyard.`)]
      : []),
    ...(defaults.includes('user')
      ? [
          style(
            'dim',
            msg`A login without a user takes it from ~/.ssh/config, else root. Set one with --user.`,
          ),
        ]
      : []),
  ];
}
