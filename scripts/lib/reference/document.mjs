/** Generates the JSON Schema of `.raftyard` files and the key tables of their reference page from the document's zod schema. */
import { readFileSync } from 'node:fs';
import { z } from 'zod';

const PAGE = 'docs/reference/document.md';
const SCHEMA = 'docs/reference/document.schema.json';

/** A table in the page. Its marker names the list whose entries it describes, or `document`. */
const TABLE = /(<!-- keys: (\S+) -->\n)[\s\S]*?(<!-- end keys -->)/g;

/** Mappings whose keys the table lists under another one. */
const SAME_KEYS = { 'keptSecurity.clients': 'keptSecurity.servers' };

const TYPES = { string: 'text', integer: 'integer', boolean: 'boolean', array: 'list', object: 'mapping' };

const code = (value) => `\`${Array.isArray(value) ? `[${value.join(', ')}]` : value}\``;

const EFFECTS = {
  none: 'no restart',
  reload: 'reload',
  restart: 'restart',
  move: 'moves data',
  refused: 'refused',
};

const effectOf = ({ onChange = [] }) =>
  [onChange]
    .flat()
    .map((effect) => EFFECTS[effect])
    .join(' or ');

function valuesOf(key) {
  if (key.const !== undefined) return code(key.const);
  if (key.enum !== undefined) return key.enum.map(code).join(', ');
  if (key.anyOf !== undefined) return key.anyOf.map(valuesOf).join(' or ');
  if (key.type === 'integer') return `${key.minimum}–${key.maximum}`;
  return [key.type]
    .flat()
    .map((type) => TYPES[type])
    .join(' or ');
}

/** Returns the table rows of a mapping, with nested keys in dotted form. Adds its lists of mappings to `lists`. */
function rowsOf({ properties, required = [] }, lists, described, prefix = '') {
  const rows = [];
  for (const [description, keys] of groupByDescription(properties)) {
    const names = keys.map((name) => code(prefix + name)).join(', ');
    // Keys with a common description are Consul's own, and are documented by Consul.
    if (keys.length > 1) {
      rows.push([names, '', '', '', description]);
      continue;
    }
    const [name] = keys;
    const key = properties[name];
    const fallback = key.default === undefined ? '' : code(key.default);
    // The shared, group and host SSH settings have the same keys.
    const isRepeated = described.has(`${names} ${description}`);
    described.add(`${names} ${description}`);
    if (isRepeated && prefix !== '') continue;
    const twin = SAME_KEYS[prefix + name];
    rows.push([
      names,
      valuesOf(key),
      required.includes(name) ? 'required' : fallback,
      effectOf(key),
      twin === undefined ? description : `${description} It has the keys of ${code(twin)}.`,
    ]);
    if (key.items?.properties !== undefined && !isRepeated) lists.set(name, key.items);
    // A service's `check` has the keys of an entry of `checks`.
    if (key.properties !== undefined && name !== 'check' && twin === undefined)
      rows.push(...rowsOf(key, lists, described, `${prefix}${name}.`));
  }
  return rows;
}

function groupByDescription(properties) {
  const groups = new Map();
  for (const [name, { description }] of Object.entries(properties)) {
    if (description === undefined) throw new Error(`the key ${name} has no description`);
    groups.set(description, [...(groups.get(description) ?? []), name]);
  }
  return groups;
}

function withTables(page, schema, connection) {
  const pending = new Map([
    ['document', schema],
    ['connection', connection],
  ]);
  const described = new Set();
  const filled = page.replace(TABLE, (_, start, name, end) => {
    const mapping = pending.get(name);
    if (mapping === undefined) throw new Error(`${PAGE}: no earlier table has a list named ${name}`);
    pending.delete(name);
    const rows = [
      ['Key', 'Values', 'Default', 'On change', 'Description'],
      Array(5).fill('---'),
      ...rowsOf(mapping, pending, described),
      // Only the cluster's settings declare an effect.
    ].map((cells) => (name === 'document' ? cells : cells.toSpliced(3, 1)));
    return `${start}${rows.map((cells) => `| ${cells.join(' | ')} |\n`).join('')}${end}`;
  });
  if (pending.size > 0) throw new Error(`${PAGE} has no table for: ${[...pending.keys()].join(', ')}`);
  return filled;
}

/** Omits `onChange`, which is no keyword of JSON Schema. */
const withoutEffects = (key, value) => (key === 'onChange' ? undefined : value);

/**
 * Returns the texts of the page and the JSON Schema for the schemas of a document with hosts and of one with an address, by path.
 *
 * @throws Error if a key has no description, or the page has no table for a list of mappings
 */
export function referenceOf(schema, addressSchema) {
  // Draft 7 has the widest support in editors. Values of Consul's own configuration are unrestricted.
  const options = { target: 'draft-7', io: 'input', unrepresentable: 'any' };
  const { $schema, ...json } = z.toJSONSchema(z.union([schema, addressSchema]), options);
  const [withHosts, byAddress] = json.anyOf;
  return {
    [PAGE]: withTables(
      readFileSync(new URL(`../../../${PAGE}`, import.meta.url), 'utf8'),
      withHosts,
      byAddress.properties.connection,
    ),
    [SCHEMA]: `${JSON.stringify({ $schema, title: 'Raftyard topology document', ...json }, withoutEffects, 2)}\n`,
  };
}

/** Returns the generated files by path. Reads the compiled sources in dist. */
export async function generate() {
  const { addressDocumentSchema, documentSchema } = await import('../../../dist/shared/topology/schema.js');
  return referenceOf(documentSchema, addressDocumentSchema);
}
