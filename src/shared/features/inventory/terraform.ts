/** The output of `terraform output -json`, and other JSON or YAML that lists hosts. */
import { groupBy } from '../../group-by.js';
import { msg } from '../../text/message.js';
import { type Fields, fields } from '../../topology/lenient.js';
import { show } from '../../topology/text.js';
import { isHostName, isIpAddress, isPrivateAddress } from '../../values/index.js';
import { type Entry, type Item, isPlaceholder, keyOf, type Pair, warning } from './entries.js';
import { addressPair, fromCells } from './lines.js';
import { isScalar, machineRow } from './objects.js';
import { isOtherOutput, machinesOf, namesAddresses, sideOf } from './output-names.js';
import { columnOf, isAddressHeader, isIpTarget, readRow, withoutPrefix } from './row.js';
import { DATACENTER_KEY, roleOf } from './rules.js';
import { fromSshCommand, shellWords } from './ssh.js';

type LineOf = (word: string) => number;

/** Where a value stands. */
interface Place {
  /** Tells which machines it lists, and by which address. */
  readonly key: string;
  readonly name?: string | undefined;
  /** The names and list positions that lead to it, which are the same in the outputs of a machine's two addresses. */
  readonly path: readonly string[];
  readonly groups: readonly string[];
  readonly variables: readonly Pair[];
  readonly depth: number;
}

interface Found<T = Entry> {
  readonly key: string;
  readonly at: string;
  readonly entry: T;
}

/** A datacenter beside lists of hosts applies to all of them. */
const datacentersIn = (pairs: readonly (readonly [string, unknown])[]): Pair[] =>
  pairs.flatMap(([key, value]) =>
    DATACENTER_KEY.test(keyOf(key)) && isScalar(value) ? [[key, String(value)] as const] : [],
  );

/** Returns the machine that a value stands for; undefined if it is a collection or something else. */
function machineIn(value: unknown, { key, path }: Place, lineOf: LineOf): Item[] | undefined {
  if (typeof value === 'string') {
    const [first, ...rest] = shellWords(value.slice(0, 1024));
    if (first === 'ssh') return fromSshCommand(lineOf(key), rest);
    const isName = isHostName(value) && /\.[a-z]/i.test(value) && /host|fqdn|dns|addr|^$/i.test(key);
    const address = withoutPrefix(value) ?? value;
    return isName || isIpTarget(address) || /^\d+(\.\d+){3}$/.test(value)
      ? [{ line: lineOf(value), address }]
      : undefined;
  }
  if (Array.isArray(value)) {
    // A query of the AWS CLI gives a list of values for each machine.
    if (!path.at(-1)?.includes('/') || !value.every((cell) => cell === null || isScalar(cell)))
      return undefined;
    const cells = value.map(String);
    const isRow = cells.some(isIpAddress) && (!cells.every(isIpAddress) || addressPair(cells) !== undefined);
    return isRow ? fromCells(lineOf(cells.find(isIpAddress) ?? ''), cells.join()) : undefined;
  }
  const row = machineRow(fields(value));
  if (row === undefined) return undefined;
  const [, word = ''] =
    row.find(([, cell]) => isIpAddress(cell)) ?? row.find(([field]) => columnOf(field) !== undefined) ?? [];
  return readRow(
    lineOf(word),
    row,
    row.some(([field]) => columnOf(field) === 'hostname') && !row.some(([field]) => isAddressHeader(field)),
  );
}

function hostsIn(value: unknown, place: Place, lineOf: LineOf): Found<Item>[] {
  const { key, name, path, groups, variables, depth } = place;
  if (depth > 8) return [];
  const found = (item: Item): Found<Item> => ({
    key,
    at: path.join('\n'),
    entry:
      'address' in item
        ? {
            ...item,
            name: item.name ?? name,
            groups: [machinesOf(key), ...groups, ...(item.groups ?? [])],
            ownGroups: item.ownGroups?.length ? item.ownGroups : groups.slice(-1),
            variables: [...(item.variables ?? []), ...variables],
          }
        : item,
  });
  const inside = (item: unknown, changed: Partial<Place>) =>
    hostsIn(item, { ...place, depth: depth + 1, ...changed }, lineOf);
  const machine = machineIn(value, place, lineOf);
  if (machine !== undefined) return machine.map(found);
  if (typeof value === 'string') {
    const parts = value.split(/[\s,]+/).filter((part) => part !== '');
    return parts.length > 1 && parts.every(isIpAddress) ? inside(parts, {}) : [];
  }
  const within = name === undefined ? groups : [...groups, name];
  if (Array.isArray(value)) {
    const lists = value.map((item, i) =>
      inside(item, {
        name: value.length === 1 ? name : undefined,
        groups: within,
        path: [...path, `${i}/${value.length}`],
      }),
    );
    if (lists.every(({ length }) => length === 0)) return [];
    return lists.flatMap((list, i) =>
      list.length > 0
        ? list
        : found(
            warning(
              lineOf(isScalar(value[i]) && !isPlaceholder(String(value[i])) ? String(value[i]) : key),
              msg`item ${i + 1} of a list has no address`,
            ),
          ),
    );
  }
  const pairs = Object.entries(fields(value));
  const shared = [...datacentersIn(pairs), ...variables];
  const isAddressMap = pairs.some(([, item]) => typeof item === 'string' && isIpAddress(item));
  const withSide = new Set(
    pairs.flatMap(([field]) => (sideOf(field) === undefined ? [] : machinesOf(field))),
  );
  return pairs.flatMap(([field, item]) => {
    if (
      isAddressMap &&
      (item === null || isScalar(item)) &&
      machineIn(item, place, lineOf) === undefined &&
      !DATACENTER_KEY.test(keyOf(field))
    )
      return found(warning(lineOf(field), msg`skipped ${show(field)}: it has no address`));
    const isKind =
      /^(server|client|reservation|)$/.test(machinesOf(field)) ||
      (withSide.has(machinesOf(field)) && namesAddresses(field));
    if (isKind && isOtherOutput(field)) return found(notHosts(field, lineOf));
    return inside(
      item,
      isKind
        ? { key: `${key}_${field}`, variables: shared, groups: within }
        : {
            name: isIndex(field) ? undefined : field,
            groups: within,
            path: [...path, field],
            variables: shared,
          },
    );
  });
}

/** `for_each` over the positions of a list gives such keys, which name no machine. */
const isIndex = (key: string): boolean => /^\d+$/.test(key);

const notHosts = (name: string, lineOf: LineOf): Item =>
  warning(lineOf(name), msg`skipped "${show(name)}": not a list of cluster hosts`);

const RANK = { public: 0, seemsPrivate: 1, private: 2, ipv6: 3 } as const;

/** Lower is better for SSH. If the name of an output does not say which addresses it has, they do. */
function rank(output: readonly Found[]): number {
  const side =
    sideOf(output[0]?.key ?? '') ??
    (output.every(({ entry }) => isPrivateAddress(entry.address)) ? 'seemsPrivate' : 'public');
  return RANK[side] + (output[0]?.entry.address.includes(':') ? RANK.ipv6 : 0);
}

/** Warns if a list of private addresses is as long as one of public addresses, and their names neither match nor give different roles. */
function possiblePairs(unpaired: readonly (readonly Found[])[], lineOf: LineOf): Item[] {
  const nameOf = ([first]: readonly Found[]): string => first?.key ?? '';
  const roleIn = (output: readonly Found[]) =>
    machinesOf(nameOf(output)).split('_').map(roleOf).find(Boolean);
  const alike = groupBy(
    unpaired.filter((output) => rank(output) < RANK.ipv6 && output[0]?.entry.advertise === undefined),
    (output) => `${output.length} ${roleIn(output) === 'client'}`,
  );
  return [...alike.values()].flatMap((outputs) => {
    const outer = outputs.find((output) => rank(output) === RANK.public);
    const inner = outputs.find((output) => rank(output) !== RANK.public);
    if (outer === undefined || inner === undefined) return [];
    return warning(
      lineOf(nameOf(inner)),
      msg`read "${show(nameOf(outer))}" and "${show(nameOf(inner))}" as different hosts; if they are the same, name the outputs NAME_public_ips and NAME_private_ips`,
    );
  });
}

/** Joins the outputs that list the same machines by different addresses: SSH uses the public one, Consul the private one. */
function joinOutputs(outputs: readonly (readonly Found[])[], lineOf: LineOf): Item[] {
  const [main = [], ...others] = [...outputs].sort((a, b) => rank(a) - rank(b));
  const outer = new Map(main.map(({ at, entry }) => [at, entry]));
  const covers = (output: readonly Found[]): boolean =>
    output.filter(({ at }) => outer.has(at)).length === main.length;
  const fitting = others.filter((output) => covers(output) || output.length === main.length);
  const inner =
    fitting.find((output) => rank(output) === RANK.private) ??
    fitting.find((output) => rank(output) === RANK.seemsPrivate && rank(main) === RANK.public);
  const isByPlace = inner !== undefined && covers(inner);
  // A machine without a public address is reached at its private one.
  const joined = inner?.map(({ at, entry }, i) => {
    const own = (isByPlace ? outer.get(at) : main[i]?.entry) ?? entry;
    return { ...own, advertise: own.advertise ?? entry.address };
  });
  const skipped = others.filter((output) => output !== inner).map(([first]) => first?.key ?? '');
  return [
    ...(joined ?? main.map(({ entry }) => entry)),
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
  const variables = datacentersIn(outputs);
  const all = outputs.map(([key, value]) => ({
    name: key,
    found: isOtherOutput(key)
      ? []
      : hostsIn(value, { key, path: [], groups: [], variables, depth: 0 }, lineOf),
  }));
  // Beside IP addresses, an output of DNS names most likely names the same machines.
  const withIps = all.filter(({ found }) =>
    found.some(({ entry }) => 'address' in entry && isIpTarget(entry.address)),
  );
  const used = withIps.length > 0 ? withIps : all.filter(({ found }) => found.length > 0);
  const items = used.flatMap(({ found }) => found);
  const hosts = items.filter((one): one is Found => 'address' in one.entry);
  const machines = groupBy([...groupBy(hosts, ({ key }) => key).values()], ([{ key }]) => machinesOf(key));
  return [
    ...[...machines.values()].flatMap((lists) => joinOutputs(lists, lineOf)),
    ...possiblePairs([...machines.values()].filter(({ length }) => length === 1).flat(), lineOf),
    ...items.flatMap(({ entry }) => ('address' in entry ? [] : entry)),
    ...all
      .filter(
        (output) =>
          !used.includes(output) && output.name !== '' && !variables.some(([key]) => key === output.name),
      )
      .map(({ name }) => notHosts(name, lineOf)),
  ];
}
