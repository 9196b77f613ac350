/** Reads one machine from named values: a row of a table, or an object of JSON. */
import { msg } from '../../text/message.js';
import { show } from '../../topology/text.js';
import {
  expandRanges,
  isGuestInterface,
  isIpAddress,
  isLinkLocal,
  isPrivateAddress,
  isUnspecified,
  MAX_HOSTS,
  parseLogin,
} from '../../values/index.js';
import { type Entry, error, type Item, isPlaceholder, keyOf, type Pair, warning } from './entries.js';
import { ROLE_KEY } from './rules.js';

/** Returns whether a word is an IP address or a range of them, with or without user and port. */
export function isIpTarget(word: string): boolean {
  const words = expandRanges(word, MAX_HOSTS);
  return isIpAddress(parseLogin(Array.isArray(words) ? (words[0] ?? '') : word)?.address ?? '');
}

/** Headers in lower case, without spaces and punctuation. */
const HEADERS = {
  address:
    /^((ssh|host|server|node|ansible|ansiblessh|mgmt|management|main|primary|default|access)?(ips?|ipv[46]|ipaddr|(ip|ipv[46])?address(es)?|addr)|networks|(ssh|ansible|ansiblessh)host|(主机|服务器|节点|管理|ssh)?(ip|ipv4|ip地址|ipv4地址|地址))$/,
  public:
    /^((public|external|floating|elastic)(ips?|ipv4)?(addr|address(es)?)?|(nat|pub|e)ip|(弹性)?(公网|外网)(ip|ipv4)?(地址)?)$/,
  private:
    /^((private|internal|inner|(consul)?advertise|lan)(ips?|ipv4|net)?(addr|address(es)?)?|(network|priv)ip|ipv4addressprivate|主?(内网|私网|私有|通告)(ip|ipv4)?(地址)?)$/,
  hostname: /^(host|hostname|fqdn|主机|主机名|主机名称|域名)$/,
  name: /^(name|alias|label|server|node|vm|instance|(virtual)?machine|(display|server|node|instance|machine|vm)name|(服务器|节点|实例|机器)?(名|名称)|节点|服务器|别名)$/,
  user: /^((ssh|ansible|ansiblessh|login)?(user|username)|login|(ssh|登录)?(用户|用户名|账号|帐号|账户))$/,
  port: /^((ssh|ansible|ansiblessh)?port|(ssh|登录)?(端口|端口号))$/,
  identity:
    /^(identity|identityfile|(ssh|private)?key(file)?|ansiblesshprivatekeyfile|(密钥|私钥)(文件|路径)?)$/,
  password: /^((ssh|login)?(password|passwd|pass)|(ssh|登录)?密码)$/,
  role: ROLE_KEY,
} as const;
type Column = keyof typeof HEADERS;

/** Returns the column that a header or key names; a remark in parentheses is ignored unless it decides the column. */
export function columnOf(header: string): Column | undefined {
  const [, main = '', remark = ''] = /^([^(]*)(.*)$/s.exec(header.toLowerCase()) ?? [];
  const keys = [remark + main, main].map(keyOf);
  return keys.flatMap((key) =>
    (Object.keys(HEADERS) as Column[]).filter((column) => HEADERS[column].test(key)),
  )[0];
}

export const isAddressHeader = (header: string): boolean =>
  /^(address|public|private)$/.test(columnOf(header) ?? '');

/** Returns the address of `10.0.0.5/24`; undefined for a network such as `10.0.0.128/25`, and for any other text. */
export function withoutPrefix(text: string): string | undefined {
  const [, address = '', bits] = /^(.+)\/(\d+)$/.exec(text) ?? [];
  if (!isIpAddress(address) || address.endsWith('::')) return undefined;
  const number = address.split('.').reduce((sum, byte) => sum * 256 + Number(byte), 0);
  return number % 2 ** (32 - Number(bits)) === 0 ? undefined : address;
}

/** Returns the addresses in a cell such as `net=10.0.0.5, 192.0.2.5`, `10.0.0.5/24` or `10.0.0.5 (eth0)`; undefined if it has something else. */
function addressesIn([header, cell]: Pair): string[] | undefined {
  if (isUnspecified(cell) || /^(true|false|yes|no)$/i.test(cell)) return [];
  if (isIpTarget(cell)) return [cell];
  const found = [
    ...cell.matchAll(/(?<![\w.:-])([\da-f.:]+)(\/\d+)?(?![\w.:/-])(?: ?\(([^()]*)\))?/gi),
  ].filter(([, address = '']) => isIpAddress(address));
  if (found.length > 0)
    return found.flatMap(([, address = '', prefix, device = '']) =>
      (prefix !== undefined && prefix !== '/32' && withoutPrefix(address + prefix) === undefined) ||
      isLinkLocal(address) ||
      isGuestInterface(device)
        ? []
        : address,
    );
  if (keyOf(header) === 'networks') return [];
  // A single word under "IP" is a state or a remark, not a host name.
  return /[.@:]/.test(cell) || (columnOf(header) === 'address' && !/ip/i.test(header)) ? [cell] : undefined;
}

/** IPv4 first, and the default address of Docker's bridge last. */
const rank = (address: string): number =>
  address === '172.17.0.1' ? 2 : Number(isIpAddress(address) && address.includes(':'));

/** Returns the tags of cells such as `consul-server,env:prod`: plain ones as groups, the others as variables. */
function tagsOf(cells: readonly Pair[]): { groups: string[]; variables: Pair[] } {
  const tags = cells
    .filter(([header]) => /^(tags?|labels|groups?|标签|分组)$/.test(keyOf(header)))
    .flatMap(([, cell]) => cell.split(/[\s,;[\]]+/))
    .filter(Boolean)
    .map((tag) => tag.split(/[=:]/));
  return {
    groups: tags.filter(({ length }) => length === 1).flat(),
    variables: tags.flatMap(([key = '', value]) => (value === undefined ? [] : [[key, value] as const])),
  };
}

/**
 * Returns the machine of a row. With a public and a private address, SSH uses the first and Consul the second.
 * @param mayUseName whether its name is its address if it has no other
 */
export function readRow(line: number, given: readonly Pair[], mayUseName: boolean): Item[] {
  const cells = given.filter(([, cell]) => !isPlaceholder(cell));
  const columns = cells.map(([header]) => columnOf(header));
  const under = (column: Column): Pair[] => cells.filter((_, index) => columns[index] === column);
  const value = (column: Column): string | undefined => under(column)[0]?.[1];
  const kinds = (['address', 'public', 'private'] as const).map(under);
  const wrong = kinds.flat().find((cell) => addressesIn(cell) === undefined);
  // The cell is not quoted: if the row is shifted, it may be a password.
  if (wrong !== undefined) return [error(line, msg`expected an IP address under "${show(wrong[0])}"`)];

  const byRank = (list: string[]): string[] => list.sort((a, b) => rank(a) - rank(b));
  const [general = [], outer = [], inner = []] = kinds.map((kind) =>
    byRank(kind.flatMap((cell) => addressesIn(cell) ?? [])),
  );
  const plain = general.filter((one) => isIpAddress(one) && !isUnspecified(one) && rank(one) === 0);
  const [open, reserved] = [false, true].map((wanted) =>
    plain.find((one) => isPrivateAddress(one) === wanted),
  );
  const named = value('hostname') ?? value('name');
  const address =
    open ?? byRank([...general, ...outer, ...inner])[0] ?? (mayUseName ? named : undefined) ?? '';
  const advertise = inner[0] ?? (reserved === address ? undefined : reserved);
  const elsewhere = cells.flatMap(([header, cell]) =>
    /gateway|mask|dns|version|网关|掩码/i.test(header) ? [] : cell,
  );
  const unused = [...new Set([...general, ...outer, ...inner, ...elsewhere])].filter(
    (one) => one !== address && one !== advertise && isIpAddress(one) && rank(one) !== 1,
  );
  const { groups, variables } = tagsOf(cells);
  const entry: Entry = {
    line,
    address,
    name: [
      ...under('name').filter(([header]) => /name|名/i.test(header)),
      ...under('hostname'),
      ...under('name'),
    ]
      .map(([, name]) => name)
      .filter((name) => name !== address && !/^(true|false|yes|no)$/i.test(name))
      .sort((a, b) => Number(/[^\w.-]/.test(a)) - Number(/[^\w.-]/.test(b)))[0],
    // A range of private addresses is also the range for SSH.
    advertise: advertise === address ? undefined : advertise,
    user: value('user'),
    // Spreadsheets format numbers.
    port: value('port')
      ?.replace(/[.,]0{1,2}$/, '')
      .replace(/^(\d+)[,. ](\d{3})$/, '$1$2'),
    identity: value('identity'),
    hasPassword: value('password') !== undefined,
    variables: [...cells.map(([header, cell]): Pair => [header.replace(/\(.*/s, ''), cell]), ...variables],
    groups,
    ownGroups: groups,
  };
  return unused.length === 0
    ? [entry]
    : [entry, warning(line, msg`ignored further addresses of ${show(entry.name ?? address)}: ${unused}`)];
}
