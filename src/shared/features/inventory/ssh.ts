/** Hosts in OpenSSH's own forms: command lines, and configuration as `vagrant ssh-config` prints it. */
import { groupBy } from '../../group-by.js';
import { msg } from '../../text/message.js';
import { blockFinder, matchesAny } from '../../values/ssh-patterns.js';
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
    name:
      address === undefined || /(^|@)[\d.]+$/.test(destination) ? undefined : destination.replace(/^.*@/, ''),
    user: options.get('user'),
    port: options.get('port'),
    identity: options.get('identityfile'),
    jump: [options.get('proxyjump'), options.get('proxycommand')].find(
      (value) => value !== undefined && value !== 'none',
    ),
  };
  return [entry];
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

interface Block {
  readonly line: number;
  readonly patterns: readonly string[];
  readonly options: string[];
}

const isPattern = (word: string): boolean => /[*?!]/.test(word);

/** Reads the hosts that `Host` lines name, each with the settings of all blocks that match it. */
export function readSshConfig(text: string): Item[] {
  const blocks: Block[] = [{ line: 0, patterns: ['*'], options: [] }];
  const problems: Item[] = [];
  for (const [index, raw] of text.split('\n').entries()) {
    const content = raw.replace(/(^|\s)#.*/, '');
    const [keyword = '', ...words] = shellWords(content.replace('=', ' '));
    if (/^(match|include)$/i.test(keyword))
      problems.push(warning(index + 1, msg`skipped ${keyword}, which is not evaluated in a list`));
    if (/^(host|match)$/i.test(keyword))
      blocks.push({ line: index + 1, patterns: /^host$/i.test(keyword) ? words : [], options: [] });
    else blocks.at(-1)?.options.push(content);
  }
  const general = blocks.filter(({ patterns }) => patterns.some(isPattern));
  const mentions = blocks.flatMap((block) =>
    block.patterns.filter((word) => !isPattern(word)).map((alias) => ({ alias, block })),
  );
  const blocksFor = blockFinder(blocks, ({ patterns }) => patterns);
  const unused = new Set(general.slice(1));
  const hosts = [...groupBy(mentions, ({ alias }) => alias)].flatMap(([alias, own]) => {
    const options = new Map<string, string>();
    for (const block of blocksFor(alias)) {
      if (!matchesAny(block.patterns, alias)) continue;
      unused.delete(block);
      for (const option of block.options) setOption(options, option);
    }
    return itemsOf(own[0].block.line, alias, options);
  });
  return [
    ...hosts,
    ...problems,
    ...[...unused].map(({ line }) => warning(line, msg`skipped a block for several hosts`)),
  ];
}
