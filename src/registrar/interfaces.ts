/** Reads the host's interfaces, which the registrar sees because it runs in the host's network. */
import { readdirSync, readFileSync } from 'node:fs';
import {
  type HostInterfaces,
  IPV6_FILE,
  ROUTES_FILE,
} from '../shared/capabilities/registrar/labels/bridges.js';

/** Only a bridge has the folder `brif`, and only a host with IPv6 its table. */
function ifPresent<T>(read: () => T): T | undefined {
  try {
    return read();
  } catch {
    return undefined;
  }
}

export const readInterfaces = (): HostInterfaces => ({
  tables: [ROUTES_FILE, IPV6_FILE].map((file) => ifPresent(() => readFileSync(file, 'utf8'))).join('\n'),
  portsOf: (name) => ifPresent(() => readdirSync(`/sys/class/net/${name}/brif`)),
});
