/** Arranges Commander's help, and translates it and the parse errors, which Commander creates in English only. */
import { type Command, type CommanderError, Help, type HelpConfiguration, type Option } from 'commander';
import { RaftyardError } from '../../shared/errors.js';
import { groupBy } from '../../shared/group-by.js';
import { type Message, msg } from '../../shared/text/index.js';
import { DAILY, exampleOf, FIRST_STEPS } from './examples.js';
import { importHint } from './find-document.js';
import { type Style, width, wrap } from './print/style.js';
import { isWidespread } from './program/common-options.js';
import { globalOptionsOf } from './program/global-options.js';

/** Below this number of columns, descriptions are not wrapped, as in Commander. */
const MIN_COLUMNS = 40;

/** Titles and placeholders by Commander's English ones. */
const TITLES: Readonly<Record<string, Message>> = {
  'Usage:': msg`Usage:`,
  'Arguments:': msg`Arguments:`,
  'Options:': msg`Options:`,
  'Global Options:': msg`Global options:`,
  'Commands:': msg`Commands:`,
  '[options]': msg`[options]`,
  '[command]': msg`[command]`,
};

export const EXIT_CODES = msg`Exit codes: 0 success, 1 failure or partial failure, 2 changes or warnings (drift, --detailed-exitcode), 64 usage error, 65 invalid topology, 130 cancelled.`;
const DEFAULT_FILE = msg`[file] defaults to RAFTYARD_DOCUMENT, or else the only .raftyard file in this directory.`;
const ACCEPTED = msg`Every command accepts these options, and also --json, --yes, --verbose and the --vault options.`;
const MORE_HELP = msg`For options, run raftyard COMMAND --help; for all commands, raftyard help --all.`;

const wordsOf = (command: Command): string[] =>
  command.parent === null ? [] : [...wordsOf(command.parent), command.name()];

/** Returns the paragraphs that follow a command's description. */
function exampleParagraphs(command: Command, { say }: Style): string[] {
  if (command.parent === null) {
    const tasks = FIRST_STEPS.map(([task, ...lines]) => `  ${[`# ${say(task)}`, ...lines].join('\n  ')}`);
    return [`${say(msg`Get started:`)}\n${tasks.join('\n\n')}`];
  }
  const example = exampleOf(wordsOf(command).join(' '));
  return example === undefined ? [] : [`${say(msg`Example:`)}\n  ${example}`];
}

/** Returns the commands of daily use, with one paragraph for each group. */
function dailyParagraphs(program: Command, helper: Help, { say }: Style): string[] {
  const daily = program.commands.filter((command) => command.name() in DAILY);
  const longest = Math.max(...daily.map((command) => command.name().length));
  return [...groupBy(daily, (command) => command.helpGroup())].map(([title, commands]) =>
    [
      helper.styleTitle(title),
      ...commands.map((one) => helper.formatItem(one.name(), longest, say(DAILY[one.name()] ?? ''), helper)),
    ].join('\n'),
  );
}

/** Returns the help configuration. Descriptions are message templates, which are the keys of their translations. */
export function helpIn(style: Style): HelpConfiguration {
  const { say } = style;
  const inWords = (template: string): string => say({ template, values: [] });
  const inPlace = (usage: string): string => usage.replace(/\[\w+\]/g, (word) => say(TITLES[word] ?? word));
  const optionText = ({ description, argChoices, defaultValue, required, optional }: Option): string => {
    const more = [
      ...(argChoices === undefined ? [] : [msg`choices: ${argChoices}`]),
      ...(defaultValue === undefined || !(required || optional)
        ? []
        : [msg`default: ${String(defaultValue)}`]),
    ];
    const text = inWords(description);
    return more.length === 0 ? text : `${text} (${say(more).join('; ')})`;
  };
  return {
    showGlobalOptions: true,
    formatHelp(command, helper) {
      const full = Help.prototype.formatHelp.call(helper, command, helper).trimEnd();
      const [usage, description, ...lists] = full.split('\n\n');
      const page = (paragraphs: readonly string[], notes: readonly Message[]): string =>
        `${[
          usage,
          description,
          ...exampleParagraphs(command, style),
          ...paragraphs,
          ...notes.map((note) => helper.boxWrap(say(note), helper.helpWidth ?? 80)),
        ].join('\n\n')}\n`;
      if (command.parent !== null) return page(lists, full.includes('[file') ? [DEFAULT_FILE] : []);
      // Commander's help command parses no options, and leaves them among the program's arguments.
      if (!command.args.includes('--all')) return page(dailyParagraphs(command, helper, style), [MORE_HELP]);
      // The program's options come after its commands.
      return page([...lists.slice(1), ...lists.slice(0, 1)], [ACCEPTED, DEFAULT_FILE, EXIT_CODES]);
    },
    visibleGlobalOptions: (command) => globalOptionsOf(command, wordsOf(command).join(' ')),
    visibleOptions(command) {
      const rank = (option: Option): number => Number(isWidespread(option));
      return Help.prototype.visibleOptions.call(this, command).toSorted((a, b) => rank(a) - rank(b));
    },
    displayWidth: width,
    boxWrap: (text, columns) => (columns < MIN_COLUMNS ? text : wrap(text, columns)),
    // Any other title is the message template of a command group.
    styleTitle: (title) => say(TITLES[title] ?? `${inWords(title)}:`),
    styleUsage: inPlace,
    // The usage has the arguments as they were declared.
    subcommandTerm: (command) =>
      command.commands.length === 0 ? `${command.name()} ${command.usage()}` : command.name(),
    styleSubcommandTerm: inPlace,
    commandDescription: (command) => inWords(command.description()),
    subcommandDescription: (command) => inWords(command.description()),
    argumentDescription: (argument) => inWords(argument.description),
    optionDescription: optionText,
  };
}

/** By Commander's error code: a pattern for the values in its message, and our message with them. */
const USAGE: Readonly<Record<string, readonly [RegExp, (...values: string[]) => Message]>> = {
  'commander.unknownOption': [/option '(.*)'/s, (option = '') => msg`unknown option '${option}'`],
  'commander.unknownCommand': [/command '(.*)'/s, (command = '') => msg`unknown command '${command}'`],
  'commander.missingArgument': [
    /argument '(.*)'/s,
    (argument = '') => msg`missing required argument '${argument}'`,
  ],
  'commander.optionMissingArgument': [
    /option '(.*)'/s,
    (option = '') => msg`option '${option}' argument missing`,
  ],
  'commander.missingMandatoryOptionValue': [
    /option '(.*)'/s,
    (option = '') => msg`required option '${option}' not specified`,
  ],
  'commander.excessArguments': [
    /Expected (\d+) .* got (\d+)/s,
    (wanted = '', given = '') => msg`too many arguments: expected ${wanted}, got ${given}`,
  ],
  'commander.invalidArgument': [
    /option '(.*)' argument '(.*)' is invalid\. Allowed choices are (.*)\./s,
    (option = '', value = '', choices = '') =>
      msg`option '${option}' argument '${value}' is invalid; allowed: ${choices.split(', ')}`,
  ],
  'commander.help': [/^/, () => msg`no command given`],
};

/** The options by which `doctor` and `import` name a cluster without a document. */
const CLUSTER_OPTIONS: Readonly<Record<string, string>> = {
  '--address': '--address URL',
  '--host': '--host USER@ADDRESS',
};

function usageHint(message: string): Message | undefined {
  const [, alike] = /\(Did you mean (?:one of )?(.+)\?\)$/.exec(message) ?? [];
  if (alike !== undefined) return msg`Did you mean ${alike.split(', ')}?`;
  const [, unknownOption = ''] = /^error: unknown option '(--\w+)['=]/.exec(message) ?? [];
  const clusterOption = CLUSTER_OPTIONS[unknownOption];
  return clusterOption === undefined ? undefined : importHint(clusterOption);
}

/** Converts a parse error to one of ours; unknown ones keep Commander's message. */
export function usageError({ code, message }: CommanderError): RaftyardError {
  const [form, say] = USAGE[code] ?? [];
  const found = form?.exec(message);
  return new RaftyardError('usage', found && say ? say(...found.slice(1)) : message.replace(/^error: /, ''), {
    hint: usageHint(message),
  });
}
