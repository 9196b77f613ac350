/** What the name of an output says: which machines it lists, and by which of their addresses. */
import { keyOf, wordsOf } from './entries.js';
import { FILLER, isInfrastructure } from './rules.js';

const PRIVATE = /^(private|internal|inner|intranet|priv|pri|prv|pvt|int|lan)$/;
const PUBLIC = /^(public|external|internet|floating|elastic|pub|pbl|ext|wan)$/;
/** Without a word such as `ip`, these may as well name a host. */
const AMBIGUOUS = /^(inner|intranet|internet|pri|int|ext|wan)$/;
/** Abbreviations of elastic, floating and public IP. */
const PUBLIC_IP = /^[efp]ips?$/;
const ADDRESS = /^(ip(v[46])?s?|addrs?|address(es)?)$/;
/** Before `ip`, these describe the address, but not whether it is public. */
const QUALIFIER = /^(access|fixed|local|network|reserved|static|vpc)$/;

/** Also separates words that are written together, as in `consul_publicips` or `VMPrivateIP`. */
const nameWords = (name: string): string[] =>
  wordsOf(name)
    .flatMap((word) => word.split(/(public|private|internal|external|floating)/))
    .flatMap(
      (word) =>
        /^(.{2,}?)??(pub|priv|pvt)?(ip(?:v[46])?s?|(?=addr))(addrs?|address(?:es)?)?(\d*)$/
          .exec(word)
          ?.slice(1) ?? word,
    )
    .filter(Boolean);

/** Returns whether the name of an output says that its addresses are not those of cluster hosts. */
export const isOtherOutput = (name: string): boolean =>
  /^(dns|ntp)(server|ip|resolver)/.test(keyOf(name)) ||
  nameWords(name).some((word) => isInfrastructure(word) || /^(url|ui|endpoint|my)$/.test(word));

/** In `public_instance_private_ip`, the last of these words describes the address. In `private_ips_int`, `int` is an environment. */
function sideAt(words: readonly string[]): number {
  const ofAddresses = words.some((word) => ADDRESS.test(word));
  const sides = words.flatMap((word, i) =>
    (PRIVATE.test(word) || PUBLIC.test(word)) && (ofAddresses || !AMBIGUOUS.test(word)) ? i : [],
  );
  return sides.findLast((i) => ADDRESS.test(words[i + 1] ?? '')) ?? sides.at(-1) ?? -1;
}

export function sideOf(name: string): 'public' | 'private' | undefined {
  const words = nameWords(name);
  const side = words[sideAt(words)];
  if (side !== undefined) return PRIVATE.test(side) ? 'private' : 'public';
  return words.some((word) => PUBLIC_IP.test(word)) ? 'public' : undefined;
}

export const namesAddresses = (name: string): boolean =>
  nameWords(name).some((word) => ADDRESS.test(word) || PUBLIC_IP.test(word));

/** Returns a name without the words about addresses, in the singular. */
export function machinesOf(name: string): string {
  const words = nameWords(name).filter(
    (word, i, all) => !(QUALIFIER.test(word) && ADDRESS.test(all[i + 1] ?? '')),
  );
  const side = sideAt(words);
  return words
    .filter((word, i) => i !== side && !FILLER.test(word) && !PUBLIC_IP.test(word))
    .map((word) => word.replace(/s$/, ''))
    .join('_');
}
