/** Reads the blocks of an OpenSSH client configuration in ssh's order. Never writes it. */
import { homedir } from 'node:os';
import { dirname, isAbsolute, join, sep } from 'node:path';
import { RaftyardError } from '../../../shared/errors.js';
import { english, isMessage, type Message, msg } from '../../../shared/text/index.js';
import { FILE_KINDS } from '../../../shared/user-files.js';
import { isPort, parseLogin } from '../../../shared/values/index.js';
import { readBytesSync } from '../input-file.js';
import { filesMatching } from '../patterns.js';
import { type Line, readLine } from './line.js';
import { criteriaOf, localUser, type Section, unusable } from './match.js';

export interface Block {
  /** All must apply: the block's own section, and those that include its file. Empty: always. */
  readonly sections: readonly Section[];
  /** First value of each keyword, in lower case. */
  readonly fields: Map<string, string>;
  /** All IdentityFile values, as the option can be repeated. */
  readonly identities: string[];
}

export interface Blocks {
  readonly blocks: readonly Block[];
  /** Settings in the files that are not used, one sentence each. */
  readonly notes: readonly Message[];
}

/** ssh's own limit for nested Include. */
const MAX_DEPTH = 16;
/** Files that include others several times multiply, even without a loop. */
const MAX_FILES = 10_000;

/** Options that affect how ssh reaches or identifies a host but are not supported: reported in the notes. */
const LEFT_OUT: Readonly<Record<string, string>> = {
  canonicalizehostname: 'CanonicalizeHostname',
  certificatefile: 'CertificateFile',
  hostkeyalias: 'HostKeyAlias',
  knownhostscommand: 'KnownHostsCommand',
  pkcs11provider: 'PKCS11Provider',
  securitykeyprovider: 'SecurityKeyProvider',
  userknownhostsfile: 'UserKnownHostsFile',
};
/** Supported options with exactly one argument. */
const SINGLE = new Set([
  'certificatefile',
  'hostname',
  'identitiesonly',
  'identityagent',
  'identityfile',
  'port',
  'tag',
  'user',
]);

/** Returns the value of an option, or the reason why ssh would reject it. */
function optionValue({ keyword, words, rest }: Line): string | Message {
  if (keyword === 'proxycommand') return rest;
  if (keyword === 'proxyjump') {
    const proxyValue = rest.replace(/#.*/s, '').trimEnd();
    const wrong = proxyValue.split(',').find((hop) => parseLogin(hop) === undefined);
    return wrong === undefined ? proxyValue : msg`${wrong} is not a host`;
  }
  const [first = '', ...more] = words;
  if (!SINGLE.has(keyword)) return words.join(' ');
  if (first === '') return msg`no value`;
  if (more.length > 0) return msg`more than one value`;
  // ssh also accepts service names; this is the only common one.
  if (keyword === 'port' && first === 'ssh') return '22';
  if (keyword === 'port' && !isPort(first)) return msg`${first} is not a port`;
  if (keyword === 'identitiesonly' && !/^(yes|true|no|false)$/i.test(first))
    return msg`neither \`yes\` nor \`no\``;
  return first;
}

class Reader {
  readonly blocks: Block[] = [];
  /** Keyed by the English text to avoid duplicates. */
  readonly notes = new Map<string, Message>();
  private files = 0;
  private bytes = 0;
  /** Set at the first limit that is exceeded. Further files could lead into the same loop again. */
  private stopped = false;

  /** @param folder for relative paths of Include */
  constructor(private readonly folder: string) {}

  private note(text: Message): void {
    this.notes.set(english(text), text);
  }

  private textOf(path: string): string {
    try {
      const bytes = readBytesSync(path, FILE_KINDS.sshConfig);
      this.bytes += bytes.length;
      // As in ssh, invalid bytes and a byte order mark have no special meaning.
      return bytes.toString('utf8');
    } catch (error) {
      const { code } = error as NodeJS.ErrnoException;
      if (error instanceof RaftyardError) this.note(msg`${error.text}, so it is ignored`);
      else if (code !== 'ENOENT' && code !== 'EISDIR' && code !== 'ENOTDIR')
        this.note(msg`${path} is ignored: it cannot be read`);
    }
    return '';
  }

  private exceededLimit(depth: number): Message | undefined {
    if (depth > MAX_DEPTH) return msg`Include is nested too deeply; the limit is ${MAX_DEPTH} levels`;
    const isFull = this.files >= MAX_FILES || this.bytes > FILE_KINDS.sshConfig.maxBytes;
    return isFull ? msg`the limit is ${MAX_FILES} files with 4 MiB in total` : undefined;
  }

  file(path: string, outer: readonly Section[], depth = 0): void {
    const limit = this.exceededLimit(depth);
    if (limit !== undefined && !this.stopped)
      this.note(msg`${path} and all later Include files are ignored: ${limit}`);
    this.stopped ||= limit !== undefined;
    if (this.stopped) return;
    this.files += 1;
    // A line that cannot be read, before the first Host line, affects the same lines as a `Match all` there.
    let section: Section = { condition: { criteria: [] }, place: path };
    const seen = [section];
    let block = this.block([...outer, section]);
    for (const [index, text] of this.textOf(path).split('\n').entries()) {
      const place = msg`${path} line ${index + 1}`;
      const line = readLine(text);
      if (line === null) continue;
      const begun = isMessage(line) ? null : this.section(line, place);
      if (begun !== null) {
        section = begun;
        seen.push(section);
        block = this.block([...outer, section]);
        continue;
      }
      const problem = isMessage(line) ? line : this.line(line, block);
      if (problem !== null) section.problem ??= msg`cannot parse ${place} (${problem}): its block is ignored`;
      if (isMessage(line) || line.keyword !== 'include' || this.stopped) continue;
      this.include(line, block.sections, depth);
      // The first value is used, so lines after an Include go into a new block.
      block = this.block(block.sections);
    }
    for (const one of seen) {
      const why = unusable(one);
      if (why !== undefined) this.note(why);
    }
  }

  private block(sections: readonly Section[]): Block {
    const made: Block = { sections, fields: new Map(), identities: [] };
    this.blocks.push(made);
    return made;
  }

  /** Returns the section that a Host or Match line begins; null for other lines. */
  private section({ keyword, words }: Line, place: Message): Section | null {
    if (keyword === 'host') return { condition: { patterns: words }, place };
    if (keyword !== 'match') return null;
    const criteria = criteriaOf(words);
    if (!isMessage(criteria)) return { condition: { criteria }, place };
    const problem = msg`cannot parse ${place} (${criteria}): its block is ignored`;
    return { condition: { criteria: [] }, place, problem };
  }

  /** Adds a line to the block; returns the reason if ssh would reject it. */
  private line(line: Line, block: Block): Message | null {
    const { keyword } = line;
    const value = optionValue(line);
    if (isMessage(value)) return value;
    if (keyword === 'identityfile') block.identities.push(value);
    if (!block.fields.has(keyword)) block.fields.set(keyword, value);
    const leftOut = LEFT_OUT[keyword];
    if (leftOut !== undefined && value.toLowerCase() !== 'no')
      this.note(msg`${leftOut} is ignored: Raftyard does not support it`);
    if (keyword === 'proxycommand' && value.toLowerCase() !== 'none')
      this.note(msg`ProxyCommand is ignored: Raftyard supports ProxyJump only`);
    return null;
  }

  private include({ words }: Line, sections: readonly Section[], depth: number): void {
    const tokens: Readonly<Record<string, string>> = { '%': '%', d: homedir(), u: localUser() };
    for (const word of words) {
      const path = word
        .replace(/^~(?=\/|$)/, homedir())
        .replace(/\$\{([A-Za-z_][A-Za-z0-9_]*)\}/g, (whole, name: string) => process.env[name] ?? whole)
        .replace(/%([%du])/g, (_, letter: string) => tokens[letter] ?? '');
      const whole = isAbsolute(path) ? path : join(this.folder, path);
      for (const file of filesMatching(whole.split(sep).join('/'))) this.file(file, sections, depth + 1);
    }
  }
}

/** Returns ssh's configuration files: the user's, then the system's. */
export function sshConfigFiles(): string[] {
  return [join(homedir(), '.ssh', 'config'), '/etc/ssh/ssh_config'];
}

/** Returns the blocks of all files in order; missing files are skipped. A line that cannot be read affects its own block only. */
export function readBlocks(paths: readonly string[]): Blocks {
  const blocks: Block[] = [];
  const notes = new Map<string, Message>();
  for (const path of paths) {
    // Relative Include paths are resolved against ~/.ssh, or the directory of the system's file.
    const reader = new Reader(path.startsWith('/etc/') ? dirname(path) : join(homedir(), '.ssh'));
    reader.file(path, []);
    for (const block of reader.blocks) blocks.push(block);
    for (const [text, note] of reader.notes) notes.set(text, note);
  }
  return { blocks, notes: [...notes.values()] };
}
