/** Changes the values of a YAML text by replacing only the characters that have to change. */
import { diffArrays } from 'diff';
import {
  Document,
  isCollection,
  isMap,
  isNode,
  isPair,
  isScalar,
  isSeq,
  type Pair,
  visit,
  type YAMLMap,
  type YAMLSeq,
} from 'yaml';
import { equal, fingerprint, own } from './compare.js';
import { type Fields, fields, isFields, list } from './lenient.js';
import { PARSE_OPTIONS, readSource } from './source.js';

type Collection = YAMLMap | YAMLSeq;

/** An entry of a collection after the change, or one that is removed. */
interface Entry {
  /** Its pair or node in the text; absent if it is new. */
  readonly item?: unknown;
  readonly key?: string;
  readonly before?: unknown;
  readonly after?: unknown;
  readonly removed?: boolean;
}

interface Splice {
  readonly start: number;
  readonly end: number;
  readonly text: string;
}

const startOf = (item: unknown): number =>
  isPair(item) ? startOf(item.key) : isNode(item) ? (item.range?.[0] ?? 0) : 0;

/** Returns the end of an item's last value. The range of a block collection would include the comments after it. */
function endOf(item: unknown): number {
  if (isPair(item)) return Math.max(endOf(item.key), endOf(item.value));
  if (isCollection(item) && item.flow !== true) return endOf(item.items.at(-1));
  return isNode(item) ? (item.range?.[1] ?? 0) : 0;
}

/** Entries with the same identity are edited; others are removed and added. A client group has no required name. */
const identityOf = (entry: unknown): string =>
  isFields(entry) ? fingerprint(own(entry, 'id') ?? own(entry, 'name')) : fingerprint(entry);

function listEntries(
  items: readonly unknown[],
  before: readonly unknown[],
  after: readonly unknown[],
): Entry[] {
  let [from, to] = [0, 0];
  return diffArrays(before.map(identityOf), after.map(identityOf)).flatMap(({ added, removed, value }) =>
    value.map((): Entry => {
      if (added) return { after: after[to++] };
      const old = { item: items[from], before: before[from++] };
      return removed ? { ...old, removed } : { ...old, after: after[to++] };
    }),
  );
}

function mapEntries(pairs: readonly Pair[], before: Fields, after: Fields, isTop: boolean): Entry[] {
  const kept = pairs.map((item): Entry => {
    const key = String(isScalar(item.key) ? item.key.value : item.key);
    const values = { before: own(before, key), after: own(after, key) };
    return { item, key, ...values, removed: values.after === undefined && values.before !== undefined };
  });
  const known = new Set(kept.map(({ key }) => key));
  const added = Object.entries(after)
    .filter(([key, value]) => !known.has(key) && value !== undefined)
    .map(([key, value]) => ({ key, after: value }));
  // New settings go with the others, above the long lists.
  const lists = isTop ? kept.findIndex(({ key }) => key === 'datacenters' || key === 'hosts') : -1;
  return kept.toSpliced(lists > 0 ? lists : kept.length, 0, ...added);
}

function entriesOf(node: unknown, before: unknown, after: unknown, isTop = false): Entry[] | undefined {
  if (isMap(node) && isFields(after)) return mapEntries(node.items, fields(before), after, isTop);
  return isSeq(node) && Array.isArray(after) ? listEntries(node.items, list(before), after) : undefined;
}

const plain = ({ key, after }: Entry): unknown => (key === undefined ? [after] : { [key]: after });

class Rewriter {
  readonly splices: Splice[] = [];
  readonly #eol: string;

  constructor(
    private readonly text: string,
    /** Indentation of a list below its key. */
    private readonly listIndent: number,
  ) {
    this.#eol = /\r\n|\r|\n/.exec(text)?.[0] ?? '\n';
  }

  /** Edits a node in place; returns false if it has to be replaced together with its key or dash. */
  edit(node: unknown, before: unknown, after: unknown, isTop = false): boolean {
    if (equal(before, after)) return true;
    const [start, end] = [startOf(node), endOf(node)];
    if (isScalar(node)) {
      if (typeof after === 'object' || start === end || /[\r\n]/.test(this.text.slice(start, end)))
        return false;
      this.splices.push({ start, end, text: this.#inline(node, before, after) });
      return true;
    }
    const entries = entriesOf(node, before, after, isTop);
    if (!isCollection(node) || entries === undefined || node.items.length === 0) return false;
    if (node.flow !== true) return this.#block(node, entries);
    this.splices.push({ start, end, text: this.#flow(node, entries) });
    return true;
  }

  #print(value: unknown, flow: boolean): string {
    const document = new Document(value, { ...PARSE_OPTIONS, aliasDuplicateObjects: false });
    visit(document, {
      Collection: (_, node) => {
        node.flow = flow || node.items.length === 0;
      },
      Scalar: (_, node) => {
        if (/[\r\n]/.test(String(node.value))) node.type = 'QUOTE_DOUBLE';
      },
    });
    const layout = { indent: Math.max(2, this.listIndent), indentSeq: this.listIndent > 0 };
    return document
      .toString({ ...layout, lineWidth: 0, doubleQuotedAsJSON: true, flowCollectionPadding: true })
      .trimEnd();
  }

  /** Returns an entry as written between brackets. */
  #flowEntry(entry: Entry): string {
    return this.#print(plain(entry), true).slice(1, -1).trim();
  }

  /** Returns the new text of a node that stays on its line, or within its brackets. */
  #inline(node: unknown, before: unknown, after: unknown): string {
    const old = this.text.slice(startOf(node), endOf(node));
    if (equal(before, after)) return old;
    const entries = entriesOf(node, before, after);
    if (isCollection(node) && entries !== undefined && node.items.length > 0)
      return this.#flow(node, entries);
    if (typeof after === 'string' && old.startsWith('"')) return JSON.stringify(after);
    if (typeof after === 'string' && old.startsWith("'") && /^[ -~]*$/.test(after))
      return `'${after.replaceAll("'", "''")}'`;
    return this.#flowEntry({ after });
  }

  /** Returns a collection in brackets. The space and comments before each entry are kept. */
  #flow(node: Collection, entries: readonly Entry[]): string {
    const [open, close] = [startOf(node) + 1, endOf(node) - 1];
    const between = (from: number, to: number): string =>
      this.text.slice(from, to).replace(/#[^\r\n]*|,/g, (found) => (found === ',' ? '' : found));
    const lead = between(open, startOf(node.items[0]));
    const space = /(\r\n|\r|\n)[ \t]*$/.exec(lead)?.[0] ?? ' ';
    const tail = between(endOf(node.items.at(-1)), close);
    let [text, comments, position] = ['', '', open];
    for (const entry of entries) {
      const { item, before, after } = entry;
      const gap = item === undefined ? space : between(position, startOf(item));
      if (item !== undefined) position = endOf(item);
      if (entry.removed === true) {
        if (gap.includes('#')) comments += gap;
        continue;
      }
      let written = this.#flowEntry(entry);
      if (item !== undefined && equal(before, after)) written = this.text.slice(startOf(item), position);
      else if (isPair(item) && before !== undefined)
        written =
          this.text.slice(startOf(item), startOf(item.value)) + this.#inline(item.value, before, after);
      else if (isNode(item)) written = this.#inline(item, before, after);
      const first = gap.includes('#') || comments !== '' ? gap : lead.includes('#') ? space : lead;
      text += text === '' ? `${comments}${first}${written}` : `,${comments}${gap || ' '}${written}`;
      comments = '';
    }
    return `${this.text[open - 1]}${text}${comments}${tail}${this.text[close]}`;
  }

  #lineStart(offset: number): number {
    let start = offset;
    while (start > 0 && !'\r\n'.includes(this.text.charAt(start - 1))) start--;
    return start;
  }

  /** Returns the end of an item's last line, before the line break. */
  #lineEnd(item: unknown): number {
    let end = endOf(item);
    // A block scalar ends after its line break.
    while (end > 0 && '\r\n'.includes(this.text.charAt(end - 1))) end--;
    while (end < this.text.length && !'\r\n'.includes(this.text.charAt(end))) end++;
    return end;
  }

  #block(node: Collection, entries: readonly Entry[]): boolean {
    if (entries.every(({ removed }) => removed === true)) return false;
    const column = startOf(node) - this.#lineStart(startOf(node));
    const margin = ' '.repeat(column);
    const newLine = this.#eol + margin;
    const inBrackets = isSeq(node) && node.items.every((item) => isCollection(item) && item.flow === true);
    const print = (entry: Entry): string =>
      inBrackets ? `- ${this.#flowEntry(entry)}` : this.#print(plain(entry), false).replaceAll('\n', newLine);
    /** Returns the offset of an item's key or dash. */
    const markOf = (item: unknown): number => {
      let line = this.#lineStart(startOf(item));
      while (isSeq(node) && line + column > startOf(node) && !this.text.startsWith(`${margin}-`, line))
        line = this.#lineStart(line - 1);
      return line + column;
    };
    // The first entry can share its line with the dash of a list.
    const first = markOf(node.items[0]);
    const leading = entries.findIndex(({ item, removed }) => item !== undefined && removed !== true);
    const head = leading < 0 ? entries : entries.slice(0, leading);
    const written = head.filter(({ removed }) => removed !== true).map(print);
    let end = first;
    for (const { item } of head) if (item !== undefined) end = this.#lineEnd(item);
    if (leading > 0) {
      const next = markOf(entries[leading]?.item);
      const kept = this.text.slice(end, next).trimStart();
      this.splices.push({
        start: first,
        end: next,
        text: written.map((one) => one + newLine).join('') + kept,
      });
    } else if (leading < 0) this.splices.push({ start: first, end, text: written.join(newLine) });
    for (const entry of leading < 0 ? [] : entries.slice(leading)) {
      const { item, before, after } = entry;
      if (item === undefined) {
        this.splices.push({ start: end, end, text: newLine + print(entry) });
        continue;
      }
      const mark = markOf(item);
      end = this.#lineEnd(item);
      if (entry.removed === true) {
        const line = mark - column;
        this.splices.push({ start: line - (this.text.startsWith('\r\n', line - 2) ? 2 : 1), end, text: '' });
      } else if (!this.edit(isPair(item) ? item.value : item, before, after)) {
        const comment = /^.*?(\s+#.*)?$/.exec(this.text.slice(Math.min(endOf(item), end), end))?.[1] ?? '';
        this.splices.push({ start: mark, end, text: print(entry).replace(/$/m, () => comment) });
      }
    }
    return true;
  }
}

/** Returns a readable text with these values. Comments, layout and line endings stay, except within what is removed. */
export function rewrite(text: string, values: Fields): string {
  const { document, value } = readSource(text);
  const listIndent = /^( *)- /m.exec(text)?.[1]?.length ?? 2;
  const rewriter = new Rewriter(text, Math.min(listIndent, 4));
  rewriter.edit(document?.contents, value, values, true);
  let [result, from] = ['', 0];
  for (const splice of rewriter.splices.sort((a, b) => a.start - b.start)) {
    result += text.slice(from, splice.start) + splice.text;
    from = Math.max(from, splice.end);
  }
  return result + text.slice(from);
}
