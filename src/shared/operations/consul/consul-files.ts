/** Finds the arguments of Consul's command line that name a file to read. Pure. Source: https://developer.hashicorp.com/consul/commands */

/** An argument that ends in a path. */
export interface FileArgument {
  /** Position among the arguments after `consul`. */
  readonly index: number;
  /** What precedes the path, such as `-rules=@`. */
  readonly lead: string;
  readonly path: string;
}

/** The flags without a value, of the subcommands whose operands matter here. */
const SWITCH =
  /^(acquire|allow|base64|cas|child-exit-code|deny|enable-tag-override|file|h|help|kvdetails|pass-stdin|quiet|release|replace|shell|stale|verbose)$/;

/** Returns the position of the first operand. Go's parser stops reading flags there. */
export function firstOperand(name: string, args: readonly string[]): number {
  let at = name.split(' ').length;
  for (; /^-./.test(args[at] ?? ''); at += 1) {
    const flag = (args[at] ?? '').replace(/^--?/, '');
    if (flag === '') return at + 1;
    if (!flag.includes('=') && !SWITCH.test(flag)) at += 1;
  }
  return at;
}

/** Flags that take a file, by subcommand, with the mark that distinguishes a file from a literal value. */
const FILE_FLAGS: readonly (readonly [command: RegExp, flags: string, mark: '@' | ''])[] = [
  [/^acl policy /, 'rules', '@'],
  [/^acl auth-method /, 'config|kubernetes-ca-cert', '@'],
  [/^catalog nodes$/, 'filter', '@'],
  [/^acl (role|token) /, '(?:append-|replace-)?templated-policy-file', ''],
  [/^acl templated-policy preview$/, 'file', ''],
  [/^config delete$/, 'filename', ''],
  [/^connect ca set-config$/, 'config-file', ''],
  [/^connect envoy$/, 'grpc-ca-file', ''],
  [/^resource /, 'f', ''],
];

/** Subcommands with an operand that may be `@FILE`, and its position among the operands. */
const DATA_OPERAND: Readonly<Record<string, number>> = {
  'acl set-agent-token': 1,
  'acl translate-rules': 0,
  'kv import': 0,
  'kv put': 1,
};

/** Subcommands that load agent configuration: they take directories, and skip files that do not end in `.json` or `.hcl`. */
export const READS_CONFIGURATION: readonly string[] = [
  'services deregister',
  'services register',
  'validate',
];
const FILE_OPERANDS = [
  ...READS_CONFIGURATION,
  'acl bootstrap',
  'config write',
  'snapshot decode',
  'snapshot inspect',
];

/** Returns the arguments that Consul opens as files. @param name the subcommand */
export function fileArguments(name: string, args: readonly string[]): readonly FileArgument[] {
  const first = firstOperand(name, args);
  const [, flags, mark = ''] = FILE_FLAGS.find(([command]) => command.test(name)) ?? [];
  const allOperands =
    FILE_OPERANDS.includes(name) ||
    (name === 'intention create' && args.some((one) => /^--?file(=(1|t|true))?$/i.test(one)));
  const leadOf = (argument: string, index: number): string | undefined => {
    if (allOperands) return index >= first ? '' : undefined;
    if (flags === undefined) return index - first === DATA_OPERAND[name] ? '@' : undefined;
    if (new RegExp(`^--?(${flags})$`).test(args[index - 1] ?? '')) return mark;
    return new RegExp(`^--?(${flags})=${mark}`).exec(argument)?.[0];
  };
  return args.flatMap((argument, index) => {
    const lead = leadOf(argument, index);
    if (lead === undefined || !argument.startsWith(lead)) return [];
    const path = argument.slice(lead.length);
    return path === '' || path === '-' ? [] : [{ index, lead, path }];
  });
}

/** Returns the shell command that `lock` or `watch` would start; empty if there is none. */
export function handlerOf(name: string, args: readonly string[]): string {
  if (name !== 'lock' && name !== 'watch') return '';
  return args.slice(firstOperand(name, args) + (name === 'lock' ? 1 : 0)).join(' ');
}
