/** Host lists in JSON or YAML: Ansible inventories, the output of `ansible-inventory --list`, and Terraform outputs. */
import { type Document, isAlias, isScalar, type Node, visit } from 'yaml';
import { msg } from '../../text/message.js';
import { type Fields, fields, list } from '../../topology/lenient.js';
import { MAX_TOKENS, PARSE_OPTIONS, parseGuarded, TOO_MANY_ELEMENTS } from '../../topology/source.js';
import { show } from '../../topology/text.js';
import { MAX_TEXT } from '../../values/index.js';
import { Inventory, type Variables } from './ansible.js';
import { error, type Item, lineFinder } from './entries.js';
import { nestedVariables } from './objects.js';
import { countInRanges, MAX_IN_RANGES, TOO_MANY_IN_RANGES } from './range-limit.js';
import { isTerraformOutput, readOutputs } from './terraform.js';

type LineOf = (word: string) => number;

const GROUP_KEYS = ['hosts', 'children', 'vars'];
/** Each level of groups takes two. */
const MAX_DEPTH = 70;

const EXCEEDED = {
  'too-large': error(1, TOO_MANY_ELEMENTS),
  'too-long': error(1, msg`with its aliases expanded, the list is larger than 4 MiB`),
  'too-deep': error(
    1,
    msg`the list contains itself, or is nested too deeply: the limit is ${MAX_DEPTH} levels`,
  ),
};

function variablesOf(value: unknown): Variables {
  return new Map(
    [...nestedVariables(fields(value)), ...Object.entries(fields(value))].flatMap(
      ([key, given]): [string, string][] => {
        // ansible-inventory wraps the strings that a plugin returned, and encrypted ones.
        const plain = fields(given)['__ansible_unsafe'] ?? fields(given)['__ansible_vault'] ?? given;
        return plain === null || typeof plain === 'object' ? [] : [[key, String(plain)]];
      },
    ),
  );
}

/** The YAML format has mappings where the JSON format has lists of names. */
function namedEntries(value: unknown): [string, unknown][] {
  if (typeof value === 'string') return value.split(/\s+/).map((name) => [name, undefined]);
  return Array.isArray(value)
    ? list(value).map((name) => [String(name), undefined])
    : Object.entries(fields(value));
}

function readInventory({ _meta, ...groups }: Fields, lineOf: LineOf): Item[] {
  const inventory = new Inventory();
  const hostVariables = fields(fields(_meta)['hostvars']);
  const readGroup = (name: string, value: unknown): void => {
    const { hosts, children, vars, ...unknown } = Array.isArray(value)
      ? fields({ hosts: value })
      : fields(value);
    for (const key of Object.keys(unknown))
      inventory.report(
        error(lineOf(key), msg`unexpected "${show(key)}" in a group; expected hosts, children or vars`),
      );
    for (const [key, text] of variablesOf(vars)) inventory.group(name).variables.set(key, text);
    for (const [host, own] of namedEntries(hosts))
      inventory.addHosts(lineOf(host), host, name, variablesOf(own ?? hostVariables[host]));
    for (const [child, group] of namedEntries(children)) {
      inventory.group(child).parents.add(name);
      readGroup(child, group);
    }
  };
  for (const [name, group] of Object.entries(groups)) readGroup(name, group);
  return inventory.items();
}

/** Returns whether the first line with content is that of a JSON or YAML document. */
export function isStructured(text: string): boolean {
  const first = /^[ \t]*([^#\s].*)$/m.exec(text)?.[1]?.trim() ?? '';
  return /^(\{|\[\s*($|["{[])|---$|%YAML|[\w.-]+:\s*(#.*|&\w+)?$|- +\w+: |(plugin|raftyard): )/.test(first);
}

/** Replaces each alias with its value, and returns the limit that this exceeds, if any. The parser's own way takes quadratic time. */
function expandAliases(document: Document): Item | undefined {
  const anchors = new Map<string, Node>();
  let [count, characters, inRanges] = [0, 0, 0];
  let exceeded: Item | undefined;
  visit(document, {
    Node(_key, node, path) {
      // The path has a mapping and a pair for each level.
      if (path.length > 2 * MAX_DEPTH) exceeded = EXCEEDED['too-deep'];
      if (++count > MAX_TOKENS) exceeded = EXCEEDED['too-large'];
      const text = isScalar(node) ? String(node.value) : '';
      characters += text.length;
      inRanges += countInRanges(text);
      if (characters > MAX_TEXT) exceeded = EXCEEDED['too-long'];
      if (inRanges > MAX_IN_RANGES) exceeded = TOO_MANY_IN_RANGES;
      if (exceeded !== undefined) return visit.BREAK;
      if (isAlias(node)) return anchors.get(node.source);
      if (node.anchor !== undefined) anchors.set(node.anchor, node);
      // A copy must not define the anchor again.
      delete node.anchor;
      return undefined;
    },
  });
  return exceeded;
}

/** Returns the value if it is within the limits. */
function withinLimits(value: unknown): { value: unknown } | Item {
  let count = 0;
  const exceeded = (item: unknown, depth: number): Item | undefined => {
    if (depth > MAX_DEPTH) return EXCEEDED['too-deep'];
    if (++count > MAX_TOKENS) return EXCEEDED['too-large'];
    if (typeof item !== 'object' || item === null) return undefined;
    return Object.values(item).reduce<Item | undefined>(
      (found, inner) => found ?? exceeded(inner, depth + 1),
      undefined,
    );
  };
  return exceeded(value, 0) ?? { value };
}

function parse(text: string): { value: unknown } | Item {
  try {
    // JSON may be indented with tabs, which YAML forbids.
    return withinLimits(JSON.parse(text));
  } catch {
    // A last line of dashes begins a second document, which is empty.
    const parsed = parseGuarded(text.trimEnd().replace(/\n---$/, ''), {
      ...PARSE_OPTIONS,
      merge: true,
      logLevel: 'silent',
    });
    if (typeof parsed === 'string') return EXCEEDED[parsed];
    const [first] = parsed.document.errors;
    if (first === undefined) return expandAliases(parsed.document) ?? withinLimits(parsed.document.toJS());
    const message =
      first.code === 'TAB_AS_INDENT'
        ? msg`a tab is used for indentation; use spaces`
        : msg`this is not valid JSON or YAML`;
    return error(parsed.lines.linePos(first.pos[0]).line, message);
  }
}

/** Reads JSON or YAML, and tells the format by its keys. */
export function readStructured(text: string): Item[] {
  let parsed: ReturnType<typeof parse>;
  try {
    parsed = parse(text);
  } catch {
    // An alias without an anchor, or a merge of something else than a mapping.
    return [error(1, msg`this is not valid JSON or YAML`)];
  }
  if (!('value' in parsed)) return [parsed];
  const lineOf = lineFinder(text);
  const top = fields(parsed.value);
  if (typeof top['plugin'] === 'string')
    return [
      error(
        lineOf('plugin'),
        msg`this file configures an inventory plugin; use the output of ansible-inventory --list`,
      ),
    ];
  if ('terraform_version' in top)
    return [
      error(
        lineOf('terraform_version'),
        msg`this is Terraform's state or plan; use the output of terraform output -json`,
      ),
    ];
  if (isTerraformOutput(top))
    return readOutputs(
      Object.entries(top).map(([name, output]) => [
        name,
        fields(output)['sensitive'] === true ? undefined : fields(output)['value'],
      ]),
      lineOf,
    );
  const isInventory =
    '_meta' in top || Object.values(top).some((group) => GROUP_KEYS.some((key) => key in fields(group)));
  return isInventory ? readInventory(top, lineOf) : readOutputs([['', parsed.value]], lineOf);
}
