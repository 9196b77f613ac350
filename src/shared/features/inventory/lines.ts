/** Lists with one host or more on each line: addresses, /etc/hosts, ssh command lines, and Ansible's INI format. */
import { msg } from '../../text/message.js';
import { show } from '../../topology/text.js';
import { isHostName, isIpAddress, isPrivateAddress } from '../../values/index.js';
import { Inventory } from './ansible.js';
import { error, type Item, isPlaceholder, type Pair, warning } from './entries.js';
import { isAddressHeader, isIpTarget } from './row.js';
import { roleOf, STOPPED } from './rules.js';
import { fromSshCommand, shellWords } from './ssh.js';

const SECTION = /^\[([^\s\]:]+)(?::([a-z]+))?\]$/i;

const notUnderstood = (line: number): Item =>
  error(
    line,
    msg`expected an address such as 10.0.0.1, root@host:22 or 10.0.0.[11:40], with an optional name`,
  );

// The message quotes nothing, since a word may be a password.
const unclearColumns = (line: number): Item =>
  error(line, msg`cannot tell what the columns are; add a header row such as name,address,user,port`);

const twoAddresses = (line: number): Item =>
  error(
    line,
    msg`this line has two addresses; put each host on its own line, or add the header row address,advertise`,
  );

/** Returns the public and the private address, if the words have exactly these two. */
export function addressPair(words: readonly string[]): readonly [string, string] | undefined {
  const all = words.filter(isIpAddress);
  const [open, reserved] = [false, true].map((wanted) =>
    all.find((one) => !one.includes(':') && isPrivateAddress(one) === wanted),
  );
  return all.length === 2 && open !== undefined && reserved !== undefined ? [open, reserved] : undefined;
}

const isState = (word: string): boolean => STOPPED.test(word) || /^(running|active)$/i.test(word);

/** Reads a line of several words or cells, which may have placeholders, a state and a second address, as cloud tools print them. */
export function fromCells(line: number, content: string): Item[] {
  const all = content
    .split(/[\s,;|]+/)
    .map((word) => word.replace(/^["']|["']$/g, ''))
    .filter((word) => word !== '');
  // A bullet or row number.
  const cells = /^([-*•]|\d{1,4}[.)]?)$/.test(all[0] ?? '') ? all.slice(1) : all;
  const state = cells.length > 2 || /[\t|]/.test(content) ? cells.findLast(isState) : undefined;
  const filled = cells.filter((word) => word !== state && !isPlaceholder(word));
  // EC2's instance ID serves as the name only if there is no other.
  const hasName = filled.filter((word) => !isIpTarget(word)).length > 1;
  const words = filled.filter((word) => !(hasName && /^i-[\da-f]+$/.test(word)));
  if (words.length < cells.length && words.length < 3 && !words.some((word) => /[.:@]/.test(word)))
    return [{ line, address: '', name: words[0] }];
  // A table that is turned on its side.
  if (words.some((word) => /ip|addr/i.test(word) && isAddressHeader(word))) return [unclearColumns(line)];
  const [open, advertise] = addressPair(words) ?? [];
  if (advertise !== undefined && words.length === 2) return [twoAddresses(line)];
  return fromWords(
    line,
    words.filter((word) => word !== advertise),
    /[,;|]/.test(content),
  ).flatMap((item): Item[] => {
    if (!('address' in item)) return [item];
    const entry = {
      ...item,
      advertise,
      variables: [...(item.variables ?? []), ['state', state ?? ''] as const],
    };
    return open === undefined || advertise === undefined
      ? [entry]
      : [entry, warning(line, msg`took ${advertise} for the private address of ${open}`)];
  });
}

/** What is not certain to be a user is never taken for one. */
function fromWords(line: number, words: readonly string[], isRow: boolean): Item[] {
  const certain = words.filter((word) => isIpTarget(word) || word.includes('@'));
  if (certain.length === words.length || (certain.length === 0 && words.every((word) => /\w\.\w/.test(word))))
    return words.map((address) => ({ line, address }));
  const address = certain[0] ?? words.find((word) => /\w\.\w/.test(word));
  if (address === undefined || certain.length > 1 || words.indexOf(address) > 1) return [notUnderstood(line)];
  const others = words.filter((word) => word !== address);
  const port = others.find((word) => /^\d+$/.test(word));
  const role = others.length > 1 || isRow ? others.findLast((word) => roleOf(word) !== undefined) : undefined;
  const datacenter = role === undefined ? undefined : others.find((word) => /^dc\d+$/.test(word));
  const variables: Pair[] = [
    ['role', role ?? ''],
    ['datacenter', datacenter ?? ''],
  ];
  const [name, ...more] = others.filter((word) => word !== port && word !== role && word !== datacenter);
  // In /etc/hosts, further words are aliases.
  if (!isRow && words[0] === address && name !== 'root' && others.every(isHostName) && port === undefined)
    return [{ line, address, name, variables }];
  const isUser =
    more.length === 1 && (more[0] === 'root' || (words.length === 4 && words[3] === port && name !== 'root'));
  if (more.length > 0 && !isUser) return [unclearColumns(line)];
  const login = name === 'root' ? { user: name } : { name, user: more[0] };
  return [{ line, address, ...login, port, variables }];
}

function variablesOf(words: readonly string[]): Map<string, string> | undefined {
  const pairs = words.map((word) => /^([\w.-]+)=(.*)$/.exec(word));
  return pairs.includes(null) ? undefined : new Map(pairs.map((pair) => [pair?.[1] ?? '', pair?.[2] ?? '']));
}

/** Two addresses on every line are more likely the public and the private one of a host than two hosts. */
function refusePairs(items: Item[]): Item[] {
  const counts = new Map<number, number>();
  for (const item of items) if ('address' in item) counts.set(item.line, (counts.get(item.line) ?? 0) + 1);
  if (counts.size < 2 || [...counts.values()].some((count) => count !== 2)) return items;
  return [...counts.keys()].map(twoAddresses);
}

/** Reads each line in the form that it has, so that one list can mix them. */
export function readLines(text: string): Item[] {
  const isInventory =
    /\sansible_\w+=/.test(text) ||
    text.split('\n').some((line) => SECTION.test(line.replace(/[#;].*/, '').trim()));
  const inventory = new Inventory(!isInventory);
  const plain: Item[] = [];
  let [group, kind] = ['ungrouped', 'hosts'];
  for (const [index, raw] of text.split('\n').entries()) {
    const line = index + 1;
    const content = raw
      .replace(/(^|\s)#.*$|^\s*;.*$/, '')
      .trim()
      .replace(/^\$ +/, '');
    // Rules, and the title of the AWS CLI's table.
    if (/^[\s,;|+-]*$|^\| +DescribeInstances +\|$/.test(content)) continue;
    if (isInventory && kind === 'hosts' && content.endsWith(' \\'))
      return [
        error(line, msg`this line ends with a backslash; put each host with its variables on one line`),
      ];
    const section = SECTION.exec(content.replace(/\s+;.*$/, ''));
    const words = shellWords(content);
    const [first = '', ...rest] = words;
    const variables = variablesOf(rest);
    if (section !== null) {
      [, group = '', kind = 'hosts'] = section;
      if (!['hosts', 'vars', 'children'].includes(kind))
        inventory.report(error(line, msg`unknown section type "${show(kind)}"; expected vars or children`));
    } else if (kind === 'children') inventory.group(first).parents.add(group);
    else if (kind === 'vars') {
      const [, key, value = ''] = /^([\w.-]+)\s*=\s*(.*)$/.exec(content) ?? [];
      if (key === undefined) inventory.report(error(line, msg`expected a variable, as in ansible_user=root`));
      else inventory.group(group).variables.set(key, value.replace(/^(["'])(.*)\1$/, '$2'));
    } else if (kind !== 'hosts') continue;
    else if (/^\w+ = ([[{"]|to(list|map|set)\()/.test(content) && !isInventory)
      return [error(line, msg`this is Terraform's text output; use terraform output -json`)];
    else if (/^ssh(\.exe)?$/.test(first) && rest.length > 0) plain.push(...fromSshCommand(line, rest));
    else if (variables !== undefined && !/[,;|=]/.test(first))
      inventory.addHosts(line, first, group, variables);
    else
      plain.push(
        ...(content.includes('=')
          ? [notUnderstood(line)]
          : fromCells(line, content).map((item) =>
              'address' in item ? { ...item, groups: [group], ownGroups: [group] } : item,
            )),
      );
  }
  return [...refusePairs(plain), ...inventory.items()].sort((a, b) => a.line - b.line);
}
