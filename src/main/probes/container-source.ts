/** Finds the address that Docker gives to the packets of containers. Masquerading ignores the `src` of a route, which the host itself uses. */

import { canonicalAddress, insideOf, ipFamily } from '../../shared/values/index.js';
import type { Sections } from '../host/script-sections.js';

/**
 * Returns a function that gives that address for a line of `ip route`: the interface's first address in the network of the next hop, else its
 * first one.
 * @param all the output of `ADDRESSES_SCRIPT`
 */
export function containerSourceOn(all: Sections): (route: string, towards: string) => string | undefined {
  const addresses = (all.get('addr') ?? []).flatMap((line) => {
    const [, name, address = '', peer, bits] =
      /^\d+:\s+([^\s@]+)\S*\s+inet6?\s+([\da-f.:]+)(?: peer ([\da-f.:]+))?\/(\d+) .*scope global/.exec(
        line,
      ) ?? [];
    if (name === undefined || /\s(secondary|temporary|deprecated)\s/.test(line)) return [];
    return { name, address: canonicalAddress(address), isBeside: insideOf([`${peer ?? address}/${bits}`]) };
  });
  return (route, towards) => {
    const name = /\sdev (\S+)/.exec(route)?.[1];
    const nextHop = /\svia ([\da-f.:]+)\s/.exec(route)?.[1] ?? towards;
    const own = addresses.filter((one) => one.name === name && ipFamily(one.address) === ipFamily(towards));
    return (own.find(({ isBeside }) => isBeside(nextHop)) ?? own[0])?.address;
  };
}

/** Returns that address for each network that the section `route` lists, the narrowest network first. */
export function containerSources(all: Sections): { network: string; address: string }[] {
  const sourceOn = containerSourceOn(all);
  const bits = (network: string): number => Number(network.split('/')[1] ?? 128);
  return (all.get('route') ?? [])
    .flatMap((route) => {
      const [first = ''] = route.split(' ');
      // Only the routes of IPv6 have a preference.
      const everywhere = /\spref \w+/.test(route) ? '::/0' : '0.0.0.0/0';
      const network = first === 'default' ? everywhere : first;
      const address = sourceOn(route, network.replace(/\/.*/, ''));
      return address === undefined ? [] : { network, address };
    })
    .sort((a, b) => bits(b.network) - bits(a.network));
}
