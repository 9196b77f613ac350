/** The output of `terraform output -json`, and other JSON or YAML that lists hosts. */
import { groupBy } from '../../group-by.js';
import { msg } from '../../text/message.js';
import { type Fields, fields } from '../../topology/lenient.js';
import { show } from '../../topology/text.js';
import { isHostName, isIpAddress } from '../../values/index.js';
import { type Entry, groupRoles, type Item, warning } from './entries.js';
import { isIpTarget } from './lines.js';
import { fromSshCommand, shellWords } from './ssh.js';
import { columnOf, entryOf, rowOf } from './table.js';

type LineOf = (word: string) => number;

const wordsOf = (name: string): string[] =>
  name
    .replace(/([a-z])([A-Z])/g, '$1_$2')
    .toLowerCase()
    .split(/[^a-z\d]+/);

/** Words in the name of an output whose addresses are not those of cluster hosts. */
const OTHER =
  /^(lb|alb|nlb|elb|slb|balancer|loadbalancer|vip|nat|gateway|gw|bastion|jump|jumphost|nameservers?|netmask|mask|cidr|url|ui|endpoint|my)$/;
const PRIVATE = /^(private|internal|priv|lan)$/;
const PUBLIC = /^(public|external|pub|floating|elastic)$/;
/** Words that say nothing about which machines an output lists. */
const FILLER = /^(eips?|ips?|ipv[46]s?|v[46]|addrs?|address(es)?|all|list|instances?|nodes?|hosts?|vms?|)$/;

/** In `public_instance_private_ip`, the last of these words describes the address. */
const sideAt = (words: readonly string[]): number =>
  words.findLastIndex((word) => PRIVATE.test(word) || PUBLIC.test(word));

const machinesOf = (name: string): string =>
  wordsOf(name)
    .filter((word, i, words) => i !== sideAt(words) && !FILLER.test(word))
    .join('_')
    .replace(/s$/, '');

const isScalar = (value: unknown): value is string | number =>
  typeof value === 'string' || typeof value === 'number';

/** A host that was found under a key, which tells what its address is. */
interface Found {
  readonly key: string;
  readonly entry: Entry;
}

function hostsIn(value: unknown, key: string, lineOf: LineOf, name?: string, depth = 0): Found[] {
  if (depth > 8 || wordsOf(key).some((word) => OTHER.test(word))) return [];
  if (typeof value === 'string') {
    const [first, ...rest] = shellWords(value.slice(0, 1024));
    if (first === 'ssh')
      return fromSshCommand(lineOf(key), rest).flatMap((entry) =>
        'address' in entry ? [{ key, entry }] : [],
      );
    const isName = isHostName(value) && /\.[a-z]/i.test(value) && /host|fqdn|dns|addr|^$/i.test(key);
    if (isName || isIpTarget(value)) return [{ key, entry: { line: lineOf(value), address: value, name } }];
    const parts = value.split(/[\s,]+/).filter((part) => part !== '');
    return parts.length > 1 && parts.every(isIpAddress)
      ? hostsIn(parts, key, lineOf, undefined, depth + 1)
      : [];
  }
  if (Array.isArray(value))
    return value.flatMap((item) =>
      hostsIn(item, key, lineOf, value.length === 1 ? name : undefined, depth + 1),
    );
  const pairs = Object.entries(fields(value));
  const row = rowOf(
    pairs.flatMap(([field, cell]) => (isScalar(cell) ? [[columnOf(field), String(cell)] as const] : [])),
  );
  const entry = entryOf(1, row, row.has('hostname'));
  if (entry !== undefined)
    return [{ key, entry: { ...entry, line: lineOf(entry.address), name: entry.name ?? name } }];
  return pairs.flatMap(([field, item]) => {
    const isKind = machinesOf(field) === '' || /^(servers|clients)$/.test(field);
    return hostsIn(item, isKind ? `${key}_${field}` : key, lineOf, isKind ? name : field, depth + 1);
  });
}

/** Joins the outputs that list the same machines by different addresses: SSH uses the public one, Consul the private one. */
function joinOutputs(outputs: readonly (readonly Found[])[], lineOf: LineOf): Item[] {
  const rank = ([first]: readonly Found[]): number => {
    const words = wordsOf(first?.key ?? '');
    return (first?.entry.address.includes(':') ? 2 : 0) + (PRIVATE.test(words[sideAt(words)] ?? '') ? 1 : 0);
  };
  const [main = [], ...others] = [...outputs].sort((a, b) => rank(a) - rank(b));
  const inner = others.find((output) => rank(output) === 1 && output.length === main.length);
  const skipped = others.filter((output) => output !== inner).map(([first]) => first?.key ?? '');
  return [
    ...main.map(({ entry }, i) => ({ ...entry, advertise: entry.advertise ?? inner?.[i]?.entry.address })),
    ...skipped.map((key) =>
      warning(lineOf(key), msg`skipped "${show(key)}": other addresses of the same hosts`),
    ),
  ];
}

/** Returns whether a value has the form of `terraform output -json`. */
export const isTerraformOutput = (top: Fields): boolean =>
  Object.values(top).length > 0 &&
  Object.values(top).every((output) => 'value' in fields(output) && 'type' in fields(output));

/** Reads named outputs; a value without a name has the name ''. */
export function readOutputs(outputs: readonly (readonly [string, unknown])[], lineOf: LineOf): Item[] {
  const all = outputs.flatMap(([name, value]) =>
    hostsIn(value, name, lineOf).map((found) => ({ ...found, output: name })),
  );
  // Beside IP addresses, DNS names most likely name the same machines.
  const hasIps = all.some(({ entry }) => isIpTarget(entry.address));
  const found = all.filter(({ entry, output }) => !hasIps || output === '' || isIpTarget(entry.address));
  const used = new Set(found.map(({ output }) => output));
  const machines = groupBy([...groupBy(found, ({ key }) => key).values()], ([first]) =>
    machinesOf(first?.key ?? ''),
  );
  const roles = groupRoles([...machines.keys()]);
  const hosts = [...machines].flatMap(([name, lists]) =>
    joinOutputs(lists, lineOf).map((item) =>
      'address' in item ? { ...item, role: item.role ?? roles.get(name) } : item,
    ),
  );
  // An output such as all_ips repeats hosts of other outputs, possibly by their private address.
  const advertised = new Set(
    hosts.map((item) => ('address' in item && item.advertise !== item.address ? item.advertise : undefined)),
  );
  return [
    ...hosts.filter((item) => !('address' in item && advertised.has(item.address))),
    ...outputs.flatMap(([name]) =>
      used.has(name) || name === ''
        ? []
        : [warning(lineOf(name), msg`skipped "${show(name)}": not a list of cluster hosts`)],
    ),
  ];
}
