/**
 * The list that the registrar sends to the host's guard. Ports are those of the host, and may be ranges. Its words:
 *
 * | Word | Meaning |
 * |---|---|
 * | `5432/tcp` | Close this fixed port. |
 * | `now:32768/tcp` | Close this port that Docker has chosen, and forget it at a reboot. |
 * | `any:32768-60999/tcp` | Close this range, from which Docker chooses. |
 * | `open:51820/udp` | Spare this fixed port of an unlabeled container in such a range. |
 * | `ask:ID` | Spare the ports that Docker reports for this unlabeled container. |
 * | `new:32769/tcp` | Spare this port of such a container until Docker has been asked. Docker may give it to another after its restart. |
 * | `at:ADDRESS` | Close this public address of a container, except at the public ports. |
 * | `via:443=8443/tcp=ADDRESS` | Port 8443 at that address is open or closed like the host's 443. A range names its first inner port. |
 * | `routes` | Close the routes to the containers' private addresses. So does any other word of a whole list. |
 */
import { groupBy } from '../../../group-by.js';
import { coversPort, portEntries, portRange } from '../../../values/ports.js';
import { type Binding, decidingPorts, type HostPort, publicAddressesOf } from './labeled-ports.js';
import type { InspectedContainer } from './types.js';

export const ROUTES_WORD = 'routes';

const PROTOCOLS = ['tcp', 'udp'] as const;

/** Returns the words for some ports, with a range for each long run. */
export const portWords = (ports: readonly HostPort[], prefix = ''): string[] =>
  PROTOCOLS.flatMap((protocol) =>
    portEntries(ports.flatMap((one) => (one.protocol === protocol ? one.port : []))).map(
      (entry) => `${prefix}${entry}/${protocol}`,
    ),
  );

/** Returns the port or range that a word closes now; undefined for the other words. */
export function closedBy(word: string): { entry: string; protocol: HostPort['protocol'] } | undefined {
  const [, entry = '', name] = /^(?:now:)?([\d-]+)\/(\w+)$/.exec(word) ?? [];
  const protocol = PROTOCOLS.find((one) => one === name);
  return protocol === undefined || portRange(entry) === undefined ? undefined : { entry, protocol };
}

/** Returns whether words such as `6000-6099/tcp` have a port. */
export const namesPort = (words: readonly string[], { port, protocol }: HostPort): boolean =>
  words.some((word) => word.endsWith(protocol) && coversPort([closedBy(word)?.entry ?? ''], port));

/**
 * Returns the words that close a labeled container at its public addresses.
 * @param owner the container whose network it uses. Another's address closes only at this one's ports
 */
export function addressWords(
  container: InspectedContainer,
  owner: InspectedContainer,
  labeled: readonly Binding[],
): string[] {
  const addresses = publicAddressesOf(owner);
  if (addresses.length === 0) return [];
  const pairs = labeled.flatMap((one) => decidingPorts(one).map((port) => ({ ...one, port })));
  const ways = [
    ...groupBy(pairs, ({ port, inner, protocol }) => `${inner - port} ${protocol}`).values(),
  ].flatMap((run) => {
    const [{ port, inner, protocol }] = run;
    return portEntries(run.map((one) => one.port)).map(
      (entry) => `${entry}=${Number.parseInt(entry, 10) + inner - port}/${protocol}`,
    );
  });
  return addresses.flatMap((address) => [
    ...(owner === container ? [`at:${address}`] : []),
    ...ways.map((way) => `via:${way}=${address}`),
  ]);
}

/** Returns the address in a word; undefined if it has none. */
export const addressIn = (word: string): string | undefined =>
  /^(?:at:|via:[\d-]+=\d+\/(?:tcp|udp)=)([\da-f:.]+)$/.exec(word)?.[1];

/** Returns whether the registrar could have remembered a word: one fixed port, a range, or an address. */
export function isLastingWord(word: string): boolean {
  const [, port, range] = /^(?:(\d+)|any:([\d-]+))\/(?:tcp|udp)$/.exec(word) ?? [];
  return (
    word === ROUTES_WORD || portRange(port ?? range ?? '') !== undefined || addressIn(word) !== undefined
  );
}
