/** Finds a name server that works, but that programs do not ask because of how resolv.conf lists it. */
import { msg } from '../../text/index.js';
import type { ContainerSetup, ResolverSetup } from './evidence.js';
import { type Place, type Problem, problemAt, type Space } from './network.js';

/** It is only likely, because Go's resolver and old versions of glibc accept such a line. */
export function ignoredLine(
  {
    host,
    container,
    resolver,
  }: Space & { readonly container?: ContainerSetup | undefined; readonly resolver: ResolverSetup },
  server: Place | undefined,
): Problem | undefined {
  const { nameservers, ignored = [] } = resolver;
  if (server === undefined || container?.isMusl || !ignored.includes(server.address)) return undefined;
  // Without any name server, glibc asks this address.
  if (server.address === '127.0.0.1' && nameservers.every((one) => ignored.includes(one))) return undefined;
  return problemAt(
    host,
    'dns-bypassed',
    msg`the C library ignores the line for ${server.address} in resolv.conf, because it is indented, or a comment or a Windows line ending directly follows the address`,
    {
      likely: true,
      next: msg`Write that line as “nameserver ${server.address}”, and save the file with Unix line endings.`,
    },
  );
}
