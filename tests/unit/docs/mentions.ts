/** Finds the commands and options that docs and hints name, and looks them up in the command tree. */
import { readdirSync, readFileSync } from 'node:fs';
import type { Command } from 'commander';
import { styleIn } from '../../../src/main/cli/print/style.js';
import { buildProgram } from '../../../src/main/cli/program/index.js';
import { zh } from '../../../src/shared/text/chinese.js';
import { fakeIo } from '../cli/fake-io.js';

interface Mention {
  readonly file: string;
  readonly text: string;
}

const program = buildProgram(fakeIo(), styleIn('en', false), async () => undefined, '0');
const below = (command: Command): Command[] => [command, ...command.commands.flatMap(below)];
const optionsOf = (command: Command | null): string[] =>
  command === null
    ? ['--help', '-h']
    : [
        ...command.options.flatMap(({ long, short }) => [long ?? [], short ?? []].flat()),
        ...optionsOf(command.parent),
      ];
const ALL_OPTIONS = new Set(below(program).flatMap(optionsOf));

const filesIn = (folder: string, name: RegExp): string[] =>
  readdirSync(folder, { recursive: true, encoding: 'utf8' })
    .filter((file) => name.test(file))
    .map((file) => `${folder}/${file.replaceAll('\\', '/')}`);
const matches = (text: string, pattern: RegExp): string[] =>
  [...text.matchAll(pattern)].map(([, found = '']) => found);

/** Returns each code span, and each line of a code block, of every page. */
export const manualPages = (): Mention[] =>
  [...readdirSync('.').filter((file) => file.endsWith('.md')), ...filesIn('docs', /\.md$/)].flatMap((file) =>
    readFileSync(file, 'utf8')
      .split(/^ *```.*$/m)
      .flatMap((part, index) =>
        index % 2 === 1
          ? part.replaceAll('\\\n', '').split('\n')
          : matches(part.replace(/\s+/g, ' '), /`([^`]+)`/g),
      )
      .map((text) => ({ file, text })),
  );

const NAMES = program.commands.map((command) => command.name()).join('|');

/** Returns every message in both languages, and the strings of the source that name a command. */
export const hints = (): Mention[] => [
  ...[...new Map(zh)].flat().map((text) => ({ file: 'zh.json', text })),
  ...filesIn('src', /\.tsx?$/).flatMap((file) => {
    const strings = file.endsWith('text/actions.ts')
      ? /: '(.+)',/g
      : new RegExp(`['\`]((?:raftyard [a-z]|(?:${NAMES}) --)[^'\`\\n]*)`, 'g');
    return matches(readFileSync(file, 'utf8'), strings).map((text) => ({ file, text }));
  }),
];

/** A command follows `raftyard`. Without that word, it is recognized by the option after it. */
const COMMAND = new RegExp(
  `(?:(?<![\\w./@-])raftyard (?=[a-z-])|(?<=^|(?:[Uu]se|[Rr]un|with|or|then) |[(\`])(?=(?:${NAMES})(?: [a-z-]+)?(?: [A-Z]+)* --[a-z]))` +
    '(.+?)(?= -- | raftyard |[.:](?: |$)|[,;|#&()`\\u3000-\\uffff]|$)',
  'g',
);

/** Returns the command lines in a text, without `raftyard`. */
export const commandsIn = (text: string): string[] => matches(text, COMMAND);

function unknownInCommand(line: string): string[] {
  const words = line.trim().split(/ +/);
  let command = program;
  for (let at = 0; at < words.length && command.commands.length > 0; at += 1) {
    const word = words[at] ?? '';
    if (word.startsWith('-')) {
      if (program.options.find(({ long }) => long === word)?.required === true) at += 1;
      continue;
    }
    if (word === 'help' || !/^[a-z][a-z-]*$/.test(word)) break;
    const next = command.commands.find((one) => [one.name(), ...one.aliases()].includes(word));
    if (next === undefined) return [word];
    command = next;
  }
  const known = below(command).flatMap(optionsOf);
  return matches(line, /(?:^|[ [])(--[a-z][a-z\d-]*|-[a-zA-Z]\b)/g).filter(
    (option) => !known.includes(option),
  );
}

/** A text with one of these programs has that program's options. */
const OTHER_PROGRAM =
  /(^|[^\w-])(ansible-\w+|apt-get|aws|curl|docker|dnf|dpkg|firewall-cmd|gcloud|git|npm|npx|systemctl|sha256sum|usermod) /;
/** Options that are named without their program, by program. */
const OTHER_OPTIONS = Object.values({
  'the desktop app': '--allow-no-sandbox --connect --no-sandbox',
  'the demo script': '--apply --cli',
  'generated scripts': '--check --undo',
  redeploy: '--last --start-first --wait',
  docker:
    '--container-label --dns --dns-search --net --remove-orphans --rm --scale --stop-timeout --ulimit --userns',
  npm: '--ignore-scripts',
  'redis-server': '--requirepass',
}).flatMap((options) => options.split(' '));
/** These pages also describe the options of the project's scripts. */
const FOR_DEVELOPERS = /^(docs\/(development\/|benchmarks|compatibility)|CONTRIBUTING)/;

/** Returns the commands and options in a text that do not exist. An option without a command must belong to some command. */
export function unknownIn({ file, text }: Mention): string[] {
  const alone =
    OTHER_PROGRAM.test(text) || FOR_DEVELOPERS.test(file)
      ? []
      : matches(text, /(?<![\w-])(--[a-z][a-z\d-]*)(?![\w*…-]|\.\w)/g).filter(
          (option) => !ALL_OPTIONS.has(option) && !OTHER_OPTIONS.includes(option),
        );
  return [...new Set([...commandsIn(text).flatMap(unknownInCommand), ...alone])].map(
    (word) => `${file}: ${word} in "${text}"`,
  );
}
