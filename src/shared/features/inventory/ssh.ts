/** Hosts in OpenSSH's own forms: command lines, and configuration as `vagrant ssh-config` prints it. */
import { msg } from '../../text/message.js';
import { jumpLeftOut } from './ansible.js';
import { error, type Item, warning } from './entries.js';

/** Splits a line at spaces outside quotes. Backslashes are kept, since they separate the parts of Windows paths. */
export const shellWords = (line: string): string[] =>
  (line.match(/(?:"[^"]*"|'[^']*'|\S)+/g) ?? []).map((word) => word.replace(/"([^"]*)"|'([^']*)'/g, '$1$2'));

/** The flags of ssh(1) that take a value. */
const FLAG_WITH_VALUE = /^-[^BbcDEeFIiJLlmOoPpQRSWw-]*([BbcDEeFIiJLlmOoPpQRSWw])(.*)$/;
const KEYWORDS: Readonly<Record<string, string>> = {
  l: 'user',
  p: 'port',
  i: 'identityfile',
  J: 'proxyjump',
};

/** As in OpenSSH, the first value of a keyword wins. */
function setOption(options: Map<string, string>, option: string): void {
  const [, keyword = '', value = ''] = /^\s*(\w+)[\s=]+(.*)$/.exec(option) ?? [];
  if (!options.has(keyword.toLowerCase()))
    options.set(keyword.toLowerCase(), value.trim().replace(/^"(.*)"$/, '$1'));
}

function itemsOf(line: number, destination: string, options: ReadonlyMap<string, string>): Item[] {
  const address = options.get('hostname');
  const entry: Item = {
    line,
    address:
      address === undefined
        ? destination
        : destination.replace(/[^@]*$/, (alias) => address.replaceAll('%h', alias)),
    name: address === undefined ? undefined : destination.replace(/^.*@/, ''),
    user: options.get('user'),
    port: options.get('port'),
    identity: options.get('identityfile'),
  };
  return options.has('proxyjump') || options.has('proxycommand') ? [entry, jumpLeftOut(line)] : [entry];
}

/** Reads the arguments of `ssh`. Options may follow the destination; the remote command is ignored. */
export function fromSshCommand(line: number, words: readonly string[]): Item[] {
  const options = new Map<string, string>();
  let destination: string | undefined;
  for (let i = 0; i < words.length; i++) {
    const word = words[i] ?? '';
    const [, flag, attached] = FLAG_WITH_VALUE.exec(word) ?? [];
    if (flag !== undefined) {
      const value = attached || (words[++i] ?? '');
      setOption(options, flag === 'o' ? value : `${KEYWORDS[flag] ?? 'ignored'} ${value}`);
    } else if (word.startsWith('-')) continue;
    else if (destination === undefined) destination = word;
    else break;
  }
  return destination === undefined
    ? [error(line, msg`this ssh command has no host`)]
    : itemsOf(line, destination, options);
}

/** Returns whether a text has a `Host` block with login settings. */
export const isSshConfig = (text: string): boolean =>
  /^[ \t]*Host[ \t]+\S/im.test(text) &&
  /^[ \t]*(HostName|User|Port|IdentityFile)[ \t=]+\S+[ \t]*$/im.test(text);

/** Reads each `Host` block by itself. Patterns are skipped: Raftyard applies ~/.ssh/config when it connects. */
export function readSshConfig(text: string): Item[] {
  const blocks: { line: number; alias: string | undefined; options: Map<string, string> }[] = [];
  for (const [index, content] of text.split('\n').entries()) {
    const [keyword = '', alias = ''] = shellWords(content);
    const isHost = keyword.toLowerCase() === 'host' && !/[*?!]/.test(alias);
    if (/^(host|match)$/i.test(keyword))
      blocks.push({ line: index + 1, alias: isHost ? alias : undefined, options: new Map() });
    else setOption(blocks.at(-1)?.options ?? new Map(), content);
  }
  return blocks.flatMap(({ line, alias, options }) =>
    alias === undefined
      ? [warning(line, msg`skipped a block for several hosts`)]
      : itemsOf(line, alias, options),
  );
}
