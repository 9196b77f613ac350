import { parseHostList } from '../../../src/shared/features/inventory/index.js';
import { english } from '../../../src/shared/text/index.js';

/** Each host as `name user@address:port`, followed by its other values. */
export const hosts = (text: string): string[] =>
  parseHostList(text).hosts.map(
    ({ name, user, address, port, advertise, identity, password, role, datacenter }) =>
      [
        name,
        `${user ? `${user}@` : ''}${address}${port ? `:${port}` : ''}`,
        advertise,
        identity,
        password,
        role,
        datacenter,
      ]
        .filter(Boolean)
        .join(' '),
  );

/** Each problem as `severity message`, one on each line. */
export const said = (text: string): string =>
  parseHostList(text)
    .problems.map(({ severity, message }) => `${severity} ${english(message)}`)
    .join('\n');

/** Returns values as `terraform output -json` prints them. */
export const output = (values: Record<string, unknown>): string =>
  JSON.stringify(
    Object.fromEntries(
      Object.entries(values).map(([name, value]) => [name, { sensitive: false, type: 'any', value }]),
    ),
    null,
    2,
  );
