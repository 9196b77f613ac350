/** Reads the variables of a connection from pasted lines of sh, fish, csh, cmd, PowerShell, env files or YAML. Nothing is run. */
import type { Variables } from '../../values/proxy.js';

const NAME = 'CONSUL_[A-Z_]+|(?:HTTPS?|NO)_PROXY|(?:https?|no)_proxy';
const MENTION = new RegExp(String.raw`(?<![\w$%{/.]|env:)(?:${NAME})\b`, 'g');
const KNOWN = new RegExp(`^(?:${NAME})$`);
const SECRETS = ['CONSUL_HTTP_TOKEN', 'CONSUL_HTTP_AUTH'];

const COMMENT_LINE = /^(#|\/\/|::|;|@?rem\b)/i;
/** A prompt, the dash of a YAML list, or what precedes Docker's first variable. */
const LINE_START =
  /^([$>%-]\s+|(PS )?[A-Z]:\\[^>]*>\s*|\[?[\w.-]+@[\w.-]+(:\S*| \S+\])[$#]\s+)?(docker\s.*?(?=-e\s))?/;
/** The value of cmd's `set` is the rest of the line. */
const CMD_SET = /^@?set\s+(?:"(\w+)=(.*)"|(\w+)=(.*))$/i;
/** What precedes a value. Exactly one group matches the name. */
const ASSIGNMENT =
  /^(?:(?:setenv|setx|set(?:\s+-+\w+)*)\s+(\w+)\s+|\$env:(\w+)\s*=\s*|(?:(?:export|env|readonly|declare -x|typeset -x|-e|--env)\s+)?(\w+)(?:\s+=\s*|=|:\s+))/i;
/** Quoted text, a command substitution, or one character. */
const PART = /"(?:\$\([^)]*\)|\\["\\]|[^"])*"|'[^']*'|\$?\([^)]*\)|`[^`]*`|\\[ "'$]|[^\s;"'`]/gy;
/** Anything else after a value may be a part of it. */
const END = /^(;?\s*\\?$|;?\s+#.*|\s*(;\s|&&)\s*|[;\s]+(?=\w+=|export\s|\$env:|-e\s|(consul|raftyard)\s))/i;
const FILE_CONTENT =
  /^(?:\$?\(|`)\s*(?:cat\s|Get-Content\s|<)\s*(?=["']?(?:~?\/|[A-Z]:\\))(?:["']([^"'`$]+)["']|([^\s"'`$|;()]+))\s*[)`]$/i;

/** Returns a value without its quotes, or a reference for a secret that is read from elsewhere; null if only a shell can tell. */
function evaluate(
  name: string,
  parts: readonly string[],
  earlier: ReadonlyMap<string, string | null>,
): string | null {
  let unresolved = false;
  const expand = (text: string): string =>
    text.replace(
      /\\([ "'$\\])|\$\{(\w+)\}|\$(?:env:)?(\w+)|\$[({]|[`‘’“”]|^\(|\\$/gi,
      (all, escaped, braced, bare) => {
        const value = escaped ?? earlier.get(braced ?? bare);
        unresolved ||= value == null;
        return value ?? all;
      },
    );
  // Single quotes protect their content. Between them, a variable's name can span several parts.
  let value = '';
  let open = '';
  for (const part of parts) {
    if (!/^["']/.test(part)) open += part;
    else {
      value += expand(open) + (part.startsWith("'") ? part.slice(1, -1) : expand(part.slice(1, -1)));
      open = '';
    }
  }
  value += expand(open);
  if (!unresolved) return value;
  if (!SECRETS.includes(name)) return null;
  const file = FILE_CONTENT.exec(value);
  if (file !== null) return `file:${file[1] ?? file[2]}`;
  const variable = /^\$(?:env:|\{)?(\w+)\}?$/i.exec(value)?.[1];
  return variable === undefined || earlier.has(variable) ? null : `env:${variable}`;
}

/** Records the assignments of a line; null for a variable whose value is not understood. */
function readLine(line: string, values: Map<string, string | null>): void {
  const cmd = CMD_SET.exec(line);
  if (cmd !== null) {
    const value = (cmd[2] ?? cmd[4] ?? '').replace(/^"(.*)"$/, '$1');
    const isLiteral = !/%[a-z_]\w{2,}%|"/i.test(value) && !/[&|^]/.test(cmd[4] ?? '');
    values.set((cmd[1] ?? cmd[3] ?? '').toUpperCase(), isLiteral ? value : null);
    if (!isLiteral) for (const name of line.match(MENTION) ?? []) values.set(name, null);
    return;
  }
  let rest = line.replace(/^(["'])(\w+=)(.*)\1$/, '$2$1$3$1');
  for (let start = ASSIGNMENT.exec(rest); start !== null; start = ASSIGNMENT.exec(rest)) {
    const name = start[1] ?? start[2] ?? start[3] ?? '';
    const parts = rest.slice(start[0].length).match(PART) ?? [];
    rest = rest.slice(start[0].length + parts.join('').length);
    const end = END.exec(rest)?.[0];
    // PowerShell runs a bare word as a command.
    const isCommand = start[2] !== undefined && /^[a-z]/i.test(parts[0] ?? '');
    values.set(name, end === undefined || isCommand ? null : evaluate(name, parts, values));
    rest = rest.slice(end?.length);
  }
  rest = rest.replace(/(^|\s)#.*/, '').replace(/^export\s[\w\s]+;?$/, '');
  for (const name of rest.match(MENTION) ?? [])
    values.set(name, /^unset(env)?\s[\w\s]+$/.test(rest) ? '' : null);
}

/**
 * Returns the variables that a text sets; null if it mentions none, as a plain address does.
 * @returns `unread`: the names of those whose value is not understood, and which are therefore empty
 */
export function pastedVariables(
  text: string,
): { readonly variables: Variables; readonly unread: readonly string[] } | null {
  const values = new Map<string, string | null>([['HOME', '~']]);
  for (const written of text.replace(/<#.*?#>|[\u200B\uFEFF]/gs, '').split(/[\r\n]+/)) {
    const line = written
      .trim()

      .replace(LINE_START, '');
    if (!COMMENT_LINE.test(line)) readLine(line, values);
  }
  const found = [...values].filter(([name]) => KNOWN.test(name));
  if (found.length === 0 && text.match(MENTION) === null) return null;
  return {
    variables: Object.fromEntries(found.map(([name, value]) => [name, value ?? ''])),
    unread: found.flatMap(([name, value]) => (value === null ? name : [])),
  };
}
