/** Describes the commands of a commander program, and detects incompatible changes between two versions. */

/** @typedef {{ name: string, short?: string, value?: string, mandatory?: true, variadic?: true, choices?: string[] }} Input an argument or option */
/** @typedef {Record<string, { aliases: string[], arguments: Input[], options: Input[] }>} Commands */
/** @typedef {Record<string, object>} Definitions the `$defs` of a JSON Schema */
/** @typedef {{ commands: Commands, outputs: string[], definitions: Definitions }} Release `outputs` names the definitions that commands print */

/**
 * Returns the aliases, arguments and options of every command, by its words: `raftyard range up`.
 * @returns {Commands}
 */
export function commandsOf(command, parents = []) {
  const words = [...parents, command.name()];
  const described = {
    aliases: command.aliases(),
    arguments: command.registeredArguments.map((one) => ({
      name: one.name(),
      // A command that can find its document checks its arguments itself, so only its usage shows which are required.
      mandatory: one.required || new RegExp(`<${one.name()}(\\.{3})?>`).test(command.usage()) || undefined,
      variadic: one.variadic || undefined,
      choices: one.argChoices,
    })),
    options: command.options.map((one) => ({
      name: one.long ?? one.short,
      short: one.short,
      value: one.required ? 'required' : one.optional ? 'optional' : undefined,
      mandatory: one.mandatory || undefined,
      variadic: one.variadic || undefined,
      choices: one.argChoices,
    })),
  };
  return Object.assign(
    { [words.join(' ')]: described },
    ...command.commands.map((one) => commandsOf(one, words)),
  );
}

/** Yields why an argument or option no longer accepts what it did. */
function* lostInputs(at, before, now) {
  if (now === undefined) return yield `${at}: removed`;
  if (before.short !== undefined && before.short !== now.short) yield `${at}: ${before.short} removed`;
  if (before.value !== now.value) yield `${at}: value was ${before.value ?? 'none'}`;
  if (before.variadic && !now.variadic) yield `${at}: no longer variadic`;
  if (!before.mandatory && now.mandatory) yield `${at}: now mandatory`;
  for (const choice of before.choices ?? [])
    if (now.choices?.includes(choice) === false) yield `${at}: choice ${choice} removed`;
}

function* lostOfCommand(name, before, now) {
  if (now === undefined) return yield `${name}: removed`;
  for (const alias of before.aliases)
    if (!now.aliases.includes(alias)) yield `${name}: alias ${alias} removed`;
  // Arguments are given by position, so their names are free to change.
  for (const [index, one] of before.arguments.entries())
    yield* lostInputs(`${name} <${one.name}>`, one, now.arguments[index]);
  const options = new Map(now.options.map((one) => [one.name, one]));
  for (const one of before.options) {
    yield* lostInputs(`${name} ${one.name}`, one, options.get(one.name));
    options.delete(one.name);
  }
  for (const added of [...now.arguments.slice(before.arguments.length), ...options.values()])
    if (added.mandatory) yield `${name} ${added.name}: new and mandatory`;
}

/** Returns one line for each way in which an invocation of `released` could fail in `current`. */
export function lostCommands(released, current) {
  return Object.entries(released).flatMap(([name, one]) => [...lostOfCommand(name, one, current[name])]);
}

/** The properties that tell the objects of a union apart. */
const TAGS = ['type', 'kind'];

/** Resolves references and unions, and gives each literal an alternative of its own. */
function alternatives(schema, definitions) {
  if (schema === undefined) return [];
  if (schema.$ref) return alternatives(definitions[schema.$ref.split('/').at(-1)], definitions);
  if (schema.anyOf) return schema.anyOf.flatMap((one) => alternatives(one, definitions));
  return schema.enum?.map((value) => ({ type: typeof value, value })) ?? [schema];
}

/** A type that has been narrowed to literals still fits: it prints nothing that a script did not expect. */
const fits = (before, now) =>
  before.type === now.type && (!('value' in before && 'value' in now) || before.value === now.value);

/** Returns one line for each field, type or literal of the `released` output that the `current` definitions lack. */
export function lostFields(released, current) {
  const lost = new Set();
  const open = new Set();

  function compare(at, schema, schemas) {
    const offered = schemas.flatMap((one) => alternatives(one, current));
    if (offered.length === 0) return lost.add(`${at}: removed`);
    // A recursive type is compared once on each path.
    if (open.has(schema)) return;
    open.add(schema);
    const expected = alternatives(schema, released.definitions);
    const isUnion = expected.filter(({ type }) => type === 'object').length > 1;
    for (const before of expected) {
      const same = offered.filter((now) => fits(before, now));
      if (same.length === 0)
        lost.add(`${at}: no longer ${'value' in before ? JSON.stringify(before.value) : before.type}`);
      else if (before.items) compare(`${at}[]`, before.items, pick(same, 'items'));
      else if (before.type === 'object')
        for (const [label, objects] of isUnion ? variants(before, same) : [['', same]])
          compareObject(at + label, before, objects);
    }
    open.delete(schema);
  }

  /** Pairs each value of an object's tag with the current objects that can have it. */
  function variants(before, objects) {
    for (const tag of TAGS) {
      const values = alternatives(before.properties?.[tag], released.definitions);
      if (values.length > 0 && values.every((one) => 'value' in one))
        return values.map((one) => [
          `(${one.value})`,
          objects.filter((now) => alternatives(now.properties?.[tag], current).some((its) => fits(one, its))),
        ]);
    }
    return [['', objects]];
  }

  function compareObject(at, before, objects) {
    if (objects.length === 0) return lost.add(`${at}: removed`);
    for (const [name, schema] of Object.entries(before.properties ?? {})) {
      const schemas = pick(pick(objects, 'properties'), name);
      compare(`${at}.${name}`, schema, schemas);
      const isRequired = (object) => object.required?.includes(name);
      if (schemas.length > 0 && isRequired(before) && !objects.some(isRequired))
        lost.add(`${at}.${name}: now optional`);
    }
    if (before.additionalProperties)
      compare(`${at}.*`, before.additionalProperties, pick(objects, 'additionalProperties'));
  }

  for (const name of released.outputs) compare(name, released.definitions[name], [current[name]]);
  return [...lost];
}

const pick = (objects, key) => objects.flatMap((one) => one[key] ?? []);
