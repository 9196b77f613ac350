/**
 * The JSON Schema of the command line's output, from the types that the compiler infers at each `App.result` and `App.event`. Nothing is
 * declared twice, and nothing is loaded at run time. Messages become what `toJson` (src/shared/json.ts) makes of them.
 */
import ts from 'typescript';

const { TypeFlags: Is } = ts;
const ABSENT = Is.Undefined | Is.Never;
const VALUES = { description: 'The values in `message`, in order.', type: 'array' };

const reference = (name) => ({ $ref: `#/$defs/${name}` });
const membersOf = (type) => (type.isUnion() ? type.types : [type]);
const isMessage = (type) => type.symbol?.name === 'Message' && type.getProperty('template') !== undefined;
/** The compiler's order depends on what it has checked before; that of the schema must not. */
const sorted = (entries) => Object.fromEntries([...entries].sort(([a], [b]) => (a < b ? -1 : 1)));

/** `Finding` was released as the definition of a validation's finding. */
const nameOf = ({ name, declarations }) =>
  name === 'Finding' && declarations[0].getSourceFile().fileName.includes('/src/shared/doctor/')
    ? 'DoctorFinding'
    : name;

function anyOf(schemas) {
  const all = Object.values(
    sorted(schemas.flatMap((one) => one.anyOf ?? one).map((one) => [JSON.stringify(one), one])),
  );
  const values = all.flatMap((one) => one.enum ?? []);
  const literals = JSON.stringify(values) === '[false,true]' ? { type: 'boolean' } : { enum: values };
  const choices = [
    ...(values.length === 0 ? [] : [literals]),
    ...all.filter((one) => one.enum === undefined),
  ];
  return choices.length === 1 ? choices[0] : { anyOf: choices };
}

/** Converts types, and collects those with a name as definitions. */
class Converter {
  definitions = new Map();
  #types = new Map();

  constructor(checker) {
    this.checker = checker;
  }

  schemaOf(type) {
    if (membersOf(type).some(isMessage)) return isMessage(type) ? { type: 'string' } : this.#inline(type);
    const symbol = type.isClassOrInterface()
      ? type.symbol
      : type.aliasTypeArguments
        ? undefined
        : type.aliasSymbol;
    const name = symbol && nameOf(symbol);
    // Of two types with the same name, the second is written out.
    if (name === undefined || (this.#types.get(name) ?? type) !== type) return this.#inline(type);
    if (!this.#types.has(name)) {
      this.#types.set(name, type);
      this.definitions.set(name, this.#described(symbol, this.#inline(type)));
    }
    return reference(name);
  }

  #described(symbol, schema) {
    const description = ts
      .displayPartsToString(symbol.getDocumentationComment(this.checker))
      .replace(/\{@link (.*?) ?\}/g, '$1')
      .replace(/\s+/g, ' ');
    return description === '' ? schema : { description, ...schema };
  }

  #inline(type) {
    const { checker } = this;
    const { flags } = type;
    if (type.isUnion())
      return anyOf(type.types.flatMap((one) => (one.flags & ABSENT ? [] : this.schemaOf(one))));
    if (type.isLiteral()) return { enum: [type.value] };
    if (flags & Is.BooleanLiteral) return { enum: [checker.typeToString(type) === 'true'] };
    if (flags & Is.StringLike) return { type: 'string' };
    if (flags & Is.Number) return { type: 'number' };
    if (flags & Is.Null) return { type: 'null' };
    if (checker.isArrayLikeType(type) && !(flags & Is.Any)) {
      const item = type.getNumberIndexType();
      return { type: 'array', ...(item.flags & ABSENT ? { maxItems: 0 } : { items: this.schemaOf(item) }) };
    }
    if (flags & (Is.Object | Is.Intersection) && type.getCallSignatures().length === 0)
      return this.#object(type);
    // Also for a Map, a Set or a Date, by their methods: they would be printed as {}.
    throw new Error(`--json cannot print ${checker.typeToString(type)}`);
  }

  #object(type) {
    const properties = new Map();
    const required = [];
    for (const property of type.getProperties()) {
      const value = this.checker.getTypeOfSymbol(property);
      const members = membersOf(value);
      if (members.every(({ flags }) => flags & ABSENT)) continue;
      if (!members.some(({ flags }) => flags & ABSENT)) required.push(property.name);
      properties.set(property.name, this.#described(property, this.schemaOf(value)));
      if (property.name === 'message' && members.some(isMessage)) properties.set('values', VALUES);
    }
    const others = type.getStringIndexType();
    return {
      type: 'object',
      ...(properties.size === 0 ? {} : { properties: sorted(properties) }),
      ...(required.length === 0 ? {} : { required: required.sort() }),
      ...(others === undefined ? {} : { additionalProperties: this.schemaOf(others) }),
    };
  }
}

/** Returns the name of the definition that a node contributes to; undefined if it prints nothing. */
function outputAt(node, checker) {
  if (!ts.isCallExpression(node) || !ts.isPropertyAccessExpression(node.expression)) return undefined;
  const { name } = node.expression;
  if (
    !['result', 'largeResult', 'event'].includes(name.text) ||
    checker.getSymbolAtLocation(name)?.valueDeclaration?.parent.name?.text !== 'App'
  )
    return undefined;
  if (name.text === 'event') return 'event';
  const [type] = node.typeArguments ?? [];
  const command =
    type && ts.isLiteralTypeNode(type) && ts.isStringLiteral(type.literal) ? type.literal.text : undefined;
  if (command === undefined) throw new Error(`name the command, as in result<'plan'>(…): ${node.getText()}`);
  return command.replaceAll(' ', '-');
}

/** Returns the schema. @throws Error for a result without the name of its command, or a type that JSON cannot carry */
export function outputSchema() {
  const { config } = ts.readConfigFile('tsconfig.json', ts.sys.readFile);
  const { options } = ts.parseJsonConfigFileContent(config, ts.sys, '.');
  const files = [
    ...ts.sys.readDirectory('src/main/cli', ['.ts']),
    ...ts.sys.readDirectory('src/main', ['.ts'], undefined, ['*/*/cli/*']),
  ].sort();
  const program = ts.createProgram(files, options);
  const checker = program.getTypeChecker();
  const converter = new Converter(checker);
  const outputs = new Map();
  const visit = (node) => {
    const name = outputAt(node, checker);
    if (name !== undefined)
      outputs.set(name, [
        ...(outputs.get(name) ?? []),
        converter.schemaOf(checker.getTypeAtLocation(node.arguments[0])),
      ]);
    ts.forEachChild(node, visit);
  };
  for (const file of files) visit(program.getSourceFile(file));
  const commands = sorted([...outputs].map(([name, schemas]) => [name, anyOf(schemas)]));
  return {
    $schema: 'https://json-schema.org/draft/2020-12/schema',
    title: 'Output of raftyard --json',
    description: 'Written by npm run json-schema. docs/reference/cli.md says which definition applies.',
    anyOf: Object.keys(commands).map(reference),
    $defs: { ...commands, ...sorted(converter.definitions) },
  };
}
