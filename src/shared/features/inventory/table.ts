/** Tables with a header row, as spreadsheets save them and as they are copied from terminals and Markdown. */
import { msg } from '../../text/message.js';
import { show } from '../../topology/text.js';
import { type Entry, type Item, roleOf, warning } from './entries.js';
import { isIpTarget } from './lines.js';

/** Headers in lower case, without spaces and punctuation. */
const HEADERS = {
  address:
    /^((ssh|host|server|node|ansible|ansiblessh|mgmt|management)?(ip|ipv4|ipv6|ipaddr|ipaddress|ipv4address|addr|address)|(ssh|ansible|ansiblessh)host|(主机|服务器|节点|管理|ssh)?(ip|ipv4|ip地址|ipv4地址|地址))$/,
  public: /^((public|external|floating)(ip|ipv4)?(addr|address)?|(弹性)?(公网|外网)(ip|ipv4)?(地址)?)$/,
  private:
    /^((private|internal|advertise|lan)(ip|ipv4)?(addr|address)?|主?(内网|私网|私有|通告)(ip|ipv4)?(地址)?)$/,
  hostname: /^(host|hostname|fqdn|主机|主机名|主机名称|域名)$/,
  name: /^(name|alias|server|node|(server|node|instance|machine|vm)name|(服务器|节点|实例|机器)?(名|名称)|节点|服务器|别名)$/,
  user: /^((ssh|ansible|ansiblessh|login)?(user|username)|login|(ssh|登录)?(用户|用户名|账号|帐号|账户))$/,
  port: /^((ssh|ansible|ansiblessh)?port|(ssh|登录)?(端口|端口号))$/,
  identity:
    /^(identity|identityfile|(ssh|private)?key(file)?|ansiblesshprivatekeyfile|(密钥|私钥)(文件|路径)?)$/,
  password: /^((ssh|login)?(password|passwd|pass)|(ssh|登录)?密码)$/,
  role: /^((consul|consulnode|node)?role|(consul|节点)?角色)$/,
} as const;
type Column = keyof typeof HEADERS;

export type Row = ReadonlyMap<Column, string>;

/** Returns the column that a header or key names; a remark in parentheses is ignored unless it decides the column. */
export function columnOf(header: string): Column | undefined {
  const [, main = '', remark = ''] = /^([^(]*)(.*)$/s.exec(header.toLowerCase()) ?? [];
  const keys = [remark + main, main].map((key) => key.replace(/[^\p{L}\d]/gu, ''));
  return keys.flatMap((key) =>
    (Object.keys(HEADERS) as Column[]).filter((column) => HEADERS[column].test(key)),
  )[0];
}

/** Returns the cells that are not empty by their column; of two columns of one kind, the first counts. */
export function rowOf(cells: readonly (readonly [Column | undefined, string])[]): Row {
  return new Map(
    cells
      .flatMap(([column, cell]) =>
        column === undefined || /^(-*|n\/a|null)$/i.test(cell) ? [] : [[column, cell] as const],
      )
      .reverse(),
  );
}

/** Returns the host of a row. With a public and a private address, SSH uses the first and Consul the second. */
export function entryOf(line: number, row: Row, mayUseName: boolean): Entry | undefined {
  const named = row.get('hostname') ?? row.get('name');
  const address =
    row.get('address') ?? row.get('public') ?? row.get('private') ?? (mayUseName ? named : undefined);
  if (address === undefined) return undefined;
  return {
    line,
    address,
    name: [row.get('name'), row.get('hostname')]
      .filter((name) => name !== address)
      .sort((a, b) => Number(/[^\w.-]/.test(a ?? ' ')) - Number(/[^\w.-]/.test(b ?? ' ')))[0],
    advertise: row.get('private'),
    user: row.get('user'),
    // Spreadsheets format numbers.
    port: row
      .get('port')
      ?.replace(/[.,]0{1,2}$/, '')
      .replace(/^(\d+)[,. ](\d{3})$/, '$1$2'),
    identity: row.get('identity'),
    role: roleOf(row.get('role')),
    hasPassword: row.has('password'),
  };
}

/** As regular expressions, in the order in which they are tried. */
const SEPARATORS = ['\\t', ',', ';', '\\|', ' {2,}', ' +'];
/** The header is among the first lines. */
const MAX_TITLE_LINES = 20;

/** Splits text into records. A quoted cell may contain separators, line ends and doubled quotes. */
function records(text: string, separator: string): { line: number; cells: string[] }[] {
  const cell = new RegExp(`(?: *=?"((?:[^"]|"")*)" *?|([^\\n]*?))(?:(${separator})|\\n|$)`, 'y');
  const found = [{ line: 1, cells: [] as string[] }];
  for (let line = 1; cell.lastIndex < text.length; ) {
    const [whole = '', quoted, plain = '', more] = cell.exec(text) ?? [];
    if (whole === '') break;
    found.at(-1)?.cells.push((quoted?.replaceAll('""', '"') ?? plain).trim().replace(/^'|^`(.*)`$/, '$1'));
    line += whole.split('\n').length - 1;
    if (more === undefined) found.push({ line, cells: [] });
  }
  return found;
}

const ADDRESSES: readonly (Column | undefined)[] = ['address', 'public', 'private'];

/** Returns how many columns a record names, if it can be a header; else 0. */
function headerScore(cells: readonly string[]): number {
  const known = cells.map(columnOf).filter((column) => column !== undefined);
  if (cells.some(isIpTarget) || cells[0]?.includes('[')) return 0;
  if (known.some((column) => ADDRESSES.includes(column))) return known.length;
  return known.length > 1 && (known.includes('hostname') || known.includes('name')) ? known.length : 0;
}

/** Returns undefined if the text has no header row. */
export function readTable(text: string): Item[] | undefined {
  const top = text.split('\n', MAX_TITLE_LINES).join('\n');
  const [best] = SEPARATORS.flatMap((separator) =>
    records(top, separator).map(({ line, cells }) => {
      // A sentence that mentions an address is no header.
      const isProse = separator === ' +' && cells.some((cell) => cell !== '' && columnOf(cell) === undefined);
      return {
        separator,
        line,
        cells,
        score: isProse || /^# /.test(cells[0] ?? '') ? 0 : headerScore(cells),
      };
    }),
  )
    // Single spaces also split headers such as IP ADDRESS, so they separate only if nothing else does.
    .map((header) => ({
      ...header,
      rank: header.separator === ' +' ? Math.min(header.score, 1.5) : header.score,
    }))
    .sort((a, b) => b.rank - a.rank);
  if (best === undefined || best.score === 0) return undefined;
  const columns = best.cells.map(columnOf);
  const mayUseName = !columns.some((column) => ADDRESSES.includes(column));
  return records(text, best.separator).flatMap(({ line, cells }): Item[] => {
    const isHostAbove = line < best.line && cells.some(isIpTarget);
    if (isHostAbove) return [warning(line, msg`skipped a line above the header row`)];
    const isRule = cells.every((cell) => /^[-=+:]*$/.test(cell));
    if (line <= best.line || isRule || /^#/.test(cells[0] ?? '') || headerScore(cells) === best.score)
      return [];
    const row = rowOf(cells.map((cell, i) => [columns[i], cell]));
    const entry = entryOf(line, row, mayUseName);
    if (entry === undefined) return [warning(line, msg`skipped a row without an address`)];
    const role = row.get('role');
    if (role === undefined || entry.role !== undefined) return [entry];
    return [entry, warning(line, msg`ignored the role "${show(role)}", which is neither server nor client`)];
  });
}
